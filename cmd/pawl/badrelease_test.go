//go:build systems

package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// This test walks docs/operate/bad-release.md.

const shopOrder pawl.Workflow[int, string] = "order"

// partners honour idempotency keys.
type partners struct{ standing sync.Map }

type shopTill struct{ outside *partners }

func (t *shopTill) Undo(ctx context.Context, _ pawl.None) (pawl.None, error) {
	t.outside.standing.Delete(pawl.UndoneID(ctx))
	return pawl.None{}, nil
}

// order has three bugs in its bad release: a refusal, a panic after the effect, and a wrong result.
func (p *partners) order(bad bool) func(context.Context, int) (string, error) {
	undo := pawl.Undo(pawl.Actor[*shopTill]("t"), (*shopTill).Undo, pawl.None{})
	return func(ctx context.Context, n int) (result string, err error) {
		for _, step := range []string{"check", "reserve", "charge", "ship"} {
			result, err = pawl.ActOn(ctx, step, func(ctx context.Context, n int) (string, error) {
				broken := bad && step == "ship"
				if broken && n%3 == 0 {
					return "", pawl.Final(errors.New("no carrier goes there"))
				}
				p.standing.Store(pawl.StepID(ctx), fmt.Sprint(step, n))
				return map[bool]string{false: "shipped"}[broken && n%3 == 2], nil
			}, n, map[string][]pawl.ActOption{"charge": {undo}, "ship": {undo}}[step]...)
			if err != nil {
				return "", err
			}
		}
		if bad && n%3 == 1 {
			panic("on purpose")
		}
		if result == "" {
			return "", pawl.Final(errors.New("the parcel has no number"))
		}
		return result, nil
	}
}

func TestBadRelease(t *testing.T) {
	t.Parallel()
	const orders = 500
	u, outside := rig.Postgres(t, "").URL()+"?schema=shop", &partners{}
	rig.Start(t, "server", nil, "pawl", "serve", "--app", "shop", "--engine", u, "--listen", "127.0.0.1:0").Line("/ui/ tcp=")
	deploy := func(bad bool) *pawl.App {
		app, err := pawl.Open(t.Context(), u+"&keeper=no", pawl.Config{App: "shop", Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { app.Close() })
		pawl.RegisterFunc(app, func(string) *shopTill { return &shopTill{outside} })
		pawl.RegisterWorkflow(app, shopOrder, outside.order(bad))
		if err := app.Start(t.Context()); err != nil {
			t.Fatal(err)
		}
		return app
	}
	results := func(app *pawl.App, want string) {
		var all sync.WaitGroup
		for n := range orders {
			all.Go(func() {
				ctx := app.Context(t.Context())
				if got, err := shopOrder.Start(ctx, strconv.Itoa(n), n).Wait(ctx); got != want {
					t.Errorf("order %d gives %q, %v; want %q", n, got, err, want)
				}
			})
		}
		all.Wait()
	}
	app := deploy(true)
	results(app, "")
	app.Close()

	app = deploy(false)
	comesToPrint(t, "there are no", "runs", "ls", "--status", "parked", "--app", "shop", "--engine", u) // the release continues them
	redo := strings.Fields("runs redo --workflow order --from ship --yes --app shop --engine " + u)
	prints(t, v1.ExitDone, `order/0 and 166 more: from charge, since the failure of the run has undone this step
  the action charge was undone, and runs again
  the action ship runs again
order/101 and 165 more: from charge, since the failure of the run has undone this step
  the action charge was undone, and runs again
  the action ship was undone, and runs again
`, redo...)
	results(app, "shipped")
	prints(t, v1.ExitDone, "there are no such runs", redo...)

	counts := map[any]int{}
	for _, effect := range outside.standing.Range {
		counts[effect]++
	}
	all := len(counts)
	if maps.DeleteFunc(counts, func(_ any, n int) bool { return n == 1 }); all != 4*orders || len(counts) > 0 {
		t.Errorf("%d of %d effects stand, and these more than once: %v", all, 4*orders, counts)
	}
}
