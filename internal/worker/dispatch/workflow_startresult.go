package dispatch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// The runs with one id share the id of their invocation, and the engine keeps only the newest result. So a run records the
// time of each start that it sends. A run that was created after that time, and is not the first with its id, may have replaced the started run.

// Start is a step with which a run has started or found another run.
type Start struct {
	by   *Run
	step *replay.Step
	of   engine.Actor
	id   engine.ID
	sent time.Time // zero if it is not recorded

	compared startInput

	isNewRun bool
	token    uint64
	key      string // of the start reply
	input    []byte // nil unless the start asks for a new run
}

// noteStart is called before a run sends or replays a tell. It gives a start the token of its step.
func (r *Run) noteStart(n note, call *Call, req *engine.Request) {
	if call.Method != engine.WorkflowMethod {
		return
	}
	s := &Start{by: r, step: n.step, of: req.Actor, id: req.ID, isNewRun: call.NewRun}
	if !call.NewRun && r.c.rehearsal == nil {
		s.compared = r.c.inputOfStart(req.Actor, call.Payload, n.ID.StartToken())
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	if call.NewRun {
		s.token, s.key, s.input = engine.StartToken(call.Key), call.Key, call.Payload
	} else {
		if n.Result == nil && r.c.rehearsal == nil {
			r.replay.SendsAt(n.step, req.Created)
		}
		req.StartToken = n.ID.StartToken()
		s.token, s.key, s.sent = req.StartToken, engine.StartReplyKey(req.StartToken), n.step.SentAt()
	}
	if r.starts == nil {
		r.starts = map[engine.ID]*Start{}
	}
	r.starts[req.ID] = s
}

// LastStart returns the latest start of an invocation by a run, which may be nil.
func (r *Run) LastStart(id engine.ID) *Start {
	if r == nil {
		return nil
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	return r.starts[id]
}

// OutcomeOf waits for the outcome of another invocation, which the run has started with a step unless that is nil. It parks the waiting run if a
// later run may have taken the id of that start, or if the started run waits for the place of the waiting run. The outcome is ErrKeyReused if that
// start has found a run with another input.
func (r *Run) OutcomeOf(ctx context.Context, id engine.ID, start *Start) (*engine.Outcome, error) {
	defer r.watchOtherRun()()
	for isOver, isRepeated := false, false; ; {
		p := r.c.Attach(id) // before the check, so that no run can take the id unnoticed in between
		run, err := start.check(ctx)
		if err != nil {
			p.leave()
			return nil, err
		}
		if run != nil {
			if differs, err := r.c.hasOtherInput(ctx, run, start.compared); err != nil {
				p.leave()
				return nil, r.parkFor(ctx, fmt.Errorf("read the input of %v: %w", start.of, err))
			} else if differs {
				p.leave()
				return &engine.Outcome{Failure: failureOf(engine.OtherInput(id, start.of))}, nil
			}
		}
		resp, err := p.responseUnlessReplaced(ctx, 0)
		if err == nil && run == nil && start.isChecked() && !isRepeated { // the start was still on its way to another shard
			isRepeated = true
			continue
		}
		if err != nil {
			return nil, err
		}
		if isOver || !saysParked(resp.Outcome) {
			return r.attempt.forCode(resp.Outcome, nil)
		}
		if isOver, err = r.awaitResume(ctx, id); err != nil {
			return nil, err
		}
	}
}

func saysParked(o *engine.Outcome) bool { return o.Failure != nil && o.Failure.Is(engine.ErrParked) }

// awaitResume returns when an invocation is not parked, and reports whether it has its outcome. The engine has no event for a resume.
func (r *Run) awaitResume(ctx context.Context, id engine.ID) (isOver bool, _ error) {
	var shown *engine.Stay
	defer func() { r.replaceStay(shown, nil) }()
	for looks := 0; ; looks++ {
		switch in, err := r.c.session.Operator().Invocation(ctx, id); {
		case errors.Is(err, engine.ErrNotFound):
			return true, nil
		case err == nil && (in.Status != engine.StatusParked || !in.GivenUp):
			return in.Status.Over() || in.Status == engine.StatusParked, nil
		case err == nil:
			shown = cmp.Or(shown, &engine.Stay{Awaits: []engine.ID{id}, Stalled: fmt.Sprintf("waits for %v, which is parked", in.Request.Actor)})
			r.replaceStay(nil, shown)
		}
		if err := r.pauseBeforeLook(ctx, looks); err != nil {
			return false, err
		}
	}
}

// replaceStay changes what operators see of a run whose only open step is a wait for another run.
func (r *Run) replaceStay(old, next *engine.Stay) {
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	if !r.attempt.over.Load() && r.attempt.progress.Load().stay == old && r.replay.Count(replay.Working) == 1 {
		r.attempt.setStay(next)
	}
}

// longestBetweenLooks bounds the delay after a resume. With it, 10,000 waiting runs cost the engine 1,000 reads a second.
const longestBetweenLooks = 10 * time.Second

// pauseBeforeLook waits a second longer after each look.
func (r *Run) pauseBeforeLook(ctx context.Context, looks int) error {
	attempt := r.attempt
	timer := time.NewTimer(min(time.Duration(looks+1)*time.Second, longestBetweenLooks))
	defer timer.Stop()
	r.whileIdle(func() {
		select {
		case <-timer.C:
		case <-ctx.Done():
		case <-attempt.Done():
		}
	})
	return cmp.Or(attempt.Check(), ctx.Err())
}

// whileIdle calls wait, during which the run holds neither a permit nor a slot of its worker.
func (r *Run) whileIdle(wait func()) {
	r.attempt.seat.leave()
	defer r.attempt.seat.retake()
	r.c.idly(r.attempt.e.actor, wait)
}

// watchOtherRun lets a drain pass on a run that waits for another run or for an undo, until the result is called.
func (r *Run) watchOtherRun() (stop func()) {
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	r.watching++
	r.c.wakeDrain()
	return func() {
		r.c.mu.Lock()
		defer r.c.mu.Unlock()
		r.watching--
	}
}

func (s *Start) isChecked() bool { return s != nil && !s.sent.IsZero() && s.by.c.rehearsal == nil }

// check parks the run if it must not wait for the result of a start, which may be nil. Otherwise it returns the run that the start has met, if it finds that.
func (s *Start) check(ctx context.Context) (*engine.Info, error) {
	if !s.isChecked() {
		return nil, nil
	}
	r := s.by
	in, err := r.c.session.Operator().Invocation(ctx, s.id)
	switch {
	case errors.Is(err, engine.ErrNotFound): // the wait says so
		return nil, nil
	case err != nil:
		err = fmt.Errorf("look up the run of %v: %w", s.step, err)
	case r.attempt.e.actor.typ.OpenRuns != nil && in.Limit != "" && slices.Contains(in.WaitsFor, r.attempt.req.ID):
		err = fmt.Errorf("the run would wait for %v, which waits for the concurrency slot that this run holds (limit %s). Give that run a workflow with another limit, "+
			"or raise the limit, and resume", in.Request.Actor, in.Limit)
	case s.hasMet(in.Request):
		return &in, nil
	default:
		err = fmt.Errorf("the result of %v is unknown, since a later run has its id. Cancel this run, or deploy code that attaches to %v "+
			"to get the later result, and resume. The result of a child workflow is never lost", s.step, in.Request.Actor)
	}
	return nil, r.parkFor(ctx, err)
}

// hasMet reports whether a run with the id of the start is the run that the start has begun or found.
func (s *Start) hasMet(run *engine.Request) bool {
	return run.Generation == 0 || run.Created.UnixNano() <= s.sent.UnixNano()
}

// parkFor parks the run for an error of a read, unless the read has ended anyway.
func (r *Run) parkFor(ctx context.Context, err error) error {
	if ended := cmp.Or(r.attempt.Canceled(), ctx.Err()); ended != nil {
		return ended
	}
	r.c.mu.Lock()
	r.halt(err)
	r.c.mu.Unlock()
	return cmp.Or(r.attempt.Check(), err)
}
