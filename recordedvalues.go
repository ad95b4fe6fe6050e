package pawl

import (
	"context"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/recorded"
)

// stepResultOf is resultOf for a call or a child. Its type may be narrower than that of the callee, so only a
// renamed field counts as a loss.
func stepResultOf[T any](ctx context.Context, app *App, o *engine.Outcome) (out T, err error) {
	if out, is := recorded.PlaceholderFor[T](ctx, runOf(ctx), o); is {
		return out, nil
	}
	if run := runOf(ctx); run != nil && Replaying(ctx) {
		if err := recorded.ParkIfLossy[T](run, app.values, "a call or a child workflow", o.Value, true); err != nil {
			return out, err
		}
	}
	return resultOf[T](app, o)
}
