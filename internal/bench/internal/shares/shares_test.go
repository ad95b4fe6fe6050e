//go:build systems

// Package shares measures how the writes of an application divide among the leaders of its shards, on real servers:
//
//	go test -tags systems ./internal/bench/internal/shares -run - -bench . -benchtime 20000x
package shares

import (
	"context"
	"fmt"
	"log/slog"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/pawl-go/pawl"
	_ "github.com/pawl-go/pawl/engine/kafka"
	_ "github.com/pawl-go/pawl/engine/postgres"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/engine/shelf"
	"github.com/pawl-go/pawl/internal/engine/tape"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// counted is a system that counts the bytes written to its log and its shelf.
type counted struct {
	leader.System
	bytes *atomic.Int64
}

func (c counted) Tape(ctx context.Context) (tape.Tape, error) {
	t, err := c.System.Tape(ctx)
	return countedTape{t, c.bytes}, err
}

func (c counted) Shelf(ctx context.Context) (shelf.Shelf, error) {
	s, err := c.System.Shelf(ctx)
	return countedShelf{s, c.bytes}, err
}

type countedTape struct {
	tape.Tape
	bytes *atomic.Int64
}

func (t countedTape) Append(frame []byte, done func(int64, error)) {
	t.bytes.Add(int64(len(frame)))
	t.Tape.Append(frame, done)
}

type countedShelf struct {
	shelf.Shelf
	bytes *atomic.Int64
}

func (s countedShelf) Write(ctx context.Context, changes []shelf.Change) error {
	for _, c := range changes {
		s.bytes.Add(int64(len(c.Data)))
	}
	return s.Shelf.Write(ctx, changes)
}

type openKey struct{}

func init() {
	engine.Register("counted", func(ctx context.Context, _ *url.URL, o engine.Options) (engine.Engine, error) {
		return ctx.Value(openKey{}).(func(engine.Options) (engine.Engine, error))(o)
	})
}

type Stock struct{ left pawl.Value[int] }

func (s *Stock) Take(ctx context.Context, n int) (int, error) {
	return s.left.Update(ctx, func(left int) int { return left - n }), nil
}

const order pawl.Workflow[string, int] = "order"

func run(ctx context.Context, tenant string) (int, error) {
	if _, err := pawl.Call(ctx, pawl.Actor[*Stock](tenant), (*Stock).Take, 1); err != nil {
		return 0, err
	}
	return pawl.ActOn(ctx, "charge", func(context.Context, string) (int, error) { return 1, nil }, tenant)
}

// written returns the bytes that each leader writes for b.N orders of 1,000 tenants, with its last checkpoint.
func written(b *testing.B, at string, shards int) (each []int64) {
	bytes := make([]atomic.Int64, shards)
	locate := func(ctx context.Context, o engine.Options) (leader.System, leader.Config, error) {
		u, err := engine.ParseURL(at)
		if err != nil {
			return nil, leader.Config{}, err
		}
		sys, cfg, err := leader.Resolve(ctx, u, o)
		return counted{sys, &bytes[o.Shard.Index]}, cfg, err
	}
	open := func(o engine.Options) (engine.Engine, error) {
		if shards > 1 {
			return leader.OpenShards(b.Context(), shards, o, locate)
		}
		sys, cfg, err := locate(b.Context(), o)
		if err != nil {
			return nil, err
		}
		return leader.Open(b.Context(), sys, cfg, o)
	}
	app, err := pawl.Open(context.WithValue(b.Context(), openKey{}, open), "counted:", pawl.Config{App: appName(b, shards), Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		b.Fatal(err)
	}
	pawl.Register[Stock](app)
	pawl.RegisterWorkflow(app, order, run)
	if err := app.Start(b.Context()); err != nil {
		b.Fatal(err)
	}
	var next atomic.Int64
	var clients sync.WaitGroup
	for range 64 {
		clients.Go(func() {
			for ctx, n := app.Context(b.Context()), next.Add(1); n <= int64(b.N); n = next.Add(1) {
				tenant := fmt.Sprint("tenant", n%1000)
				if _, err := order.Start(ctx, fmt.Sprint(tenant, ":", n), tenant).Wait(ctx); err != nil {
					b.Error(err)
					return
				}
			}
		})
	}
	clients.Wait()
	if err := app.Close(); err != nil {
		b.Fatal(err)
	}
	for i := range bytes {
		each = append(each, bytes[i].Load())
	}
	return each
}

func appName(b *testing.B, shards int) string { return fmt.Sprintf("shares%dx%d", shards, b.N) }

func BenchmarkShares(b *testing.B) {
	for _, system := range []string{"postgres", "kafka"} {
		fleet := rig.Fleet(b, system)
		b.Run(system, func(b *testing.B) {
			at := func(shards int) string { return fleet.URL(appName(b, shards)) }
			one, four := written(b, at(1), 1), written(b, at(4), 4)
			b.ReportMetric(100*float64(slices.Max(four))/float64(one[0]), "%-of-one-log")
		})
	}
}
