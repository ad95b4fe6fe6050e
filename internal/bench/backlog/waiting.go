package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl"
)

// The workflows that wait.
const (
	sleeper pawl.Workflow[string, pawl.None] = "sleeper"
	payer   pawl.Workflow[string, pawl.None] = "payer"
)

// waitingMethods is the number of actions of one method that may wait in a process.
const waitingMethods = 10_000

var (
	sleeps, attempts atomic.Int64
	errOutage        = errors.New("the bank is down")
)

// Payer does in a method what the workflow payer does.
type Payer struct{ outage int64 }

// Pay charges at a bank that is down. The second tries are spread over a minute, and then each action tries once a minute.
func (p *Payer) Pay(ctx context.Context, _ string) (pawl.None, error) {
	return pawl.Act(ctx, "charge", func(context.Context) (pawl.None, error) {
		return pawl.None{}, pawl.RetryAfter(errOutage, time.Duration(min(attempts.Add(1), p.outage))*time.Minute/time.Duration(p.outage))
	})
}

// atOnce returns the number of invocations of a load that begin during the outage.
func (l load) atOnce() int64 {
	if l.Work == methodsRetry {
		return int64(min(l.Count, waitingMethods))
	}
	return int64(l.Count)
}

func registerWaiters(app *pawl.App, l load) {
	p := &Payer{l.atOnce()}
	pawl.RegisterFunc(app, func(string) *Payer { return &Payer{p.outage} })
	pawl.RegisterWorkflow(app, payer, p.Pay)
	pawl.RegisterWorkflow(app, subscriber, subscribe)
	pawl.RegisterWorkflow(app, sleeper, func(ctx context.Context, _ string) (pawl.None, error) {
		defer sleeps.Add(1) // when the run goes to disk
		return pawl.None{}, pawl.Sleep(ctx, "trial", 30*24*time.Hour)
	})
}

// begin starts invocations that wait, in a process that hosts them. In an outage it measures the calls of an unrelated actor.
func begin(ctx context.Context, l load) (r result, err error) {
	if ctx, err = start(ctx, l, true); err != nil {
		return r, err
	}
	if l.Work != workflowsSleep {
		if r.Calm, err = quietP99(ctx); err != nil {
			return r, err
		}
	}
	err = sendAll(l.Count, func(n int, text string) error {
		switch id := strconv.Itoa(n); l.Work {
		case workflowsSleep:
			return sleeper.Start(ctx, id, text).Err()
		case workflowsRetry:
			return payer.Start(ctx, id, text).Err()
		default:
			return pawl.Tell(ctx, pawl.Actor[*Payer](id), (*Payer).Pay, text)
		}
	})
	if err != nil {
		return r, err
	}
	for all := l.atOnce(); sleeps.Load() < all && attempts.Load() < all+all/10; {
		time.Sleep(10 * time.Millisecond)
	}
	if l.Work == workflowsSleep {
		return r, callUnrelated(ctx) // its record follows those of the runs
	}
	r.Quiet, err = quietP99(ctx)
	return r, err
}

// takeOver answers one call, and checks that a run still sleeps.
func takeOver(ctx context.Context, l load) (r result, err error) {
	if ctx, err = start(ctx, l, true); err != nil {
		return r, err
	}
	if err := callUnrelated(ctx); err != nil {
		return r, err
	}
	if fmt.Println(); l.Work != workflowsSleep {
		return r, nil
	}
	in, err := sleeper.Attach(ctx, "1").Status(ctx)
	if err == nil && in.SleepsUntil.IsZero() {
		err = fmt.Errorf("after the take-over the first run is %s", in.Status)
	}
	return r, err
}

// quietP99 calls the unrelated actor every millisecond, and returns the p99 in microseconds.
func quietP99(ctx context.Context) (float64, error) {
	took := make([]time.Duration, 5000)
	for i := range took {
		time.Sleep(time.Millisecond)
		began := time.Now()
		if err := callUnrelated(ctx); err != nil {
			return 0, err
		}
		took[i] = time.Since(began)
	}
	slices.Sort(took)
	return float64(took[len(took)*99/100].Microseconds()), nil
}
