package dispatch

import (
	"context"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
	"github.com/pawl-go/pawl/internal/rules/rewind"
)

// This file records what the code declares of its steps, and lets a run go back after a clean-up (replay.Run.GoBack).

// Declaration says what going back does with a step that has happened.
type Declaration uint8

// The declarations. The first four are those of package rewind.
const (
	Undeclared = Declaration(rewind.Undeclared)
	ReadStep   = Declaration(rewind.Read)
	RepeatStep = Declaration(rewind.Repeat)
	KeepStep   = Declaration(rewind.Keep)
	// CallbackStep is Undeclared for a step that is shielded from a cancel without being a clean-up, such as the callback of an agent.
	CallbackStep = KeepStep + 1
)

func (d Declaration) choice() rewind.Choice { return rewind.Choice(d % CallbackStep) }

// declare records the declaration of a step, and whether it cleans up. The run may be nil.
func (r *Run) declare(ctx context.Context, s *replay.Step, d Declaration) {
	if r == nil {
		return
	}
	cleansUp := shielded(ctx) && d != CallbackStep
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	r.replay.Declare(s, d.choice(), cleansUp)
}

// prepareToGoBack is called before the replay. Worker.mu is held.
func (r *Run) prepareToGoBack() {
	for _, id := range r.replay.Retired(r.attempt.req) {
		r.attempt.e.history.reach(id)
	}
	if r.hasCleanedUp = r.replay.HasCleanedUp(); r.hasCleanedUp {
		r.replay.Describe = r.entryOf
	}
}

// readDelegates asks the engine about the undeclared delegates before the last clean-ups, since only the engine knows their steps. The run may be nil.
func (r *Run) readDelegates() error {
	if r == nil || !r.hasCleanedUp || r.c.rehearsal != nil || !r.replay.MayGoBackOverDelegate() || r.attempt.e.canceled() != nil {
		return nil
	}
	plan, err := r.c.session.Operator().PlanRedo(engine.WithRedoOptions(r.attempt, engine.RedoOptions{Resume: true}), r.attempt.req.ID, "")
	if engine.CodeOf(err).Retryable() {
		return err
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	r.undecided = map[string]bool{}
	if plan == nil { // an operator decides on all
		for _, s := range r.replay.Steps() {
			r.undecided[s.Unique] = true
		}
		return nil
	}
	for _, s := range plan.Steps {
		if s.Kind == replay.Delegate.String() {
			r.undecided[s.Name] = s.Fate == engine.RedoAsks
		}
	}
	return nil
}

// entryOf is replay.Run.Describe. Worker.mu is held, as for hasUndo.
func (r *Run) entryOf(s *replay.Step) rewind.Entry {
	e := s.Entry()
	if m := r.attempt.e.history.find(s.FirstID(0, r.attempt.req)); m != nil && m.AtMostOnce && (m.Doubt || m.Result != nil && !m.Failed) {
		e.Chosen = rewind.Keep
	}
	switch e.HasUndo = e.Stands() && r.hasUndo(s); {
	case e.CleanUp:
	case s.Kind == replay.Delegate && e.Declared == rewind.Undeclared && !r.undecided[s.Unique]:
		e.State = rewind.NoEffect
	case s.Kind == replay.Call:
		if m := r.attempt.e.history.find(s.FirstID(0, r.attempt.req)); m == nil || m.Failed || m.When.IsZero() { // it keeps its keys
			e.State = rewind.NoEffect
		}
	}
	return e
}

func (r *Run) hasUndo(s *replay.Step) bool {
	id := r.newestAttempt(s.FirstID(0, r.attempt.req)) // only questions depend on the origin
	return slices.ContainsFunc(r.attempt.e.d.UndoDigests, func(d engine.UndoDigest) bool { return d.Of == id }) ||
		slices.ContainsFunc(r.undoable, func(u undoable) bool { return u.step == s })
}

// noteUnwinding marks the last clean-ups of a run, which may be nil, if its code has ended with an error or a retry.
func (r *Run) noteUnwinding(end ending) {
	if r == nil || end.how == rests || end.Failure == nil && end.Retry == nil {
		return
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	r.replay.MarkUnwound()
}

// goBack ends the attempt with an error if the code has come to a new step before its unwound clean-ups.
func (r *Run) goBack(kind replay.Kind, name string, in replay.Input) error {
	if !r.hasCleanedUp {
		return nil
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	if err := r.check(); err != nil {
		return err
	}
	if err := r.replay.GoBack(kind, r.recordedName(kind, name), in, r.attempt.e.canceled() != nil, r.c.rehearsal != nil); err != nil {
		r.halt(err)
	}
	return r.attempt.Check()
}

// askAgain follows replay.Run.DropChanged. The old answer counts as received, so that it answers no later question. Worker.mu is held.
func (r *Run) askAgain(s *replay.Step) error {
	if m := r.attempt.e.history.find(s.FirstID(r.c.session.Origin(), r.attempt.req)); m != nil {
		r.replay.SetReceived(m.ID, true)
	}
	return replay.ErrAgain
}

// reportEffect tells operators of an effect that Pawl cannot judge, unless a report of that effect is open.
func (attempt *Attempt) reportEffect(of engine.ID, message string) error {
	req := attempt.req
	f := &engine.Failure{Code: engine.CodeUnusedEffect, Message: message, Invocation: req.ID.String(), Actor: req.Actor.String(), Method: req.Method}
	return attempt.c.insist(func() error {
		_, err := attempt.record(&engine.Effects{Requests: []*engine.Request{{
			Frame: engine.Frame{ID: engine.Derive("report", of.String()), Actor: req.Actor}, Kind: engine.KindTell, Step: 1, Method: req.Method, Labels: req.Labels, Created: time.Now(),
			Undo: &engine.Undo{Of: of, When: engine.UndoNone}, After: &engine.After{Failure: f},
		}}})
		return err
	})
}
