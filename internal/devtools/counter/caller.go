package counter

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/devtools/measure"
	"github.com/pawl-go/pawl/internal/devtools/rounds"
)

// Caller calls the counters through an application.
type Caller struct {
	App   *pawl.App
	Parts map[string]int // the ids of the other processes that serve the calls, by name
}

// Calls measures the durable counter: each client has one call at a time. At the end it
// compares the sum of the counters with the sum added.
func (c *Caller) Calls(ctx context.Context, about time.Duration, clients, n int) (f rounds.Figure, err error) {
	actx := c.App.Context(context.WithoutCancel(ctx))
	refs, choose := Keys(n), Chooser(clients, n)
	before, err := c.sum(ctx, refs)
	if err != nil {
		return f, err
	}
	added := make([]int64, clients)
	res, err := measure.Load{Clients: clients, Duration: about, Parts: c.Parts}.Run(ctx, func(client, _ int) error {
		added[client]++
		_, err := pawl.Call(actx, refs[choose(client)], (*Counter).Add, Add{Amount: 1})
		return err
	})
	if err != nil {
		return f, err
	}
	for _, n := range added {
		before += n
	}
	if after, err := c.sum(ctx, refs); err != nil || after != before {
		return f, cmp.Or(err, fmt.Errorf("the sum of the counters is %d, want %d: this is a bug of Pawl, please report it", after, before))
	}
	return rounds.Of(res), nil
}

// sum returns the sum of the counters, and activates all of them.
func (c *Caller) sum(ctx context.Context, refs []pawl.Ref[*Counter]) (sum int64, err error) {
	var total atomic.Int64
	actx := c.App.Context(context.WithoutCancel(ctx))
	err = Each(ctx, len(refs), func(i int) error {
		n, err := pawl.Call(actx, refs[i], (*Counter).Add, Add{})
		total.Add(n)
		return err
	})
	return total.Load(), err
}

// The number of requests that may wait for an actor limits a burst of tells.
const (
	tellers       = 64
	tellsOfTeller = 64
)

// tells measures bursts of tells to one counter.
func (c *Caller) tells(ctx context.Context, about time.Duration) (f rounds.Figure, err error) {
	actx := c.App.Context(context.WithoutCancel(ctx))
	ref := pawl.Actor[*Counter]("told")
	want, err := pawl.Call(actx, ref, (*Counter).Add, Add{})
	if err != nil {
		return f, err
	}
	res, err := measure.Load{Duration: about, Parts: c.Parts}.Run(ctx, func(int, int) error {
		if err := burst(actx, ref); err != nil {
			return err
		}
		want += tellers * tellsOfTeller
		return Check(actx, ref, want)
	})
	if err != nil {
		return f, err
	}
	res.Ops *= tellers * tellsOfTeller
	f = rounds.Of(res)
	f.P50, f.P99, f.P999, f.Max = 0, 0, 0, 0 // they would be those of bursts
	return f, nil
}

func burst(ctx context.Context, ref pawl.Ref[*Counter]) error {
	var work sync.WaitGroup
	errs := make([]error, tellers)
	for i := range errs {
		work.Go(func() {
			for n := 0; n < tellsOfTeller && errs[i] == nil; n++ {
				errs[i] = pawl.Tell(ctx, ref, (*Counter).Add, Add{Amount: 1})
			}
		})
	}
	work.Wait()
	return errors.Join(errs...)
}
