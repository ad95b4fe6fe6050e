package dispatch

import (
	"context"
	"encoding/json"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/replay"
)

// reviewStallsAfter is the time for which reviewed code may make no step. An operator waits for the answer.
const reviewStallsAfter = 3 * time.Second

// answerReview answers replay.ReviewQuestion by a survey.
func (c *Component) answerReview(ctx context.Context, body []byte) ([]byte, error) {
	saved, err := engine.ParseSavedRun(body)
	if err != nil {
		return nil, err
	}
	s := &survey{undos: map[int]*replay.ReviewedUndo{}}
	h, err := c.Rehearser(c.cfg.Types).pass(ctx, &rehearsal{saved: saved, stallAfter: reviewStallsAfter, owned: map[int]bool{}, survey: s})
	if err != nil {
		return nil, err
	}
	h.result()
	return json.Marshal(replay.Review{Edition: h.c.types[saved.Workflow].Edition, Steps: s.reviewed, Complete: s.concluded})
}

// reviewUndo notes the undo of a recorded step, if the dry pass is a review.
func (r *Run) reviewUndo(id engine.ID, s *replay.Step, undo *Call, input []byte, target string) {
	review := r.c.rehearsal.survey
	if review == nil || review.undos == nil {
		return
	}
	if u, err := r.attempt.undo(r.attempt, id, *undo, input); err == nil && !r.attempt.leavesGroup(u.Actor) {
		r.c.mu.Lock()
		defer r.c.mu.Unlock()
		review.undos[s.Number()] = replay.ReviewUndo(u, s.Kind, input, target)
	}
}
