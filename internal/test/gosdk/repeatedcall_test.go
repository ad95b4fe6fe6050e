package gosdk

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

func wantDebited(w *pawltest.World, want int) {
	w.Helper()
	w.Advance(time.Hour)
	if debited, err := pawl.Call(w.Context(), theWallet, (*debitedWallet).Total, pawl.None{}); err != nil || debited != want {
		w.Errorf("%d is debited (%v), want %d", debited, err, want)
	}
}

func TestARepeatedMethodStopsBeforeAnUndeclaredCall(t *testing.T) {
	t.Parallel()
	for script, isMended := range map[string]bool{"?debit unready": true, "+vm ?debit book": true, "more book": false} {
		t.Run(script, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				o := &outsideLog{refusals: map[string]int{"book": 2}}
				hostCheckout(w, o)
				w.Host(func(app *pawl.App) {
					pawl.RegisterWorkflow(app, scripted, func(ctx context.Context, script string) (string, error) {
						call := pawl.Go(ctx, pawl.Actor[*checkoutDesk]("c"), (*checkoutDesk).Checkout, script)
						_, _ = o.play(ctx, "mail") // it is recorded behind the call, and has not followed its error
						result, err := call.Wait(ctx)
						if err != nil {
							return "", pawl.Retry(err)
						}
						return result, nil
					})
				})
				run := scripted.Start(w.Context(), "a", script)
				for _, declares := range []bool{false, true} { // a resume alone answers nothing
					wantDebited(w, 1)
					wantParkedFor(w, run, "RepeatStep")
					o.change(func() { o.declares = declares })
					resumeRun(w, run)
				}
				if wantDebited(w, 1); isMended {
					wantScriptDone(w)
				}
			})
		})
	}
}

// resumeCallOfChild lets a child fail since its call with a script is parked, and resumes that call.
func resumeCallOfChild(w *pawltest.World, script string) *pawl.Future[string] {
	o := &outsideLog{bug: true}
	hostCheckout(w, o)
	w.Host(func(app *pawl.App) {
		pawl.RegisterWorkflow(app, scripted, func(ctx context.Context, own string) (string, error) {
			if own != "" {
				if result, err := checkOut(ctx, own); err == nil {
					return result, nil
				}
				return "", pawl.Final(errors.New("no checkout"))
			}
			return pawl.Delegate(ctx, "child", scripted.Ref("child"), scripted.Run, script).Wait(ctx)
		})
	})
	run := scripted.Start(w.Context(), "a", "")
	wantEnd(w, run, pawl.StatusFailed)
	o.change(func() { o.bug = false })
	for _, in := range parkedNow(w) {
		if in.Method == "Checkout" {
			wantNoError(w, w.Admin().Resume(w.Context(), in.ID))
		}
	}
	return run
}

func TestARenewedChildGetsTheResultOfItsResumedCall(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		run := resumeCallOfChild(w, "bug tell")
		wantDebited(w, 1)
		wantNoError(w, redoWith(w, run, "", pawl.RedoChoices{}))
		wantScriptDone(w)
		wantDebited(w, 1)
		wantReports(w)
	})
}

// An hour later only the journal has the call's outcome, and its chunks are gone. So the result counts as no longer kept.
func TestARenewedChildGetsNoResultWithoutItsChunks(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		run := resumeCallOfChild(w, "bug tell document")
		wantDebited(w, 1)
		for _, keep := range [][]string{nil, {"checkoutDesk.Checkout"}} {
			if err := redoWith(w, run, "", pawl.RedoChoices{Keep: keep}); err == nil || !strings.Contains(err.Error(), "--repeat") {
				w.Errorf("a redo that keeps %q does not ask about the call: %v", keep, err)
			}
		}
		wantDebited(w, 1)
	})
}
