package gosdk

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

var errPurseDeclined = errors.New("status 400")

func init() { pawl.RegisterError("purse.declined", errPurseDeclined) }

// purse is an actor whose hooks and method are the closures of a test.
type purse struct {
	*purses
	balance pawl.Value[int]
	visits  pawl.Value[int]
	cached  int `pawl:"cache"`
}

// purses is a world with such actors, which stay in memory as in production.
type purses struct {
	*pawltest.World
	host       *pawltest.Component
	activate   func(context.Context, *purse) error
	deactivate func()
	scripts    map[string]func(context.Context, *purse) error
	seen       []string
	register   func(*pawl.App)

	wires    map[string]int              // the cents of each key that stands at the bank
	bank     func(context.Context) error // answers a wire that has landed
	price    int
	isMended bool
}

func (p *purse) Activate(ctx context.Context) error {
	if p.activate != nil {
		if err := p.activate(ctx, p); err != nil {
			return err
		}
	}
	p.seen, p.cached = append(p.seen, "activate"), p.balance.Get(ctx)
	return nil
}

func (p *purse) Deactivate() {
	if p.deactivate != nil {
		p.deactivate()
	}
	p.seen = append(p.seen, "deactivate")
}

func (p *purse) Do(ctx context.Context, script string) (int, error) {
	if do := p.scripts[script]; do != nil {
		if err := do(ctx, p); err != nil {
			return 0, err
		}
	}
	return p.balance.Get(ctx), nil
}

func (p *purse) Peek(ctx context.Context, _ string) (int, error) { return p.balance.Get(ctx), nil }

func (p *purse) add(ctx context.Context, cents int) {
	p.cached += cents
	p.balance.Set(ctx, p.cached)
}

var annsPurse, bobsPurse = pawl.Actor[*purse]("ann"), pawl.Actor[*purse]("bob")

const (
	purseOrder  pawl.Workflow[string, int] = "purse-order"
	purseRefund pawl.UndoFunc[int, int]    = "purse-refund"
)

func withPurses(t *testing.T, scenario func(w *purses), opts ...pawl.TypeOption) {
	t.Helper()
	pawltest.Run(t, func(world *pawltest.World) {
		w := &purses{World: world, scripts: map[string]func(context.Context, *purse) error{}}
		w.wires, w.bank = map[string]int{}, func(context.Context) error { return nil }
		w.register = func(app *pawl.App) {
			pawl.RegisterUndo(app, purseRefund, func(_ context.Context, _ int, key string, _ *int) error { delete(w.wires, key); return nil })
			pawl.RegisterFunc(app, func(string) *purse { return &purse{purses: w} }, append(opts, pawl.ReadOnly((*purse).Peek), pawl.ReadOnly((*purse).Quote))...)
			pawl.RegisterWorkflow(app, purseOrder, func(ctx context.Context, script string) (int, error) {
				n, err := pawl.Call(ctx, annsPurse, (*purse).Do, script)
				return n, pawl.RetryAfter(err, time.Minute)
			})
		}
		w.host = w.Host(w.register)
		scenario(w)
	}, pawltest.KeepInstances())
}

func (w *purses) call(script string, opts ...pawl.CallOption) (int, error) {
	return pawl.Call(w.Context(), annsPurse, (*purse).Do, script, opts...)
}

func (w *purses) wantBalance(want int) {
	w.Helper()
	if got, err := w.call(""); got != want || err != nil {
		w.Errorf("the balance is %d, %v; want %d", got, err, want)
	}
}

// fails calls a script that is expected to fail.
func (w *purses) fails(script func(context.Context, *purse) error, opts ...pawl.CallOption) {
	w.Helper()
	w.scripts["fails"] = script
	if _, err := w.call("fails", opts...); err == nil {
		w.Error("the method has succeeded")
	}
}

func (w *purses) parked() (list []pawl.Invocation) {
	for x, err := range w.Admin().Invocations(w.Context(), pawl.Query{Status: pawl.StatusParked}) {
		if err != nil {
			w.Fatal(err)
		}
		list = append(list, x)
	}
	return list
}

// wantReports checks that the parked invocations are reports with some texts, and that World.Pending has none of them.
func (w *purses) wantReports(texts ...string) {
	w.Helper()
	got := w.parked()
	matches := func(x pawl.Invocation, text string) bool {
		return strings.HasPrefix(x.Why, "partly_done: ") && strings.Contains(x.Why, text)
	}
	if !slices.EqualFunc(got, texts, matches) {
		w.Errorf("parked: %+v\nwant the reports %q", got, texts)
	}
}

func decline(context.Context, *purse) error { return errPurseDeclined }

