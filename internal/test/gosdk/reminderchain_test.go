package gosdk

import (
	"context"
	"errors"
	"log/slog"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
	"github.com/pawl-go/pawl/pawltest"
)

// meter is a chain of reminders: each firing sets the next.
type meter struct {
	ticks pawl.Value[int]
	code  meterCode
}

// meterCode is what Tick does first in one release.
type meterCode func(context.Context) error

var theMeter = pawl.Actor[*meter]("m")

func (m *meter) Tick(ctx context.Context, _ pawl.None) (pawl.None, error) {
	if err := m.code(ctx); err != nil {
		return pawl.None{}, err
	}
	m.ticks.Set(ctx, m.ticks.Get(ctx)+1)
	return m.Arm(ctx, time.Hour)
}

func (m *meter) Arm(ctx context.Context, in time.Duration) (pawl.None, error) {
	return pawl.None{}, pawl.Schedule(ctx, theMeter, "tick", (*meter).Tick, pawl.None{}, pawl.After(in))
}

func (m *meter) Stop(ctx context.Context, _ pawl.None) (pawl.None, error) {
	return pawl.None{}, pawl.Unschedule(ctx, theMeter, "tick")
}

func (m *meter) Ticks(ctx context.Context, _ pawl.None) (int, error) { return m.ticks.Get(ctx), nil }

func meterRelease(code meterCode) func(*pawl.App) {
	return func(app *pawl.App) {
		pawl.RegisterFunc(app, func(string) *meter { return &meter{code: code} })
	}
}

func works(context.Context) error  { return nil }
func panics(context.Context) error { panic("a typo") }

// bills makes an action before the rest of the code, and counts its attempts.
func bills(attempts *atomic.Int32, rest meterCode, opts ...pawl.ActOption) meterCode {
	return func(ctx context.Context) error {
		if _, err := pawl.Act(ctx, "bill", func(context.Context) (int32, error) { return attempts.Add(1), nil }, opts...); err != nil {
			return err
		}
		return rest(ctx)
	}
}

func callMeter[In, Out any](w *pawltest.World, m func(*meter, context.Context, In) (Out, error), in In) Out {
	w.Helper()
	out, err := pawl.Call(w.Context(), theMeter, m, in)
	if err != nil {
		w.Fatal(err)
	}
	return out
}

// breakChain lets the first firing fail on a release.
func breakChain(w *pawltest.World, version string, release func(*pawl.App)) *pawltest.Component {
	bad := deploy(w, version, release)
	callMeter(w, (*meter).Arm, time.Hour)
	w.Advance(day)
	return bad
}

// wantTicks checks the ticks of the next two and a half hours, and ends the chain.
func wantTicks(w *pawltest.World, want int) {
	w.Helper()
	w.Advance(150 * time.Minute)
	if got := callMeter(w, (*meter).Ticks, pawl.None{}); got != want {
		w.Errorf("the meter has ticked %d times, want %d", got, want)
	}
	callMeter(w, (*meter).Stop, pawl.None{})
}

func TestAFixedReleaseResumesAChainOfReminders(t *testing.T) {
	t.Parallel()
	nothing := func(*pawltest.World) {}
	for name, c := range map[string]struct {
		bug       meterCode
		meanwhile func(*pawltest.World)
		ticks     int
	}{
		"a panic":         {panics, nothing, 3},
		"a restart":       {panics, (*pawltest.World).Crash, 3},
		"a later request": {panics, func(w *pawltest.World) { callMeter(w, (*meter).Ticks, pawl.None{}) }, 3},
		"a second bad release": {panics, func(w *pawltest.World) {
			worse := deploy(w, "v1.1", meterRelease(panics))
			w.Advance(day)
			worse.Drain()
		}, 3},
		"a call before the bug": {func(ctx context.Context) error {
			_, err := pawl.Call(ctx, pawl.Actor[*meter]("other"), (*meter).Ticks, pawl.None{})
			panic(err)
		}, nothing, 3},

		"a returned error": {func(context.Context) error { return errors.New("no quota") }, nothing, 0},
		"removed by a method": {panics, func(w *pawltest.World) {
			callMeter(w, (*meter).Stop, pawl.None{})
			w.Crash()
		}, 0},
		"removed by a client": {panics, func(w *pawltest.World) { _ = pawl.Unschedule(w.Context(), theMeter, "tick") }, 0},
		"set again":           {panics, func(w *pawltest.World) { callMeter(w, (*meter).Arm, 2*time.Hour) }, 1},
		"purged":              {panics, func(w *pawltest.World) { _ = w.Admin().Purge(w.Context(), "meter", "m") }, 0},
	} {
		t.Run(name, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				bad := breakChain(w, "v1", meterRelease(c.bug))
				c.meanwhile(w)
				bad.Drain()
				deploy(w, "v2", meterRelease(works))
				wantTicks(w, c.ticks)
			})
		})
	}
}

