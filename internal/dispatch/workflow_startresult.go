package dispatch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/replay"
)

// The runs with one id share the id of their invocation, and the engine keeps only the newest result. So in edition 2 a run records the
// time of each start that it sends. A run that was created after that time, and is not the first with its id, may have replaced the started run.

// Start is a step with which a run has started or found another run.
type Start struct {
	by   *Run
	step *replay.Step
	id   engine.ID
	sent time.Time
}

// noteStart is called before a run sends or replays a tell.
func (r *Run) noteStart(n note, req *engine.Request) {
	if req.Method != engine.WorkflowMethod || !r.replay.Strict || r.c.rehearsal != nil {
		return
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	if n.Result == nil {
		r.replay.SendsAt(n.step, req.Created)
	}
	if r.starts == nil {
		r.starts = map[engine.ID]*Start{}
	}
	if delete(r.starts, req.ID); !n.step.SentAt().IsZero() {
		r.starts[req.ID] = &Start{r, n.step, req.ID, n.step.SentAt()}
	}
}

// LastStart returns the latest start of an invocation by a run, which may be nil. It returns nil if the time of that start is not recorded.
func (r *Run) LastStart(id engine.ID) *Start {
	if r == nil {
		return nil
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	return r.starts[id]
}

// Outcome waits for the outcome of the started run. It parks the waiting run if another run may have taken the id, or if the started run waits for its place.
func (s *Start) Outcome(ctx context.Context) (*engine.Outcome, error) {
	p := s.by.c.Attach(s.id) // before the check, so that no run can take the id unnoticed in between
	if err := s.check(ctx); err != nil {
		p.leave()
		return nil, err
	}
	return p.outcomeOrLeave(ctx)
}

func (s *Start) check(ctx context.Context) error {
	r := s.by
	in, err := r.c.session.Operator().Invocation(ctx, s.id)
	switch {
	case errors.Is(err, engine.ErrNotFound): // the wait says so
		return nil
	case err != nil:
		err = fmt.Errorf("look up the run of %v: %w", s.step, err)
	case r.attempt.e.actor.typ.OpenRuns != nil && in.Limit != "" && slices.Contains(in.WaitsFor, r.attempt.req.ID):
		err = fmt.Errorf("the run would wait for %v, which waits for the place of this run (limit %s). Give that run a workflow with another limit, "+
			"or raise the limit, and resume", in.Request.Actor, in.Limit)
	case in.Request.Generation == 0 || in.Request.Created.UnixNano() <= s.sent.UnixNano():
		return nil
	default:
		err = fmt.Errorf("the result of %v is unknown, since a later run has its id. Cancel this run, or deploy code that attaches to %v "+
			"to get the later result, and resume. The result of a delegate is never lost", s.step, in.Request.Actor)
	}
	if ended := cmp.Or(r.attempt.Canceled(), ctx.Err()); ended != nil {
		return ended
	}
	r.c.mu.Lock()
	r.halt(err)
	r.c.mu.Unlock()
	return cmp.Or(r.attempt.Check(), err)
}
