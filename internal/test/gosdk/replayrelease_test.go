package gosdk

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/codec/errcodec"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/pawltest"
)

// The tests of this file change the code under a run.

func wantParked(w *pawltest.World, run *pawl.Future[string], why string) {
	w.Helper()
	w.Advance(10 * day)
	if in, err := run.Status(w.Context()); err != nil || in.Status != pawl.StatusParked || !strings.Contains(in.Why+remediesIn(in.Err), why) {
		w.Errorf("the run is %s: %q, %v; want it parked: %q", in.Status, in.Why+remediesIn(in.Err), err, why)
	}
}

// remediesIn returns the advice that pawl runs show prints beside the error of a parked run.
func remediesIn(err error) (text string) {
	if e, ok := err.(*pawl.Error); ok && (e.Code == wording.CodeHint || e.Code == wording.CodeRemedy) { //nolint:errorlint // one level at a time
		return "\n" + e.Err.Error()
	}
	for _, cause := range errcodec.Unwrap(err) {
		text += remediesIn(cause)
	}
	return text
}

func resumeRun(w *pawltest.World, run *pawl.Future[string]) {
	w.Helper()
	if err := w.Admin().Resume(w.Context(), run.ID()); err != nil {
		w.Fatal(err)
	}
}

// acceptRelease lets a run meet changed code, which must park it, and resumes it with --accept new.
func acceptRelease(w *pawltest.World, run *pawl.Future[string]) {
	w.Helper()
	w.Advance(time.Minute)
	wantNoError(w, w.Admin().ResumeAccepting(w.Context(), run.ID(), pawl.AcceptNew))
	w.Advance(time.Minute)
}

// scriptedFlow returns a workflow with a step for each word. A number is added to the tally, and has an undo.
func scriptedFlow(o *outside, script *string) flowCode {
	return func(ctx context.Context, _ int) (_ string, err error) {
		for word := range strings.FieldsSeq(*script) {
			switch n, notNumber := strconv.Atoi(word); {
			case notNumber == nil:
				_, err = pawl.Call(ctx, aTally, (*tally).Add, n, pawl.Undo(aTally, (*tally).Add, -n))
			case word == "nap":
				err = nap(ctx, 1)
			case word == "fail":
				err = errors.New("a bug")
			case word == "panic":
				panic("a bug")
			case word == "cents":
				_, err = pawl.Act(ctx, "quote", func(context.Context) (struct{ Cents int }, error) { return struct{ Cents int }{500}, nil })
			case word == "amount":
				_, err = pawl.Act(ctx, "quote", func(context.Context) (struct{ Amount int }, error) { return struct{ Amount int }{500}, nil })
			case word != "patch" || pawl.Patched(ctx, "audit"):
				_, err = pawl.ActOn(ctx, "pay", o.pay, word)
			}
			if err != nil {
				return "", err
			}
		}
		return "done", nil
	}
}

func TestReplayAfterARelease(t *testing.T) {
	for name, c := range map[string]struct {
		old, next string
		parked    string // then the old code comes back, and the run is resumed
		sum       int
		paid      string
	}{
		"adds a call":            {old: "100 nap", next: "2 100 nap", parked: `got the new step "tally.Add"`, sum: 100},
		"swaps calls":            {old: "1 2 nap", next: "2 1 nap 4", sum: 7},
		"adds an action":         {old: "a nap b", next: "c a nap b", parked: "got a step of that name that no record fits", paid: "a b"},
		"adds a patch to a loop": {old: "a nap b nap", next: "patch a nap patch b nap", paid: "a patch b"},
		"has the order of a map": {old: "1 nap 2 nap", next: "2 nap 1 nap", parked: "has the input 2, and is recorded with the input 1", sum: 3},
		"changes an input":       {old: "a nap b", next: "c nap b", parked: `"pay" has the input "c"`, paid: "a b"},
		"removes a call":         {old: "1 nap 2", next: "nap 2", parked: "no longer reaches", sum: 3},
		"removes an action":      {old: "a nap 2", next: "nap 2", parked: "no longer reaches", sum: 2, paid: "a"},
		"renames a field":        {old: "1 cents nap", next: "1 amount nap", parked: `the field "Cents"`, sum: 1},
		"fails in the replay":    {old: "1 nap", next: "1 fail nap", parked: `before the sleep "nap"`, sum: 1},
		"panics":                 {old: "1 nap", next: "1 nap panic", parked: "a bug", sum: 1},
	} {
		t.Run(name, func(t *testing.T) {
			withDeaths(t, func(w *pawltest.World, o *outside) {
				script := c.old
				host := hostFlow(w, new(scriptedFlow(o, &script)))
				release := func(next string) {
					script = next
					host.Restart()
				}
				run := aFlow.Start(w.Context(), "a", 0)
				w.Advance(time.Hour)
				if release(c.next); c.parked != "" {
					wantParked(w, run, c.parked)
					release(c.old)
				}
				wantResult(w, aFlow.Attach(w.Context(), "a"), 3, "done")
				wantSum(w, c.sum)
				if o.want(w, strings.Fields(c.paid)...); len(w.Pending()) > 0 {
					w.Errorf("%+v is left", w.Pending())
				}
			})
		})
	}
}

// The limit parks the run, and the advice of its error repeats no step.
func TestRunAtTheLimitOfSteps(t *testing.T) {
	if testing.Short() {
		t.Skip("makes 10,000 steps")
	}
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		const rows = 10_005
		inserted, pages := 0, false
		run := startFlow(w, func(ctx context.Context, from int) (string, error) {
			_, err := pawl.Call(ctx, aTally, (*tally).Add, 1, pawl.Undo(aTally, (*tally).Add, -1))
			for row := from; row < rows && err == nil; row++ {
				if pages && row-from >= 1000 && pawl.Patched(ctx, "pages") {
					return pawl.TailSelf(ctx, aFlow.Run, row)
				}
				_, err = pawl.Act(ctx, "insert", func(context.Context) (int, error) { inserted++; return 0, nil })
			}
			return fmt.Sprint(inserted), err
		})
		wantParked(w, run, "under pawl.Patched")
		wantSum(w, 1)
		pages = true
		resumeRun(w, run)
		wantResult(w, run, 1, fmt.Sprint(rows))
	})
}

func TestDoubtOutlastsASuspension(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		released := false
		run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
			if released {
				_ = nap(ctx, 1)
			}
			_, err := pawl.Act(ctx, "charge", func(ctx context.Context) (int, error) {
				if !released {
					released = true
					<-ctx.Done()
				}
				return 0, pawl.Final(errors.New("declined"))
			})
			return fmt.Sprint(pawl.OutcomeUnknown(err)), nil
		})
		w.Advance(time.Second)
		w.Crash()
		wantResult(w, run, 2, "true")
	})
}