func TestAChainMovesToTheFixBesideTheBadRelease(t *testing.T) {
	t.Parallel()
	// Without versions each of the three firings may begin on the bad process.
	for versions, mostAttempts := range map[[2]string]int32{{"v1", "v2"}: 1, {"", ""}: 3} {
		pawltest.Run(t, func(w *pawltest.World) {
			var attempts atomic.Int32
			breakChain(w, versions[0], meterRelease(func(context.Context) error { panic(attempts.Add(1)) }))
			callMeter(w, (*meter).Ticks, pawl.None{}) // the actor is in the memory of the bad release
			deploy(w, versions[1], meterRelease(works))
			if wantTicks(w, 3); attempts.Load() > mostAttempts {
				w.Errorf("the bad release has had %d firings", attempts.Load())
			}
		})
	}
}

// The bug ends after 20 attempts, so that a firing that returns to a bad release for ever fails the test.
func TestAChainMovesToTheFixBesideASecondBadRelease(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		breakChain(w, "v1", meterRelease(panics)).Drain()
		var attempts atomic.Int32
		deploy(w, "v2", meterRelease(func(context.Context) error {
			if attempts.Add(1) < 20 {
				panic("another typo")
			}
			return nil
		}))
		w.Advance(day)
		callMeter(w, (*meter).Ticks, pawl.None{}) // the actor is in the memory of the second bad release
		deploy(w, "v3", meterRelease(works))
		if wantTicks(w, 3); attempts.Load() != 1 {
			w.Errorf("the second bad release has had %d tries", attempts.Load())
		}
	})
}

// An older release may not understand the state that the bad one has written.
func TestAChainWaitsForTheEndOfARollback(t *testing.T) {
	t.Parallel()
	for _, end := range []func(*pawltest.World, *pawltest.Component){
		func(_ *pawltest.World, bad *pawltest.Component) { bad.Drain() },
		func(_ *pawltest.World, bad *pawltest.Component) { bad.Kill() },
		func(w *pawltest.World, _ *pawltest.Component) { _ = w.Admin().UseRelease(w.Context(), "v1") },
		func(w *pawltest.World, _ *pawltest.Component) { _ = w.Admin().Bar(w.Context(), "v2") },
	} {
		pawltest.Run(t, func(w *pawltest.World) {
			deploy(w, "v1", meterRelease(works)).Drain()
			bad := breakChain(w, "v2", meterRelease(panics))
			deploy(w, "v1", meterRelease(works))
			if w.Advance(day); callMeter(w, (*meter).Ticks, pawl.None{}) != 0 {
				w.Error("the actor has gone back to the older release")
			}
			end(w, bad)
			wantTicks(w, 3)
		})
	}
}

func TestAFiringWithAnActionIsResumedOnlyIfNothingHasPassedIt(t *testing.T) {
	t.Parallel()
	undo := pawl.Undo(theMeter, (*meter).Ticks, pawl.None{})
	for _, opts := range [][]pawl.ActOption{{pawl.KeepStep}, {undo}} {
		for isPassed, ticks := range map[bool]int{false: 3, true: 0} {
			pawltest.Run(t, func(w *pawltest.World) {
				var attempts atomic.Int32
				bad := breakChain(w, "v1", meterRelease(bills(&attempts, panics, opts...)))
				if isPassed {
					callMeter(w, (*meter).Ticks, pawl.None{})
				}
				bad.Drain()
				deploy(w, "v2", meterRelease(bills(&attempts, works, opts...)))
				if wantTicks(w, ticks); int(attempts.Load()) != max(1, ticks) {
					w.Errorf("%d ticks have billed %d times", ticks, attempts.Load())
				}
			})
		}
	}
}

