package dispatch_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/url"
	"testing"
	"testing/synctest"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/memdisk"
	"github.com/pawl-go/pawl/queue"
)

type diskKey struct{}

func init() {
	engine.Register("early", func(ctx context.Context, _ *url.URL, o engine.Options) (engine.Engine, error) {
		return ctx.Value(diskKey{}).(*memdisk.Disk).Open(queue.Disk, o)
	})
}

// Quick has the option ActionsOnly, and Plain has not. Each method reports that it runs.
type (
	Quick struct {
		n    pawl.Value[int]
		runs func(what string)
	}
	Plain struct{ runs func(what string) }
)

func (p *Plain) Touch(context.Context, pawl.None) (int, error) {
	p.runs("plain")
	return 0, nil
}

// Do follows a script with a letter for each step.
func (q *Quick) Do(ctx context.Context, script string) (int, error) {
	q.runs("quick")
	other, plain := pawl.Actor[*Quick](script), pawl.Actor[*Plain]("p")
	switch (script + " ")[0] {
	case 'c':
		return pawl.Call(ctx, other, (*Quick).Do, script[1:])
	case 't':
		return pawl.TailCall(ctx, other, (*Quick).Do, script[1:])
	case 'p':
		return pawl.Call(ctx, plain, (*Plain).Touch, pawl.None{})
	case 'T':
		return pawl.TailCall(ctx, plain, (*Plain).Touch, pawl.None{})
	case 'e': // the error of the callee is caught
		_, _ = pawl.Call(ctx, other, (*Quick).Do, script[1:])
	case 'u': // the undo is nested in the first caller
		_, _ = pawl.Call(ctx, other, (*Quick).Do, "", pawl.Once("once"), pawl.Undo(pawl.Actor[*Quick]("first"), (*Quick).Do, script[1:]))
		return 0, errors.New("undo it")
	case 'a':
		return pawl.Act(ctx, "act", func(context.Context) (int, error) { q.runs("action"); return 0, nil })
	}
	return q.n.Update(ctx, func(n int) int { return n + 1 }), nil
}

func startQuick(t *testing.T, d *memdisk.Disk, runs func(string), opts ...pawl.TypeOption) *pawl.App {
	app, err := pawl.Open(context.WithValue(t.Context(), diskKey{}, d), "early:", pawl.Config{App: "early", Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	pawl.RegisterFunc(app, func(string) *Quick { return &Quick{runs: runs} }, opts...)
	pawl.RegisterFunc(app, func(string) *Plain { return &Plain{runs} })
	if err := app.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	synctest.Wait()
	return app
}

// Each word is a piece of code, with the number of flushes between the call and its begin.
func TestFlushesOfACall(t *testing.T) {
	for _, c := range []struct{ script, with, without string }{
		{"", "quick:0 answer:1", "quick:1 answer:2"},
		{"tt", "quick:0 quick:0 quick:0 answer:1", "quick:1 quick:2 quick:3 answer:4"},
		{"c", "quick:0 quick:0 answer:1", "quick:1 quick:1 answer:2"},
		{"p", "quick:0 plain:1 answer:2", "quick:1 plain:1 answer:2"},
		{"cp", "quick:0 quick:0 plain:1 answer:2", "quick:1 quick:1 plain:1 answer:2"},
		{"ctp", "quick:0 quick:0 quick:0 plain:1 answer:2", "quick:1 quick:1 quick:2 plain:2 answer:3"},
		{"eup", "quick:0 quick:0 quick:0 quick:0 plain:1 answer:2", "quick:1 quick:1 quick:1 quick:1 plain:1 answer:2"},
		{"T", "quick:0 plain:1 answer:2", "quick:1 plain:2 answer:3"},
		{"a", "quick:0 action:1 answer:2", "quick:1 action:2 answer:3"},
	} {
		for want, opts := range map[string][]pawl.TypeOption{c.with: {pawl.ActionsOnly()}, c.without: nil} {
			synctest.Test(t, func(t *testing.T) {
				d, got, before := memdisk.New(1), "", 0
				runs := func(what string) { got += fmt.Sprintf(" %s:%d", what, d.Flushes()-before) }
				app := startQuick(t, d, runs, opts...)
				defer app.Close()
				before = d.Flushes()
				_, err := pawl.Call(app.Context(t.Context()), pawl.Actor[*Quick]("first"), (*Quick).Do, c.script)
				if runs("answer"); err != nil || got[1:] != want {
					t.Errorf("script %q with %d options: %s (%v), want %s", c.script, len(opts), got, err, want)
				}
			})
		}
	}
}

// A crash during an early attempt loses its request or not. The client repeats it, and it counts once.
func TestCrashDuringAnEarlyAttempt(t *testing.T) {
	again := map[int]int{} // seeds, by the attempts that begin without the client
	for seed := range uint64(16) {
		synctest.Test(t, func(t *testing.T) {
			d, runs := memdisk.New(seed), 0
			call := func(app *pawl.App) (int, error) {
				return pawl.Call(app.Context(t.Context()), pawl.Actor[*Quick]("q"), (*Quick).Do, "", pawl.Key("k"))
			}
			first := startQuick(t, d, func(string) { d = d.Crash() }, pawl.ActionsOnly())
			if n, err := call(first); err == nil {
				t.Errorf("seed %d: a crashed engine answers %d", seed, n)
			}
			_ = first.Close()
			second := startQuick(t, d, func(string) { runs++ }, pawl.ActionsOnly())
			defer second.Close()
			again[runs]++
			if n, err := call(second); n != 1 || err != nil || runs != 1 {
				t.Errorf("seed %d: the repeated call returns %d, %v after %d attempts", seed, n, err, runs)
			}
		})
	}
	if again[0] == 0 || again[1] == 0 {
		t.Errorf("the request was lost %d times, and kept %d times: want both", again[0], again[1])
	}
}
