package shards

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

const (
	accounts pawl.Type[*account]     = "Account"
	orders   pawl.Workflow[int, int] = "order"
	refunds  pawl.UndoFunc[int, int] = "refund"
	tenants                          = 12
)

type account struct {
	level pawl.Value[int] `pawl:"level,index"`
}

func (*account) ActorType() string { return string(accounts) }

func (a *account) Set(ctx context.Context, n int) (int, error) {
	a.level.Set(ctx, n)
	return n, nil
}

func (a *account) Refuse(_ context.Context, why string) (int, error) { return 0, errors.New(why) }

// order is done for 0, fails for 1, and else waits for a payment.
func order(ctx context.Context, kind int) (int, error) {
	_, err := pawl.ActOn(ctx, "charge", func(_ context.Context, n int) (int, error) { return n, nil }, kind, refunds.Undo())
	switch {
	case err != nil || kind == 0:
		return 0, err
	case kind == 1:
		return pawl.Act(ctx, "ship", func(context.Context) (int, error) { return 0, pawl.Final(errors.New("no carrier")) })
	}
	return pawl.Receive[int](ctx, "paid")
}

// site is an application on some local engines with one origin. Each tenant works only with the engine of its shard.
type site struct {
	t        *testing.T
	apps     []*pawl.App
	sessions []engine.Session
}

func newSite(t *testing.T, shards int) *site {
	t.Setenv("PAWL_SUSPEND_AFTER", "0") // else a run is shown as waiting only after a second
	s, quiet := &site{t: t}, slog.New(slog.DiscardHandler)
	for range shards {
		url := "local:" + t.TempDir() + "?durability=process"
		var drawn atomic.Uint64
		e, err := engine.Open(t.Context(), url, engine.Options{App: "shop", Logger: quiet, Random: func() uint64 {
			if drawn.Add(1) == 1 {
				return 77 // the origin
			}
			return engine.Random()
		}})
		s.must(err)
		t.Cleanup(func() { _ = e.Close() })
		app, err := pawl.Open(t.Context(), url, pawl.Config{App: "shop", Component: "worker", Version: "v1", Logger: quiet})
		s.must(err)
		t.Cleanup(func() { _ = app.Close() })
		pawl.Register[account](app)
		pawl.RegisterWorkflow(app, orders, order)
		pawl.RegisterUndo(app, refunds, func(context.Context, int, string, *int) error { return nil })
		s.must(app.Start(t.Context()))
		viewer, err := dispatch.New(dispatch.Config{Name: "viewer", Logger: quiet})
		s.must(err)
		s.must(viewer.Join(t.Context(), e))
		t.Cleanup(func() { _ = viewer.Close(context.Background()) })
		s.apps, s.sessions = append(s.apps, app), append(s.sessions, viewer.Session())
	}
	return s
}

func (s *site) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// newOperator returns one operator over sessions, none of which is known to be away.
func newOperator(sessions []engine.Session) engine.Operator {
	return operator{sessions: sessions, outages: outages{func(int) bool { return false }, len(sessions)}}
}

// operator returns that of the engine for one shard, and else the merged one.
func (s *site) operator() engine.Operator {
	if len(s.sessions) == 1 {
		return s.sessions[0].Operator()
	}
	return newOperator(s.sessions)
}

func (s *site) appOf(id string) *pawl.App { return s.apps[engine.Actor{ID: id}.Shard(len(s.apps))] }

// await returns when an invocation of an actor has a status.
func (s *site) await(typ, id string, status engine.Status) {
	s.t.Helper()
	for late := time.After(time.Minute); ; {
		for _, err := range s.operator().Invocations(s.t.Context(), engine.Query{Type: typ, ID: id, Status: status}) {
			s.must(err)
			return
		}
		select {
		case <-time.After(time.Millisecond):
		case <-late:
			s.t.Fatalf("%s/%s has no invocation that is %s", typ, id, status)
		}
	}
}

// work leaves invocations of most statuses for each tenant, one after the other. All have keys, so twins have equal ids.
func (s *site) work() *site {
	due := time.Date(2100, 1, 1, 0, 0, 0, 0, time.UTC)
	for i := range tenants {
		tenant := fmt.Sprintf("t%02d", i)
		app := s.appOf(tenant)
		ctx, main := app.Context(s.t.Context()), accounts.Actor(tenant+":main")
		_, err := pawl.Call(ctx, main, (*account).Set, i%4, pawl.Key("set"))
		s.must(err)
		s.must(pawl.Tell(ctx, main, (*account).Refuse, []string{"closed", "closed", "frozen"}[i%3], pawl.Key("refuse")))
		s.await("Account", main.ID, engine.StatusParked)
		s.must(pawl.Tell(ctx, main, (*account).Set, 9, pawl.Key("later"), pawl.At(due.Add(time.Duration(i)*time.Minute))))
		s.must(pawl.Schedule(ctx, main, "renew", (*account).Set, 8, pawl.At(due.Add(time.Duration(i)*time.Minute+time.Second))))
		_, err = orders.Start(ctx, tenant+":done", 0).Wait(ctx)
		s.must(err)
		for _, id := range []string{tenant + ":open", tenant + ":second"}[:1+i%2] {
			orders.Start(ctx, id, 2)
			s.await("order", id, engine.StatusWaiting)
		}
		if i%3 == 0 {
			_, _ = orders.Start(ctx, tenant+":failed", 1).Wait(ctx)
			s.must(orders.WaitUndos(ctx, tenant+":failed"))
			s.must(s.operator().Pause(ctx, engine.Actor{Type: "Account", ID: tenant + ":paused"}))
			s.must(pawl.Tell(ctx, accounts.Actor(tenant+":paused"), (*account).Set, 1, pawl.Key("held")))
			s.must(s.operator().PauseReminder(ctx, engine.Actor{Type: "Account", ID: main.ID}, "renew", i == 0))
		}
		s.must(pawl.TellRaw(ctx, "Unhosted", tenant, "Do", []byte("1"), pawl.Key("unhosted")))
		for n := range 2 {
			s.must(pawl.Offer(ctx, orders.Ref(tenant+":future"), "paid", n))
		}
	}
	return s
}
