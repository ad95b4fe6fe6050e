package dispatch

import (
	"fmt"
	"slices"
	"strconv"
	"sync/atomic"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// A doubt is not forgotten (DoubtKept; docs/internals/books.md, rule 3). Code that gets the error of an action in doubt mostly takes it for a refusal.
// If no undo will take that action back, the code must not continue to an effect, unless it has tested the error. doubtsatend.go has the rest of the rule.

// doubt is an error that says that an effect may stand, which has neither an undo nor a mark.
type doubt struct {
	step     engine.ID // the source of the error
	what     string    // names the step in a message
	failure  *engine.Failure
	handover *Handover // nil in a method
	isFresh  bool      // the error does not come from the record
	isPassed bool      // an earlier attempt has continued behind the error, so a stop would come too late
	isTested atomic.Bool

	// acceptance is zero for an action. For a call or a delegate, whose action no operator can settle any more, it is the id of the note
	// by which an operator lets the code continue.
	acceptance engine.ID
}

// isOpen reports whether the code has the error, and may take it for a refusal. Worker.mu is held, as for watch.
func (d *doubt) isOpen() bool {
	return !d.isPassed && !d.isTested.Load() && (d.handover == nil || d.handover.handed)
}

// watch adds the doubt of a failure that the code is about to get. That failure has a Source of its own.
func (attempt *Attempt) watch(d *doubt) {
	g := attempt.progressing()
	d.step = d.failure.Steps()[0]
	if i := slices.IndexFunc(g.doubts, func(x *doubt) bool { return x.step == d.step }); i >= 0 { // the code waits for a call again
		d.failure.Source.Watch(&g.doubts[i].isTested)
		return
	}
	d.failure.Source.Watch(&d.isTested)
	g.doubts = append(g.doubts, d)
	attempt.hasDoubts.Store(true)
}

// watchDoubt is called with the outcome that the code gets for the action. Worker.mu is held.
func (a *Action) watchDoubt(o *engine.Outcome, isFresh bool) {
	f := o.Failure
	switch {
	case f == nil, !f.InDoubt(), len(f.Steps()) == 0, a.isRequest:
	case a.declaredByCode.choice() != Undeclared.choice(), a.shielded, a.isUndoneInDoubt():
	case engine.FlagAbandoned.IsOn(f): // the code has canceled the branch, and does not look at its error
	case a.OfTool && f.Flags&engine.FlagUnsettled == 0: // a tool has no marks, so the use of its key says whether it has an effect
	default:
		a.attempt.watch(&doubt{what: fmt.Sprintf("the action %q", a.name), failure: f, handover: a.Handover, isFresh: isFresh})
	}
}

// leavesDoubt reports whether a callee has failed with an action in doubt that no undo has taken back. The failure may be nil.
func leavesDoubt(f *engine.Failure) bool {
	return f != nil && f.InDoubt() && (f.Flags&engine.FlagUnsettled != 0 || f.Is(engine.ErrParked))
}

// outcomeForCode returns the outcome of a settled call as the code gets it. Worker.mu is not held.
func (p *Wait) outcomeForCode() *engine.Outcome {
	attempt, o := p.attempt, ofStep(p.id, p.resp.Outcome)
	if !leavesDoubt(o.Failure) || p.isMarked || !p.nested || attempt.isOpaque() {
		return o
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	attempt.watch(&doubt{
		what: fmt.Sprintf("the call of %s.%s", p.req.Actor.Type, p.req.Method), failure: o.Failure, handover: p.handover, isFresh: p.step != nil && !p.step.HasRecordedEnd(),
		acceptance: attempt.acceptanceOf(strconv.FormatUint(p.id.Hi, 32)),
	})
	return o
}

// acceptanceOf returns doubt.acceptance for a step with a name that a repetition keeps.
func (attempt *Attempt) acceptanceOf(step string) engine.ID {
	return engine.Derive("accepted doubt", attempt.req.ID.String(), strconv.Itoa(int(attempt.req.Step)), step)
}

// Tested says that the code has tested the errors of some steps for an unknown outcome, or repeats their keys. Code in this process
// reaches engine.Source.Tested instead.
func (attempt *Attempt) Tested(steps []engine.ID) {
	if !attempt.hasDoubts.Load() {
		return
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	for _, d := range attempt.progress.Load().doubts {
		if slices.Contains(steps, d.step) {
			d.isTested.Store(true)
		}
	}
}

// BeforeEffect is called before a step that has a declaration, and may be an effect. If the code has an open doubt, it ends the attempt.
// It comes before the step has a record, since an error that an effect has followed is final.
func (attempt *Attempt) BeforeEffect(d Declaration, cleansUp bool) error {
	if d == ReadStep || cleansUp {
		return nil
	}
	return attempt.stopForDoubt(true)
}

func (attempt *Attempt) stopForDoubt(isEffect bool) error {
	if !attempt.hasDoubts.Load() {
		return nil
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	d := attempt.openDoubt(isEffect)
	if d == nil {
		return nil
	}
	if !attempt.run.replaysForTest(d) {
		attempt.stopToPark(attempt.reasonToStop(d))
	}
	return attempt.Check()
}

// stopBeforeTail returns the reason to park an attempt that has made a tail call, or nil.
func (attempt *Attempt) stopBeforeTail() *engine.Failure {
	if !attempt.hasDoubts.Load() {
		return nil
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	if d := attempt.openDoubt(true); d != nil {
		return attempt.reasonToStop(d)
	}
	return nil
}

// openDoubt returns the doubt that stops a new effect or wait, or nil. Worker.mu is held, as for the two functions that follow.
func (attempt *Attempt) openDoubt(isEffect bool) *doubt {
	if attempt.Rehearsed() || attempt.recall.trial != nil || attempt.e.canceled() != nil || mutant.Is(mutant.DoubtForgotten) {
		return nil
	}
	for _, d := range attempt.progress.Load().doubts {
		switch {
		case !d.isOpen(), !d.acceptance.IsZero() && attempt.e.history.find(d.acceptance) != nil:
		case attempt.hasRecordsAhead(isEffect):
			d.isPassed = isEffect
		default:
			return d
		}
	}
	return nil
}

// hasRecordsAhead reports whether an earlier attempt has continued from here.
func (attempt *Attempt) hasRecordsAhead(isEffect bool) bool {
	if r := attempt.run; r != nil {
		return r.inherits() || r.replay.CatchingUp() || !isEffect && r.replay.Replaying()
	}
	for _, m := range attempt.e.history {
		if m.unreached && m.hasHappened() && m.order > attempt.e.history.orderOfDoubts(attempt.progress.Load().doubts) {
			return true
		}
	}
	return false
}

// orderOfDoubts returns the order of the newest step that has a doubt.
func (h history) orderOfDoubts(doubts []*doubt) (order int) {
	for _, d := range doubts {
		if m := h.find(d.step); m != nil {
			order = max(order, m.order)
		}
	}
	return order
}

// reasonToStop returns the failure that parks an invocation for a doubt.
func (attempt *Attempt) reasonToStop(d *doubt) *engine.Failure {
	words, req := attempt.spelling(), attempt.req
	why := &engine.Failure{Message: fmt.Sprintf("%s may have taken effect, but the code continues as if it had not. Its error: %s", d.what, d.failure.Shortened(briefFailure/4).Text())}
	prevention := fmt.Sprintf("To prevent such stops, give the action an undo, mark it (%s, %s or %s), or test its error with %s.",
		words.ReadStep, words.RepeatStep, words.KeepStep, words.OutcomeUnknown)
	retry := "To retry with the same idempotency key:\n" + command("resume", req)
	if d.acceptance.IsZero() {
		hint := engine.Hint{Fixes: []string{"Ask the provider what happened, and record its answer: " + command("settle", req), prevention}, Remedies: []string{retry}}
		return hint.Put(attempt.awaitingSettlement(why.For(engine.ReasonOpenDoubt))).From(d.step).Doubted()
	}
	why.Detail = fmt.Appendf(nil, "%q", d.acceptance)
	fix := "Ask the provider, and undo by hand what took effect. Then let the code continue: " + command("resume", req) + " --accept recorded"
	if d.failure.Is(engine.ErrParked) {
		fix = "Repair the parked callee " + d.failure.Invocation + ", and then continue: " + command("resume", req)
	}
	return engine.Hint{Fixes: []string{fix, prevention}, Remedies: []string{retry}}.Put(why.For(engine.ReasonOpenDoubt)).From(d.step).Doubted()
}
