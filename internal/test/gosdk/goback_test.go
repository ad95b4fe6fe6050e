package gosdk

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// outsideLog is a world that honours idempotency keys, and lists the requests that have had an effect.
type outsideLog struct {
	mu       sync.Mutex
	keys     map[string]bool
	effects  []string
	refusals map[string]int // how often a request is still refused
	bug      bool
	declares bool // the code passes its declarations
}

func (o *outsideLog) request(ctx context.Context, what string) (string, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	switch key := pawl.StepID(ctx); {
	case o.keys[key]:
	case o.refusals[what] > 0:
		o.refusals[what]--
		return "", pawl.Final(errors.New("refused"))
	case o.keys == nil:
		o.keys = map[string]bool{}
		fallthrough
	default:
		o.keys[key], o.effects = true, append(o.effects, what)
	}
	return what, nil
}

func (o *outsideLog) change(f func()) {
	o.mu.Lock()
	defer o.mu.Unlock()
	f()
}

func (o *outsideLog) want(w *pawltest.World, effects string, reports int) {
	w.Helper()
	o.change(func() {
		if got := strings.Join(o.effects, " "); got != effects {
			w.Errorf("the effects are %q, want %q", got, effects)
		}
	})
	if parked := parkedNow(w); len(parked) != reports {
		w.Errorf("parked: %+v; want %d reports", parked, reports)
	}
}

type outsideDesk struct{ log *outsideLog }

func (d *outsideDesk) TakeBack(ctx context.Context, what string) (string, error) {
	return pawl.ActOn(ctx, "take back", d.log.request, "un"+what)
}

var declarations = map[byte]pawl.Declaration{'~': pawl.ReadStep, '*': pawl.RepeatStep, '=': pawl.KeepStep}

// play runs a script of actions. "+x" has an undo; "~x", "*x" and "=x" are declared to read, repeat and keep; "-x" cleans up when the
// script ends; "?x" is a question; "@x" is the child x, whose script is its name with commas; "retry" turns later errors into retries.
func (o *outsideLog) play(ctx context.Context, script string) (_ string, err error) {
	var bug, declares bool
	o.change(func() { bug, declares = o.bug, o.declares })
	for step := range strings.FieldsSeq(script) {
		var opts []pawl.ActOption
		name := strings.TrimLeft(step, "+~*=-?@")
		if d, ok := declarations[step[0]]; ok && declares {
			opts = append(opts, d)
		}
		switch {
		case step == "bug" && bug:
			panic("a typo")
		case step == "bug":
		case step == "retry":
			defer func() {
				if err != nil {
					err = pawl.Retry(err)
				}
			}()
		case step == "final":
			err = pawl.DropUndos(ctx)
		case step[0] == '-':
			defer pawl.CleanUp(ctx, func(ctx context.Context) error {
				_, err := pawl.ActOn(ctx, name, o.request, name)
				return err
			})
		case step[0] == '?':
			_, err = pawl.Receive[string](ctx, name)
		case step[0] == '@':
			_, err = pawl.Delegate(ctx, step, scripted.Ref(step), scripted.Run, strings.ReplaceAll(step[1:], ",", " ")).Wait(ctx)
		case step[0] == '+':
			opts = append(opts, pawl.Undo(pawl.Actor[*outsideDesk]("d"), (*outsideDesk).TakeBack, name))
			fallthrough
		default:
			_, err = pawl.ActOn(ctx, name, o.request, name, opts...)
		}
		if err != nil {
			return "", err
		}
	}
	return "done", nil
}

const scripted pawl.Workflow[string, string] = "scripted"

func (o *outsideLog) start(w *pawltest.World, script string, opts ...pawl.TellOption) *pawl.Future[string] {
	w.Host(func(app *pawl.App) {
		pawl.RegisterFunc(app, func(string) *outsideDesk { return &outsideDesk{o} })
		pawl.RegisterWorkflow(app, scripted, o.play)
	})
	run := scripted.Start(w.Context(), "a", script, opts...)
	w.Advance(time.Hour)
	return run
}

func wantScriptDone(w *pawltest.World) {
	w.Helper()
	wantResult(w, scripted.Attach(w.Context(), "a"), 1, "done")
}

