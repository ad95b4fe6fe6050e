package gosdk

import (
	"context"
	"errors"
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
				o := &outsideLog{edition: 2, refusals: map[string]int{"book": 2}}
				hostCheckout(w, o)
				w.Host(func(app *pawl.App) {
					pawl.Edition(app, 2)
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

// The child fails since its call is parked. An operator resumes that call, and then the parent.
func TestARenewedChildGetsTheResultOfItsResumedCall(t *testing.T) {
	t.Parallel()
	inBothEditions(t, func(w *pawltest.World, edition int) {
		o := &outsideLog{edition: edition, bug: true}
		hostCheckout(w, o)
		w.Host(func(app *pawl.App) {
			pawl.Edition(app, edition)
			pawl.RegisterWorkflow(app, scripted, func(ctx context.Context, script string) (string, error) {
				if script != "" {
					if result, err := checkOut(ctx, script); err == nil {
						return result, nil
					}
					return "", errors.New("no checkout")
				}
				result, err := pawl.Delegate(ctx, "child", scripted.Ref("child"), scripted.Run, "bug tell").Wait(ctx)
				if err != nil {
					panic("the child has failed")
				}
				return result, nil
			}, pawl.Checked())
		})
		run := scripted.Start(w.Context(), "a", "")
		wantParkedFor(w, run, "the child has failed")
		o.change(func() { o.bug = false })
		for _, in := range parkedNow(w) {
			if in.Method == "Checkout" {
				wantNoError(w, w.Admin().Resume(w.Context(), in.ID))
			}
		}
		wantDebited(w, 1)
		if resumeRun(w, run); edition == 2 { // the first resume renews no refusal
			wantParkedFor(w, run, "the next resume also repeats the steps that failed with declared errors")
			resumeRun(w, run)
		}
		wantScriptDone(w)
		wantDebited(w, 1)
		wantReports(w)
	})
}
