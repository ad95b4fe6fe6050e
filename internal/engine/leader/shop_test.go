package leader_test

import (
	"context"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

const (
	quickOrder pawl.Workflow[string, int] = "quick"
	slowOrder  pawl.Workflow[string, int] = "slow"
)

// shop has three workers, of which the first is the leader at the beginning.
type shop struct {
	*estate
	workers []worker
	reader  engine.Session

	mu      sync.Mutex
	logged  strings.Builder
	charges map[string]map[string]bool // the idempotency keys of each order
}

func inShop(t *testing.T, run func(*testing.T, *shop)) {
	synctest.Test(t, func(t *testing.T) {
		s := &shop{estate: newEstate(t, 1), charges: map[string]map[string]bool{}}
		s.log = slog.New(slog.NewTextHandler(s, nil))
		t.Cleanup(func() {
			if t.Failed() {
				t.Logf("%.6000s", s.text())
			}
			time.Sleep(time.Minute) // for the timers of live readers
		})
		for _, name := range []string{"a", "b", "c"} {
			s.hire(name)
		}
		s.joinReader()
		run(t, s)
	})
}

func (s *shop) Write(b []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.logged.Write(b)
}

func (s *shop) text() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.logged.String()
}

func (s *shop) must(err error) {
	if s.t.Helper(); err != nil {
		s.t.Fatal(err)
	}
}

func (s *shop) hire(name string) {
	ctx := s.t.Context()
	open := func(o engine.Options) (engine.Engine, error) { return s.open(ctx, name, leader.Yes, 1, o) }
	app, err := pawl.Open(context.WithValue(ctx, openKey{}, open), "early:", pawl.Config{App: "test", Component: name, Logger: s.log})
	s.must(err)
	s.t.Cleanup(func() { _ = app.Close() })
	pawl.RegisterWorkflow(app, quickOrder, func(ctx context.Context, id string) (int, error) { return pawl.ActOn(ctx, "charge", s.charge, id) })
	pawl.RegisterWorkflow(app, slowOrder, func(ctx context.Context, in string) (int, error) {
		return len(in), pawl.Sleep(ctx, "packing", 24*time.Hour)
	})
	s.must(app.Start(ctx))
	s.workers = append(s.workers, worker{App: app, ctx: pawl.WithLabel(app.Context(ctx), "customer", "ann")})
}

func (s *shop) joinReader() {
	eng, err := s.open(s.t.Context(), "reader", leader.No, 1, engine.Options{App: "test", Logger: s.log})
	s.must(err)
	c, err := dispatch.New(dispatch.Config{Name: "reader", Logger: s.log})
	s.must(err)
	s.must(c.Join(s.t.Context(), eng))
	s.t.Cleanup(func() {
		_ = c.Close(context.Background())
		_ = eng.Close()
	})
	s.reader = c.Session()
}

// charge returns how often the bank has charged an order.
func (s *shop) charge(ctx context.Context, id string) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.charges[id] == nil {
		s.charges[id] = map[string]bool{}
	}
	s.charges[id][pawl.StepID(ctx)] = true
	return len(s.charges[id]), nil
}

// sells requires that an order of each worker is charged once.
func (s *shop) sells(name string) {
	s.t.Helper()
	for i, w := range s.workers {
		s.completes(w, name+strings.Repeat("'", i))
	}
}

func (s *shop) completes(w worker, id string) {
	s.t.Helper()
	ctx, stop := context.WithTimeout(w.ctx, 30*time.Second)
	defer stop()
	if n, err := quickOrder.Start(ctx, id, id).Wait(ctx); err != nil || n != 1 {
		s.t.Fatalf("the order %q is charged %d times: %v", id, n, err)
	}
}

// hasLost requires that so many leaders and sessions have ended.
func (s *shop) hasLost(leaders, sessions int) {
	s.t.Helper()
	k, n := strings.Count(s.text(), "this process keeps the engine")-1, strings.Count(s.text(), "the session has ended")
	if k != leaders || n != sessions {
		s.t.Errorf("%d keepers and %d sessions have ended, want %d and %d", k, n, leaders, sessions)
	}
}
