package flow

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/edition"
	"github.com/pawl-go/pawl/internal/replay"
	"github.com/pawl-go/pawl/internal/rewind"
)

// A redo lets a run repeat its steps from one of them on (docs/internals/books.md). This file decides where the redo begins, and
// redofates.go decides on each step. Both work on a copy of the run's row, without the engine's mutex. redo.go changes that copy.

// Copy is the decoded row of an invocation.
type Copy struct {
	*Pending
	// Row is the row as it was read.
	Row []byte
	// Ended is true for the last row of an invocation. The remaining fields say how that has ended.
	Ended                               bool
	Succeeded, Canceled, MissedDeadline bool
	outcome                             *engine.Outcome
}

// SetEnd says that the row is the last one.
func (c *Copy) SetEnd(x *record.Ending) {
	c.Ended, c.outcome, c.Succeeded, c.Canceled = true, x.Outcome, x.Outcome.Failure == nil, x.Flags&record.FlagStopped != 0
	c.MissedDeadline = c.Canceled && c.Request.Within != 0 && !x.Ended.Before(c.Request.Deadline()) // see lastRow
}

// Stopped reports whether the invocation is parked or has failed.
func (c *Copy) Stopped() bool { return !c.Succeeded && (c.Status == Parked || c.Status == Failed) }

// asksForChoices reports whether the run is parked until an operator decides on some steps.
func (c *Copy) asksForChoices() bool {
	return c.Status == Parked && c.End != nil && c.End.Outcome.Failure.Undeclared() != nil
}

// Redo is a redo of one run that is not recorded yet.
type Redo struct {
	*Copy
	Plan     engine.RedoPlan
	Children []*Redo

	*redoOrder
	trail     *replay.Run
	steps     []Step
	spans     map[engine.ID]replay.Span     // of these steps
	undos     map[engine.ID]*engine.Request // by what they take back
	delegates map[string]*delegated         // by their unique names
	strict    bool                          // edition 2 asks about each step of which nothing is known
	review    *replay.Review                // nil unless the deployed code has answered
	adopted   map[engine.ID]*engine.Request // the undos of that code, for steps that were recorded without one
	ambiguous bool                          // the operator's name fits several steps, so it overrides no declaration
	redoEffects
}

// redoOrder is what the redos of a run and of its children share.
type redoOrder struct {
	origin engine.Origin
	now    time.Time
	Source
	choices engine.RedoChoices
	forMany bool            // the operator has not looked at this run
	chosen  map[string]bool // the names of choices that have found a step
	clears  *clearing
}

// Source gives a plan what it needs besides the row of its run.
type Source struct {
	// Read returns the row of a delegate, or nil.
	Read func(engine.ID) (*Copy, error)
	// IsFree reports whether a start would begin a new run, since no run has or keeps its id. It returns an error if it cannot know.
	IsFree func(run engine.Actor) (bool, error)
	// Review asks the deployed code about a run. It returns nil if no component answers.
	Review func(*Copy) *replay.Review
	// LearnCalls calls Pending.LearnResumedCalls of a last row.
	LearnCalls func(*Pending) error
}

// ErrNoStep is the error of a redo from a step that neither the run nor one of its children has.
var ErrNoStep = errors.New("the run has no such step")

// PlanRedo plans the redo of a run from a step, which may be empty. Clears has the names of engine.WithClearProgress.
func PlanRedo(run *Copy, from string, o engine.RedoOptions, clears []string, origin engine.Origin, now time.Time, source Source) (*Redo, error) {
	if at := run.redoneFrom(from); o.Once && !at.IsZero() && !run.Stopped() {
		return &Redo{Copy: run, Plan: engine.RedoPlan{ID: run.Request.ID.String(), Run: run.Request.Actor.String(), Choices: o.RedoChoices, Redone: at}}, nil
	}
	order := &redoOrder{origin, now, source, o.RedoChoices, o.Once, map[string]bool{}, newClearing(clears)}
	if o.Resume {
		return order.planResume(run)
	}
	x, err := order.plan(run, from)
	if err != nil {
		return nil, err
	}
	x.Plan.Choices = o.RedoChoices
	x.remember(from)
	return x, cmp.Or(x.checkChoices(), x.clears.check(), x.completePlan())
}

