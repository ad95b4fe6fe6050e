package dispatch

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Interrupt implements engine.Handler.
func (c *Worker) Interrupt(r *engine.Request, m engine.Mark) {
	c.mu.Lock()
	defer c.mu.Unlock()
	e := c.find(r)
	if e == nil || e.outlastsCancel.Load() {
		return
	}
	// A call that cleans up after its caller's cancel has a mark that lets it begin. Its own cancel does not.
	if old := e.cancelMark.Load(); old != nil && (old.Early || !m.Early) {
		return
	}
	e.cancelMark.Store(&m)
	if attempt := e.inv.Load(); attempt != nil {
		if run := attempt.run; run != nil && (run.returned || attempt.over.Load()) {
			run.missedCancel = true
		}
		attempt.interrupt()
		attempt.interruptActions()
	}
	if c.refuseIfUnwanted(e); e.delay != nil { // an attempt that rests runs again, and its action returns the error
		c.undelay(e)
		c.schedule(e.actor)
	}
}

// refuseIfUnwanted ends a canceled entry that waits for its first attempt, or for
// the next one after a failure. mu is held.
func (c *Worker) refuseIfUnwanted(e *entry) {
	if !e.claimed() && e.post != posted {
		e.dropIfUnwanted()
		c.refuseIfOverruled(e)
	}
}

// dropIfUnwanted gives such an entry its outcome. The caller has claimed the entry, or holds mu
// while the entry is unclaimed.
func (e *entry) dropIfUnwanted() {
	unbegun := e.d.Attempts == 0 || e.d.Mark != nil && e.d.Mark.Early // a failure may have counted an attempt of a run that was canceled with its start
	if m := e.canceled(); m != nil && (m.Early && unbegun || e.last == failed && !e.hasSteps && !e.isPastReturn()) {
		e.overruling.CompareAndSwap(nil, &engine.Outcome{Failure: canceledBy(m, e.d.Request)})
	}
}

// wakesForCancel reports whether the next attempt of an entry begins even if the entry is overruled. A rest must not
// show (docs/internals/books.md, rule 5), and code that waited in memory would see the cancel and clean up. The caller
// has claimed the entry, or holds mu while the entry is unclaimed.
func (e *entry) wakesForCancel() bool { return e.wouldWake() && e.canceled() != nil }

func (e *entry) wouldWake() bool { return e.last == rested || e.hasSteps }

// skipsCode reports whether an entry ends with its overruling outcome, without another attempt. It is called
// like wakesForCancel.
func (e *entry) skipsCode() bool { return e.overruling.Load() != nil && !e.wakesForCancel() }

// canceled returns the cancel that holds for an entry, or nil. A deadline that has passed is one, whether or not the
// engine has said so yet.
func (e *entry) canceled() *engine.Mark {
	if e.outlastsCancel.Load() {
		return nil
	}
	m := e.cancelMark.Load()
	if m == nil && e.deadline != 0 && sinceStart() >= e.deadline {
		return &engine.Mark{Reason: engine.DeadlineReason, Early: e.d.Request.Step == 1}
	}
	return m
}

// stoppedBeforeCancel reports whether the code of a run has stopped while no cancel held.
func (r *Run) stoppedBeforeCancel() bool {
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	return r.missedCancel || r.attempt.e.canceled() == nil
}

func canceledBy(m *engine.Mark, r *engine.Request) *engine.Failure {
	f := engine.Fail(engine.ErrCanceled, m.Reason)
	f.Invocation, f.Actor, f.Method = r.ID.String(), r.Actor.String(), r.Method
	return f
}

