package main

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/test/crash"
	"github.com/pawl-go/pawl/internal/test/examples/bankrun"
	"github.com/pawl-go/pawl/internal/test/examples/flightsrun"
)

var applications = map[string]crash.Workload{"airline": flightsrun.Workload, "bank": bankrun.Workload, "orders": orders}

// load is the callers of an application.
type load struct {
	app      crash.Workload
	done     atomic.Int64  // units that were answered
	progress chan struct{} // one slot: done has risen
	stop     context.CancelFunc
	calls    sync.WaitGroup
}

// startLoad begins units at a rate per second, with those of half a second in flight at most.
// It reports the error of any call to fail.
func startLoad(ctx context.Context, app crash.Workload, rate int, fail func(error)) *load {
	more, stop := context.WithCancel(ctx)
	l := &load{app: app, progress: make(chan struct{}, 1), stop: stop}
	if app.Prepare != nil {
		if err := app.Prepare(ctx); err != nil {
			fail(fmt.Errorf("prepare %s: %w", app.Unit, err))
		}
	}
	var next atomic.Int64
	pace := time.Tick(time.Second / time.Duration(rate))
	for range 1 + rate/2 {
		l.calls.Go(func() {
			for {
				select {
				case <-pace:
				case <-more.Done():
					return
				}
				unit := int(next.Add(1)) - 1
				if unit >= app.Units {
					return
				}
				if err := app.Do(ctx, unit); err != nil {
					fail(fmt.Errorf("a caller got an error for number %d of the %s: %w", unit, app.Unit, err))
					return
				}
				l.answered()
			}
		})
	}
	return l
}

func (l *load) answered() {
	l.done.Add(1)
	select {
	case l.progress <- struct{}{}:
	default:
	}
}

// await waits until a number of units, or all, are answered, or ctx ends.
func (l *load) await(ctx context.Context, units int) {
	for int(l.done.Load()) < min(units, l.app.Units) && ctx.Err() == nil {
		select {
		case <-l.progress:
		case <-ctx.Done():
		}
	}
}

// end begins no more units, and waits for those in flight.
func (l *load) end() {
	l.stop()
	l.calls.Wait()
}
