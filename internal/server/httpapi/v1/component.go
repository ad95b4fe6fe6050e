package v1

import (
	"context"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// Of is the Runtime of a component.
func Of(c *dispatch.Component) Runtime { return component{c} }

type component struct{ *dispatch.Component }

func (c component) Go(ctx context.Context, call dispatch.Call) (Wait, error) {
	call.Person = engine.PersonOf(ctx)
	p, err := c.Component.Go(ctx, call)
	if err != nil {
		return nil, err
	}
	return p, nil
}

func (c component) Attach(id engine.ID, token uint64) Wait { return attached{c.Component, id, token} }

type attached struct {
	c     *dispatch.Component
	id    engine.ID
	token uint64
}

func (a attached) ID() engine.ID { return a.id }

func (a attached) Outcome(ctx context.Context) (*engine.Outcome, error) {
	return a.c.AwaitRun(ctx, a.id, a.token)
}

func (c component) Tell(ctx context.Context, call dispatch.Call) (engine.ID, error) {
	call.Person = engine.PersonOf(ctx)
	return c.Component.Tell(ctx, call)
}

func (c component) SendStart(ctx context.Context, call dispatch.Call) (func(context.Context) (dispatch.Started, error), error) {
	call.Person = engine.PersonOf(ctx)
	return c.Component.SendStart(ctx, call)
}
