package leader_test

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/engine/tape"
)

var narrow = flag.Bool("narrow", false, "measure the rates of shards whose logs are narrow")

// narrowSystem has a log that takes bytesPerSecond, and a millisecond for each commit.
type narrowSystem struct{ leader.System }

const bytesPerSecond = 100_000

func (s narrowSystem) Tape(ctx context.Context) (tape.Tape, error) {
	t, err := s.System.Tape(ctx)
	return &narrowTape{Tape: t}, err
}

type narrowTape struct {
	tape.Tape
	last chan struct{} // closed when the newest frame has passed
}

func (t *narrowTape) Append(frame []byte, done func(int64, error)) {
	before, passed := t.last, make(chan struct{})
	t.last = passed
	go func() {
		defer close(passed)
		if before != nil {
			<-before
		}
		time.Sleep(time.Duration(len(frame)) * time.Second / bytesPerSecond)
		t.Tape.Append(frame, func(at int64, err error) { time.AfterFunc(time.Millisecond, func() { done(at, err) }) })
	}()
}

// rateOf returns the operations a second of 64 clients for each shard, on random tenants.
func rateOf(t *testing.T, shards int, do func(ctx context.Context, r *rand.Rand, tenant string, n int64) error) (rate float64) {
	const warmUp, span = time.Second, 3 * time.Second
	synctest.Test(t, func(t *testing.T) {
		s := newEstate(t, shards)
		s.wrap = func(sys leader.System) leader.System { return narrowSystem{sys} }
		w := s.start("a", leader.Yes)
		defer w.Close()
		var done, numbers atomic.Int64
		var clients sync.WaitGroup
		end := time.Now().Add(warmUp + span)
		for i := range uint64(64 * shards) {
			clients.Go(func() {
				for r := rand.New(rand.NewPCG(i, 1)); time.Now().Before(end); done.Add(1) {
					if err := do(w.ctx, r, randomTenant(r), numbers.Add(1)); err != nil {
						t.Error(err)
						return
					}
				}
			})
		}
		time.Sleep(warmUp)
		first := done.Load()
		time.Sleep(span)
		rate = float64(done.Load()-first) / span.Seconds()
		clients.Wait()
	})
	return rate
}

func randomTenant(r *rand.Rand) string { return fmt.Sprint("tenant", 10_000+r.IntN(10_000)) }

// TestNarrowLogs measures the table of docs/operate/shards.md. It runs in virtual time, so the processors do not count, and it shows
// only what the shards have to wait for:
//
//	go test ./internal/engine/leader -run TestNarrowLogs -narrow -v
func TestNarrowLogs(t *testing.T) {
	if !*narrow {
		t.Skip("a measurement: add -narrow")
	}
	telling := func(percent int) func(context.Context, *rand.Rand, string, int64) error {
		return func(ctx context.Context, r *rand.Rand, tenant string, _ int64) error {
			var to []string
			if r.IntN(100) < percent {
				to = append(to, randomTenant(r))
			}
			_, err := pawl.Call(ctx, wallet(tenant), (*Wallet).Give, to)
			return err
		}
	}
	order := func(ctx context.Context, _ *rand.Rand, tenant string, n int64) error {
		_, err := purchase.Start(ctx, fmt.Sprint(tenant, ":", n), errand{Do: "order", To: tenant, N: 1}).Wait(ctx)
		return err
	}
	for i, do := range []func(context.Context, *rand.Rand, string, int64) error{telling(0), order, telling(10), telling(100)} {
		name := []string{"calls", "orders", "a tell in 10 %", "a tell in each call"}[i]
		var one float64
		for _, shards := range []int{1, 2, 4, 8} {
			rates := []float64{rateOf(t, shards, do), rateOf(t, shards, do), rateOf(t, shards, do)}
			if slices.Sort(rates); shards == 1 {
				one = rates[1]
			}
			t.Logf("%s, %d shards: %.0f a second, %.2f N", name, shards, rates[1], rates[1]/one/float64(shards))
		}
	}
}
