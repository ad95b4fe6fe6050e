package gosdk

import (
	"context"
	"errors"
	"log/slog"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

type price struct {
	Cents int `json:"cents,omitempty"`
	Tax   int `json:"tax"`
}

// sale leaves its names in every kind of recorded data.
type sale struct {
	charge pawl.Value[string]
	total  pawl.Value[price]
	items  pawl.Map[string, int]
	notes  pawl.Value[string]
}

func (*sale) ActorType() string                        { return "Sale" }
func (*sale) Refund(context.Context, int) (int, error) { return 0, nil }
func (*sale) Remind(context.Context, int) (int, error) { return 0, nil }
func (*sale) Expire(context.Context, int) (int, error) { return 0, nil }
func (*sale) Recall(context.Context, int) (int, error) { return 0, nil }

func (*sale) Decide(ctx context.Context, _ int) (int, error) {
	return pawl.Receive[int](ctx, "approval")
}

func (s *sale) Price(ctx context.Context, p price) (int, error) {
	s.total.Set(ctx, p)
	return 0, nil
}

func (s *sale) Place(ctx context.Context, cents int) (int, error) {
	self := pawl.Self(ctx, s)
	charge, err := pawl.Act(ctx, "charge", func(context.Context) (string, error) { return "c1", nil }, pawl.Undo(self, (*sale).Refund, cents))
	s.charge.Set(ctx, charge)
	s.total.Set(ctx, price{Cents: cents})
	s.items.Set(ctx, "tea", 300)
	s.notes.Set(ctx, "hot")
	if err := errors.Join(err,
		pawl.Schedule(ctx, self, "daily", (*sale).Remind, 1, pawl.Every(24*time.Hour)),
		pawl.Tell(ctx, self, (*sale).Expire, 2, pawl.After(time.Hour)),
		pawl.Subscribe(ctx, pawl.Topic[int]("recalls"), self, (*sale).Recall),
	); err != nil {
		return 0, err
	}
	return pawl.TailSelf(ctx, (*sale).Decide, 0)
}

// carelessSale is a next release that has changed all of them.
type carelessSale struct {
	Payment pawl.Value[string]
	Total   pawl.Value[struct{ Amount, Tax int }] `pawl:"sum,was=total"`
	Items   pawl.Map[string, int8]                `pawl:"items"`
	Notes   pawl.Map[string, string]              `pawl:"notes"`
}

func (*carelessSale) ActorType() string                          { return "Sale" }
func (*carelessSale) Lapse(context.Context, string) (int, error) { return 0, nil }
func (*carelessSale) Decide(context.Context, int) (int, error)   { return 0, nil }

func registerSale(app *pawl.App) { pawl.Register[sale](app) }

func registerCareless(app *pawl.App) {
	pawl.Register[carelessSale](app, pawl.Formerly("Expire", (*carelessSale).Lapse))
}

// wantMisfits requires one misfit with each of the texts, in order.
func wantMisfits(t testing.TB, err error, want ...string) {
	t.Helper()
	found, ok := errors.AsType[*pawl.MisfitError](err)
	if !ok || len(found.Misfits) != len(want) {
		t.Fatalf("want %d misfits, got: %v", len(want), err)
	}
	for i, got := range found.Misfits {
		if !strings.Contains(got, want[i]) {
			t.Errorf("got  %s\nwant %s", got, want[i])
		}
	}
}

func TestCheck(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		w.Host(registerSale)
		other := w.Host(func(app *pawl.App) { pawl.Register[itemV1](app) })
		if err := errors.Join(
			pawl.Tell(w.Context(), pawl.Actor[*sale]("17"), (*sale).Place, 5),
			pawl.Tell(w.Context(), pawl.Actor[*itemV1]("x"), (*itemV1).Fill, "tea"),
		); err != nil {
			w.Fatal(err)
		}
		w.Advance(time.Second)
		wantMisfits(w, w.Check(registerCareless),
			"the durable field Sale.charge is gone, but is named in the state of Sale/17",
			"Sale.notes has changed between Value and Map",
			`Sale.total does not fit the state of Sale/17: json: unknown field "cents"`,
			`Sale.items does not fit the entry "tea" of Sale/17`,
			"Sale.Expire does not fit a request for Sale/17",
			"Sale.Refund is gone, but is named in an undo for Sale/17",
			`Sale.Remind is gone, but is named in the schedule "daily" of Sale/17`,
			`Sale.Recall is gone, but is named in the subscription of Sale/17 to "recalls"`)
		other.Drain()
		wantMisfits(w, w.Check(registerSale), "the type Item is gone")
		if err := w.Check(registerSale, "Item"); err != nil {
			w.Error(err)
		}
	})
}

func TestCheckFindsOneAmongMany(t *testing.T) {
	dir := t.TempDir()
	app, ctx := openIn(t, dir, pawl.Config{}, registerSale)
	for i := range 3000 {
		_, err := pawl.Call(ctx, pawl.Actor[*sale](strconv.Itoa(i)), (*sale).Price, price{Tax: i})
		must(t, err)
	}
	_, err := pawl.Call(ctx, pawl.Actor[*sale]("last"), (*sale).Price, price{Cents: 1})
	must(t, errors.Join(err, app.Close()))

	app, ctx = openIn(t, dir, pawl.Config{}, registerCareless)
	wantMisfits(t, app.Check(ctx), "Sale.total does not fit the state of Sale/last")
	must(t, app.Check(ctx, "Sale.total"))
}

// errand has no state.
type errand struct{}

func (*errand) Hear(context.Context, int) (int, error) { return 0, nil }

func (e *errand) Listen(ctx context.Context, _ int) (int, error) {
	return 0, pawl.Subscribe(ctx, pawl.Topic[int]("news"), pawl.Self(ctx, e), (*errand).Hear)
}

func (e *errand) Request(ctx context.Context, _ int) (int, error) {
	return 0, pawl.Tell(ctx, pawl.Self(ctx, e), (*errand).Hear, 0, pawl.After(24*time.Hour))
}

func TestCheckFindsTypesWithoutState(t *testing.T) {
	for where, m := range map[string]func(*errand, context.Context, int) (int, error){
		"the subscription": (*errand).Listen, "a request": (*errand).Request,
	} {
		t.Run(where, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				old := w.Host(func(app *pawl.App) { pawl.Register[errand](app) })
				if err := pawl.Tell(w.Context(), pawl.Actor[*errand]("1"), m, 0); err != nil {
					w.Fatal(err)
				}
				w.Advance(time.Hour)
				old.Drain()
				wantMisfits(w, w.Check(registerSale), "the type errand is gone, but is named in "+where)
			})
		})
	}
}

func TestCheckCountsTheRunsThatItReplays(t *testing.T) {
	dir := t.TempDir()
	for i, want := range []string{`replayed 0 runs"`, `replayed 1 run"`, `replayed 2 runs"`} {
		var log strings.Builder
		app, ctx := openIn(t, dir, pawl.Config{Logger: slog.New(slog.NewTextHandler(&log, nil))}, releaseOf(nil, "?go"))
		must(t, app.Check(ctx))
		must(t, errors.Join(aFlow.Start(ctx, strconv.Itoa(i), 0).Err(), app.Close()))
		if !strings.Contains(log.String(), want) {
			t.Errorf("the log lacks %s:\n%s", want, &log)
		}
	}
	app, ctx := openIn(t, dir, pawl.Config{}, registerSale)
	wantMisfits(t, app.Check(ctx), "the type flow is gone")
}
