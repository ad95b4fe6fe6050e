package remote

import (
	"context"
	"encoding/json"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/remote/wire"
)

const lacksRedo = "a redo needs a newer release of Pawl at the server: upgrade it first"

// PlanRedo implements engine.Operator.
func (o operator) PlanRedo(ctx context.Context, id engine.ID, from string) (*engine.RedoPlan, error) {
	if o.s.LacksReplay() {
		return nil, unavailable(lacksRedo)
	}
	r, err := o.s.ask(ctx, &wire.Call{Op: wire.OpPlanRedo, ID: id, From: from})
	if err != nil {
		return nil, err
	}
	plan := &engine.RedoPlan{}
	return plan, json.Unmarshal(r.Value, plan)
}

// Redo implements engine.Operator.
func (o operator) Redo(ctx context.Context, id engine.ID, from, digest string) error {
	if o.s.LacksReplay() {
		return unavailable(lacksRedo)
	}
	return o.act(ctx, &wire.Call{Op: wire.OpRedo, ID: id, From: from, Name: digest})
}

// serveRedo is the server's side of both.
func serveRedo(ctx context.Context, o engine.Operator, c *wire.Call) ([]byte, error) {
	if c.Op == wire.OpRedo {
		return nil, o.Redo(ctx, c.ID, c.From, c.Name)
	}
	plan, err := o.PlanRedo(ctx, c.ID, c.From)
	if err != nil {
		return nil, err
	}
	return json.Marshal(plan)
}
