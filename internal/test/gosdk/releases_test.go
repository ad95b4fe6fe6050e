package gosdk

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// The tests of this file deploy releases under an open run, and judge by what the outside has seen.

type invoice struct{ Sum int }

type invoiceWithNote struct {
	Sum  int
	Note string
}

type disk struct {
	Size      int
	Encrypted bool `json:",omitempty"`
}

const (
	oldDisk pawl.Workflow[struct{ Size int }, string] = "disk"
	newDisk pawl.Workflow[disk, string]               = "disk"
)

// clerk takes effects back, and has a method that a release renames.
type clerk struct{ o *outside }

func (c *clerk) Undo(ctx context.Context, what string) (string, error) {
	return pawl.ActOn(ctx, "undo", c.o.pay, what)
}

type (
	oldWallet struct{ clerk }
	newWallet struct{ clerk }
)

func (*oldWallet) ActorType() string { return "wallet" }
func (*newWallet) ActorType() string { return "wallet" }

func (x *oldWallet) Debit(ctx context.Context, what string) (string, error) { return x.Undo(ctx, what) }

func (x *newWallet) Withdraw(ctx context.Context, what string) (string, error) {
	return x.Undo(ctx, what)
}

var aClerk = pawl.Actor[*clerk]("1")

// releasedFlow has a step for each word of a script. "a:x" is the action a that pays x, and "a:x/y" has the undo y. "?a" is a wait for an
// offer, and "?a:5" a question with a subject. "+w" and "-w" are the word w with and without the patch.
func releasedFlow(o *outside, script string) flowCode {
	return func(ctx context.Context, _ int) (_ string, err error) {
		var asked *pawl.Question[bool]
		for i, word := range strings.Fields(script) {
			if patched := word[0] == '+'; patched || word[0] == '-' {
				if word = word[1:]; askAt(ctx, i) != patched {
					continue
				}
			}
			name, what, _ := strings.Cut(word, ":")
			what, undo, _ := strings.Cut(what, "/")
			switch name {
			case "skip":
			case "ask":
				asked = pawl.Ask[bool](ctx, what, nil)
			case "wait":
				_, err = asked.Wait(ctx)
			case "nap":
				err = pawl.Sleep(ctx, what, time.Minute)
			case "sleep":
				err = pawl.Sleep(ctx, what, day)
			case "typo":
				defer func() { _ = pawl.CleanUp(ctx, func(ctx context.Context) error { return o.act(ctx, "refund") }) }()
				panic("a typo")
			case "screen": // the code needs the result
				if clean, _ := pawl.ActOn(ctx, name, o.pay, name); clean != name {
					return "rejected", nil
				}
			case "invoice":
				_, err = pawl.ActOn(ctx, name, func(ctx context.Context, _ invoice) (string, error) { return o.pay(ctx, name) }, invoice{5})
			case "noted":
				_, err = pawl.ActOn(ctx, "invoice", func(ctx context.Context, _ invoiceWithNote) (string, error) { return o.pay(ctx, name) }, invoiceWithNote{5, what})
			case "debit":
				_, err = pawl.Call(ctx, pawl.Actor[*oldWallet](what), (*oldWallet).Debit, "debit")
			case "withdraw":
				_, err = pawl.Call(ctx, pawl.Actor[*newWallet](what), (*newWallet).Withdraw, "debit")
			case "child":
				_, err = pawl.Delegate(ctx, what, aChild.Ref(what), aChild.Run, 0).Wait(ctx)
			case "race":
				err = quitOrPay(ctx, o, strings.Split(what, ","))
			case "fail":
				return "", pawl.Final(errors.New("no"))
			default:
				err = askOrPay(ctx, o, name, what, undo)
			}
			if err != nil {
				return "", err
			}
		}
		return "done", nil
	}
}

// askAt asks for the patch with another call stack for each word.
func askAt(ctx context.Context, depth int) bool {
	if depth == 0 {
		return pawl.Patched(ctx, "patch")
	}
	return askAt(ctx, depth-1)
}

func askOrPay(ctx context.Context, o *outside, name, what, undo string) (err error) {
	var opts []pawl.ActOption
	if undo != "" {
		opts = append(opts, pawl.Undo(aClerk, (*clerk).Undo, undo))
	}
	if question, is := strings.CutPrefix(name, "?"); is {
		_, err = pawl.Ask[bool](ctx, question, what).Wait(ctx)
	} else {
		_, err = pawl.ActOn(ctx, name, o.pay, what, opts...)
	}
	return err
}

