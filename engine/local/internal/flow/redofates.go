package flow

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/human"
	"github.com/pawl-go/pawl/internal/replay"
	"github.com/pawl-go/pawl/internal/rewind"
	"github.com/pawl-go/pawl/internal/shell"
)

// This file asks package rewind what a redo does with each step, and adds the choices of the operator.

// decide returns the decisions for a redo that begins at the position first. Named is the position of the operator's step.
func (x *Redo) decide(first, named int) ([]engine.RedoStep, error) {
	unrecognizable, askedAgain := x.unrecognizable(first), map[string]bool{}
	entries, beside := make([]rewind.Entry, len(x.steps)), x.besideFailures()
	cleansUp := x.goesOverCleanUp(first)
	for i, s := range x.steps {
		e := x.reviewed(s)
		e.Chosen, e.Beside = x.choiceFor(s), beside[s.Step]
		x.keepAtMostOnce(s, &e)
		switch {
		case i < first && s.Kind == replay.Delegate:
			if d := x.delegates[s.Unique]; !cleansUp || d == nil || d.answer == nil || !x.hasSucceeded(s.Unique) {
				e = rewind.Entry{}
			} else if err := x.describeDelegate(s, &e); err != nil {
				return nil, err
			}
		case i < first && s.Freed(): // a past round has taken it back
			e = rewind.Entry{}
		case i < first:
		case x.wasUndone(s), s.Freed():
			e.State = rewind.Undone
		case s.Kind == replay.Delegate:
			if err := x.describeDelegate(s, &e); err != nil {
				return nil, err
			}
		case x.strict && e.State == rewind.NoEffect && x.hasParkedCall(s):
			e.State = rewind.InDoubt
		case x.startsRun(s) && e.State == rewind.Stands:
			if err := x.keepStart(s, &e, i == named); err != nil {
				return nil, err
			}
		case e.State == rewind.Answered && !x.trail.Received(s.ID):
			e.Chosen = rewind.Keep
		case e.State == rewind.Answered && i == named:
			e.Chosen = rewind.Repeat
		case unrecognizable[s.Step]:
			e.State, e.Declared, e.Chosen = rewind.Stands, unlessKeep(e.Declared), unlessKeep(e.Chosen)
			e.HasUndo = e.HasUndo && !s.Kept.isUnconfirmed()
		case s.Kind == replay.Offer && e.Declared == rewind.Keep && askedAgain[strings.TrimPrefix(s.Name, replay.ReplyPrefix)]: // the next event needs its own reply
			e.Declared = rewind.Repeat
		}
		if e.State == rewind.Answered && e.Chosen == rewind.Repeat {
			askedAgain[s.Unique] = true
		}
		entries[i] = e
	}
	why := rewind.Cause{Reason: rewind.Redo, From: first, Strict: x.strict}
	if err := x.keepAnswers(entries, rewind.Rewind(entries, why).Steps, first); err != nil {
		return nil, err
	}
	decisions, asks, retaken := make([]engine.RedoStep, len(entries)), false, false
	for i, d := range rewind.Rewind(entries, why).Steps {
		s, e := x.steps[i], entries[i]
		if i == named && e.State == rewind.Stands && d.Fate == rewind.Stay && e.Chosen != rewind.Keep && !x.ambiguous {
			d = rewind.Step{Fate: rewind.NewKey, Unknown: true}
		}
		if d.Fate == rewind.NewKey && (!d.Unknown || i == named || s.isAction()) { // else the operator is asked first
			if err := x.checkNewKey(s, e); err != nil {
				return nil, err
			}
		}
		decisions[i] = engine.RedoStep{Name: s.Unique, Kind: s.Kind.String(), Fate: fateOf(s, e, d), Missing: i >= first && x.isMissing(s)}
		isRepeatedInPlace := i < first && d.Fate == rewind.NewKey && s.Kind != replay.Delegate
		if isRepeatedInPlace && e.State == rewind.InDoubt {
			decisions[i].Fate = engine.RedoRepeat
		}
		retaken = retaken || isRepeatedInPlace
		switch {
		case retaken && s.Kind == replay.Delegate && e.TakesBack() && e.Chosen == rewind.Keep && x.strict && x.isAskedAbout(s):
			return nil, fmt.Errorf("%v cleans up behind a step that runs again, which would otherwise stay: pass --repeat %q", s.Step, s.NameInQuestion())
		case !d.Unknown:
		case isRepeatedInPlace: // it may belong to a past round
			decisions[i].Fate, decisions[i].Choose, asks = engine.RedoAsks, s.Numbered(), true
		case !x.strict && i != named && !e.CleanUp:
			decisions[i].Choose = s.CommonName()
		case !x.strict, e.CleanUp && asks: // the choice for an earlier step may settle a clean-up
		case x.choiceFor(s) != rewind.Undeclared:
			return nil, impossibleChoice(s, x.choiceFor(s))
		case i < first:
			decisions[i].Fate, decisions[i].Choose, asks = engine.RedoAsks, s.NameInQuestion(), true
		default:
			decisions[i].Fate, decisions[i].Choose, asks = engine.RedoAsks, s.CommonName(), true
		}
	}
	return decisions, nil
}

