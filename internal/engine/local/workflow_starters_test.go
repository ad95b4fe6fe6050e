package local_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local"
)

// The names of two maps of the ledger, as far as KeysAtRest shows them.
const heldResults, starters = `mhe"`, `mst"`

type filler struct{}

func (*filler) Fill(context.Context, string) (pawl.None, error) { return pawl.None{}, nil }

// An order starts two parcels, and asks for their results long after their Keep. One of them is purged meanwhile.
func TestAnOpenRunKeepsTheResultsOfRunsThatItHasStarted(t *testing.T) {
	t.Setenv("PAWL_SUSPEND_AFTER", "0")
	dir := t.TempDir()
	app, err := pawl.Open(t.Context(), "aged:"+dir+"?cycle=64KiB&checkpoint=64KiB&retain=0s", pawl.Config{App: "shop", Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	started := make(chan struct{}, 100)
	pawl.Register[filler](app)
	pawl.RegisterWorkflow(app, parcel, func(_ context.Context, n int) (string, error) { return "shipped " + strconv.Itoa(n), nil })
	pawl.RegisterWorkflow(app, order, func(ctx context.Context, n int) (string, error) {
		kept, purged := parcel.Start(ctx, "kept", n), parcel.Start(ctx, "purged", n)
		started <- struct{}{}
		if _, err := pawl.Receive[int](ctx, "returns"); err != nil {
			return "", err
		}
		if _, err := purged.Wait(ctx); !errors.Is(err, pawl.ErrNotFound) {
			return "the purged parcel has a result", nil
		}
		return kept.Wait(ctx)
	})
	if err := app.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	defer app.Close()
	found, _ := aged.Load(dir)
	e, ctx := found.(*agedEngine), app.Context(t.Context())
	passKeep := func() map[string]int {
		local.KeysAtRest(t, e.Engine)
		e.ahead.Add(int64(engine.DefaultKeep + time.Hour))
		return local.KeysAtRest(t, e.Engine)
	}

	run := order.Start(ctx, "a", 1)
	<-started
	for _, id := range []string{"kept", "purged", "alone"} {
		if _, err := parcel.Start(ctx, id, 1).Wait(ctx); err != nil {
			t.Fatal(err)
		}
	}
	passKeep()
	if err := app.Admin().Purge(ctx, string(parcel), "purged"); err != nil {
		t.Fatal(err)
	}
	if keys := fmt.Sprint(passKeep()); !strings.Contains(keys, heldResults) || !strings.Contains(keys, starters) {
		t.Errorf("the store has only the keys %s", keys)
	}
	for err == nil { // until the journal has forgotten the parcels too
		if _, err = pawl.Call(ctx, pawl.Actor[*filler]("f"), (*filler).Fill, strings.Repeat("x", 8<<10)); err == nil {
			_, err = parcel.Attach(ctx, "alone").Wait(ctx)
		}
	}
	if !errors.Is(err, pawl.ErrNotFound) {
		t.Fatal(err)
	}
	if err := pawl.Offer(ctx, order.Ref("a"), "returns", 0); err != nil {
		t.Fatal(err)
	}
	if got, err := run.Wait(ctx); got != "shipped 1" || err != nil {
		t.Errorf("the order gives %q, %v", got, err)
	}
	if got, err := parcel.Start(ctx, "kept", 2).Wait(ctx); got != "shipped 2" || err != nil {
		t.Errorf("the id of the parcel is not free: another start gives %q, %v", got, err)
	}
	for name := range passKeep() {
		if strings.Contains(name, heldResults) || strings.Contains(name, starters) {
			t.Errorf("the store still has entries of %s", name)
		}
	}
}

var errOrderRejected = errors.New("the order is rejected")

func init() { pawl.RegisterError("order_rejected", errOrderRejected) }

// An order fails before it has asked for its parcel. An operator redoes the order after the parcel's Keep.
func TestAFailedRunKeepsTheResultsOfRunsThatItHasStarted(t *testing.T) {
	dir := t.TempDir()
	app, err := pawl.Open(t.Context(), "aged:"+dir+"?cycle=64KiB&checkpoint=64KiB&retain=0s", pawl.Config{App: "shop", Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	var isFixed atomic.Bool
	pawl.Register[filler](app)
	pawl.RegisterWorkflow(app, parcel, func(_ context.Context, n int) (string, error) { return "shipped " + strconv.Itoa(n), nil }, pawl.Keep(time.Hour))
	pawl.RegisterWorkflow(app, order, func(ctx context.Context, n int) (string, error) {
		started := parcel.Start(ctx, "of the order", n)
		if !isFixed.Load() {
			return "", errOrderRejected
		}
		return started.Wait(ctx)
	})
	if err := app.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	defer app.Close()
	found, _ := aged.Load(dir)
	e, ctx := found.(*agedEngine), app.Context(t.Context())
	pass := func(d time.Duration) string {
		local.KeysAtRest(t, e.Engine)
		e.ahead.Add(int64(d))
		return fmt.Sprint(local.KeysAtRest(t, e.Engine))
	}
	fail := func(id string) {
		if _, err := order.Start(ctx, id, 1).Wait(ctx); err == nil {
			t.Fatal("the order has succeeded")
		}
		if _, err := parcel.Attach(ctx, "of the order").Wait(ctx); err != nil {
			t.Fatal(err)
		}
	}

	fail("a")
	failed := order.Attach(ctx, "a")
	if _, err := parcel.Start(ctx, "alone", 1).Wait(ctx); err != nil {
		t.Fatal(err)
	}
	pass(2 * time.Hour)
	for err == nil { // until the journal has forgotten the parcels too
		if _, err = pawl.Call(ctx, pawl.Actor[*filler]("f"), (*filler).Fill, strings.Repeat("x", 8<<10)); err == nil {
			_, err = parcel.Attach(ctx, "alone").Wait(ctx)
		}
	}
	isFixed.Store(true)
	if err := app.Admin().Redo(ctx, failed.ID(), "", nil); err != nil {
		t.Fatal(err)
	}
	if got, err := order.Attach(ctx, "a").Wait(ctx); got != "shipped 1" || err != nil {
		t.Errorf("the redone order gives %q, %v", got, err)
	}

	isFixed.Store(false)
	fail("never redone")
	pass(engine.DefaultKeep + time.Hour)
	if keys := pass(48 * time.Hour); strings.Contains(keys, heldResults) || strings.Contains(keys, starters) {
		t.Errorf("the store has the keys %s after the Keep of all orders", keys)
	}
}
