package repair

import (
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
	"github.com/pawl-go/pawl/internal/rules/rewind"
	"github.com/pawl-go/pawl/internal/sys/shell"
)

// verdict is a step with its entry, and with what package rewind has decided.
type verdict struct {
	Step
	entry              rewind.Entry
	rule               rewind.Step
	isEarlier, isNamed bool // than the beginning; by the operator
}

// isRepeatedInPlace reports whether a step before the beginning runs again, as a lock does that a clean-up has freed.
func (v verdict) isRepeatedInPlace() bool {
	return v.isEarlier && v.rule.Fate == rewind.NewKey && v.Kind != replay.Delegate
}

// fates returns the fate of each step, or the question about it.
func (x *redo) fates() ([]engine.RedoStep, error) {
	entries, err := x.entries()
	if err != nil {
		return nil, err
	}
	cause := rewind.Cause{Reason: rewind.Redo, From: x.first}
	if err := x.keepAnswers(entries, rewind.Rewind(entries, cause).Steps); err != nil {
		return nil, err
	}
	fates, hasAsked, hasRetaken := make([]engine.RedoStep, len(entries)), false, false
	for i, rule := range rewind.Rewind(entries, cause).Steps {
		v := verdict{x.steps[i], entries[i], rule, i < x.first, i == x.named}
		if x.overridesDeclaration(v) {
			v.rule = rewind.Step{Fate: rewind.NewKey, Unknown: true}
		}
		if err := x.checkNewKey(v); err != nil {
			return nil, err
		}
		if hasRetaken = hasRetaken || v.isRepeatedInPlace(); hasRetaken && x.keepsAskedCleanUp(v) {
			return nil, fmt.Errorf("%v cleans up after a step that runs again, so it must run again too: pass --repeat %s", v.Step, shell.Word(v.NameInQuestion()))
		}
		fates[i] = engine.RedoStep{Name: v.Unique, Kind: v.Kind.String(), Fate: v.fate(), Missing: !v.isEarlier && x.isMissing(v.Step)}
		if err := x.askIfUnknown(v, &fates[i], hasAsked); err != nil {
			return nil, err
		}
		hasAsked = hasAsked || fates[i].Fate == engine.RedoAsks
	}
	x.guardFallBacks(entries, fates)
	return fates, nil
}

// overridesDeclaration reports whether the operator redoes a run from the very step that its code would keep.
func (x *redo) overridesDeclaration(v verdict) bool {
	isKeptByCode := v.entry.State == rewind.Stands && v.rule.Fate == rewind.Stay && v.entry.Chosen != rewind.Keep
	return v.isNamed && !x.isAmbiguous && isKeptByCode
}

// keepsAskedCleanUp reports whether the run has asked about a delegate that cleans up, and the operator keeps it.
func (x *redo) keepsAskedCleanUp(v verdict) bool {
	isKeptCleanUp := v.Kind == replay.Delegate && v.entry.TakesBack() && v.entry.Chosen == rewind.Keep
	return isKeptCleanUp && x.isAskedAbout(v.Step)
}

// askIfUnknown turns a fate that nothing supports into a question.
func (x *redo) askIfUnknown(v verdict, d *engine.RedoStep, hasAsked bool) error {
	switch {
	case !v.rule.Unknown:
	case v.isRepeatedInPlace(): // it may belong to a past round
		d.Fate, d.Choose = engine.RedoAsks, v.Numbered()
	case v.entry.CleanUp && hasAsked: // the choice for an earlier step may settle a clean-up
	case x.choiceFor(v.Step) != rewind.Undeclared:
		return impossibleChoice(v.Step, x.choiceFor(v.Step))
	case v.isEarlier:
		d.Fate, d.Choose = engine.RedoAsks, v.NameInQuestion()
	default:
		d.Fate, d.Choose = engine.RedoAsks, v.CommonName()
	}
	return nil
}

// fate returns the word for a verdict.
func (v verdict) fate() engine.RedoFate {
	e := v.entry
	mayHaveCleanedUp := e.CleanUp && e.State == rewind.InDoubt
	switch fate := v.rule.Fate; {
	case fate == rewind.SameKey && v.Kind == replay.Delegate:
		return engine.RedoGoesOn
	case fate == rewind.SameKey:
		return engine.RedoSameKey
	case fate == rewind.Undo:
		return engine.RedoUndo
	case fate == rewind.Stay && e.State == rewind.Answered:
		return engine.RedoKeepsAnswer
	case fate == rewind.Stay:
		return engine.RedoKeepsResult
	case e.State == rewind.Undone:
		return engine.RedoWasUndone
	case e.State == rewind.InDoubt && v.isRepeatedInPlace():
		return engine.RedoRepeat
	case e.State != rewind.Stands && !e.Hidden && !mayHaveCleanedUp:
		return engine.RedoAgain
	case v.rule.Unknown:
		return engine.RedoReport
	}
	return engine.RedoRepeat
}