// quitOrPay pays unless the event "quit" comes before some timers.
func quitOrPay(ctx context.Context, o *outside, timers []string) error {
	quit := pawl.Ask[bool](ctx, "quit", nil)
	parts := []pawl.Awaitable{quit}
	for _, name := range timers {
		parts = append(parts, pawl.Timer(ctx, name, map[string]pawl.Delay{"trial": pawl.After(30 * day), "past": pawl.At(time.Unix(1, 0))}[name]))
	}
	if first, err := pawl.Any(ctx, parts...); err != nil || first == pawl.Awaitable(quit) {
		return err
	}
	return o.act(ctx, "subscription")
}

// deploy starts a worker of a release.
func deploy(w *pawltest.World, version string, register func(*pawl.App)) *pawltest.Component {
	return w.Component(func(ctx context.Context, engine string) (*pawl.App, error) {
		app, err := pawl.Open(ctx, engine, pawl.Config{App: "test", Version: version, Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			return nil, err
		}
		register(app)
		return app, app.Start(ctx)
	})
}

func releaseOf(o *outside, script string, opts ...pawl.TypeOption) func(*pawl.App) {
	return func(app *pawl.App) {
		pawl.RegisterWorkflow(app, aFlow, releasedFlow(o, script), opts...)
		pawl.RegisterWorkflow(app, aChild, func(ctx context.Context, _ int) (string, error) { return "", o.act(ctx, "child") })
		pawl.RegisterFunc(app, func(string) *clerk { return &clerk{o} })
		if strings.Contains(script, "withdraw") {
			pawl.RegisterFunc(app, func(string) *newWallet { return &newWallet{clerk{o}} }, pawl.Formerly("Debit", (*newWallet).Withdraw))
		} else {
			pawl.RegisterFunc(app, func(string) *oldWallet { return &oldWallet{clerk{o}} })
		}
	}
}

func offerTo(w *pawltest.World, id string, names ...string) {
	w.Helper()
	for _, name := range names {
		wantNoError(w, pawl.Offer(w.Context(), aFlow.Ref(id), name, true))
	}
	w.Advance(time.Hour)
}

// A run begins on v1, and is woken on v2. If it is parked there, v1 comes back, and the run must continue by itself.
func TestARunMeetsARelease(t *testing.T) {
	for name, c := range map[string]struct {
		old, next string
		opts      []pawl.TypeOption
		before    string // an event that the run gets on v1
		parked    string
		world     string
	}{
		"a step is added":                  {old: "a:x ?go", next: "b:y a:x ?go", parked: `expected step "a", got "b"`, world: "x"},
		"its result is read":               {old: "a:x ?go", next: "screen a:x ?go", parked: `expected step "a", got "screen"`, world: "x"},
		"a child is added":                 {old: "a:x ?go", next: "child:c a:x ?go", parked: `expected step "a", got "c"`, world: "x"},
		"a step is renamed":                {old: "a:x ?go", next: "b:x ?go", parked: `expected step "a", got "b"`, world: "x"},
		"and moved":                        {old: "m:y a:x ?go", next: "b:x m:y ?go", parked: `expected step "m", got "b"`, world: "y x"},
		"behind a step that is read":       {old: "a:x ?go", next: "screen b:x ?go", parked: `expected step "a", got "screen"`, world: "x"},
		"a child is renamed":               {old: "child:c ?go", next: "child:d ?go", parked: `the new step "d"`, world: "child"},
		"the id of a callee changes":       {old: "debit:1 ?go", next: "debit:2 ?go", parked: "The id of the actor or child workflow", world: "debit"},
		"a former name is declared":        {old: "a:x ?go a:y", next: "b:x ?go b:y", opts: []pawl.TypeOption{pawl.FormerStep("a", "b")}, world: "x y"},
		"for names with ids":               {old: "a1:x ?go", next: "b1:x ?go", opts: []pawl.TypeOption{pawl.FormerStep("a*", "b*")}, world: "x"},
		"a method is renamed":              {old: "debit:1 ?go", next: "withdraw:1 ?go", world: "debit"},
		"a step is added, and an input":    {old: "a:x ?go", next: "b:y a:z ?go", parked: `expected step "a", got "b"`, world: "x"},
		"a typo under a clean-up":          {old: "a:x b:y ?go", next: "a:x typo b:y ?go", parked: `expected step "b", got "refund"`, world: "x y"},
		"a typo before the open wait":      {old: "a:x ?go", next: "a:x typo ?go", parked: `got the new step "refund"`, world: "x"},
		"a patch moves a step behind":      {old: "a:x ?go", next: "-a:x ?go +a:x", world: "x"},
		"a patch moves a step ahead":       {old: "?go a:x", next: "+a:x ?go -a:x", world: "x"},
		"an approved sum changes":          {old: "?pay:120 ?go a:120", next: "?pay:1200 ?go a:1200", before: "pay", parked: `subject "1200"`, world: "120"},
		"an input gains an empty field":    {old: "invoice ?go", next: "noted ?go", world: "invoice"},
		"an input loses it":                {old: "noted ?go", next: "invoice ?go", world: "noted"},
		"an input gains a value":           {old: "invoice ?go", next: "noted:vip ?go", parked: `(Note is "vip", and was absent)`, world: "invoice"},
		"an undo is added":                 {old: "a:x b:y/-y ?go fail", next: "a:x/-x b:y/-y ?go fail", world: "x y -y -x"},
		"an undo is corrected":             {old: "a:x/wrong ?go fail", next: "a:x/-x ?go fail", world: "x -x"},
		"a release that differs has other": {old: "a:x/-x b:y ?go fail", next: "a:x/wrong b:z ?go fail", parked: `"z"`, world: "x y -x"},
		"a race gains a part":              {old: "race:trial ?go", next: "race:trial,past ?go", before: "quit", parked: `got the new step "past"`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pawltest.Run(t, func(w *pawltest.World) {
				o := &outside{}
				v1 := deploy(w, "v1", releaseOf(o, c.old))
				run := aFlow.Start(w.Context(), "a", 0)
				offerTo(w, "a", strings.Fields(c.before)...)
				forecast := w.Rehearse(releaseOf(o, c.next, c.opts...), pawl.RehearseOptions{}).Verdicts[0].Forecast
				v1.Drain()
				v2 := deploy(w, "v2", releaseOf(o, c.next, c.opts...))
				if offerTo(w, "a", "go"); forecast == "parks" && c.parked == "" || forecast == "goes_on" && c.parked != "" {
					w.Errorf("the rehearsal has said %s", forecast)
				}
				if c.parked != "" {
					wantParked(w, run, c.parked)
					v2.Drain()
					deploy(w, "v1", releaseOf(o, c.old))
					w.Advance(time.Hour)
				}
				o.want(w, strings.Fields(c.world)...)
				if in, _ := run.Status(w.Context()); in.Status != pawl.StatusDone && in.Status != pawl.StatusFailed {
					w.Errorf("the run is %s: %s", in.Status, in.Why)
				}
			})
		})
	}
}

