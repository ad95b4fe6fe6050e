// Package cost counts the work that an order causes, and the bytes for each byte of payload, and fails if a count grows:
//
//	go test -v ./internal/bench/internal/cost
//
// Four workers, each with a connection of its own, use a leader with two standbys. The log commits one frame at a time, as on
// PostgreSQL. Time is virtual, so the counts do not depend on the machine's speed.
package cost

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"net/url"
	"runtime"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/bench/internal/order"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/engine/tape"
)

const workers, standbys = 4, 2

// load is a way to place orders, with the most of each count that one order may cause on average.
type load struct {
	name            string
	clients, orders int           // the orders are those of each client
	paysAfter       time.Duration // is the time from the start of an order to its event
	most            map[string]float64
}

// internal/bench/README.md explains these counts. The store is read for none of the loads.
var loads = []load{
	{name: "one client", clients: 1, orders: 256, most: map[string]float64{
		commits: 6.3, records: 7.2, loggedBytes: 1685, frames: 19.3, sentBytes: 2609, writes: 18, standbyReads: 0.2,
	}},
	{name: "one client that pays when the run waits", clients: 1, orders: 128, paysAfter: 3 * time.Millisecond, most: map[string]float64{
		commits: 7.2, records: 7.2, loggedBytes: 1685, frames: 19.3, sentBytes: 2609, writes: 19, standbyReads: 0.25,
	}},
	{name: "64 clients", clients: 64, orders: 8, most: map[string]float64{
		commits: 0.25, records: 7.2, loggedBytes: 1685, frames: 19.3, sentBytes: 2609, writes: 2.5, standbyReads: 0.02,
	}},
}

func TestCountsOfAnOrder(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // else the processors decide which messages share a write
	for _, l := range loads {
		t.Run(l.name, func(t *testing.T) { synctest.Test(t, func(t *testing.T) { l.check(t) }) })
	}
}

func (l load) check(t *testing.T) {
	s := newSite()
	s.startLeader(t)
	var fleet []context.Context
	for i := range workers {
		fleet = append(fleet, startWorker(t, fmt.Sprint("worker-", i), func(app *pawl.App) {
			pawl.RegisterWorkflow(app, order.Workflow, order.Run)
		}))
	}
	load{clients: 64, orders: 16}.place(t, fleet, "first") // from then on the workers release the actors of ended runs
	counts := s.during(t, func() { l.place(t, fleet, "counted") })
	for _, what := range slices.Sorted(maps.Keys(counts)) {
		each := float64(counts[what]) / float64(l.clients*l.orders)
		if t.Logf("%-22s %8.2f", what, each); each > l.most[what] {
			t.Errorf("an order causes %.2f %s, want at most %v", each, what, l.most[what])
		}
	}
}

// place places the orders. Each client uses the workers in turn.
func (l load) place(t *testing.T, fleet []context.Context, series string) {
	var clients sync.WaitGroup
	for client := range l.clients {
		clients.Go(func() {
			for n := range l.orders {
				ctx, id := fleet[(client+n*len(fleet)/l.orders)%len(fleet)], fmt.Sprintf("%s-%02d-%03d", series, client, n)
				run := order.Workflow.Start(ctx, id, pawl.None{})
				pass(l.paysAfter)
				if err := pawl.Offer(ctx, order.Workflow.Ref(id), "payment", "paid"); err != nil {
					t.Error(err)
				}
				if receipt, err := run.Wait(ctx); receipt != "reservechargepaidship" || err != nil {
					t.Errorf("order %s has the receipt %q: %v", id, receipt, err)
				}
			}
		})
	}
	clients.Wait()
}

// kept is the engine that the scheme "counted" opens.
var kept engine.Engine

// unclosed lets several workers share an engine.
type unclosed struct{ *leader.Engine }

func (unclosed) Close() error { return nil }

// Join denies a worker the early deliveries, which only the leader's own process gets.
func (e unclosed) Join(ctx context.Context, c engine.Worker, h engine.Handler) (engine.Session, error) {
	c.Types = slices.Clone(c.Types)
	for i := range c.Types {
		c.Types[i].ActionsOnly = false
	}
	return e.Engine.Join(ctx, c, h)
}

func init() {
	engine.Register("counted", func(context.Context, *url.URL, engine.Options) (engine.Engine, error) { return kept, nil })
}

var silent = slog.New(slog.DiscardHandler)

// startLeader starts the leader and its standbys.
func (s *site) startLeader(t *testing.T) {
	t.Cleanup(func() {
		s.Kill()
		pass(time.Minute) // for the goroutines of the network
	})
	cycleBytes, err := local.CheckShared(s.parameters, engine.Options{App: "shop"})
	if err != nil {
		t.Fatal(err)
	}
	log := tape.Config{InFlight: 1, CycleBytes: cycleBytes}
	for i := range 1 + standbys {
		e, err := leader.Open(t.Context(), s, leader.Config{Network: s, Engine: maps.Clone(s.parameters), Log: log, History: s.history}, engine.Options{App: "shop", Logger: silent})
		if err != nil {
			t.Fatal(err)
		}
		if t.Cleanup(func() { _ = e.Close() }); i == 0 {
			kept = unclosed{e}
		}
	}
}

// startWorker starts a worker of that leader, and returns the context of its clients.
func startWorker(t *testing.T, name string, register func(*pawl.App)) context.Context {
	app, err := pawl.Open(t.Context(), "counted:", pawl.Config{App: "shop", Component: name, Logger: silent})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = app.Close() })
	register(app)
	if err := app.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	return app.Context(t.Context())
}

// pass lets virtual time pass.
func pass(d time.Duration) {
	time.Sleep(d) //nolint:forbidigo // the time is virtual
}