// afterCancel returns the result that counts for a canceled attempt. A request for another attempt
// ends the invocation, unless a temporary error of Pawl has interrupted its clean-up. An error that only wraps ErrCanceled gets that code.
func (attempt *Attempt) afterCancel(end ending) Result {
	res := end.Result
	switch m, f := attempt.e.canceled(), res.Failure; {
	case m == nil:
	case res.Retry != nil && (!res.Retry.Unasked || end.how == timedOut), attempt.run.passesParked(f):
		return Result{Failure: canceledBy(m, attempt.req)}
	case f != nil && f.Kind == engine.FailureApp && f.Code == "" && slices.ContainsFunc(f.Causes, isCanceled):
		wrapped := *f
		wrapped.Kind, wrapped.Code = engine.FailurePawl, string(engine.ErrCanceled)
		return Result{Failure: &wrapped}
	case attempt.run.hasPassedOver(end) && (f == nil || !isCanceled(f) && !isBug(f)): // the outcome may come from an empty result
		return Result{Failure: canceledBy(m, attempt.req)}
	}
	return res
}

func isCanceled(f *engine.Failure) bool {
	return f.Is(engine.ErrCanceled) || slices.ContainsFunc(f.Causes, isCanceled)
}

// Canceled returns ErrCanceled if a cancel holds for the invocation, and otherwise nil.
func (attempt *Attempt) Canceled() error { return attempt.canceled(false) }

func (attempt *Attempt) canceled(doubt bool) error {
	m := attempt.e.canceled()
	if m == nil {
		return nil
	}
	cause := errors.New(m.Reason)
	if doubt {
		cause = doubted{cause}
	}
	return attempt.errorf(engine.ErrCanceled, "%w", cause)
}

// doubted is the cause of a cancel whose action may have happened.
type doubted struct{ error }

func (doubted) Unwrap() error { return engine.ErrOutcomeUnknown }

// OnCancel has f called when a cancel reaches the action before its Close, or now if one has. No cancel reaches an attempt that
// finishes. f is called with locks held: it must not block, or call the worker.
func (a *Action) OnCancel(f func()) {
	c, g := a.attempt.c, a.attempt.progress.Load()
	c.mu.Lock()
	defer c.mu.Unlock()
	if a.shielded {
		return
	}
	if a.cancelHolds() && !a.Finishes() {
		f()
		return
	}
	a.onCancel, g.listening = f, append(g.listening, a)
}

// stopListening undoes OnCancel.
func (a *Action) stopListening() {
	c, g := a.attempt.c, a.attempt.progress.Load()
	c.mu.Lock()
	defer c.mu.Unlock()
	g.listening = slices.DeleteFunc(g.listening, func(x *Action) bool { return x == a })
}

// interruptActions is called with Worker.mu held.
func (attempt *Attempt) interruptActions() {
	if g := attempt.progress.Load(); g != nil {
		for _, a := range g.listening {
			if !a.Finishes() { // else becomeLong may call it
				a.onCancel()
			}
		}
		g.listening = nil
	}
}

// Interrupted is called when the code of the action has returned an error. If a cancel holds, it
// returns the error for the method, and the caller records nothing: whatever the code says, the
// cancel may have cut it off after its effect. No cancel cuts off an attempt that finishes.
func (a *Action) Interrupted() error {
	if !a.cancelHolds() || a.Finishes() {
		return nil
	}
	a.doubt = true
	a.noteUnreplied()
	return a.abandon()
}

// abandon returns ErrCanceled if a cancel holds: the rule abandon. The undo of an action in doubt is
// then sent at every end, since the method may catch the error.
func (a *Action) abandon() error {
	if !a.cancelHolds() {
		return nil
	}
	err := a.attempt.canceled(a.doubt)
	if !a.doubt {
		return err
	}
	inDoubt := engine.Result{ID: a.id, Name: a.name, Next: time.Now(), Doubt: true, Since: a.since, KeyLife: a.keyLife()} // the action attempt of a lost attempt may not be on record
	inDoubt.Unreplied, inDoubt.AtMostOnce = a.unreplied, a.isMarked
	a.closeAnnouncement()
	if refused := a.attempt.note(engine.Progress{Results: []engine.Result{inDoubt}, Abandoned: a.id}); refused != nil {
		return refused
	}
	return cmp.Or(a.settleRequests(), err)
}
