package main

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl"
)

// subscriber sleeps until the time in its argument. With the zero time it waits for an event instead.
const subscriber pawl.Workflow[time.Time, pawl.None] = "subscriber"

const (
	// mostOffers is the number of runs that wait for an event.
	mostOffers = 1000
	// startsPerSecond is the slowest rate at which all runs are on disk before they are due.
	startsPerSecond = 5000
)

var renewals atomic.Int64

func subscribe(ctx context.Context, due time.Time) (pawl.None, error) {
	defer sleeps.Add(1) // when the run goes to disk
	if due.IsZero() {
		return pawl.Ask[pawl.None](ctx, "quit", nil).Wait(ctx)
	}
	if _, err := pawl.Timer(ctx, "month", pawl.At(due)).Wait(ctx); err != nil {
		return pawl.None{}, err
	}
	return pawl.Act(ctx, "renew", func(context.Context) (pawl.None, error) {
		renewals.Add(1)
		return pawl.None{}, nil
	})
}

// wake lets many runs become due at one moment. While they wake, it measures the time from an offer to another run of
// their workflow until the result of that run.
func wake(ctx context.Context, l load) (r result, err error) {
	if err := os.Setenv("PAWL_SUSPEND_AFTER", "1ms"); err != nil { // else such short sleeps stay in memory
		return r, err
	}
	if ctx, err = start(ctx, l, true); err != nil {
		return r, err
	}
	offers := min(mostOffers, l.Count)
	due := time.Now().Add(time.Second + time.Duration(l.Count)*time.Second/startsPerSecond)
	err = sendAll(offers+l.Count, func(n int, _ string) error {
		if n <= offers {
			return subscriber.Start(ctx, strconv.Itoa(n), time.Time{}).Err()
		}
		return subscriber.Start(ctx, strconv.Itoa(n), due).Err()
	})
	if err != nil {
		return r, err
	}
	time.Sleep(time.Until(due))
	began, left := time.Now(), l.Count-int(renewals.Load())
	if late := offers + l.Count - int(sleeps.Load()); late > 0 || left < l.Count*9/10 {
		fmt.Fprintf(os.Stderr, "backlog: the machine is too slow: only %d runs wake together, and %d were not on disk\n", left, max(0, late))
	}
	var took []time.Duration
	for ; len(took) == 0 || int(renewals.Load()) < l.Count; time.Sleep(10 * time.Millisecond) {
		if sent := time.Now(); len(took) < offers {
			if err := quit(ctx, strconv.Itoa(len(took)+1)); err != nil {
				return r, err
			}
			took = append(took, time.Since(sent))
		}
	}
	slices.Sort(took)
	r.PerS = float64(max(1, left)) / time.Since(began).Seconds()
	r.Quiet, r.Longest = float64(took[len(took)*99/100].Microseconds()), float64(took[len(took)-1].Microseconds())
	return r, nil
}

// quit sends its event to a run, and waits for the end of the run.
func quit(ctx context.Context, id string) error {
	if err := pawl.Offer(ctx, subscriber.Ref(id), "quit", pawl.None{}); err != nil {
		return err
	}
	_, err := subscriber.Attach(ctx, id).Wait(ctx)
	return err
}
