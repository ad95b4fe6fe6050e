package repair

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
	"github.com/pawl-go/pawl/internal/rules/rewind"
)

// This file describes the steps of a redo to package rewind: the recorded facts, with what the code and the operator say.

func (x *redo) entries() ([]rewind.Entry, error) {
	entries, askedAgain := make([]rewind.Entry, len(x.steps)), map[string]bool{}
	beside, unrecognizable, cleansUp := x.besideFailures(), x.unrecognizable(), x.goesOverCleanUp()
	for i, s := range x.steps {
		e := x.reviewed(s)
		if e.Chosen, e.Beside = x.choiceFor(s), beside[s.Step]; x.keepsAtMostOnce(s, e) {
			e.Chosen = rewind.Keep
		}
		var err error
		switch {
		case i < x.first:
			err = x.describeEarlier(s, &e, cleansUp)
		case x.wasUndone(s), s.Freed():
			e.State = rewind.Undone
		case s.Kind == replay.Delegate:
			err = x.describeDelegate(s, &e)
		case e.State == rewind.NoEffect && x.hasParkedCall(s):
			e.State = rewind.InDoubt
		case s.startsRun() && e.State == rewind.Stands:
			err = x.keepStart(s, &e, i == x.named)
		case e.State == rewind.Answered && !x.Trail().Received(s.ID):
			e.Chosen = rewind.Keep
		case e.State == rewind.Answered && i == x.named:
			e.Chosen = rewind.Repeat
		case unrecognizable[s.Step]:
			e.State, e.Declared, e.Chosen = rewind.Stands, unlessKeep(e.Declared), unlessKeep(e.Chosen)
			e.HasUndo = e.HasUndo && !s.Result.isUnconfirmed()
		case s.Kind == replay.Offer && e.Declared == rewind.Keep && askedAgain[strings.TrimPrefix(s.Name, replay.ReplyPrefix)]: // the next event needs its own reply
			e.Declared = rewind.Repeat
		}
		if err != nil {
			return nil, err
		}
		if entries[i] = e; e.State == rewind.Answered && e.Chosen == rewind.Repeat {
			askedAgain[s.Unique] = true
		}
	}
	return entries, nil
}

// describeEarlier completes the entry of a step before the beginning, which counts only if a clean-up may have taken the step back.
func (x *redo) describeEarlier(s Step, e *rewind.Entry, cleansUp bool) error {
	switch {
	case cleansUp && s.IsDoneDelegate():
		return x.describeDelegate(s, e)
	case s.Kind == replay.Delegate, s.Freed(): // a past round has taken a freed step back
		*e = rewind.Entry{}
	}
	return nil
}

// unrecognizable returns the actions that may stand, and cannot keep their records since other work might take those.
func (x *redo) unrecognizable() map[*replay.Step]bool {
	if !x.cutsTrail() {
		return nil
	}
	redone := x.steps[x.first:]
	uses, triedAgain := map[string]int{}, map[string]bool{}
	for _, s := range redone {
		if e := x.reviewed(s); s.isAction() {
			keeps := e.State == rewind.Stands && !x.wasUndone(s) && cmp.Or(x.choiceFor(s), e.Declared) == rewind.Keep
			uses[s.Name], triedAgain[s.Name] = uses[s.Name]+1, triedAgain[s.Name] || !keeps
		}
	}
	found, raced := x.Trail().Unrecognizable(redone[0].Step), x.Trail().Raced(redone[0].Step)
	for _, s := range redone {
		switch x.EntryOf(s).State {
		case rewind.Stands:
			maySwap := uses[s.Name] > 1 && (triedAgain[s.Name] || raced[s.Step])
			found[s.Step] = found[s.Step] && maySwap
		case rewind.NoEffect:
			found[s.Step] = false
		}
	}
	return found
}

// startsRun reports whether a step is the start of another run.
func (s Step) startsRun() bool {
	return s.Kind == replay.Tell && strings.HasSuffix(s.Name, "."+engine.WorkflowMethod)
}

// keepStart lets a start keep its result, since its id would find the run that it has started. It returns an error if the operator wants
// that start again, and that run is still there.
func (x *redo) keepStart(s Step, e *rewind.Entry, isNamed bool) error {
	if e.Chosen != rewind.Repeat && (!isNamed || e.Chosen == rewind.Keep) {
		e.Chosen = rewind.Keep
		return nil
	}
	var run engine.Actor
	run.Type, run.ID, _ = strings.Cut(strings.TrimSuffix(s.Name, "."+engine.WorkflowMethod), "/")
	isFree, err := x.Others.IsFree(run)
	if err == nil && !isFree {
		return fmt.Errorf("%v cannot happen again, since its id would find the run %v: redo that run, or purge it first", s.Step, run)
	}
	return err
}

func unlessKeep(c rewind.Choice) rewind.Choice {
	if c == rewind.Keep {
		return rewind.Undeclared
	}
	return c
}
