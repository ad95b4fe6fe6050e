package counter

import (
	"context"
	"errors"
	"fmt"

	"github.com/pawl-go/pawl"
)

// Counter is a number in the store, under the actor's id. The actor itself has no
// state.
type Counter struct {
	Store *Store

	// Reached is called at the points at which a failure is critical. It returns at
	// once, except in a child that is to die there.
	Reached func(ctx context.Context, point string)
}

// snippet: kar-accumulator

// Incr adds one and returns the new value. It is correct: reading and writing are two
// steps, each of which can be repeated, and the actor's lock is kept between them.
func (c *Counter) Incr(ctx context.Context, _ pawl.None) (int64, error) {
	e, err := c.Store.Get(pawl.Self(ctx, c).ID)
	if err != nil {
		return 0, pawl.Retry(err)
	}
	c.Reached(ctx, fmt.Sprintf("got %d", e.Value))
	return pawl.TailSelf(ctx, (*Counter).Set, e.Value+1)
}

// Set writes the value.
func (c *Counter) Set(ctx context.Context, value int64) (int64, error) {
	return value, c.set(ctx, value)
}

// snippet: kar-wrong-accumulators

// IncrInOne is wrong: after a failure between the write and the record of the outcome,
// it runs again as a whole, and reads its own write.
func (c *Counter) IncrInOne(ctx context.Context, _ pawl.None) (int64, error) {
	e, err := c.Store.Get(pawl.Self(ctx, c).ID)
	if err != nil {
		return 0, pawl.Retry(err)
	}
	return e.Value + 1, c.set(ctx, e.Value+1)
}

// IncrNested is wrong: after a failure between the end of the nested call and the
// record of the outcome, it runs again, and reads the value that Set wrote.
func (c *Counter) IncrNested(ctx context.Context, _ pawl.None) (int64, error) {
	self := pawl.Self(ctx, c)
	e, err := c.Store.Get(self.ID)
	if err != nil {
		return 0, pawl.Retry(err)
	}
	value, err := pawl.Call(ctx, self, (*Counter).Set, e.Value+1)
	c.Reached(ctx, fmt.Sprintf("called for %d", value))
	return value, err
}

// end of snippet

// set writes to the store. If the store cannot be reached, the attempt is repeated. If
// the token is old, the attempt is repeated too, but then another attempt has replaced
// this one, and its outcome is rejected.
func (c *Counter) set(ctx context.Context, value int64) error {
	c.Reached(ctx, fmt.Sprintf("before set %d", value))
	if err := c.Store.Set(pawl.Self(ctx, c).ID, value, pawl.FenceToken(ctx)); err != nil {
		return pawl.Retry(err)
	}
	c.Reached(ctx, fmt.Sprintf("after set %d", value))
	return nil
}

// Open opens the counters on an engine, and starts them.
func Open(ctx context.Context, engine string, newCounter func() *Counter) (*pawl.App, error) {
	app, err := pawl.Open(ctx, engine, pawl.Config{App: "counter"})
	if err != nil {
		return nil, fmt.Errorf("open counters: %w", err)
	}
	pawl.RegisterFunc(app, func(string) *Counter { return newCounter() })
	if err := app.Start(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("start counters: %w", err), app.Close())
	}
	return app, nil
}