// The only worker of v2 restarts beside those of v1, or v2 is rolled back, after the run has taken the patch.
func TestAPatchedRunWaitsForItsRelease(t *testing.T) {
	for name, c := range map[string]struct{ old, next, parked, world string }{
		"a new bank": {"old:x ?go", "+new:y -old:x ?go", `expected step "new", got "old"`, "y"},
		"no fee":     {"fee:x ?go", "-fee:x ?go", `got the new step "fee"`, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pawltest.Run(t, func(w *pawltest.World) {
				o := &outside{}
				deploy(w, "v1", releaseOf(o, c.old)).Drain()
				v2 := deploy(w, "v2", releaseOf(o, c.next))
				run := aFlow.Start(w.Context(), "a", 0)
				w.Advance(time.Hour)
				v2.Drain()
				w.Crash() // the order of the releases outlasts the engine
				deploy(w, "v1", releaseOf(o, c.old))
				offerTo(w, "a", "go")
				wantParked(w, run, c.parked)
				deploy(w, "v2", releaseOf(o, c.next))
				wantResult(w, aFlow.Attach(w.Context(), "a"), 1, "done")
				o.want(w, strings.Fields(c.world)...)
			})
		})
	}
}

// The run takes the patch, and is rolled back before the patch has had an effect. It then is a run of the old code.
func TestOlderCodeGoesPastAPatchWithoutEffects(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		patched := releaseOf(o, "+skip ?go +new:y -old:x ?end")
		deploy(w, "v1", releaseOf(o, "?go old:x ?end")).Drain()
		v2 := deploy(w, "v2", patched)
		aFlow.Start(w.Context(), "a", 0)
		w.Advance(time.Hour)
		v2.Drain()
		v1 := deploy(w, "v1", releaseOf(o, "?go old:x ?end"))
		offerTo(w, "a", "go")
		w.Advance(time.Hour)
		v1.Drain()
		deploy(w, "v3", patched)
		offerTo(w, "a", "end")
		wantResult(w, aFlow.Attach(w.Context(), "a"), 1, "done")
		o.want(w, "x")
	})
}

