// Package hotactor measures one busy actor on a worker whose server is far away, with and without a read of a map:
//
//	go test ./internal/bench/internal/hotactor -run - -bench . -benchtime 5x
package hotactor

import (
	"context"
	"crypto/rand"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/bench/internal/distance"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote"
)

const (
	roundTrip = time.Millisecond
	clients   = 64
	period    = 500 * time.Millisecond // of one side in one round
	atOnce    = 1000                   // ids of one Fill
)

type ledger struct {
	total pawl.Value[int]
	seen  pawl.Map[string, bool]
}

// Add records an id without a look at the map.
func (l *ledger) Add(ctx context.Context, id string) (int, error) {
	l.seen.Set(ctx, id, true)
	return l.total.Update(ctx, func(n int) int { return n + 1 }), nil
}

// AddOnce drops a duplicate.
func (l *ledger) AddOnce(ctx context.Context, id string) (int, error) {
	if _, isDuplicate, err := l.seen.Get(ctx, id); isDuplicate || err != nil {
		return l.total.Get(ctx), err
	}
	return l.Add(ctx, id)
}

func (l *ledger) Fill(ctx context.Context, _ pawl.None) (pawl.None, error) {
	for range atOnce {
		l.seen.Set(ctx, rand.Text(), true)
	}
	return pawl.None{}, nil
}

func check(b *testing.B, err error) {
	if b.Helper(); err != nil {
		b.Fatal(err)
	}
}

// serve starts a server behind a delay, and returns its URL.
func serve(b *testing.B, quiet *slog.Logger) string {
	eng, err := engine.Open(b.Context(), "local:"+b.TempDir()+"?durability=process", engine.Options{App: "hot", Logger: quiet})
	check(b, err)
	server, err := remote.NewServer(eng.(remote.Host), remote.ServerConfig{App: "hot", Logger: quiet})
	check(b, err)
	var far, near net.Listener
	for _, l := range []*net.Listener{&far, &near} {
		*l, err = new(net.ListenConfig).Listen(b.Context(), "tcp", "127.0.0.1:0")
		check(b, err)
	}
	token := rand.Text()
	b.Setenv("PAWL_TOKEN", token)
	server.Serve(far, token)
	var proxy sync.WaitGroup
	proxy.Go(func() { distance.Serve(b.Context(), near, far.Addr().String(), roundTrip/2) })
	b.Cleanup(func() {
		_, _, _ = near.Close(), server.Close(), eng.Close()
		proxy.Wait()
	})
	return "pawl://" + near.Addr().String()
}

// load calls a method with new ids for one period, and returns the calls a second.
//
//nolint:forbidigo // it measures time
func load(ctx context.Context, b *testing.B, method func(*ledger, context.Context, string) (int, error)) float64 {
	var calls atomic.Int64
	var all sync.WaitGroup
	began := time.Now()
	for range clients {
		all.Go(func() {
			for ; time.Since(began) < period; calls.Add(1) {
				if _, err := pawl.Call(ctx, pawl.Actor[*ledger]("hot"), method, rand.Text()); err != nil {
					b.Error(err)
					return
				}
			}
		})
	}
	all.Wait()
	return float64(calls.Load()) / time.Since(began).Seconds()
}

// BenchmarkNewKeys takes the two methods in turns, so that other load affects them alike. The rounds begin after a warm-up, which ends
// when the rate with the read has reached half of the plain rate, or after 20 periods.
//
//nolint:forbidigo // it measures time
func BenchmarkNewKeys(b *testing.B) {
	for _, entries := range []int{0, 100_000, 1_000_000} {
		b.Run(fmt.Sprint("entries=", entries), func(b *testing.B) {
			quiet := slog.New(slog.DiscardHandler)
			app, err := pawl.Open(b.Context(), serve(b, quiet), pawl.Config{App: "hot", Logger: quiet})
			check(b, err)
			defer app.Close()
			pawl.Register[ledger](app)
			check(b, app.Start(b.Context()))
			ctx := app.Context(context.WithoutCancel(b.Context()))
			for range entries / atOnce {
				_, err := pawl.Call(ctx, pawl.Actor[*ledger]("hot"), (*ledger).Fill, pawl.None{})
				check(b, err)
			}
			goal, began := load(ctx, b, (*ledger).Add)/2, time.Now()
			for n := 1; load(ctx, b, (*ledger).AddOnce) < goal && n < 20; n++ {
			}
			warmUp := time.Since(began)
			var plain, reading float64
			for b.Loop() {
				plain += load(ctx, b, (*ledger).Add)
				reading += load(ctx, b, (*ledger).AddOnce)
			}
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(plain/float64(b.N), "plain/s")
			b.ReportMetric(reading/float64(b.N), "reading/s")
			b.ReportMetric(reading/plain, "ratio")
			b.ReportMetric(warmUp.Seconds(), "warm-up-s")
		})
	}
}