func (o *redoOrder) plan(run *Copy, from string) (*Redo, error) {
	if run.Ended {
		if err := o.LearnCalls(run.Pending); err != nil {
			return nil, err
		}
	}
	x := &Redo{Copy: run, redoOrder: o, trail: run.Trail(), undos: map[engine.ID]*engine.Request{}}
	x.Plan, x.steps = engine.RedoPlan{ID: run.Request.ID.String(), Run: run.Request.Actor.String()}, run.Steps(o.origin, x.trail)
	x.spans, x.strict = spansOf(x.steps, x.trail), run.Edition().Has(edition.RepairsAsk)
	for _, u := range run.Undos() {
		x.undos[u.Undo.Of] = run.WithResult(u)
	}
	if err := cmp.Or(x.check(from), x.readDelegates()); err != nil {
		return nil, err
	}
	named, err := x.find(from)
	first, found, below := named, from == "" || named < len(x.steps), ""
	if !found {
		below = from
	}
	for i, s := range x.steps {
		reached, err := x.planChild(s, below)
		if err != nil {
			return nil, err
		}
		if found = found || reached; reached && i < first && x.delegates[s.Unique].child.Ended {
			first, x.Plan.Why = i, "the step belongs to this child, which has failed"
		}
	}
	if !found {
		return nil, err
	}
	resumes := first == len(x.steps) && x.Stopped()
	if first = x.beginning(first, from); first < len(x.steps) {
		x.Plan.From = x.steps[first].Unique
		x.askCode(first)
	}
	decisions, err := x.decide(first, named)
	if err == nil {
		var cleared []engine.ID
		cleared, x.Plan.Cleared = x.clears.actionsOf(x.Pending)
		x.clearProgress(cleared)
		stalls := x.stalls()
		if x.change(first, decisions, resumes); x.strict {
			err = x.askAboutCalls(stalls)
		}
	}
	return x, err
}

// beginning returns the position at which the redo begins, which is first or an earlier one.
func (x *Redo) beginning(first int, from string) int {
	moveTo := func(why string, is func(Step) bool) {
		if i := slices.IndexFunc(x.steps[:first], is); i >= 0 {
			first, x.Plan.Why = i, why
		}
	}
	if cleanUp := x.trail.AskedCleanUp(); from == "" && (len(x.choices.Repeat) > 0 || x.asksForChoices()) && (!x.keepsAllAsked() || !x.trail.GoOnBefore(cleanUp)) {
		moveTo("the run has cleaned up with this step", func(s Step) bool { return s.Step == cleanUp })
	}
	if from == "" && x.strict {
		failed := x.failedAt()
		moveTo("the run has failed with the error of this step", func(s Step) bool { return s.Step == failed })
	}
	if i := x.askedStall(); i < first {
		first, x.Plan.Why = i, "the run has passed on the error of this step"
	}
	moveTo("the deadline of the run has ended this step", func(s Step) bool {
		return wasCanceled(s) || x.MissedDeadline && s.Kept != nil && s.Kept.failed() && s.Kept.Outcome.Failure.Is(engine.ErrCanceled)
	})
	if x.Succeeded {
		moveTo("the end of the run has undone this step", x.lostAtEnd)
	} else {
		moveTo("the failure of the run has undone this step", x.lostAtEnd)
	}
	if x.goesOverCleanUp(first) {
		moveTo("this delegate runs again before a clean-up", func(s Step) bool {
			return s.Kind == replay.Delegate && cmp.Or(x.choiceFor(s), s.Entry().Declared) == rewind.Repeat
		})
	}
	if i := firstFreedInRound(x.steps[:first]); i >= 0 {
		first, x.Plan.Why = i, "a DropUndos has sent the Finally of this step"
	}
	return first
}

// keepsAllAsked reports whether the run asks about some steps, and the operator keeps them all.
func (x *Redo) keepsAllAsked() bool {
	if !x.asksForChoices() || slices.ContainsFunc(x.steps, x.repeats) {
		return false
	}
	return !slices.ContainsFunc(x.steps, func(s Step) bool { return x.isAskedAbout(s) && !x.keeps(s) })
}

