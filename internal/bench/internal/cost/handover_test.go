package cost

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/pawl-go/pawl"
)

// A worker sends its results in another form to the leader in its own process. When that hands over, the unanswered calls go to another process.
func TestResultsOutliveAHandover(t *testing.T) {
	const reader pawl.Workflow[int, int] = "reader"
	const clients, steps = 4, 5
	pageOf := func(n int) string { return strings.Repeat(fmt.Sprintf("%07d ", n), 256) }
	synctest.Test(t, func(t *testing.T) {
		newSite().startLeader(t)
		own := kept.(unclosed).Engine
		var reads, runs atomic.Int64
		read := func(_ context.Context, n int) (string, error) { reads.Add(1); return pageOf(n), nil }
		ctx := startWorker(t, "worker", func(app *pawl.App) {
			pawl.RegisterWorkflow(app, reader, func(ctx context.Context, run int) (_ int, err error) {
				for i := 0; i < steps && err == nil; i++ {
					_, err = pawl.ActOn(ctx, "read", read, run*steps+i)
				}
				return run, err
			})
		})
		own.Depart()
		var all sync.WaitGroup
		for range clients {
			all.Go(func() {
				for isOwn := true; isOwn && runs.Load() < 20_000; {
					isOwn = own.Server() != nil // so each client ends with a run at the next leader
					run := int(runs.Add(1))
					if _, err := reader.Start(ctx, fmt.Sprint(run), run).Wait(ctx); err != nil {
						t.Error(err)
					}
				}
			})
		}
		if all.Wait(); own.Server() != nil || reads.Load() != steps*runs.Load() {
			t.Fatalf("%d runs have made %d reads; the keeper has stayed: %t", runs.Load(), reads.Load(), own.Server() != nil)
		}
		for run := int(runs.Load()); run > max(0, int(runs.Load())-4*clients); run-- {
			recorded, err := reader.Steps(ctx, fmt.Sprint(run))
			if len(recorded) != steps {
				t.Fatalf("run %d has %d steps: %v", run, len(recorded), err)
			}
			for i, step := range recorded {
				if string(step.Value) != `"`+pageOf(run*steps+i)+`"` {
					t.Errorf("step %d of run %d has another result: %.40s", i, run, step.Value)
				}
			}
		}
	})
}
