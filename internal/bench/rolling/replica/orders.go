package main

import (
	"context"
	"net/http"
	"time"

	"github.com/pawl-go/pawl"
)

const orders pawl.Workflow[order, pawl.None] = "order"

// quick is the duration of an ordinary action.
const quick = 10 * time.Millisecond

// order is the input of a run or a call. Its kind is one of those in load.go of internal/bench/rolling.
type order struct{ ID, Kind, Meter string }

func register(app *pawl.App) {
	pawl.DefaultPolicy(app, pawl.Backoff{Timeout: *slow + time.Minute})
	pawl.Register[Meter](app)
	pawl.RegisterWorkflow(app, orders, fulfill)
}

// fulfill has three actions, of which a meter may run the second.
func fulfill(ctx context.Context, o order) (none pawl.None, err error) {
	if err := act(ctx, o, "reserve", quick); err != nil {
		return none, err
	}
	if o.Kind == "calling" || o.Kind == "slow-calling" {
		_, err = pawl.Call(ctx, pawl.Actor[*Meter](o.Meter), (*Meter).Use, o)
	} else {
		err = use(ctx, o)
	}
	if err != nil {
		return none, err
	}
	return none, act(ctx, o, "ship", quick)
}

// Meter counts its uses.
type Meter struct{ Uses pawl.Value[int] }

// Use runs one action, and counts it.
func (m *Meter) Use(ctx context.Context, o order) (pawl.None, error) {
	m.Uses.Set(ctx, m.Uses.Get(ctx)+1)
	return pawl.None{}, use(ctx, o)
}

func use(ctx context.Context, o order) error {
	if o.Kind == "slow" || o.Kind == "slow-calling" {
		return act(ctx, o, "use", *slow)
	}
	return act(ctx, o, "use", quick)
}

// act runs an action that reports to the ledger first, so that an attempt counts also if it is cut off.
func act(ctx context.Context, o order, name string, takes time.Duration) error {
	_, err := pawl.ActOn(ctx, name, func(ctx context.Context, id string) (none pawl.None, _ error) {
		r, err := http.NewRequestWithContext(ctx, http.MethodPost, *ledger+"/"+id+"/"+name, nil)
		if err != nil {
			return none, err
		}
		response, err := http.DefaultClient.Do(r)
		if err != nil {
			return none, err
		}
		_ = response.Body.Close() // it is empty
		select {
		case <-time.After(takes):
			return none, nil
		case <-ctx.Done():
			return none, ctx.Err()
		}
	}, o.ID)
	return err
}
