package dispatch

import (
	"cmp"
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/fate"
)

// An operator's finding takes the place of the next attempt of an action (decision 225). The binding examines it with the types of the code.
// A finding that fits is recorded as the action's result, and any other parks the invocation.

// findingOf returns the finding that the code has to examine for an action, or nil.
func (h history) findingOf(m *engine.Made) *engine.ActionFinding {
	if note := h.find(engine.SettlementOf(m.ID)); note != nil && note.Result != nil {
		if _, f := engine.ReadSettlement(note.Result.Value); f.AwaitsCode(m.ID, m.Result) {
			return f
		}
	}
	return nil
}

// isConfirmed reports whether an action that happens at most once, or that an operator has settled, has a value or a finding.
func (h history) isConfirmed(m *made) bool {
	hasValue := m.Result != nil && !m.Failed
	return (m.AtMostOnce || h.find(engine.SettlementOf(m.ID)) != nil) && (hasValue || h.findingOf(&m.Made) != nil)
}

// takeFinding is the part of NewAction for a finding. A rehearsal has no effects, and so continues with the finding as it is.
func (a *Action) takeFinding(m *engine.Made) {
	a.attempt.c.mu.Lock()
	defer a.attempt.c.mu.Unlock()
	switch f := a.attempt.e.history.findingOf(m); {
	case f == nil:
	case a.attempt.Rehearsed():
		a.Kept, a.outcome, a.failed = ofStep(a.id, &f.Outcome), &f.Outcome, fate.Counts{}
	default:
		a.finding, a.Kept, a.outcome = f, nil, nil
	}
}

// fetchFinding is the part of Begin that gives a finding its value.
func (a *Action) fetchFinding() (err error) {
	if a.finding == nil || a.Kept != nil {
		return nil
	}
	if a.finding.Outcome.Value, err = a.attempt.Fetch(a.finding.Outcome.Value); err != nil {
		a.Close()
	}
	return err
}

// Finding returns an operator's outcome after Begin, or nil. The code of the action must not run then: the binding calls Accept or Reject.
func (a *Action) Finding() *engine.Outcome {
	if a.finding == nil {
		return nil
	}
	return &a.finding.Outcome
}

// Accept records the finding, to which the binding may have added the facts of its language, and closes the action. It sets Kept,
// and names the step in the refusal in o.
func (a *Action) Accept(o *engine.Outcome) error {
	attempt, c, g := a.attempt, a.attempt.c, a.attempt.progress.Load()
	if err := engine.CheckValue("the result", len(o.Value), c.cfg.PayloadLimit); err != nil {
		return a.Reject(err.Error())
	}
	recorded, err := o, attempt.Check()
	if err == nil {
		recorded, err = attempt.storeNoted(a.id, o)
	}
	if err == nil {
		err = attempt.note(engine.Progress{Results: []engine.Result{{ID: a.id, Name: a.name, Outcome: *recorded, Since: a.since}}})
	}
	if err != nil {
		a.Close()
		return err
	}
	if a.undo != nil {
		attempt.markUndos()
	}
	*o = *ofStep(a.id, o)
	c.mu.Lock()
	g.size += len(recorded.Value)
	attempt.e.history.note(engine.Made{ID: a.id, Failed: o.Failure != nil, Result: recorded})
	a.ended, a.outcome, a.doubt, a.failed = true, recorded, false, fate.Counts{}
	c.mu.Unlock()
	a.release()
	if err = a.handOverAsKept(); a.Kept == recorded {
		a.Kept = o
	}
	return err
}

// Reject closes an action whose finding does not fit the code, and returns the error of the ended attempt. Under a cancel the
// code gets that cancel instead, as for any action in doubt.
func (a *Action) Reject(reason string) error {
	defer a.Close()
	if err := a.abandon(); err != nil {
		return err
	}
	reason = fmt.Sprintf("%.1000s", cmp.Or(reason, "the code cannot use its value"))
	why := &engine.Failure{Message: fmt.Sprintf("the code rejected the settlement of the action %q: %s. Settle the action again", a.name, reason)}
	return a.stop(a.attempt.awaitingSettlement(why.Rejecting(a.finding, reason)))
}
