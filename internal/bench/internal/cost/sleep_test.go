package cost

import (
	"context"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
)

const sleeper pawl.Workflow[pawl.None, pawl.None] = "sleeper"

// A run in memory has two goroutines, so their number decides the peak memory of a burst of starts.
func TestBurstOfLongSleepsHoldsFewRunsInMemory(t *testing.T) {
	const runs, crowd = 1200, 1000
	synctest.Test(t, func(t *testing.T) {
		var begun, left atomic.Int64
		newSite().startLeader(t)
		ctx := startWorker(t, "worker", func(app *pawl.App) {
			pawl.RegisterWorkflow(app, sleeper, func(ctx context.Context, _ pawl.None) (pawl.None, error) {
				begun.Add(1)
				defer left.Add(1)
				return pawl.None{}, pawl.Sleep(ctx, "trial", 30*24*time.Hour)
			})
		})
		var starts sync.WaitGroup
		for n := range runs {
			starts.Go(func() {
				if err := sleeper.Start(ctx, strconv.Itoa(n), pawl.None{}).Err(); err != nil {
					t.Error(err)
				}
			})
		}
		starts.Wait()
		pass(200 * time.Millisecond)
		if inMemory := begun.Load() - left.Load(); begun.Load() != runs || inMemory > crowd {
			t.Errorf("%d runs have begun and %d are in memory, want %d and at most %d", begun.Load(), inMemory, runs, crowd)
		}
	})
}
