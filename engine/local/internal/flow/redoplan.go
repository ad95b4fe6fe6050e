package flow

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/replay"
)

// A redo lets a run repeat its steps from one of them on (docs/internals/books.md). This file decides where the redo begins, and
// what becomes of each step. It works on a copy of the run's row, without the engine's mutex. redo.go changes that copy.

// Copy is the decoded row of an invocation.
type Copy struct {
	*Pending
	// Row is the row as it was read.
	Row []byte
	// Ended is true for the last row of an invocation that has failed. Its undos have been sent.
	Ended bool
}

// Stopped reports whether the invocation is parked or has failed.
func (c *Copy) Stopped() bool { return c.Status == Parked || c.Status == Failed }

// Redo is a redo of one run that is not recorded yet.
type Redo struct {
	*Copy
	Plan     engine.RedoPlan
	Children []*Redo

	origin    engine.Origin
	now       time.Time
	trail     *replay.Run
	steps     []Step
	undos     map[engine.ID]*engine.Request // by what they take back
	delegates map[string]*delegated         // by their unique names
	redoEffects
}

// ErrNoStep is the error of a redo from a step that neither the run nor one of its children has.
var ErrNoStep = errors.New("the run has no such step")

// PlanRedo plans the redo of a run from a step, which may be empty. Read returns the row of a delegate, or nil.
func PlanRedo(run *Copy, from string, origin engine.Origin, now time.Time, read func(engine.ID) (*Copy, error)) (*Redo, error) {
	x := &Redo{Copy: run, origin: origin, now: now, trail: run.Trail(), undos: map[engine.ID]*engine.Request{}}
	x.Plan, x.steps = engine.RedoPlan{ID: run.Request.ID.String(), Run: run.Request.Actor.String()}, run.Steps(origin, x.trail)
	for _, u := range run.Undos() {
		x.undos[u.Undo.Of] = run.WithResult(u)
	}
	if err := x.check(from); err != nil {
		return nil, err
	}
	if err := x.readDelegates(read); err != nil {
		return nil, err
	}
	named, below := x.find(from), ""
	first, found := named, from == "" || named < len(x.steps)
	if !found {
		below = from
	}
	for i, s := range x.steps {
		reached, err := x.planChild(s, below, read)
		if err != nil {
			return nil, err
		}
		if found = found || reached; reached && i < first && x.delegates[s.Unique].child.Ended {
			first, x.Plan.Why = i, "the step belongs to this child, which has failed"
		}
	}
	if !found {
		return nil, fmt.Errorf("%w: %q%s", ErrNoStep, from, x.lastStep())
	}
	resumes := first == len(x.steps) && x.Stopped()
	if i := slices.IndexFunc(x.steps[:first], x.lostAtEnd); i >= 0 {
		first, x.Plan.Why = i, "the failure of the run has undone this step"
	}
	x.change(first, named, resumes)
	return x, nil
}

// check returns the reason for which the run cannot be redone, or nil.
func (x *Redo) check(from string) error {
	if x.CancelMark != nil || x.Ending != nil || slices.ContainsFunc(x.steps, func(s Step) bool { return s.End != nil && s.End.How == replay.Canceled }) {
		return ErrCanceledRun
	}
	if x.trail.Fresh() && len(x.Keeps) > 0 && (from != "" || x.Ended) {
		return errors.New("an older release has run it, which has not recorded the order of its steps: a redo without a step records that order for an open run")
	}
	known := 0
	for _, s := range slices.Concat(x.steps, x.looseSteps()) {
		if x.undos[s.ID] != nil {
			known++
		}
	}
	if x.Ended && known < len(x.undos) {
		return errors.New("its failure has undone a step from before its last tail call, which cannot run again: start a new run")
	}
	return nil
}

// ErrCanceledRun is the error of a redo after a cancel.
var ErrCanceledRun = errors.New("the run was canceled, which is final: start a new run")

func (x *Redo) looseSteps() (list []Step) {
	for _, s := range x.trail.Loose() {
		list = append(list, x.stepOf(x.origin, replay.Recorded{Step: s}))
	}
	return list
}

// find returns the position of the first step with a name, or else the number of the steps.
func (x *Redo) find(name string) int {
	if i := slices.IndexFunc(x.steps, func(s Step) bool { return s.Unique == name || s.Name == name }); i >= 0 {
		return i
	}
	return len(x.steps)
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

// hasName is false for a step that users do not know by a name.
func (s Step) hasName() bool {
	return s.Kind < replay.All
}

// lostAtEnd reports whether the failure of the run has taken the result of a step away.
func (x *Redo) lostAtEnd(s Step) bool {
	if d := x.delegates[s.Unique]; s.Kind == replay.Delegate && d != nil && d.closedByEnd() && d.child == nil {
		return true
	}
	return x.Ended && x.undos[s.ID] != nil
}

// fateOf decides on a step at or behind the beginning of the redo.
func (x *Redo) fateOf(s Step, named, recognizable bool) engine.RedoFate {
	k := s.Kept
	switch {
	case x.Ended && x.undos[s.ID] != nil:
		return engine.RedoWasUndone
	case s.Kind == replay.Question && k != nil && k.succeeded() && (!named || !x.trail.Received(s.ID)):
		return engine.RedoKeepsAnswer
	case s.Kind == replay.Delegate:
		if d := x.delegates[s.Unique]; d == nil {
			return engine.RedoAgain
		} else if d.answer == nil || d.child != nil {
			return engine.RedoGoesOn
		}
	case s.Kind == replay.Call && (k == nil || !k.succeeded()):
		if fact := x.callFact(s.ID); fact != nil && fact.mayStand() {
			return engine.RedoSameKey
		}
		return engine.RedoAgain
	case s.isAction() && (k == nil || k.doubt || k.Outcome == nil):
		if recognizable {
			return engine.RedoSameKey
		}
	case k == nil || !k.stands() || !s.hasName():
		return engine.RedoAgain
	}
	if x.undos[s.ID] != nil {
		return engine.RedoUndo
	}
	return engine.RedoReport
}

func (s Step) isAction() bool { return s.Kind == replay.Action || s.Kind == replay.ActionWithInput }

// mayStand reports whether an action, or one below a call, may have an effect, now or after the resume of a parked call.
func (x *keyFact) mayStand() bool {
	return x.state == keyStands || x.cut || !x.parked.IsZero() || slices.ContainsFunc(x.below, func(b keyFact) bool { return b.mayStand() })
}
