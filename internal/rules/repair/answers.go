package repair

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
	"github.com/pawl-go/pawl/internal/sys/shell"
)

// A run stops at a question if a late step has given its code a new result since that question was asked. The operator then keeps the answer,
// or asks again. Both choices name the question, and their plan shows the result.

// doubtedQuestion returns the question at which a run is parked for that reason, or false.
func (r *Record) doubtedQuestion() (Step, bool) {
	if !r.asksForChoices() || !engine.FlagOldAnswer.IsOn(r.Why) {
		return Step{}, false
	}
	i := slices.IndexFunc(r.Steps(), func(s Step) bool { return s.Kind == replay.Question && s.Unique == r.Why.Undeclared()[0] })
	if i < 0 {
		return Step{}, false
	}
	return r.Steps()[i], true
}

// decideOnAnswers plans the resume with such a choice. It changes no other step, and an earlier acceptance still holds. The choices may also
// name later questions at which the same result would stop the run.
func (x *redo) decideOnAnswers(doubted Step) {
	p := x.plan
	for _, s := range x.steps[slices.IndexFunc(x.steps, is(doubted.Step)):] {
		shown := engine.RedoStep{Name: s.Unique, Kind: s.Kind.String()}
		switch isAsked := s.Step == doubted.Step; {
		case !isAsked && !s.FollowsLateStep():
			continue
		case x.keeps(s):
			shown.Fate, p.edits.keptAnswers = engine.RedoKeepsAnswer, append(p.edits.keptAnswers, s.Step)
		case x.repeats(s):
			shown.Fate, p.edits.askedAgain = engine.RedoAgain, append(p.edits.askedAgain, s.Step)
		case isAsked:
			shown.Fate, shown.Choose = engine.RedoAsks, s.Unique
		default:
			continue
		}
		p.Shown.Steps = append(p.Shown.Steps, shown)
	}
	p.Shown.Why = cmp.Or(replay.ValuesIn(x.Why.Detail), fmt.Sprintf("a step returned a new result after %v started", doubted.Step))
	x.renewRefusals(true)
}

// checkOldAnswer refuses an acceptance at such a stop. Only engine.AcceptNew asks again, if its plan has the question.
func (r *Record) checkOldAnswer(a engine.Acceptance) error {
	question, isDoubted := r.doubtedQuestion()
	if a == "" || !isDoubted {
		return nil
	}
	if plan := r.Why.AcceptPlan(); a == engine.AcceptNew && plan != nil && slices.Contains(plan.Changed, question.NameInPlan()) {
		return nil
	}
	return &engine.Error{Code: engine.ErrBadMethod, Invocation: r.Request.ID.String(), Err: fmt.Errorf(
		"--accept does not apply to %v, which started before a step returned a new result: resume the run with --repeat %[2]s to wait for a new event, "+
			"or with --keep %[2]s to keep the old one", question.Step, shell.Word(question.Unique))}
}
