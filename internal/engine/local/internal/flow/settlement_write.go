package flow

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// settling is one action of a settlement.
type settling struct {
	*Kept
	outcome *engine.Outcome // nil asks for a new key
}

// toSettle returns the actions that a settlement is for, or an error if any of them cannot be settled.
func (p *Pending) toSettle(all *engine.Settlement) (list []settling, _ error) {
	if p.Repeated() {
		return nil, ErrRepeated
	}
	actions := map[string]*Kept{}
	for _, k := range slices.Backward(p.settleable()) {
		actions[k.name] = k
	}
	for _, s := range append([]engine.Settlement{*all}, all.More...) {
		k, isValue := actions[s.Step], s.Outcome != nil && s.Outcome.Failure == nil
		switch delete(actions, s.Step); {
		case k == nil:
			return nil, fmt.Errorf("it has no action %q in doubt that could be retried: run the settle command with only the id (no step) to list the actions in doubt", s.Step)
		case s.Seen != p.doubtOf(k).Seen:
			return nil, fmt.Errorf("the action %q changed since you looked at it, and may have had another attempt: run the settle command with only the id (no step) "+
				"to see its state and the new value for --seen, and ask the provider again", s.Step)
		case k.succeeded() && !isValue:
			return nil, errors.New("the code already accepted that the action took effect, so you can only change its value: to undo the action, redo or skip the invocation")
		}
		list = append(list, settling{k, s.Outcome})
	}
	return list, nil
}

// ResumesWith reports whether the record of a settlement also resumes p.
func (f *Flow) ResumesWith(p *Pending, s *engine.Settlement) bool {
	isResumedLater := s.StaysParked && (p.Request.IsRun() || f.GoesOnWith(p) != nil)
	return p.awaitsOperator() && !isResumedLater
}

// WriteSettlement adds a settlement to a record. If p is parked, it returns the entries which the resume in that record must not renew.
func (f *Flow) WriteSettlement(w *record.Encoder, p *Pending, s *engine.Settlement, person string) (stay []engine.ID, _ error) {
	list, err := p.toSettle(s)
	if err != nil {
		return nil, err
	}
	if p.awaitsOperator() {
		stay = p.StayOnRelease()
	}
	renewed, resumes := map[engine.ID]bool{}, f.ResumesWith(p, s)
	for _, x := range list {
		f.writeSettled(w, p, x, cmp.Or(person, "an operator"))
		if x.outcome == nil && !resumes { // a resume would give the action its next key
			w.Progress(record.OpResult, record.ResultOp(p.Request.ID, &engine.Result{ID: x.ID.Again(), Name: x.name, Next: f.Now(), Withdrawn: true}, f.Now()))
		}
		stay, renewed[x.ID] = append(stay, x.ID), x.outcome == nil
	}
	f.writeSettledInputs(w, p, list)
	return slices.DeleteFunc(stay, func(id engine.ID) bool { return renewed[id] }), nil
}

func (f *Flow) writeSettled(w *record.Encoder, p *Pending, x settling, person string) {
	id, now := p.Request.ID, f.Now()
	write := func(r *engine.Result) { w.Progress(record.OpResult, record.ResultOp(id, r, now)) }
	note := fmt.Appendf(nil, "%s has settled that the request with the key %v %s", person, x.ID, x.words())
	switch {
	case x.outcome == nil:
		write(&engine.Result{ID: x.ID, Name: x.name, Outcome: engine.Outcome{Failure: &engine.Failure{Message: notHappened, Reason: engine.ReasonNotHappened}}})
	case mutant.Is(mutant.SettledUnexamined):
		write(&engine.Result{ID: x.ID, Name: x.name, Outcome: *x.outcome})
	default:
		d := p.doubtOf(x.Kept)
		finding := engine.ActionFinding{Key: d.Key, Outcome: *x.outcome, Made: now, Corrects: d.Settled, Seen: d.Seen, Stopped: d.Stopped}
		if note = finding.Note(string(note)); !finding.Corrects {
			answered := *x.Kept
			answered.unreplied = 0 // the provider knows the request, so no undo can overtake it
			f.writeHold(w, p, &answered)
		}
	}
	w.Progress(record.OpWorkflow, record.NoteOp(id, &engine.Result{ID: engine.SettlementOf(x.ID), Name: settledKey + x.ID.String(), Outcome: engine.Outcome{Value: note}, Ended: now}, now))
}

func (x settling) words() string {
	switch {
	case x.outcome == nil:
		return "has not happened"
	case x.outcome.Failure != nil:
		return "is refused"
	}
	return "has happened"
}

// writeSettledInputs lets settled steps have other inputs: with their new keys, or if the run is parked for that very difference.
func (f *Flow) writeSettledInputs(w *record.Encoder, p *Pending, list []settling) {
	trail, steps := p.Trail(), map[engine.ID]Step{}
	for _, s := range slices.Backward(p.stepsAndLoose(f.Origin, trail)) {
		steps[s.ID] = s
	}
	final, plan := trail.Refusals(), p.parkedFor().AcceptPlan()
	for _, x := range list {
		switch s, isStep := steps[x.ID]; {
		case !isStep:
		case x.outcome == nil && final[x.ID]: // the steps behind it keep their results
			trail.Repeat(s.Step)
		case x.outcome == nil:
			trail.Spend(s.Step)
		case plan != nil && slices.Contains(plan.InDoubt, s.NameInPlan()):
			trail.Unbind(s.Step)
		}
	}
	if page, ok := trail.CutPage(); ok {
		w.Progress(record.OpWorkflow, record.NoteOp(p.Request.ID, &page, f.Now()))
	}
}

// WriteHolds adds the ops to a record by which the failing actions of p park it in place of their next attempts. It returns engine.HoldOf of each.
func (f *Flow) WriteHolds(w *record.Encoder, p *Pending) (holds []engine.ID) {
	for k := range p.failingActions {
		if k.doubt && p.findingOf(k) == nil {
			f.writeHold(w, p, k)
			holds = append(holds, engine.HoldOf(k.ID))
		}
	}
	return holds
}

// WriteParkedHolds holds the actions of a parked invocation if there are several. The settlement of one resumes the invocation, and
// must not let the others have an attempt while the operator asks about them.
func (f *Flow) WriteParkedHolds(w *record.Encoder, p *Pending) {
	unanswered := slices.DeleteFunc(p.settleable(), func(k *Kept) bool { return k.Outcome != nil })
	for _, k := range unanswered {
		if len(unanswered) > 1 && !k.isHeld() && p.findingOf(k) == nil {
			f.writeHold(w, p, k)
		}
	}
}

// writeHold leaves an action in doubt, without an outcome and without a further attempt.
func (f *Flow) writeHold(w *record.Encoder, p *Pending, k *Kept) {
	last := cmp.Or(k.failing, &setback{attempts: 1})
	cause := *cmp.Or(last.cause, &engine.Failure{Message: "it has had no answer"})
	cause.Message = strings.TrimPrefix(cause.Message, ofAction(k.name))
	held := &engine.Result{ID: k.ID, Name: k.name, Outcome: engine.Outcome{Failure: &cause}, Next: f.Now(), Attempts: last.attempts, Unexpected: engine.HeldForSettle}
	held.Unreplied = timeOf(k.unreplied)
	w.Progress(record.OpResult, record.ResultOp(p.Request.ID, held, f.Now()))
}