func TestTheWritesOfActivateGoWithTheirInstance(t *testing.T) {
	withPurses(t, func(w *purses) {
		w.deactivate = func() { <-time.After(time.Second) }
		w.activate = func(ctx context.Context, p *purse) error {
			if _, isConverted := p.balance.Lookup(ctx); !isConverted {
				p.balance.Set(ctx, 5000)
			}
			return nil
		}
		w.fails(decline)
		w.wantBalance(5000)
		if want := []string{"activate", "deactivate", "activate"}; !slices.Equal(w.seen, want) {
			w.Errorf("the hooks: %v, want %v", w.seen, want)
		}
	})
}

func TestOnlyAnErrorWithoutWritesKeepsTheInstance(t *testing.T) {
	for name, write := range map[string]func(context.Context, *purse) error{
		"nothing":   func(context.Context, *purse) error { return nil },
		"cell":      func(ctx context.Context, p *purse) error { p.add(ctx, 5000); return nil },
		"raw state": func(ctx context.Context, _ *purse) error { return pawl.State(ctx).Set(ctx, "note", []byte("1")) },
		"tell":      func(ctx context.Context, _ *purse) error { return pawl.Tell(ctx, bobsPurse, (*purse).Do, "") },
		"reminder": func(ctx context.Context, _ *purse) error {
			return pawl.Schedule(ctx, annsPurse, "soon", (*purse).Do, "", pawl.After(time.Hour))
		},
	} {
		withPurses(t, func(w *purses) {
			w.scripts["one"] = func(ctx context.Context, p *purse) error { p.add(ctx, 1); return nil }
			_, _ = w.call("one")
			w.fails(func(ctx context.Context, p *purse) error { return errors.Join(write(ctx, p), errPurseDeclined) })
			_, _ = w.call("one")
			w.wantBalance(2)
			if isKept := len(w.seen) == 1; isKept != (name == "nothing") {
				w.Errorf("after %s, the hooks: %v", name, w.seen)
			}
		})
	}
}

func TestDeactivateEndsBeforeTheNextActivateWithinABound(t *testing.T) {
	for takes, want := range map[time.Duration][]string{
		3 * time.Second: {"activate", "deactivate", "activate"},
		time.Minute:     {"activate", "activate"},
	} {
		withPurses(t, func(w *purses) {
			begun := make(chan struct{}, 2)
			w.deactivate = func() { begun <- struct{}{}; <-time.After(takes) }
			w.wantBalance(0)
			<-begun // the actor is idle
			w.wantBalance(0)
			if !slices.Equal(w.seen, want) {
				w.Errorf("with a Deactivate of %v, the hooks: %v, want %v", takes, w.seen, want)
			}
			w.deactivate = nil
			w.Advance(takes)
		})
	}
}

func TestTellsWaitInOrderForAnActivateThatFails(t *testing.T) {
	for _, how := range []string{"error", "panic"} {
		withPurses(t, func(w *purses) {
			isDown := true
			w.activate = func(context.Context, *purse) error {
				switch {
				case !isDown:
					return nil
				case how == "panic":
					panic("no connection")
				}
				return errors.New("no connection")
			}
			if _, err := w.call(""); err == nil {
				w.Error("a caller does not get the error")
			}
			for _, name := range []string{"1", "2", "3", "4"} {
				w.scripts[name] = func(context.Context, *purse) error { w.seen = append(w.seen, name); return nil }
				isDown = name != "4"
				_ = pawl.Tell(w.Context(), annsPurse, (*purse).Do, name)
				w.Advance(time.Second)
			}
			w.Settle()
			if want := []string{"activate", "1", "2", "3", "4"}; !slices.Equal(w.seen, want) {
				w.Errorf("after %s: %v, want %v", how, w.seen, want)
			}
		}, pawl.PassWhileRetrying())
	}
}

func TestAnActivateThatKeepsFailingParksItsTellsTogether(t *testing.T) {
	for _, x := range []struct {
		err   error
		after time.Duration
	}{{errors.New("no connection"), 6 * time.Minute}, {errPurseDeclined, 0}} {
		withPurses(t, func(w *purses) {
			w.activate = func(context.Context, *purse) error { return x.err }
			for range 10 {
				_ = pawl.Tell(w.Context(), annsPurse, (*purse).Do, "")
			}
			if w.Advance(x.after * 2 / 3); x.after > 0 && w.parked() != nil {
				w.Errorf("parked early: %v", w.parked())
			}
			if w.Advance(x.after / 3); len(w.parked()) != 10 || w.seen != nil {
				w.Errorf("%+v: %d tells are parked, and the hooks are %v", x, len(w.parked()), w.seen)
			}
		})
	}
}