// impossibleChoice returns the error for a step that the redo would still have to guess at.
func impossibleChoice(s Step, choice rewind.Choice) error {
	if choice == rewind.Repeat {
		return fmt.Errorf("%v is still open, so it cannot begin anew: let it go on with --keep %s", s.Step, shell.Word(s.CommonName()))
	}
	return fmt.Errorf("%v cannot keep its result, since it has not succeeded, or since other work could take its record: pass --repeat %s, or redo from a later step",
		s.Step, shell.Word(s.CommonName()))
}

// unrecognizable returns the actions that may stand, and cannot keep their records since other work might take those.
func (x *Redo) unrecognizable(first int) map[*replay.Step]bool {
	if first == len(x.steps) {
		return nil
	}
	uses, triedAgain := map[string]int{}, map[string]bool{}
	for _, s := range x.steps[first:] {
		if e := x.reviewed(s); s.isAction() {
			keeps := e.State == rewind.Stands && !x.wasUndone(s) && cmp.Or(x.choiceFor(s), e.Declared) == rewind.Keep
			uses[s.Name], triedAgain[s.Name] = uses[s.Name]+1, triedAgain[s.Name] || !keeps
		}
	}
	found, raced := x.trail.Unrecognizable(x.steps[first].Step), x.trail.Raced(x.steps[first].Step)
	for _, s := range x.steps[first:] {
		switch x.entryOf(s).State {
		case rewind.Stands:
			found[s.Step] = found[s.Step] && uses[s.Name] > 1 && (triedAgain[s.Name] || raced[s.Step])
		case rewind.NoEffect:
			found[s.Step] = false
		}
	}
	return found
}

func unlessKeep(c rewind.Choice) rewind.Choice {
	if c == rewind.Keep {
		return rewind.Undeclared
	}
	return c
}

// fateOf returns the word for a decision.
func fateOf(s Step, e rewind.Entry, d rewind.Step) engine.RedoFate {
	switch {
	case d.Fate == rewind.SameKey && s.Kind == replay.Delegate:
		return engine.RedoGoesOn
	case d.Fate == rewind.SameKey:
		return engine.RedoSameKey
	case d.Fate == rewind.Undo:
		return engine.RedoUndo
	case d.Fate == rewind.Stay && e.State == rewind.Answered:
		return engine.RedoKeepsAnswer
	case d.Fate == rewind.Stay:
		return engine.RedoKeepsResult
	case e.State == rewind.Undone:
		return engine.RedoWasUndone
	case e.State != rewind.Stands && !e.Hidden && (!e.CleanUp || e.State != rewind.InDoubt):
		return engine.RedoAgain
	case d.Unknown:
		return engine.RedoReport
	}
	return engine.RedoRepeat
}

// describeDelegate completes the entry of a delegate. A child that has succeeded has its steps below it, while these are kept.
func (x *Redo) describeDelegate(s Step, e *rewind.Entry) error {
	switch d := x.delegates[s.Unique]; {
	case d == nil:
		e.State = rewind.NoEffect
	case d.answer == nil || d.child != nil:
		e.State, e.Hidden = rewind.InDoubt, d.child != nil && d.child.Request.Step > 1
		e.Ended = e.Hidden && d.child.Ended
	case !x.hasSucceeded(s.Unique):
		e.Declared, e.Chosen, e.Beside = unlessKeep(e.Declared), unlessKeep(e.Chosen), false
	default:
		var err error
		e.Below, err = x.stepsBelow(s.ID)
		return err
	}
	return nil
}

