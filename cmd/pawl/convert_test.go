package main

import (
	"context"
	"errors"
	"log/slog"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// couponInDollars is the first release of coupon.
type couponInDollars struct{ dollars pawl.Value[int] }

func (*couponInDollars) ActorType() string { return "coupon" }

func (c *couponInDollars) Fill(ctx context.Context, dollars int) (pawl.None, error) {
	c.dollars.Update(ctx, func(n int) int { return n + dollars })
	return pawl.None{}, nil
}

type coupon struct {
	cents pawl.Value[int] `pawl:"cents,index"`
	loads pawl.Value[int]
}

func (c *coupon) Activate(ctx context.Context) error {
	c.loads.Update(ctx, func(n int) int { return n + 1 })
	return nil
}

func (c *coupon) Balance(ctx context.Context, _ pawl.None) (int, error) { return c.cents.Get(ctx), nil }

func (c *coupon) Fill(ctx context.Context, dollars int) (pawl.None, error) {
	c.cents.Update(ctx, func(n int) int { return n + 100*dollars })
	return pawl.None{}, nil
}

var couponsToCents = pawl.Convert(2, func(old struct{ dollars int }) (converted struct{ cents int }, _ error) {
	if old.dollars < 0 {
		return converted, errors.New("a debt")
	}
	converted.cents = 100 * old.dollars
	return converted, nil
})

func TestConvertAllActors(t *testing.T) {
	t.Setenv("PAWL_APP", "orders")
	url := freshEngine(t)
	deploy := func(register func(*pawl.App)) outage {
		app, err := pawl.Open(t.Context(), url, pawl.Config{App: "orders", Logger: slog.New(slog.DiscardHandler)})
		succeeds(t, err)
		register(app)
		succeeds(t, app.Start(t.Context()))
		t.Cleanup(func() { app.Close() })
		return outage{&subscriptions{T: t, app: app, url: url}}
	}
	fails := func(texts ...string) {
		t.Helper()
		out, code := command(t, "--engine", url, "actors", "convert", "coupon")
		for _, text := range texts {
			if code == 0 || !strings.Contains(out, text) {
				t.Errorf("the command ends with %d, and does not say %q:\n%s", code, text, out)
			}
		}
	}
	s := deploy(func(app *pawl.App) { pawl.Register[couponInDollars](app) })
	for i := range 250 {
		succeeds(t, pawl.Tell(s.app.Context(t.Context()), pawl.Actor[*couponInDollars](strconv.Itoa(i)), (*couponInDollars).Fill, i-1))
	}
	s.reaches(`^$`, "invocations ls --status queued,running -o id")
	fails("deploy the release with the conversion first")
	succeeds(t, s.app.Close())

	s = deploy(func(app *pawl.App) { pawl.Register[coupon](app, couponsToCents) })
	s.says(`^400`, "call coupon/5 Balance")
	fails("converted 248 of 250 actors of coupon to version 2", "coupon/0: the conversion to version 2 has failed: a debt", "Keep the conversions")
	s.says(`nothing is failing`, "problems")
	s.says(`convert .*coupon.*partial`, "audit")
	s.says(`(?s)@pawl.version +2\ncents +900\n$`, "state ls coupon/10") // Activate has not run
	s.reaches(`coupon/10`, "actors ls coupon --where cents=900")

	s.output("state", "set", "coupon/0", "dollars", "7")
	s.output("state", "set", "coupon/new", "cents", "30")
	s.says(`(?s)converted 1 of 251 .*You can delete the conversions`, "actors convert coupon")
	s.says(`"converted": 0`, "actors convert coupon -o json")
	succeeds(t, s.app.Close())

	s = deploy(func(app *pawl.App) { pawl.Register[coupon](app, pawl.StateVersion(2)) })
	s.says(`^700`, "call coupon/0 Balance")
	s.says(`^30`, "call coupon/new Balance")
}

// Workers of a server do not wait for each outcome, and both releases get requests while the command converts their actors.
func TestConvertDuringARollingDeployment(t *testing.T) {
	t.Parallel()
	const actors, fills = 20, 30
	dir := t.TempDir()
	rig.Start(t, "server", nil, "pawl", "serve", "--app", "orders", "--engine", "local:"+dir+"?durability=process", "--listen", "127.0.0.1:0").Line("/ui/ tcp=")
	deploy := func(name string, register func(*pawl.App)) *pawl.App {
		app, err := pawl.Open(t.Context(), "pawl:"+dir, pawl.Config{App: "orders", Component: name, Version: name, Logger: slog.New(slog.DiscardHandler)})
		succeeds(t, err)
		t.Cleanup(func() { app.Close() })
		register(app)
		succeeds(t, app.Start(t.Context()))
		return app
	}
	var filling sync.WaitGroup
	fill := func(app *pawl.App) {
		for i := range actors {
			filling.Go(func() {
				for range fills {
					if err := pawl.Tell(app.Context(t.Context()), pawl.Actor[*coupon](strconv.Itoa(i)), (*coupon).Fill, 1); err != nil {
						t.Error(err)
					}
				}
			})
		}
	}
	first := deploy("first", func(app *pawl.App) { pawl.Register[couponInDollars](app, pawl.FormerType("main.coupon")) })
	fill(first)
	filling.Wait()
	second := deploy("second", func(app *pawl.App) { pawl.Register[coupon](app, couponsToCents, pawl.FormerType("main.coupon")) })
	fill(first)
	fill(second)
	prints(t, v1.ExitFound, "may store further actors in that version: first", "actors", "convert", "coupon", "--engine", "pawl:"+dir)
	filling.Wait()
	succeeds(t, errors.Join(first.Drain(t.Context()), first.Close()))
	comesToPrint(t, "You can delete the conversions", "actors", "convert", "coupon", "--engine", "pawl:"+dir)
	for i := range actors {
		if cents, err := pawl.Call(second.Context(t.Context()), pawl.Actor[*coupon](strconv.Itoa(i)), (*coupon).Balance, pawl.None{}); cents != 300*fills || err != nil {
			t.Errorf("coupon %d has %d cents, %v; want %d", i, cents, err, 300*fills)
		}
	}
}