func TestAFiringWithABugAfterAnEffectHoldsItsActorUntilTheFix(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		var attempts atomic.Int32
		bad := breakChain(w, "v1", meterRelease(bills(&attempts, panics)))
		behind := pawl.Go(w.Context(), theMeter, (*meter).Ticks, pawl.None{})
		bad.Drain()
		deploy(w, "v2", meterRelease(bills(&attempts, works)))
		if ticks, err := behind.Wait(w.Context()); ticks != 1 || err != nil {
			w.Errorf("the request behind the firing sees %d ticks, %v", ticks, err)
		}
		if wantTicks(w, 3); attempts.Load() != 3 {
			w.Errorf("3 ticks have billed %d times", attempts.Load())
		}
	})
}

func TestARequestAheadOfTheResumedFiringRemovesIt(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		breakChain(w, "v1", meterRelease(panics)).Drain()
		if err := errors.Join(w.Admin().Pause(w.Context(), "meter", "m"), pawl.Tell(w.Context(), theMeter, (*meter).Stop, pawl.None{})); err != nil {
			w.Fatal(err)
		}
		deploy(w, "v2", meterRelease(works))
		w.Advance(time.Minute)
		if err := w.Admin().Unpause(w.Context(), "meter", "m"); err != nil {
			w.Fatal(err)
		}
		wantTicks(w, 0)
	})
}

// The next firing comes anyway, so the failed ones would only run in a burst.
func TestTheFailedFiringsOfARepeatingReminderStayParked(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		bad := deploy(w, "v1", meterRelease(panics))
		if err := pawl.Schedule(w.Context(), theMeter, "daily", (*meter).Tick, pawl.None{}, pawl.Every(day)); err != nil {
			w.Fatal(err)
		}
		w.Advance(3*day + time.Hour)
		bad.Drain()
		deploy(w, "v2", meterRelease(works))
		wantTicks(w, 0)
	})
}

// The engine moves its failed tells to disk when it has more than 10,000.
func TestAFixedReleaseResumesManyChains(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("it has many actors")
	}
	const chains = 10_100
	dir := t.TempDir()
	release := func(version string, then meterCode) (*pawl.App, context.Context, <-chan struct{}) {
		var firings atomic.Int32
		all := make(chan struct{})
		app, ctx := openIn(t, dir, pawl.Config{Version: version, Logger: slog.New(slog.DiscardHandler)}, meterRelease(func(ctx context.Context) error {
			if firings.Add(1) == chains {
				close(all)
			}
			return then(ctx)
		}))
		return app, ctx, all
	}
	bad, ctx, allFailed := release("v1", panics)
	for n := range chains {
		if err := pawl.Schedule(ctx, pawl.Actor[*meter](strconv.Itoa(n)), "first", (*meter).Tick, pawl.None{}, pawl.After(0)); err != nil {
			t.Fatal(err)
		}
	}
	<-allFailed
	if err := bad.Close(); err != nil {
		t.Fatal(err)
	}
	_, _, allResumed := release("v2", works)
	select {
	case <-allResumed:
	case <-time.After(rig.Patience):
		t.Error("some chains were not resumed")
	}
}

func (m *meter) Work(_ context.Context, d time.Duration) (pawl.None, error) {
	time.Sleep(d) //nolint:forbidigo // virtual time
	return pawl.None{}, nil
}

func TestAChainMovesWhenItsActorIsIdleAgain(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		breakChain(w, "v1", meterRelease(panics))
		if err := pawl.Tell(w.Context(), theMeter, (*meter).Work, time.Minute); err != nil {
			w.Fatal(err)
		}
		w.Advance(time.Second)
		deploy(w, "v2", meterRelease(works))
		wantTicks(w, 3)
	})
}
