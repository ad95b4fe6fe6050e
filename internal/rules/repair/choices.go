package repair

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/rewind"
	"github.com/pawl-go/pawl/internal/sys/human"
	"github.com/pawl-go/pawl/internal/sys/shell"
)

// choiceFor returns the operator's choice for a step. If both lists name the step, it is kept.
func (x *redo) choiceFor(s Step) rewind.Choice {
	if !s.HasName() {
		return rewind.Undeclared
	}
	if name := s.Numbered(); slices.Contains(x.Choices.Repeat, name) { // it is an exception from the choice for all rounds
		x.chosen[name] = true
		return rewind.Repeat
	}
	switch repeats, keeps := x.isAmong(s, x.Choices.Repeat), x.isAmong(s, x.Choices.Keep); {
	case keeps:
		return rewind.Keep
	case repeats:
		return rewind.Repeat
	}
	return rewind.Undeclared
}

// isAmong reports whether one of the operator's names fits a step, and notes each name that does.
func (o *order) isAmong(s Step, names []string) (fits bool) {
	for _, name := range names {
		isExact := name == s.Unique || name == s.Numbered()
		if isExact || human.Matches(name, s.Name) || human.Matches(name, s.CommonName()) {
			fits, o.chosen[name] = true, true
		}
	}
	return fits
}

func (x *redo) repeats(s Step) bool { return x.choiceFor(s) == rewind.Repeat }

func (x *redo) keeps(s Step) bool { return x.choiceFor(s) == rewind.Keep }

// keepsAllAsked reports whether the run asks about some steps, and the operator keeps them all.
func (x *redo) keepsAllAsked() bool {
	isOpen := func(s Step) bool { return x.repeats(s) || x.isAskedAbout(s) && !x.keeps(s) }
	return x.asksForChoices() && !slices.ContainsFunc(x.steps, isOpen)
}

func (r *Record) isAskedAbout(s Step) bool {
	return r.isParked() && slices.Contains(r.Why.Undeclared(), s.NameInQuestion())
}

// checkChoices returns an error if a name of the operator fits no step while the plan has a step without a choice, as after a typo.
func (o *order) checkChoices(plan *engine.RedoPlan) error {
	names := slices.Concat(o.Choices.Keep, o.Choices.Repeat)
	i := slices.IndexFunc(names, func(name string) bool { return !o.chosen[name] })
	if open := firstOpenChoice(plan); i >= 0 && open != "" {
		return fmt.Errorf("the run has no step %q to keep or to repeat, and its step %q has no choice", names[i], open)
	}
	return nil
}

func firstOpenChoice(plan *engine.RedoPlan) (name string) {
	for _, s := range plan.Steps {
		name = cmp.Or(name, s.Choose)
	}
	for i := range plan.Children {
		name = cmp.Or(name, firstOpenChoice(&plan.Children[i]))
	}
	return name
}

// impossibleChoice returns the error for a step that the redo would still have to guess at.
func impossibleChoice(s Step, choice rewind.Choice) error {
	if choice == rewind.Repeat {
		return fmt.Errorf("%v is still open, so it cannot start again: let it continue with --keep %s", s.Step, shell.Word(s.CommonName()))
	}
	return fmt.Errorf("%v cannot keep its result, since it has not succeeded, or since other work could take its record: pass --repeat %s, or redo from a later step",
		s.Step, shell.Word(s.CommonName()))
}
