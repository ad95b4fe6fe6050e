package v1

import (
	"context"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// Of is the Runtime of a worker.
func Of(c *dispatch.Worker) Runtime { return worker{c} }

type worker struct{ *dispatch.Worker }

func (c worker) Go(ctx context.Context, call dispatch.Call) (Wait, error) {
	call.Person = engine.PersonOf(ctx)
	p, err := c.Worker.Go(ctx, call)
	if err != nil {
		return nil, err
	}
	return p, nil
}

func (c worker) Attach(id engine.ID, token dispatch.Handle) Wait {
	return attached{c.Worker, id, token}
}

type attached struct {
	c     *dispatch.Worker
	id    engine.ID
	token dispatch.Handle
}

func (a attached) ID() engine.ID { return a.id }

func (a attached) Outcome(ctx context.Context) (*engine.Outcome, error) {
	return a.c.AwaitRun(ctx, a.id, a.token)
}

func (c worker) Tell(ctx context.Context, call dispatch.Call) (engine.ID, error) {
	call.Person = engine.PersonOf(ctx)
	return c.Worker.Tell(ctx, call)
}

func (c worker) SendStart(ctx context.Context, call dispatch.Call) (func(context.Context) (dispatch.Started, error), error) {
	call.Person = engine.PersonOf(ctx)
	return c.Worker.SendStart(ctx, call)
}
