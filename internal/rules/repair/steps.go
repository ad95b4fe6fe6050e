package repair

import (
	"cmp"
	"encoding/json"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
	"github.com/pawl-go/pawl/internal/rules/rewind"
)

// Step is a step of a trail, with its result.
type Step struct {
	replay.Recorded
	// ID is that of the step's newest attempt.
	ID engine.ID
	// Result is nil if nothing is on record yet, as for an open question, and for a delegate.
	Result *Result

	delegate *delegate // nil unless the step is a delegate that has left
}

// delegate is what the joins of a run say about one of its delegates.
type delegate struct {
	joins   []engine.ID
	join    *Result         // the last of them; nil while that is open
	outcome *engine.Outcome // nil unless that join has the outcome of this delegate
}

// Steps returns the steps in the order of their beginnings. A method has no trail, so its steps are its actions and calls. The caller must
// not change the list.
func (r *Record) Steps() []Step {
	if r.steps != nil {
		return r.steps
	}
	recorded := r.Trail().Steps()
	r.steps = make([]Step, len(recorded))
	for i, s := range recorded {
		r.steps[i] = r.stepOf(s)
	}
	if !r.Request.IsRun() {
		r.steps = r.stepsOfMethod()
	}
	return r.steps
}

func (r *Record) stepsOfMethod() (steps []Step) {
	kinds := map[Kind]replay.Kind{OfAction: replay.Action, OfCall: replay.Call}
	for i := range r.Results {
		k := &r.Results[i]
		if kind, isStep := kinds[k.Kind]; isStep && k.Name != "" {
			steps = append(steps, Step{Recorded: replay.Recorded{Step: &replay.Step{Kind: kind, Name: k.Name, Unique: k.Name}}, ID: k.ID, Result: k})
		}
	}
	return steps
}

// looseSteps returns the steps that keep their records after a redo, and to which the code has not come again.
func (r *Record) looseSteps() (list []Step) {
	for _, s := range r.Trail().Loose() {
		list = append(list, r.stepOf(replay.Recorded{Step: s}))
	}
	return list
}

// StepsAndLoose returns Steps, and behind them the steps that a redo has kept, and to which the code has not come again.
func (r *Record) StepsAndLoose() []Step { return append(slices.Clip(r.Steps()), r.looseSteps()...) }

func (r *Record) stepOf(recorded replay.Recorded) Step {
	s := Step{Recorded: recorded, ID: recorded.FirstID(r.Origin, r.Request)}
	if s.Result = r.result(s.ID); s.Result != nil {
		s.ID = s.Result.ID
	}
	if s.Kind == replay.Delegate {
		s.delegate = r.delegateNamed(s.Unique)
	}
	return s
}

func (r *Record) delegateNamed(unique string) *delegate {
	if r.delegates == nil {
		r.delegates = map[string]*delegate{}
		for i := range r.Results {
			if k := &r.Results[i]; k.is(OfDelegates) {
				r.addJoin(replay.JoinID(k.ID), k.delegateNames())
			}
		}
	}
	return r.delegates[unique]
}

func (r *Record) addJoin(id engine.ID, names []string) {
	join := r.result(id)
	outcomes := indexBy(join.answers(), func(a *engine.Answered) (string, *engine.Outcome) { return a.Name, &a.Outcome })
	for _, name := range names {
		earlier := cmp.Or(r.delegates[name], &delegate{})
		r.delegates[name] = &delegate{append(earlier.joins, id), join, outcomes[name]}
	}
}

func (k *Result) delegateNames() (names []string) {
	_ = json.Unmarshal(k.Outcome.Value, &names) // the dispatcher has encoded them
	return names
}

// answers returns those of a join, which may be nil.
func (k *Result) answers() (list []engine.Answered) {
	if k.succeeded() {
		list, _ = engine.DecodeAnswers(k.Outcome.Value) // the engine has encoded them
	}
	return list
}

// hasSucceeded reports whether the run has received the value of a delegate, which may be nil.
func (d *delegate) hasSucceeded() bool {
	return d != nil && d.outcome != nil && d.outcome.Failure == nil
}

// hasFailed reports whether the run has received an error of the delegate itself.
func (d *delegate) hasFailed() bool { return d.outcome != nil && d.outcome.Failure != nil }

// isClosedByEnd reports whether the failure of the run has canceled a delegate, which may be nil.
func (d *delegate) isClosedByEnd() bool { return d != nil && d.join.failed() && d.join.When == 0 }

// Failure returns the error of a step, or nil. Holder is the result that is renewed with that error: for a delegate, its join.
func (s Step) Failure() (_ *engine.Failure, holder *Result) {
	switch d := s.delegate; {
	case d == nil:
		return s.Result.Failure(), s.Result
	case d.outcome != nil:
		return d.outcome.Failure, d.join
	case d.join.succeeded():
		return engine.Fail(engine.ErrCanceled, "its join has ended without it"), d.join
	default:
		return d.join.Failure(), d.join
	}
}

// EntryOf describes a step to package rewind. A delegate counts as standing, since its result is in the answer of its join.
func (r *Record) EntryOf(s Step) rewind.Entry {
	e, k := s.Entry(), s.Result
	e.State, e.HasUndo = rewind.NoEffect, r.undoOf(s.ID).Request != nil
	if k.isAtMostOnce() { // also as a clean-up, and in a method, which has no trail
		e.Declared, e.Chosen = rewind.Keep, rewind.Keep
	}
	switch {
	case s.Kind == replay.Delegate:
		e.State = rewind.Stands
	case s.Kind == replay.Question && k.succeeded():
		e.State = rewind.Answered
	case s.Kind == replay.Call && !k.succeeded():
		e.Below = []rewind.Entry{r.call(s.ID).Entry}
	case s.isAction() && (!k.hasEnded() || k.Doubt):
		e.State = rewind.InDoubt
	case k != nil && k.Stands && s.HasName():
		e.State = rewind.Stands
	}
	return e
}

// HasName is false for a step that users do not know by a name.
func (s Step) HasName() bool { return s.Kind < replay.All }

// IsDoneDelegate reports whether the step is a delegate whose value the run has received.
func (s Step) IsDoneDelegate() bool { return s.delegate.hasSucceeded() }

// isCalled reports whether the operator's name of a step, which may be empty, fits.
func (s Step) isCalled(name string) bool {
	return name != "" && (name == s.Name || name == s.Numbered())
}

func (s Step) isAction() bool { return s.Kind == replay.Action || s.Kind == replay.ActionWithInput }

func (s Step) takesBack() bool { return s.Entry().TakesBack() }

func (s Step) wasCanceled() bool { return s.End != nil && s.End.How == replay.Canceled }

// FirstFreedInRound returns the position of the first step behind the last DropUndos of some steps whose Finally a later DropUndos
// has sent, or -1. The code behind that step relies on its effect, so a redo cannot begin there.
func FirstFreedInRound(steps []Step) int {
	first := -1
	for i, s := range slices.Backward(steps) {
		if s.Kind == replay.DropUndos {
			break
		}
		if s.Freed() {
			first = i
		}
	}
	return first
}
