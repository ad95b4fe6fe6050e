package repair

import (
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
	"github.com/pawl-go/pawl/internal/rules/rewind"
)

// No act gives a new key to an action that happens at most once, unless it was refused, settled or undone.

func (k *Result) isAtMostOnce() bool { return k.is(OfAction) && k.AtMostOnce }

// isUnconfirmed reports whether k is such an action in doubt. Its undo has no result, and may find nothing.
func (k *Result) isUnconfirmed() bool { return k.isAtMostOnce() && k.Doubt }

// mustNotRepeat reports whether k is such an action, or a call with one, and may have happened.
func (k *Result) mustNotRepeat() bool { return k != nil && k.AtMostOnce && k.Stands }

// checkAcceptNew returns an error if a resume with engine.AcceptNew may repeat such an action: with another input, or under another name.
func (r *Record) checkAcceptNew(differences *engine.AcceptPlan) error {
	replaced := differences.Changed
	if differences.Runs != nil {
		replaced = slices.Concat(replaced, differences.Abandons)
	}
	for _, s := range r.StepsAndLoose() {
		if s.Result.mustNotRepeat() && slices.Contains(replaced, s.NameInPlan()) {
			return fmt.Errorf("a new step may repeat %v, whose effect happens at most once. If its input has changed, resume with --accept recorded. "+
				"If it is renamed or removed, declare its former name or put the change under a patch", s.Step)
		}
	}
	return nil
}

// keepsAtMostOnce reports whether a redo keeps the result of such an action. An operator who names it among those to repeat gets the
// error of checkNewKey instead.
func (x *redo) keepsAtMostOnce(s Step, e rewind.Entry) bool {
	cannotBeUndone := e.State == rewind.InDoubt || e.State == rewind.Stands && !e.HasUndo
	return s.Result.isAtMostOnce() && cannotBeUndone && !slices.Contains(x.Choices.Repeat, s.Name)
}

// checkNewKey returns an error if a step that a redo would repeat without an undo is such an action, or has one below it.
func (x *redo) checkNewKey(v verdict) error {
	if v.rule.Fate != rewind.NewKey || v.entry.State == rewind.Undone {
		return nil
	}
	isAskedFirst := v.rule.Unknown && !v.isNamed
	if !v.isAction() && (isAskedFirst || v.entry.Declared == rewind.Repeat) {
		return nil
	}
	holds, err := x.isOrHoldsAtMostOnce(v.Step)
	if holds {
		return fmt.Errorf("%v cannot happen again, since that would repeat an action that happens at most once: redo from a later step, or keep this step if you have chosen to repeat it", v.Step)
	}
	return err
}

func (o *order) isOrHoldsAtMostOnce(s Step) (bool, error) {
	if s.Kind != replay.Delegate {
		return s.Result.mustNotRepeat(), nil
	}
	child, err := o.Others.Read(s.ID)
	if child == nil || child.HoldsAtMostOnce {
		return child != nil, err
	}
	for _, below := range child.Steps() {
		if holds, err := o.isOrHoldsAtMostOnce(below); holds || err != nil {
			return holds, err
		}
	}
	return false, nil
}
