package repair

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
	"github.com/pawl-go/pawl/internal/rules/rewind"
)

// errNoStep is the error of a redo from a step that neither the run nor one of its children has.
var errNoStep = errors.New("the run has no such step")

// beginAtName lets the redo begin at the operator's step, or at a failed child that has this step. It also plans the redos of the children.
func (x *redo) beginAtName(from string) (missing error) {
	x.addLooseFrom(from)
	x.named, missing = x.find(from)
	x.first = x.named
	below := from
	if missing == nil || from == "" {
		below, missing = "", nil
	}
	for i, s := range x.steps {
		hasStep, err := x.planChild(s, below)
		if err != nil {
			return err
		}
		if !hasStep {
			continue
		}
		if missing = nil; i < x.first && x.childOf(s).Ended {
			x.first, x.plan.Shown.Why = i, "the step belongs to this child, which failed"
		}
	}
	return missing
}

// addLooseFrom lets a parked run be redone from a step that an earlier redo has kept, since its replay may differ at that step.
func (x *redo) addLooseFrom(name string) {
	if name == "" || !x.isParked() {
		return
	}
	loose := x.looseSteps()
	if i := slices.IndexFunc(loose, func(s Step) bool { return s.isCalled(name) }); i >= 0 {
		x.steps = slices.Concat(x.steps, loose[i:])
	}
}

// needsUndoFirst reports whether the operator repeats a step whose effect would stand twice without its undo. Code that declares such a
// step as repeatable says that a clean-up takes it back.
func (x *redo) needsUndoFirst(s Step) bool {
	e := x.EntryOf(s)
	hasStandingUndo := e.HasUndo && e.Stands() && !s.Freed()
	return hasStandingUndo && e.Declared != rewind.Repeat && x.repeats(s)
}

// beginEarlier moves the beginning back to each step without which the run could not continue rightly.
func (x *redo) beginEarlier(from string) {
	if from == "" {
		x.beginAtCleanUp()
		x.beginAtCause()
	}
	x.moveTo("the run has passed on the error of this step", is(x.askedStall()))
	x.moveTo("the deadline of the run has ended this step", x.isEndedByDeadline)
	if x.Status == Succeeded {
		x.moveTo("the end of the run has undone this step", x.isLostAtEnd)
	} else {
		x.moveTo("the failure of the run has undone this step", x.isLostAtEnd)
	}
	if x.goesOverCleanUp() {
		x.moveTo("this child runs again before a clean-up", func(s Step) bool {
			return s.Kind == replay.Delegate && cmp.Or(x.choiceFor(s), s.Entry().Declared) == rewind.Repeat
		})
		x.moveTo("this step is undone before it runs again", x.needsUndoFirst)
	}
	if i := FirstFreedInRound(x.steps[:x.first]); i >= 0 {
		x.first, x.plan.Shown.Why = i, "a DropUndos has sent the Finally of this step"
	}
}

// moveTo moves the beginning back to the first step of some kind, if there is one before it.
func (x *redo) moveTo(why string, which func(Step) bool) {
	if i := slices.IndexFunc(x.steps[:x.first], which); i >= 0 {
		x.first, x.plan.Shown.Why = i, why
	}
}

func is(step *replay.Step) func(Step) bool { return func(s Step) bool { return s.Step == step } }

// beginAtCleanUp takes a resume with choices back to the clean-up that the choices are about.
func (x *redo) beginAtCleanUp() {
	if len(x.Choices.Repeat) == 0 && !x.asksForChoices() {
		return
	}
	if cleanUp := x.Trail().AskedCleanUp(); cleanUp.IsAskedAhead() && x.keepsAllAsked() { // so the clean-up has taken nothing back
		x.plan.edits.goesOnBefore = cleanUp
	} else {
		x.moveTo("the run has cleaned up with this step", is(cleanUp))
	}
}

// isEndedByDeadline relies on checkRedo, which has refused any other cancel.
func (r *Record) isEndedByDeadline(s Step) bool {
	hasErrorOfCancel := s.Result.failed() && s.Result.Failure().Is(engine.ErrCanceled)
	return s.wasCanceled() || r.MissedDeadline && hasErrorOfCancel
}

// isLostAtEnd reports whether the end of the run has taken the result of a step away.
func (x *redo) isLostAtEnd(s Step) bool {
	return x.wasUndone(s) || s.delegate.isClosedByEnd() && x.childOf(s) == nil
}

// goesOverCleanUp reports whether the redo has to decide on the delegates before its beginning.
func (x *redo) goesOverCleanUp() bool {
	return slices.ContainsFunc(x.steps[x.first:], Step.takesBack)
}

// find returns the position of the first step with a name behind the last DropUndos, or of the step with a name and a number. For a
// single run, a name that only one step has needs no number. Otherwise find returns the number of the steps, and errNoStep.
func (x *redo) find(name string) (int, error) {
	var all []int
	final := 0 // counts those before the last DropUndos
	for i, s := range x.steps {
		switch {
		case s.Kind == replay.DropUndos:
			final = len(all)
		case name == s.Name:
			all = append(all, i)
		case name == s.Numbered():
			return i, nil
		}
	}
	switch {
	case final < len(all):
		x.isAmbiguous = final+1 < len(all)
		return all[final], nil
	case len(all) == 1 && !x.ForMany:
		return all[0], nil
	case len(all) > 0:
		return len(x.steps), fmt.Errorf("%w since its last DropUndos: %q. To redo a step that is final, name it with its number, as in %q",
			errNoStep, name, x.steps[all[final-1]].Numbered())
	}
	return len(x.steps), fmt.Errorf("%w: %q%s", errNoStep, name, x.lastStep())
}

// lastStep completes the text of errNoStep.
func (x *redo) lastStep() string {
	for _, s := range slices.Backward(x.steps) {
		if s.HasName() {
			return fmt.Sprintf(". Its last step is %v. Name one of the steps that `pawl runs show` lists, or name no step to let the run continue where it is", s.Step)
		}
	}
	return ". It has no steps: name no step, to let the run continue where it is"
}