// No run is parked, so no client that waits gets an error.
func TestRunsFindTheReleaseThatFits(t *testing.T) {
	t.Parallel()
	pawltest.Explore(t, func(w *pawltest.World) {
		o := &outside{}
		deploy(w, "v1", releaseOf(o, "charge:x ?go"))
		for _, id := range []string{"a", "b"} {
			aFlow.Start(w.Context(), id, 0)
		}
		w.Advance(time.Hour)
		deploy(w, "v2", releaseOf(o, "collect:x ?go"))
		for _, id := range []string{"a", "b"} {
			offerTo(w, id, "go")
			wantResult(w, aFlow.Attach(w.Context(), id), 1, "done")
		}
		o.want(w, "x", "x")
	}, pawltest.Failures(1), pawltest.Schedules(3))
}

func TestABarredReleaseGetsNoRun(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		deploy(w, "bad", releaseOf(o, "?go a:wrong"))
		run := aFlow.Start(w.Context(), "a", 0)
		w.Advance(time.Second)
		if err := w.Admin().Bar(w.Context(), "bda"); !errors.Is(err, pawl.ErrNotFound) || !strings.Contains(err.Error(), "the newest are bad") {
			w.Errorf("a typo gives %v", err)
		}
		wantNoError(w, w.Admin().Bar(w.Context(), "bad"))
		offerTo(w, "a", "go")
		w.Crash()
		w.Advance(time.Hour)
		if in, _ := run.Status(w.Context()); !strings.Contains(in.Why, "not barred") {
			w.Errorf("the run is %s: %s", in.Status, in.Why)
		}
		good := deploy(w, "good", releaseOf(o, "?go a:right"))
		wantResult(w, aFlow.Attach(w.Context(), "a"), 1, "done")
		good.Drain()
		run = aFlow.Start(w.Context(), "b", 0)
		offerTo(w, "b", "go")
		o.want(w, "right")
		wantNoError(w, w.Admin().Unbar(w.Context(), "bad"))
		wantResult(w, run, 1, "done")
	})
}

func TestOldCodeDoesNotLoseAMemberOfAnInput(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		deploy(w, "v1", func(app *pawl.App) {
			pawl.RegisterWorkflow(app, oldDisk, func(ctx context.Context, _ struct{ Size int }) (string, error) {
				return pawl.ActOn(ctx, "create", o.pay, "false")
			})
		})
		deploy(w, "v2", func(app *pawl.App) {
			pawl.RegisterWorkflow(app, newDisk, func(ctx context.Context, d disk) (string, error) {
				return pawl.ActOn(ctx, "create", o.pay, fmt.Sprint(d.Encrypted))
			})
			pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, n int) (string, error) {
				return pawl.Delegate(ctx, "disk", newDisk.Ref(fmt.Sprint(n)), newDisk.Run, disk{1, true}).Wait(ctx)
			})
		})
		for n := range 8 {
			aFlow.Start(w.Context(), fmt.Sprint(n), n)
		}
		w.Advance(time.Hour)
		o.want(w, slices.Repeat([]string{"true"}, 8)...)
	})
}

// The subject has the time, so it differs in each replay of the same code.
func TestOneReleaseWithAnotherSubject(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		code := func(app *pawl.App) {
			pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, _ int) (string, error) {
				_, err := pawl.Ask[bool](ctx, "ok", time.Now()).Wait(ctx) //nolint:forbidigo // the clock of the test's world
				return "done", errors.Join(err, askOrPay(ctx, nil, "?go", "", ""))
			})
		}
		deploy(w, "v1", code)
		run := aFlow.Start(w.Context(), "a", 0)
		w.Advance(time.Hour)
		offerTo(w, "a", "ok")
		wantParked(w, run, "with the subject")
	})
}
