package dispatch

import (
	"context"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
	"github.com/pawl-go/pawl/internal/worker/rehearsal"
)

// A cancel takes effect at the frontier of a run. If a step that a release has added before it failed with the cancel, the code would
// not come to the recorded steps behind it, nor to their clean-up. So that step does not run, and the code gets an empty result.

// passedOver is the outcome of such a step.
var passedOver = rehearsal.EmptyPlaceholder.Outcome()

// passOver reports whether the run, which may be nil, passes over a step without a result. It then records that for later attempts.
func (r *Run) passOver(ctx context.Context, s *replay.Step) bool {
	if r == nil || r.attempt.e.canceled() == nil || shielded(ctx) {
		return false
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	if !s.PassedOver() && !r.mayPassOver(s) {
		return false
	}
	r.passes++
	r.replay.PassOver(s)
	return true
}

// mayPassOver bounds the steps, since a loop may repeat one until it has a real result. Worker.mu is held.
func (r *Run) mayPassOver(s *replay.Step) bool {
	return s.Added() && r.replay.CatchingUp() && !s.HasRecordedEnd() && r.passes < rehearsal.SparePlaceholders+len(r.attempt.e.history)
}

// passOverLater begins the replay again if a cancel has cut off an added step, so that the next attempt passes over it.
func (r *Run) passOverLater(s *replay.Step) {
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	if r.mayPassOver(s) {
		r.halt(replay.ErrAgain)
	}
}

// passOverCall settles the wait for a call that is passed over, and returns true. The run may be nil.
func (r *Run) passOverCall(ctx context.Context, p *Wait) bool {
	if r == nil || !p.step.IsNew() && !p.step.PassedOver() || !r.passOver(ctx, p.step) {
		return false
	}
	p.resp = engine.Response{ID: p.id, Outcome: passedOver}
	p.settled.Store(true)
	return true
}

// passOverPart gives a sleep or a delegate its result if it is passed over. A question has no empty answer, and ends with the cancel.
func (r *Run) passOverPart(ctx context.Context, q *Question) {
	if q.join.IsZero() && r.passOver(ctx, q.step) {
		r.c.mu.Lock()
		defer r.c.mu.Unlock()
		if q.placeholder = passedOver; q.sleep {
			q.placeholder = &engine.Outcome{}
		}
	}
}

// isPassedOver reports whether a wait is only for such parts.
func (w *Awaiting) isPassedOver() bool {
	w.run.c.mu.Lock()
	defer w.run.c.mu.Unlock()
	return !slices.ContainsFunc(w.join.Parts, func(q *Question) bool { return q.placeholder == nil })
}

// hasPassedOver reports whether the code of a run, which may be nil, has ended with an outcome behind a step that is passed over.
func (r *Run) hasPassedOver(end ending) bool {
	if r == nil || end.how == rests || end.Retry != nil {
		return false
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	return r.passes > 0
}

// endsEarly returns a fault if such code has not come to the frontier, where it would have seen the cancel.
func (r *Run) endsEarly(end ending) *engine.Failure {
	if !r.hasPassedOver(end) {
		return nil
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	if !r.replay.CatchingUp() {
		return nil
	}
	return engine.Fail(engine.ErrBadState, "the code ended on the empty result of an added step, which was skipped because the run is canceled")
}
