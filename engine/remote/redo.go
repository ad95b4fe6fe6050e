package remote

import (
	"cmp"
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
	r, err := o.askClearing(ctx, &wire.Call{Op: wire.OpPlanRedo, ID: id, From: from, Reason: encodeRedoOptions(ctx)})
	if err != nil {
		return nil, err
	}
	plan := &engine.RedoPlan{}
	if err := json.Unmarshal(r.Value, plan); err != nil {
		return nil, err
	}
	if plan.Choices.Empty() != engine.RedoOptionsOf(ctx).Empty() { // a server of format 43 has ignored them
		return nil, unavailable("a redo with choices needs a newer release of Pawl at the server: upgrade it first")
	}
	return plan, nil
}

// encodeRedoOptions returns the Reason of both calls.
func encodeRedoOptions(ctx context.Context) string {
	text, _ := json.Marshal(engine.RedoOptionsOf(ctx)) // they have only names
	return string(text)
}

// Redo implements engine.Operator.
func (o operator) Redo(ctx context.Context, id engine.ID, from, digest string) error {
	if o.s.LacksReplay() {
		return unavailable(lacksRedo)
	}
	return o.act(ctx, &wire.Call{Op: wire.OpRedo, ID: id, From: from, Name: digest, Reason: encodeRedoOptions(ctx)})
}

// serveRedo is the server's side of both.
func serveRedo(ctx context.Context, o engine.Operator, c *wire.Call) ([]byte, error) {
	var options engine.RedoOptions
	if err := json.Unmarshal([]byte(cmp.Or(c.Reason, "{}")), &options); err != nil {
		return nil, err
	}
	if ctx = engine.WithRedoOptions(ctx, options); c.Op == wire.OpRedo {
		return nil, o.Redo(ctx, c.ID, c.From, c.Name)
	}
	plan, err := o.PlanRedo(ctx, c.ID, c.From)
	if err != nil {
		return nil, err
	}
	return json.Marshal(plan)
}