// startsRun reports whether a step is the start of another run.
func (x *Redo) startsRun(s Step) bool {
	return s.Kind == replay.Tell && strings.HasSuffix(s.Name, "."+engine.WorkflowMethod)
}

// keepStart lets a start keep its result, since its id would find the run that it has started. It returns an error if the operator wants
// that start again, and that run is still there.
func (x *Redo) keepStart(s Step, e *rewind.Entry, isNamed bool) error {
	if e.Chosen != rewind.Repeat && (!isNamed || e.Chosen == rewind.Keep) {
		e.Chosen = rewind.Keep
		return nil
	}
	var run engine.Actor
	run.Type, run.ID, _ = strings.Cut(strings.TrimSuffix(s.Name, "."+engine.WorkflowMethod), "/")
	isFree, err := x.IsFree(run)
	if err == nil && !isFree {
		return fmt.Errorf("%v cannot happen again, since its id would find the run %v: redo that run, or purge it first", s.Step, run)
	}
	return err
}

// stepsBelow returns the entries of a run that has succeeded, or nil if they are not all known.
func (o *redoOrder) stepsBelow(id engine.ID) ([]rewind.Entry, error) {
	child, err := o.Read(id)
	if child == nil || !child.Succeeded || child.Request.Step > 1 || !child.hasTrail() {
		return nil, err
	}
	entries := []rewind.Entry{}
	for _, s := range child.Steps(o.origin, child.Trail()) {
		e := child.entryOf(s)
		if s.Kind == replay.Delegate {
			if e.Below, err = o.stepsBelow(s.ID); err != nil {
				return nil, err
			}
		}
		entries = append(entries, e)
	}
	return entries, nil
}

// besideFailures returns the delegates of each batch in which one has failed. A batch ends with an effect that follows a wait for
// its delegates.
func (x *Redo) besideFailures() map[*replay.Step]bool {
	beside, batch := map[*replay.Step]bool{}, []Step{}
	closeBatch := func() {
		failed := slices.ContainsFunc(batch, func(s Step) bool {
			d := x.delegates[s.Unique]
			return d != nil && d.child != nil && d.child.Stopped()
		})
		for _, s := range batch {
			beside[s.Step] = failed
		}
		batch = nil
	}
	waited := false
	for _, s := range x.steps {
		switch {
		case s.Kind == replay.Delegate:
			batch, waited = append(batch, s), false
		case s.Kind == replay.All, s.Kind == replay.AllDelegates, s.Kind == replay.Any:
			waited = true
		case waited && s.MayStand():
			closeBatch()
		}
	}
	closeBatch()
	return beside
}

// choiceFor returns the operator's choice for a step.
func (x *Redo) choiceFor(s Step) (choice rewind.Choice) {
	if name := s.Numbered(); x.strict && s.hasName() && slices.Contains(x.choices.Repeat, name) { // it is an exception from the choice for all rounds
		x.chosen[name] = true
		return rewind.Repeat
	}
	for i, names := range [][]string{x.choices.Repeat, x.choices.Keep} {
		for _, name := range names {
			if s.hasName() && (name == s.Unique || name == s.Numbered() || human.Matches(name, s.Name) || human.Matches(name, s.CommonName())) {
				choice, x.chosen[name] = []rewind.Choice{rewind.Repeat, rewind.Keep}[i], true
			}
		}
	}
	return choice
}

func (x *Redo) repeats(s Step) bool { return x.choiceFor(s) == rewind.Repeat }

func (x *Redo) keeps(s Step) bool { return x.choiceFor(s) == rewind.Keep }

// goesOverCleanUp reports whether a redo of edition 2 that begins at a position has to decide on the delegates before it.
func (x *Redo) goesOverCleanUp(first int) bool {
	return x.strict && slices.ContainsFunc(x.steps[first:], func(s Step) bool { return s.Entry().TakesBack() })
}

// checkChoices returns an error if a name of the operator fits no step while the plan has a step without a choice, as after a typo.
func (x *Redo) checkChoices() error {
	names := slices.Concat(x.choices.Keep, x.choices.Repeat)
	i := slices.IndexFunc(names, func(name string) bool { return !x.chosen[name] })
	if open := firstOpenChoice(&x.Plan); i >= 0 && open != "" {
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
