package dispatch

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/trace"
)

// ActionFault ends the code of an action whose outcome only a person can decide. It is not recorded, and leads to
// [Attempt.Fault]. Err must not be temporary.
type ActionFault struct{ Err error }

func (f *ActionFault) Error() string { return f.Err.Error() }
func (f *ActionFault) Unwrap() error { return f.Err }

// Fault reports an [ActionFault], or that the code cannot read the recorded result of an action.
// The invocation is parked with its undos, whatever its method returns, so that a corrected release
// can continue. Fault returns err.
func (attempt *Attempt) Fault(action string, err error) error {
	attempt.noteFault(faultOf(action, err))
	return err
}

// LoseResult is [Attempt.Fault] for an action that has just happened, and whose result cannot be recorded. The action stays in doubt,
// so the error says what a further attempt will do with it.
func (a *Action) LoseResult(err error) error {
	f := faultOf(a.name, err)
	isRepetitionHarmless := a.Declared == ReadStep || a.Declared == RepeatStep || a.isTransaction
	switch {
	case isRepetitionHarmless || f.Is(engine.ErrBadMethod):
	case a.AtMostOnce:
		f.Message = strings.TrimSuffix(f.Message, ".") + ". To continue, settle the action with its result"
	default:
		f.Message = strings.TrimSuffix(f.Message, ".") + ". A resume or the next release runs the action again, with the same key, unless you settle it first"
		f = engine.FlagUnrecorded.Put(f)
	}
	a.attempt.noteFault(f)
	return err
}

func faultOf(action string, err error) *engine.Failure {
	f := *failureOf(err)
	what := "took effect, but its result cannot be recorded"
	if f.Is(engine.ErrBadMethod) {
		what = "cannot continue"
	}
	f.Message = fmt.Sprintf("the action %q %s: %s", action, what, f.Message)
	return &f
}

// noteFault keeps the first fault of an attempt.
func (attempt *Attempt) noteFault(f *engine.Failure) {
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	if g := attempt.progress.Load(); g != nil && g.fault == nil {
		g.fault = f
	}
}

// fault returns the reason to park an invocation whose code has returned, or nil: the rule fault.
// f is the error of the code, if there is one.
func (attempt *Attempt) fault(f *engine.Failure) *engine.Failure {
	g := attempt.progress.Load()
	if g == nil && f == nil {
		return nil
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	switch {
	case g != nil && g.fault != nil:
		return g.fault
	case f == nil:
	case attempt.parksUnconfirmed(f):
		return attempt.awaitingSettlement(f)
	case f.Is(engine.ErrBadState), attempt.e.d.Undos && isBug(f), attempt.run.parksFor(f):
		return f
	case attempt.run.passesParked(f):
		return stoppedWithCallee(f)
	}
	return nil
}

// marked returns the failure of a result with the facts that decide how a run ends with it.
func (attempt *Attempt) marked(res Result) *engine.Failure {
	switch f, r := res.Failure, attempt.req; {
	case f != nil && attempt.isFixableFiring(f):
		return engine.FlagFixable.Put(f)
	case f == nil || attempt.isOpaque() || attempt.run == nil && !r.Nested() && r.Delegation == nil:
	case attempt.isSpent:
		return engine.FlagSpent.Put(f)
	case res.IsPlain && attempt.e.canceled() == nil:
		attempt.returnsPlain = true
		return engine.FlagPlain.Put(f)
	}
	return res.Failure
}

// mistakes are the errors of Pawl that only a change of the code ends.
var mistakes = []engine.Code{
	engine.ErrBadPayload, engine.ErrTooLarge, engine.ErrBadMethod, engine.ErrNoMethod, engine.ErrReadOnly,
	engine.ErrTailMisuse, engine.ErrNotInMethod, engine.ErrKeyReused, engine.ErrOtherGroup,
}

// isBug reports whether f is a panic, a mistake or the undeclared error of an action, or passes on that of a callee. A callee that is
// parked does not count: it waits for an operator itself.
func isBug(f *engine.Failure) bool {
	return isPanic(f) || isMistake(f) || engine.FlagUndeclared.IsOn(f)
}

func isPanic(f *engine.Failure) bool {
	return f.Kind == engine.FailurePanic || !f.Is(engine.ErrParked) && slices.ContainsFunc(f.Causes, isPanic)
}

func isMistake(f *engine.Failure) bool {
	return slices.ContainsFunc(mistakes, f.Is) || !f.Is(engine.ErrParked) && slices.ContainsFunc(f.Causes, isMistake)
}

// recordError records the error with which the code of an attempt ends, unless that parks the invocation.
func (c *Worker) recordError(attempt *Attempt, f *engine.Failure, spoiled bool) *entry {
	if fault := attempt.fault(f); fault != nil {
		return c.park(attempt, fault)
	}
	return c.endInError(attempt, Result{Failure: f}, spoiled)
}

// park parks the invocation of an attempt whose code has returned.
func (c *Worker) park(attempt *Attempt, f *engine.Failure) *entry {
	if attempt.confirm() != nil {
		return c.undone(attempt)
	}
	switch f = engine.FlagBeforeCancel.Strip(f); { // a stored error of a callee may have the mark
	case attempt.run == nil:
	case attempt.run.stoppedBeforeCancel(): // if the engine has a cancel by now, the run gets another attempt
		f = engine.FlagBeforeCancel.Put(f)
	default: // the engine may end the run instead
		attempt.reportCleanUps()
		if !attempt.awaitLostAttempts() {
			return c.abandon(attempt.e)
		}
	}
	behind := attempt.pastOf(true)
	attempt.forgetReads(false)
	attempt.noteProgress()
	attempt.discard()
	f = attempt.run.markBug(attempt.run.markDifference(attempt.markAging(attempt.markUnreadableUndo(f))))
	f = attempt.run.explain(f)
	// The engine may hand the run to another release, or park a canceled run.
	if c.trace != nil && attempt.run != nil && (f.AwaitsRelease() || attempt.e.canceled() != nil) {
		attempt.traceKind(trace.Rest)
		attempt.traceKind(trace.Gone)
	}
	return c.unable(attempt.e, f, behind)
}

// briefFailure is the size to which a failure is shortened, in bytes.
const briefFailure = 16 << 10

// shortened returns f, or its beginning if it exceeds the limit of an error. f may be nil.
func (c *Worker) shortened(f *engine.Failure) *engine.Failure {
	if f == nil || f.Size() <= c.cfg.inlineLimit() {
		return f
	}
	return f.Shortened(briefFailure)
}

// stopToPark ends the attempt without an error that its code could handle, and parks the invocation. With a nil f the attempt
// only rests. Worker.mu is held.
func (attempt *Attempt) stopToPark(f *engine.Failure) {
	if g := attempt.progress.Load(); !attempt.over.Load() {
		g.fault, g.rests = cmp.Or(g.fault, f), true
		attempt.close(errRests)
	}
}
