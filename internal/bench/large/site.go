package main

import (
	"cmp"
	"context"
	"log/slog"
	"net/url"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/leader"
)

// clients is the number of operations that run at a time.
const clients = 64

// site is an application of one process, which is the leader, the worker and the client. After its first error its
// methods do nothing.
type site struct {
	counted
	name   string
	config leader.Config
	// readsOnly puts off the checkpoints of a filled store. A very small store has so small tables that compactions make most reads.
	readsOnly bool
	app       *pawl.App
	err       error
}

type siteKey struct{}

func init() {
	engine.Register("counted", func(ctx context.Context, _ *url.URL, o engine.Options) (engine.Engine, error) {
		s := ctx.Value(siteKey{}).(*site)
		return leader.Open(ctx, &s.counted, s.config, o)
	})
}

// restart starts a new leader, with empty caches.
func (s *site) restart(ctx context.Context) {
	if s.close(); s.err != nil {
		return
	}
	s.app, s.err = pawl.Open(context.WithValue(ctx, siteKey{}, s), "counted:", pawl.Config{App: s.name, Logger: slog.New(slog.DiscardHandler)})
	if s.err == nil {
		pawl.Register[Document](s.app, pawl.MaxLive(1000))
		pawl.RegisterWorkflow(s.app, order, awaitPayment)
		s.err = s.app.Start(ctx)
	}
}

func (s *site) close() {
	if s.app != nil {
		_ = s.app.Close() // a frozen leader cannot make its last checkpoint
		s.app = nil
	}
	s.frozen.Store(false)
}

// settle starts a new leader on a filled store, with a current checkpoint.
func (s *site) settle(ctx context.Context) {
	time.Sleep(1500 * time.Millisecond) // a run that waits leaves memory after a second
	if s.close(); s.readsOnly {
		s.config.Engine.Set("checkpoint", "1GiB")
	}
	s.restart(ctx)
}

// takeOver ends the leader without a checkpoint, and returns the cost of starting the next one.
func (s *site) takeOver(ctx context.Context) cost {
	s.frozen.Store(true)
	s.close()
	return s.measure(1, func() { s.restart(ctx) })
}

// cost is the traffic of one operation on the shelf and the log, with the checkpoints and compactions beside it.
type cost struct {
	Reads   float64 `json:"reads"`
	Read    float64 `json:"read_bytes"`
	Log     float64 `json:"log_bytes"`     // the part of Read that comes from the log
	Written float64 `json:"written_bytes"` // to the files of the shelf
	PerS    float64 `json:"ops_per_s"`
}

// measure returns the cost of one of the n operations that f makes.
func (s *site) measure(n int, f func()) cost {
	reads, read, log, written, began := s.reads.Load(), s.read.Load(), s.logRead.Load(), s.written.Load(), time.Now()
	f()
	each := func(total int64) float64 { return float64(total) / float64(n) }
	return cost{
		Reads: each(s.reads.Load() - reads), Read: each(s.read.Load() - read), Log: each(s.logRead.Load() - log),
		Written: each(s.written.Load() - written), PerS: float64(n) / time.Since(began).Seconds(),
	}
}

// each calls op for the numbers from first on, n times in all, and returns the cost of one call.
func (s *site) each(ctx context.Context, first, n int, op func(ctx context.Context, i int) error) cost {
	if s.err != nil {
		return cost{}
	}
	ctx = s.app.Context(ctx)
	return s.measure(n, func() {
		var next atomic.Int64
		var all sync.WaitGroup
		errs := make([]error, clients)
		for c := range errs {
			all.Go(func() {
				for i := int(next.Add(1)); i <= n && errs[c] == nil; i = int(next.Add(1)) {
					errs[c] = op(ctx, first+i-1)
				}
			})
		}
		all.Wait()
		s.err = cmp.Or(errs...)
	})
}
