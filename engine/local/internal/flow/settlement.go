package flow

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// An operator settles an action in doubt (engine.Settlement). The record has the result that a try would have had, a note for the
// timeline, and a resume. An action that has not happened gets a refusal, which that resume renews. So every format reads a settlement.

// settlementOf returns the note of the last settlement of an action, or nil. The note's name is the key that was settled.
func (p *Pending) settlementOf(action engine.ID) *Kept { return p.KeptOf(engine.SettlementOf(action)) }

// settleable returns the actions of a parked invocation that a resume would try again with their keys, the unconfirmed ones, and those with an operator's value.
func (p *Pending) settleable() (list []*Kept) {
	var final map[engine.ID]bool
	if slices.ContainsFunc(p.Keeps, func(k Kept) bool { return k.doubt && k.failed() }) {
		final = engine.SetOf(p.StayAtResume())
	}
	hasNotes := p.hasSettlement()
	for i := range p.Keeps {
		switch k := &p.Keeps[i]; {
		case k.kind != keptAction, final[k.ID] && !k.isUnconfirmed():
		case k.doubt, hasNotes && k.succeeded() && cmp.Or(p.settlementOf(k.ID), &Kept{}).name == settledKey+k.ID.String():
			list = append(list, k)
		}
	}
	return list
}

func (p *Pending) hasSettlement() bool {
	return slices.ContainsFunc(p.Keeps, func(k Kept) bool { return k.kind == keptRead && strings.HasPrefix(k.name, settledKey) })
}

// notHappened is the refusal that the resume after a settlement renews.
const notHappened = "an operator has found that the action has not happened"

// settledKey begins the name of the note.
const settledKey = "@settled "

// seen returns engine.Doubt.Seen. No try runs without a further attempt.
func (p *Pending) seen(k *Kept) string {
	return engine.Derive(k.ID.String(), fmt.Sprint(p.Attempts, k.At)).String()[:8]
}

// Doubts returns engine.Info.Doubts.
func (p *Pending) Doubts() (list []engine.Doubt) {
	if !p.awaitsOperator() || p.Repeated() {
		return nil
	}
	actions := p.settleable()
	for _, k := range actions[:min(len(actions), MostRelated)] {
		list = append(list, engine.Doubt{Step: k.name, Key: k.ID.String(), Since: timeOf(k.since), Seen: p.seen(k), Settled: k.succeeded(), AtMostOnce: k.isAtMostOnce()})
	}
	return list
}

// toSettle returns the action of a parked invocation that a settlement is for.
func (p *Pending) toSettle(s *engine.Settlement) (*Kept, error) {
	actions := p.settleable()
	i := slices.IndexFunc(actions, func(k *Kept) bool { return k.name == s.Step })
	switch {
	case p.Repeated():
		return nil, ErrRepeated
	case i < 0:
		return nil, fmt.Errorf("it has no action %q in doubt that could be tried again: settle it without a step to list those", s.Step)
	case s.Seen != p.seen(actions[i]):
		return nil, fmt.Errorf("the action %q is not as you have seen it, and may have had a further try: "+
			"settle the invocation without a step to see it, and ask the provider again", s.Step)
	case actions[i].succeeded() && (s.Outcome == nil || s.Outcome.Failure != nil):
		return nil, errors.New("the action is settled as having happened, and only its value can be corrected: to take it back, redo or skip the invocation")
	}
	return actions[i], nil
}

// WriteSettlement adds a settlement to the record of a resume, and returns the entries which that resume must not renew.
func (f *Flow) WriteSettlement(w *record.Encoder, p *Pending, s *engine.Settlement, person string) (stay []engine.ID, _ error) {
	k, err := p.toSettle(s)
	if err != nil {
		return nil, err
	}
	outcome, finding := s.Outcome, "has happened"
	stay = append(p.StayOnRelease(), k.ID)
	if outcome == nil {
		outcome, finding = &engine.Outcome{Failure: &engine.Failure{Message: notHappened}}, "has not happened"
		stay = slices.DeleteFunc(stay, func(id engine.ID) bool { return id == k.ID })
	} else if outcome.Failure != nil {
		finding = "is refused"
	}
	id, now := p.Request.ID, f.Now()
	text := fmt.Sprintf("%s has settled that the request with the key %v %s", cmp.Or(person, "an operator"), k.ID, finding)
	w.Progress(record.OpResult, record.ResultOp(id, &engine.Result{ID: k.ID, Name: k.name, Outcome: *outcome}, now))
	w.Progress(record.OpWorkflow, record.NoteOp(id, &engine.Result{ID: engine.SettlementOf(k.ID), Name: settledKey + k.ID.String(), Outcome: engine.Outcome{Value: []byte(text)}}, now))
	f.writeSettledInput(w, p, k, s.Outcome == nil)
	return stay, nil
}

// writeSettledInput lets a settled step have another input: with its new key, or if the run is parked for that very difference.
func (f *Flow) writeSettledInput(w *record.Encoder, p *Pending, k *Kept, newKey bool) {
	trail := p.Trail()
	steps := p.stepsAndLoose(f.Origin, trail)
	i := slices.IndexFunc(steps, func(s Step) bool { return s.ID == k.ID })
	switch plan := p.End.Outcome.Failure.AcceptPlan(); {
	case i < 0:
	case newKey && k.isUnconfirmed() && trail.Refusals()[k.ID]: // the steps behind it keep their results
		trail.Repeat(steps[i].Step)
	case newKey:
		trail.Spend(steps[i].Step)
	case plan != nil && slices.Contains(plan.InDoubt, steps[i].NameInPlan()):
		trail.Unbind(steps[i].Step)
	}
	if page, ok := trail.CutPage(); ok {
		w.Progress(record.OpWorkflow, record.NoteOp(p.Request.ID, &page, f.Now()))
	}
}

// WriteHolds adds the ops to a record by which the failing actions of p park it in place of their next tries. It returns engine.HoldOf of each.
func (f *Flow) WriteHolds(w *record.Encoder, p *Pending) (holds []engine.ID) {
	for k := range p.failingActions {
		if !k.doubt {
			continue
		}
		s := k.failing
		cause := *s.cause
		cause.Message = strings.TrimPrefix(cause.Message, ofAction(k.name))
		held := &engine.Result{ID: k.ID, Name: k.name, Outcome: engine.Outcome{Failure: &cause}, Next: s.next, Tries: s.tries, Unexpected: engine.HeldForSettle}
		held.Unreplied = timeOf(k.unreplied)
		w.Progress(record.OpResult, record.ResultOp(p.Request.ID, held, f.Now()))
		holds = append(holds, engine.HoldOf(k.ID))
	}
	return holds
}
