package flow

import (
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/rules/rewind"
)

// mayHaveHappened reports whether an action is in doubt. A transaction that was rolled back for an undeclared error is not, although it
// keeps its key and its undo: its failure says so.
func (k *Kept) mayHaveHappened() bool { return k.doubt && (!k.failed() || k.Outcome.Failure.InDoubt()) }

// isInterrupted reports whether an action has no outcome, or only the error that the code has stopped waiting.
func (k *Kept) isInterrupted() bool {
	return k.Outcome == nil || k.failed() && engine.FlagAbandoned.IsOn(k.Outcome.Failure)
}

// mayStillLand reports whether a request of an action in doubt may be on its way: an attempt has had no reply, or a failure may have cut one off.
func (p *Pending) mayStillLand(k *Kept) bool {
	ended := p.Attempts
	if p.Begun {
		ended--
	}
	return k.doubt && (k.unreplied != 0 || p.cut || ended > p.rests || k.failing == nil && k.Outcome == nil && k.failedAttempts == 0)
}

// isQuietlyCanceled reports whether the cancel that x obeys has met an action between its attempts, all of which have had replies.
// Like an action that has succeeded, it has left at most an effect without an undo, and the run's error says that it is in doubt.
func (p *Pending) isQuietlyCanceled(k *Kept, x *record.Ending) bool {
	isObeyed := x.Ran != 0 && x.Flags&record.FlagForced == 0 && (x.Outcome.Failure == nil || x.Outcome.Failure.Is(engine.ErrCanceled))
	return isObeyed && k.kind == keptAction && k.Outcome == nil && !k.atMostOnce && k.saved == nil && !p.mayStillLand(k)
}

// leftInDoubt returns the reports for a run that ends with x: one for each action that may have happened, and that no undo
// takes back. That includes the actions of its failed calls. After a success, the attempt lists the run's own actions (see unused).
func (f *Flow) leftInDoubt(p *Pending, x *record.Ending) (reports []*engine.Request) {
	o, fails := x.Outcome, x.Outcome.Failure != nil
	hasDoubt := fails && o.Failure.InDoubt() || slices.ContainsFunc(p.ownKeys(), func(x keyFact) bool { return x.doubt })
	if !hasDoubt || !p.hasTrail() {
		return nil
	}
	report := func(key engine.ID, name string) {
		r := newReport(p.Request, nil, key, describeEffect(false, name, true), "the run ended without using its result")
		if f.Requests[r.ID] == nil { // else the run has ended before a redo, and that report is still open
			r.After.Failure, reports = r.After.Failure.Doubted(), append(reports, r)
		}
	}
	entries, quiet := p.entriesByID(f.Origin), p.quietRepeats(f.Origin)
	for i := range p.Keeps {
		k := &p.Keeps[i]
		switch e := entries[k.ID]; {
		case p.undoOf(k.ID) != nil, e.Declared == rewind.Read, quiet[k.ID], p.isQuietlyCanceled(k, x):
		case e.CleanUp && x.Ran != 0: // the attempt reports a failed clean-up
		case fails && k.kind == keptAction && k.mayHaveHappened():
			report(k.ID, k.name)
		case k.kind == keptCall && k.failed() && !k.Outcome.Failure.Is(engine.ErrParked): // a parked callee is listed itself
			p.callFact(k.ID).eachDoubt(report)
		}
	}
	return reports
}

// leftBehindUndos returns the reports for the actions that may stand although p sends their undos.
func (f *Flow) leftBehindUndos(p *Pending, undos []*engine.Request) (reports []*engine.Request) {
	for _, u := range undos {
		k := p.KeptOf(u.Undo.Of)
		if k == nil || u.IsReport() || !k.doubt || k.unreplied == 0 && !k.isUnconfirmed() || f.Requests[reportID(p.Request, k.ID)] != nil {
			continue
		}
		why := "an attempt of the action received no reply, so its request may still reach the provider after that undo"
		if k.isUnconfirmed() {
			why = "the action has no recorded result, so that undo may not find the effect"
		}
		r := notCleanedUp(p.Request, k.ID, fmt.Sprintf("Pawl runs the undo of the action %q (key %v), but %s", k.name, k.ID, why))
		r.After.Failure, reports = r.After.Failure.Doubted(), append(reports, r)
	}
	return reports
}

// leftByMethod is leftInDoubt for a failed method whose keys no run will judge: a delegate, or a call that was parked.
func (f *Flow) leftByMethod(p *Pending, o *engine.Outcome) (reports []*engine.Request) {
	if o.Failure == nil || p.Request.Delegation == nil && p.parkedCall() == nil || !p.isAtTransparentHost() && !p.holdsAtMostOnce() {
		return nil
	}
	all := keyFact{call: true, below: mergeKeys(p.knownKeys(), p.stepKeys())}
	all.eachDoubt(func(key engine.ID, name string) {
		if p.undoOf(key) == nil && f.Requests[reportID(p.Request, key)] == nil {
			r := newReport(p.Request, nil, key, describeEffect(false, name, true), "the method ended without using its result")
			r.After.Failure, reports = r.After.Failure.Doubted(), append(reports, r)
		}
	})
	return reports
}
