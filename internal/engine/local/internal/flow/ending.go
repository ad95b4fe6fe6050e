package flow

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// Ender says how a step comes to its ending.
type Ender struct {
	// Near is true if the step's worker ends it, so that the callers above still wait, and an undo can be nested in them.
	Near bool
	// Attempt has the effects of the attempt whose own outcome is the ending. It is nil if the engine or an operator imposes the ending.
	Attempt *engine.Effects
	// Obstacle is the error that keeps a canceled run from its clean-up, such as that for which it would have been parked, or nil.
	Obstacle *engine.Failure
}

// Settle completes the ending x of p from the record, whoever makes it: an error gets the doubt of p, and x gets its flags and
// the undos that it sends. Settle returns the undos and the reports of all that x would otherwise leave behind, and changes only x.
func (f *Flow) Settle(p *Pending, x *record.Ending, by Ender) (leftovers []*engine.Request) {
	x.Finger, x.Lost, x.Keep, x.StartToken = p.Fingerprint, p.Lost, f.KeepOf(p), p.Request.StartToken
	standsIn := p.standsIn() && x.Outcome.Failure != nil
	if standsIn && by.Attempt != nil && x.Outcome.Failure.Is(engine.ErrParked) {
		leftovers = f.takeResult(p, x)
	}
	isAnswer := x.Outcome.Failure != nil && p.isAnswer(x.Outcome.Failure) // the doubt of another step does not change that
	if fail := x.Outcome.Failure; fail != nil && p.InDoubt(x) && !mutant.Is(mutant.DoubtFromCode) {
		x.Outcome = &engine.Outcome{Failure: fail.Doubted()}
	}
	if p.Nested() && x.Outcome.Tail == nil && !standsIn {
		x.Flags |= record.ResidueFlags(p.residueAt(x, by))
	}
	if p.Request.IsRun() { // a suspension is no attempt that people count
		x.Earlier -= min(x.Earlier, p.rests)
	}
	if p.owed != nil {
		p.addressUndos(x, by.Near)
		f.order(p, x.Undos, x.Outcome.Tail == nil)
	}
	if by.Attempt != nil && x.Outcome.Failure != nil {
		if f.CancelOf(p) != nil {
			x.Flags |= record.FlagStopped
		} else if p.Unheard(x) && x.Undos == nil && f.awaitingRun(p) == nil && !isAnswer { // else it must not be resumed: its results are taken back
			x.Flags |= record.FlagKept
			return nil // after a resume it may still reach its effects
		}
	}
	switch {
	case standsIn: // the resumed call has settled its own effects
	case by.Attempt == nil:
		leftovers = p.unusedWithoutAttempt(x.Outcome)
	case mutant.Is(mutant.UnreachedStays):
	case x.Ran == 0 && x.Outcome.Failure != nil: // the worker has ended p between two attempts
		leftovers = p.unusedWithoutAttempt(x.Outcome)
	case by.Attempt.Unreached != nil || p.Request.KeyScope != 0:
		leftovers = p.unused(f.Origin, by.Attempt.Unreached, by.Attempt.Unwanted, x.Outcome)
	}
	reports := f.leftBehindUndos(p, slices.Concat(x.Undos, leftovers))
	if p.Request.IsRun() {
		reports = slices.Concat(reports, f.leftByCancel(p, x, by.Obstacle), f.leftInDoubt(p, x), f.leftUnseen(p, x.Outcome), f.leftByFiring(p, x, isAnswer), f.leftBySkip(p, x))
	} else {
		reports = slices.Concat(reports, f.leftByMethod(p, x.Outcome), f.leftPartlyDone(p, x, by))
	}
	for _, r := range reports {
		if !slices.ContainsFunc(leftovers, func(known *engine.Request) bool { return known.ID == r.ID }) {
			leftovers = append(leftovers, r)
		}
	}
	return leftovers
}

// SettlesNothing reports whether p is a run that ends with a value, and for which Settle will not look at the results of actions.
func (f *Flow) SettlesNothing(p *Pending, made *engine.Effects, o *engine.Outcome) bool {
	return p.Request.IsRun() && o.Failure == nil && o.Tail == nil && p.Ending == nil && f.CancelOf(p) == nil &&
		len(made.Unreached) == 0 && p.Request.KeyScope == 0 && len(p.UndosAt(o)) == 0
}

// Unheard reports whether x ends p with an error that no caller receives, and that no cancel has asked for.
func (p *Pending) Unheard(x *record.Ending) bool {
	r, fail := p.Request, x.Outcome.Failure
	switch {
	case fail == nil, r.Kind != engine.KindTell && r.Undo == nil, r.Delegation != nil:
		return false
	case x.Flags&record.FlagStopped != 0 && fail.Is(engine.ErrCanceled):
		return false
	}
	if p.acceptance() == engine.AcceptWrites { // a resume would write again
		return false
	}
	return !r.Tracked || fail.Kind != engine.FailureApp || fail.Code == ""
}

// deferredFailure is the size to which the failure for a deferred method is shortened, in bytes.
const deferredFailure = 16 << 10

// addressUndos gives x the undos that it sends, each with its place in the flow: see engine.Undo.
func (p *Pending) addressUndos(x *record.Ending, near bool) {
	for _, given := range p.UndosAt(x.Outcome) {
		u := SentAs(given, given.Undo.When)
		u.Created = x.Ended
		if u.Undo.When == engine.UndoDeferred {
			u.After = &engine.After{Failure: x.Outcome.Failure}
			if f := u.After.Failure; f != nil && f.Size() > deferredFailure {
				u.After.Failure = f.Shortened(deferredFailure)
			}
		}
		switch above := p.callerOn(u.Actor); {
		case !near && (above != nil || p.Status != InFlow || mutant.Is(mutant.ForcedUndoLast)):
		case above != nil:
			u.Kind, u.Caller, u.Depth, u.Once = engine.KindNested, &above.Request.Frame, above.Request.Depth+1, true
		case u.Actor == p.Request.Actor && p.Request.Undo == nil && x.Outcome.Tail == nil:
			u.Undo.Replaces, u.Undo.Rank = p.Request.ID, uint32(len(x.Undos)+1)
		}
		x.Undos = append(x.Undos, u)
	}
}

// callerOn returns the nearest caller above p that waits on an actor, or nil.
func (p *Pending) callerOn(a engine.Actor) *Pending {
	for p.Nested() && p.Parent != nil {
		p = p.Parent
		if p.Request.Actor == a {
			return p
		}
	}
	return nil
}