func (x *Redo) isAskedAbout(s Step) bool {
	return x.asksForChoices() && slices.Contains(x.End.Outcome.Failure.Undeclared(), s.NameInQuestion())
}

// failedAt returns the step whose final refusal a failed run has passed on, or nil. Unless a redo begins there, the run fails again.
func (x *Redo) failedAt() (step *replay.Step) {
	outcome := x.outcome
	if !x.Ended && (x.Status == Failed || x.asksForChoices()) {
		outcome = x.End.Outcome
	}
	if outcome == nil {
		return nil
	}
	final, delegates := engine.SetOf(x.finalRefusals()), x.delegatesByName()
	for _, s := range x.steps {
		switch k := s.answerIn(delegates); {
		case k == nil || !k.failed() || !carries(outcome.Failure, k.Outcome.Failure), x.Status == Parked && !x.isAskedAbout(s):
		case !final[k.ID]:
			return nil
		default:
			step = s.Step
		}
	}
	return step
}

func wasCanceled(s Step) bool { return s.End != nil && s.End.How == replay.Canceled }

// check returns the reason for which the run cannot be redone, or nil.
func (x *Redo) check(from string) error {
	if x.CancelMark != nil || x.Ending != nil || !x.MissedDeadline && slices.ContainsFunc(x.steps, wasCanceled) {
		return ErrCanceledRun
	}
	if x.trail.Fresh() && x.hasResults() && (from != "" || x.Ended) {
		return errors.New("an older release has run it, which has not recorded the order of its steps: a redo without a step records that order for an open run")
	}
	known := map[engine.ID]bool{}
	for _, id := range x.retired() {
		known[id] = true
	}
	for _, s := range slices.Concat(x.steps, x.looseSteps(x.origin, x.trail)) {
		known[s.ID] = true
	}
	if slices.ContainsFunc(x.Undos(), func(u *engine.Request) bool { return x.wasSent(u) && !known[u.Undo.Of] }) {
		return errors.New("its failure has undone a step from before its last tail call, which cannot run again: start a new run")
	}
	return nil
}

// retired returns the ids of the results that going back has replaced.
func (x *Redo) retired() (ids []engine.ID) {
	for _, id := range x.trail.Retired(x.Request) {
		if k := x.keptAs(id); k != nil {
			ids = append(ids, k.ID)
		}
	}
	return ids
}

// ErrCanceledRun is the error of a redo after a cancel.
var ErrCanceledRun = errors.New("the run was canceled, which is final: start a new run")

// find returns the position of the first step with a name behind the last DropUndos, or of the step with a name and a number. For a
// single run, a name that only one step has needs no number. Otherwise find returns the number of the steps, and ErrNoStep.
func (x *Redo) find(name string) (int, error) {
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
		x.ambiguous = final+1 < len(all)
		return all[final], nil
	case len(all) == 1 && !x.forMany:
		return all[0], nil
	case len(all) > 0:
		return len(x.steps), fmt.Errorf("%w since its last DropUndos: %q. To redo a step that is final, name it with its number, as in %q",
			ErrNoStep, name, x.steps[all[final-1]].Numbered())
	}
	return len(x.steps), fmt.Errorf("%w: %q%s", ErrNoStep, name, x.lastStep())
}

// lastStep completes the text of ErrNoStep.
func (x *Redo) lastStep() string {
	for _, s := range slices.Backward(x.steps) {
		if s.hasName() {
			return fmt.Sprintf(". Its last step is %v. Name one of its steps, or none to let it go on where it is", s.Step)
		}
	}
	return ". It has no steps: name none to let it go on where it is"
}

// lostAtEnd reports whether the end of the run has taken the result of a step away.
func (x *Redo) lostAtEnd(s Step) bool {
	if d := x.delegates[s.Unique]; s.Kind == replay.Delegate && d != nil && d.closedByEnd() && d.child == nil {
		return true
	}
	return x.wasUndone(s)
}

func (x *Redo) wasUndone(s Step) bool { return x.wasSent(x.undos[s.ID]) }

// wasSent reports whether the end of the run has sent an undo, which may be nil.
func (x *Redo) wasSent(undo *engine.Request) bool { return x.Ended && sentAt(undo, x.outcome) }
