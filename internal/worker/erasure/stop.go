package erasure

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/backoff"
)

const (
	// patience bounds the wait for one invocation, and patienceForWorker for one that no worker can run.
	patience, patienceForWorker = 30 * time.Second, 3 * time.Second
	// mostRounds bounds the searches for work that the last round has caused, or that a client has started meanwhile.
	mostRounds = 20

	cancelReason = "its data is being erased"
)

// stop ends the open work among some remains, and returns the remains when all of them have ended.
func (j *job) stop(ctx context.Context, found engine.Remains) (_ engine.Remains, err error) {
	for round := 0; len(found.Open) > 0 || round == 0 && len(found.Busy) > 0; round++ {
		if round == mostRounds {
			return found, errors.New("new runs keep starting, so nothing is erased yet: stop the client or the schedule that starts them, and repeat the erasure")
		}
		for i := range found.Busy { // the purge sends their undos
			if err := j.op.Purge(ctx, found.Busy[i].Actor()); err != nil {
				return found, err
			}
		}
		open := engine.SetOf(found.Open)
		for _, id := range found.Open {
			if err := j.cancel(ctx, id, open); err != nil {
				return found, err
			}
		}
		for _, id := range found.Open {
			if err := j.await(ctx, id); err != nil {
				return found, err
			}
		}
		if found, err = j.find(ctx); err != nil {
			return found, err
		}
	}
	return found, nil
}

// cancel cancels a run, unless it cleans up, or its open parent decides on it. It drops the report of an effect that has no undo.
func (j *job) cancel(ctx context.Context, id engine.ID, open map[engine.ID]bool) error {
	in, err := j.op.Invocation(ctx, id)
	switch r := in.Request; {
	case err != nil || in.Status.Over():
	case r.Undo != nil && r.Undo.When == engine.UndoNone:
		err = j.op.Skip(ctx, id)
	case r.IsRun() && r.Undo == nil && !r.CleansUp && (r.Delegation == nil || !open[r.Delegation.For]):
		err = j.op.Cancel(ctx, id, cancelReason, false)
	}
	if errors.Is(err, engine.ErrNotFound) { // it has ended meanwhile
		return nil
	}
	return err
}

// await returns when an invocation has ended. An undo that is parked waits for an operator, so await does not wait for it.
func (j *job) await(ctx context.Context, id engine.ID) error {
	began, pauses := time.Now(), backoff.Doubling{Wait: 2 * time.Millisecond, Most: 250 * time.Millisecond}
	for {
		in, err := j.op.Invocation(ctx, id)
		switch waited := time.Since(began); {
		case errors.Is(err, engine.ErrNotFound) || err == nil && in.Status.Over():
			return nil
		case err != nil:
			return err
		case in.Status == engine.StatusParked && in.Request.Undo != nil:
			return stillOpen(&in, "resume it, or skip it")
		case in.Missing != "" && waited > patienceForWorker:
			return stillOpen(&in, "start a worker for it, or cancel it with --force")
		case waited > patience:
			return stillOpen(&in, "wait for its end, or cancel it with --force")
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(pauses.Next()):
		}
	}
}

func stillOpen(in *engine.Info, advice string) error {
	what := "invocation"
	if in.Request.Undo != nil {
		what = "undo"
	}
	return fmt.Errorf("the runs are canceled, and nothing is erased yet, since the %s %s of %v is still %s: %s, and then repeat the erasure",
		what, in.Request.ID, in.Request.Actor, in.Status, advice)
}