func wantParkedFor(w *pawltest.World, run *pawl.Future[string], why string) {
	w.Helper()
	w.Advance(time.Minute)
	if !slices.ContainsFunc(parkedNow(w), func(in pawl.Invocation) bool {
		return in.ID == run.ID() && strings.Contains(in.Why+remediesIn(in.Err), why)
	}) {
		w.Errorf("parked: %+v; want the run, with %q", parkedNow(w), why)
	}
}

func TestRunTakesItsLockAgainAfterABug(t *testing.T) {
	t.Parallel()
	for script, effects := range map[string]string{
		"*lock -unlock +pay =mail bug work":       "lock pay mail unlock lock work unlock",
		"*lock -unlock *bolt -unbolt bug work":    "lock bolt unbolt unlock lock bolt work unbolt unlock",
		"=mail *lock -unlock @=card bug @=parcel": "mail lock card unlock lock parcel unlock",
		"*lock -unlock work bug":                  "lock work unlock", // no step needs the lock any more
	} {
		pawltest.Run(t, func(w *pawltest.World) {
			o := &outsideLog{bug: true, declares: true}
			run := o.start(w, script)
			wantNoError(w, w.Admin().Resume(w.Context(), run.ID())) // too early
			wantParkedFor(w, run, "a typo")
			o.change(func() { o.bug = false })
			wantNoError(w, w.Admin().Resume(w.Context(), run.ID()))
			wantScriptDone(w)
			o.want(w, effects, 0)
		})
	}
}

func TestRunAsksUnlessItsLockIsDeclared(t *testing.T) {
	t.Parallel()
	for _, declares := range []bool{true, false} {
		pawltest.Run(t, func(w *pawltest.World) {
			o := &outsideLog{bug: true}
			run := o.start(w, "*lock -unlock bug work")
			o.change(func() { o.bug = false })
			wantNoError(w, w.Admin().Resume(w.Context(), run.ID()))
			wantParkedFor(w, run, `has cleaned up with the action "unlock", and would continue with the action "work"`)
			o.want(w, "lock unlock", 1)
			o.change(func() { o.declares = declares })
			wantNoError(w, w.Admin().Resume(w.Context(), run.ID()))
			if !declares {
				wantParkedFor(w, run, "has cleaned up")
				o.want(w, "lock unlock", 1)
				return
			}
			wantScriptDone(w)
			o.want(w, "lock unlock lock work unlock", 0)
		})
	}
}

func TestRetryUnderALock(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outsideLog{declares: true, refusals: map[string]int{"work": 2}}
		o.start(w, "retry *lock -unlock =mail work")
		wantScriptDone(w)
		o.want(w, "lock mail unlock lock unlock lock work unlock", 0)
	})
}

func TestRetryAsksUnlessItsLockIsDeclared(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outsideLog{refusals: map[string]int{"work": 1}}
		run := o.start(w, "retry *lock -unlock work")
		wantParkedFor(w, run, "has cleaned up")
		wantNoError(w, redoWith(w, run, "", pawl.RedoChoices{Repeat: []string{"lock"}}))
		wantScriptDone(w)
		o.want(w, "lock unlock lock work unlock", 0)
	})
}

func TestARedoWithinACleanUpLeavesTheEarlierCleanUpsUnwound(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outsideLog{refusals: map[string]int{"work": 1}}
		run := o.start(w, "retry lock -sweep -unlock work")
		if err := redoWith(w, run, "sweep", pawl.RedoChoices{Repeat: []string{"sweep"}}); err == nil || !strings.Contains(err.Error(), `["lock"]`) {
			w.Errorf("the redo gives %v, want a question about the lock", err)
		}
		o.want(w, "lock unlock sweep", 1)
	})
}

func TestRepeatedLockIsRefusedAtFirst(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outsideLog{bug: true, declares: true}
		run := o.start(w, "retry *lock -unlock =mail bug work")
		o.change(func() { o.bug, o.refusals = false, map[string]int{"lock": 2} })
		wantNoError(w, w.Admin().Resume(w.Context(), run.ID()))
		wantScriptDone(w)
		o.want(w, "lock mail unlock lock work unlock", 0)
	})
}
