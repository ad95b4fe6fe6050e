package repair

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// A redo lets a run repeat its steps from one of them on (docs/internals/books.md).

// ErrCanceledRun is the error of a redo after a cancel.
var ErrCanceledRun = errors.New("the run was canceled, which is final: start a new run")

// LastRedo is the id of the note with which a run remembers the step and the time of its newest redo from a step.
var LastRedo = engine.Derive("last redo")

// order is what the redos of a run and of its children share.
type order struct {
	Act
	chosen map[string]bool // the names of choices that have found a step
}

// redo is the plan of one run while it is made.
type redo struct {
	*order
	*Record
	plan  *Plan
	steps []Step
	// first is the position at which the redo begins, and named that of the operator's step. Without such a step, each is the number of the steps.
	first, named int
	// isAmbiguous is true if the operator's name fits several steps, so that it overrides no declaration.
	isAmbiguous bool
	// suspects has the steps with whose errors the run may have failed, and which need a choice.
	suspects         map[engine.ID]bool
	namesKeptRefusal bool // see engine.RedoPlan.KeptRefusal

	children map[*delegate]child
	review   *replay.Review                // nil unless the deployed code has answered
	adopted  map[engine.ID]*engine.Request // the undos of that code, for steps that were recorded without one
}

func newPlan(r *Record) *Plan {
	return &Plan{
		Record: r, Shown: engine.RedoPlan{ID: r.Request.ID.String(), Run: r.Request.Actor.String()},
		Changes: Changes{Dropped: map[engine.ID]bool{}, Renewed: map[engine.ID]bool{}, Rewritten: map[engine.ID][]byte{}, LostCalls: map[engine.ID][]engine.ID{}},
	}
}

func planRedo(r *Record, act Act) (*Plan, error) {
	last := r.result(LastRedo)
	if wasRedone := last != nil && last.Name == act.From; wasRedone && act.ForMany && !r.hasStopped() {
		p := newPlan(r)
		p.Shown.Choices, p.Shown.Redone = act.Choices, time.Unix(0, last.When).UTC()
		return p, nil
	}
	o := &order{act, map[string]bool{}}
	p, err := o.planRun(r, act.From)
	if err != nil {
		return nil, err
	}
	p.Shown.Choices = act.Choices
	return p, o.checkChoices(&p.Shown)
}

// planRun plans the redo of a run or a child from a step, which may be empty.
func (o *order) planRun(r *Record, from string) (*Plan, error) {
	x := &redo{order: o, Record: r, plan: newPlan(r), steps: r.Steps(), children: map[*delegate]child{}}
	x.first, x.named = len(x.steps), len(x.steps)
	if err := cmp.Or(r.checkRedo(from), x.readChildren(from)); err != nil {
		return nil, err
	}
	if question, isDoubted := r.doubtedQuestion(); isDoubted && from == "" {
		x.decideOnAnswers(question)
	} else if err := x.decideOnSteps(from); err != nil {
		return nil, err
	}
	x.plan.Stay = x.unchangedErrors()
	return x.plan, nil
}

// decideOnSteps plans the redo of a run that is not parked at an old answer.
func (x *redo) decideOnSteps(from string) error {
	if err := x.beginAtName(from); err != nil {
		return err
	}
	resumes := !x.goesBack() && x.hasStopped()
	if x.beginEarlier(from); x.goesBack() {
		x.plan.Shown.From = x.steps[x.first].Unique
		x.askCode()
	}
	fates, err := x.fates()
	if err != nil {
		return err
	}
	x.showPossibleCauses(fates)
	x.listChanges(fates, resumes)
	kept := x.keepFinalErrors()
	err = x.askAboutCalls()
	x.plan.onlyReplays = x.repeatsNoStep()
	x.showKeptErrors(kept)
	return err
}

// goesBack is false if the run continues where it is.
func (x *redo) goesBack() bool { return x.first < len(x.steps) }

// cutsTrail is also false if the redo begins at a loose step, to which the code has yet to come.
func (x *redo) cutsTrail() bool { return x.first < len(x.Steps()) }

// checkRedo returns the reason for which a run cannot be redone, or nil.
func (r *Record) checkRedo(from string) error {
	if r.IsEnding || !r.MissedDeadline && slices.ContainsFunc(r.Steps(), Step.wasCanceled) {
		return ErrCanceledRun
	}
	if r.LacksOrder() && (from != "" || r.Ended) {
		return errors.New("the order of its steps is not recorded: a redo without a step records that order for an open run")
	}
	known := engine.SetOf(r.retired())
	for _, s := range r.StepsAndLoose() {
		known[s.ID] = true
	}
	if slices.ContainsFunc(r.Undos, func(u Undo) bool { return u.Sent && !known[u.Undo.Of] }) {
		return errors.New("its failure has undone a step from before its last tail call, which cannot run again: start a new run")
	}
	return nil
}

// retired returns the ids of the results that going back has replaced.
func (r *Record) retired() (ids []engine.ID) {
	for _, id := range r.Trail().Retired(r.Request) {
		if k := r.result(id); k != nil {
			ids = append(ids, k.ID)
		}
	}
	return ids
}

// wasUndone reports whether the end of the run has sent the undo of a step.
func (r *Record) wasUndone(s Step) bool { return r.undoOf(s.ID).Sent }
