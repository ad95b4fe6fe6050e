package gosdk

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// In these tests a release adds a step at a point that the run has passed, and an operator accepts that.

// A release adds a discount before a recorded payment. The code continues after its refusal, and later asks for a retry.
func TestARefusalOfAnAddedStepIsFinalOnceTheRunHasGoneOn(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outsideLog{refusals: map[string]int{"discount": 1, "ship": 1}}
		w.Host(func(app *pawl.App) {
			pawl.RegisterWorkflow(app, scripted, func(ctx context.Context, _ string) (_ string, err error) {
				var released bool
				if o.change(func() { released = o.bug }); released {
					_, _ = pawl.ActOn(ctx, "discount", o.request, "discount") // the order continues without it
				}
				if _, err = pawl.ActOn(ctx, "pay", o.request, "pay"); err == nil {
					_, err = pawl.Receive[string](ctx, "packed")
				}
				if err == nil {
					_, err = pawl.ActOn(ctx, "ship", o.request, "ship")
				}
				return "done", pawl.Retry(err)
			})
		})
		run := scripted.Start(w.Context(), "a", "")
		w.Advance(time.Hour)
		o.change(func() { o.bug = true })
		wantNoError(w, pawl.Offer(w.Context(), scripted.Ref("a"), "packed", ""))
		acceptRelease(w, run)
		wantScriptDone(w)
		o.want(w, "pay ship", 0)
	})
}

// The process dies at each step between the refusal of an added step and the retry.
func TestARefusalOfAnAddedStepIsNotFinalBehindItsCleanUp(t *testing.T) {
	t.Parallel()
	pawltest.Explore(t, func(w *pawltest.World) {
		o := &outsideLog{declares: true, refusals: map[string]int{"audit": 1}}
		script := "retry *lock -unlock pay ?paid ship"
		host := w.Host(func(app *pawl.App) {
			pawl.RegisterWorkflow(app, scripted, func(ctx context.Context, _ string) (string, error) { return o.play(ctx, script) })
		})
		run := scripted.Start(w.Context(), "a", "")
		w.Advance(time.Hour)
		script = "retry *lock -unlock audit pay ?paid ship"
		host.Restart()
		wantNoError(w, pawl.Offer(w.Context(), scripted.Ref("a"), "paid", "", pawl.Key("paid")))
		acceptRelease(w, run)
		if !slices.Contains(o.effects, "audit") { // the clean-up after the refusal is a new step too
			acceptRelease(w, run)
		}
		wantNoError(w, redoWith(w, run, "", pawl.RedoChoices{Keep: []string{"paid"}}))
		if slices.Index(o.effects, "unlock") == len(o.effects)-1 { // the crash has lost the refusal
			o.want(w, "lock pay audit ship unlock", 0)
		} else {
			o.want(w, "lock pay unlock lock audit ship unlock", 0)
		}
	}, pawltest.Failures(1))
}

// A roll-back comes between the refusal of an added step and the retry, and the older release takes the run a step further.
func TestARefusalOfAnAddedStepIsNotFinalBehindCodeThatLacksTheStep(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outsideLog{refusals: map[string]int{"audit": 1}}
		script, pause := "pay ?paid mail ?packed ship", day
		w.Host(func(app *pawl.App) {
			pawl.RegisterWorkflow(app, scripted, func(ctx context.Context, _ string) (string, error) {
				done, err := o.play(ctx, script)
				if err != nil && pause > 0 {
					_ = pawl.Sleep(ctx, "pause", pause) // the roll-back meets the run here
				}
				return done, pawl.Retry(err)
			})
		})
		run := scripted.Start(w.Context(), "a", "")
		w.Advance(time.Hour)
		script = "audit " + script
		wantNoError(w, pawl.Offer(w.Context(), scripted.Ref("a"), "paid", ""))
		acceptRelease(w, run)
		w.Advance(time.Hour)
		script, pause = strings.TrimPrefix(script, "audit "), 0
		w.Advance(day)
		acceptRelease(w, run)
		o.want(w, "pay mail", 0)
		script = "audit " + script
		wantNoError(w, pawl.Offer(w.Context(), scripted.Ref("a"), "packed", ""))
		w.Advance(time.Minute)
		wantNoError(w, redoWith(w, run, "", pawl.RedoChoices{Keep: []string{"paid"}})) // that event is older than the result of the added step
		w.Advance(time.Hour)
		o.want(w, "pay mail audit ship", 0)
	})
}

// A release adds a fee, which is refused, and a roll-back takes the run a step further. Then a charge with another input comes.
func TestARefusalOfAnAddedStepGoesToNoOtherInput(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ laterFee, want string }{
		"a later step with its name": {"", "pay mail rest"},
		"the corrected step":         {"small-fee", "pay mail small-fee rest"},
	} {
		t.Run(name, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				o, fee := &outsideLog{refusals: map[string]int{"fee": 1}}, ""
				w.Host(func(app *pawl.App) {
					pawl.RegisterWorkflow(app, scripted, func(ctx context.Context, _ string) (string, error) {
						if fee != "" {
							if _, err := pawl.ActOn(ctx, "charge", o.request, fee); err != nil {
								_ = pawl.Sleep(ctx, "pause", day) // the roll-back meets the run here
							}
						}
						_, err := o.play(ctx, "pay ?paid mail ?packed")
						if err == nil {
							_, err = pawl.ActOn(ctx, "charge", o.request, "rest")
						}
						return "done", err
					})
				})
				run := scripted.Start(w.Context(), "a", "")
				w.Advance(time.Hour)
				fee = "fee"
				wantNoError(w, pawl.Offer(w.Context(), scripted.Ref("a"), "paid", ""))
				acceptRelease(w, run)
				w.Advance(time.Hour)
				fee = ""
				w.Advance(day)
				acceptRelease(w, run)
				o.want(w, "pay mail", 0)
				fee = c.laterFee
				wantNoError(w, pawl.Offer(w.Context(), scripted.Ref("a"), "packed", ""))
				if fee != "" {
					w.Advance(time.Minute)
					wantNoError(w, redoWith(w, run, "", pawl.RedoChoices{Keep: []string{"paid"}})) // that event is older than the result of the added step
				}
				w.Advance(2 * day)
				o.want(w, c.want, 0)
			})
		})
	}
}

// The refused window makes the run go back. The repeated door is then refused once, and its next attempt must not take the window's record.
func TestTheNextAttemptOfARepeatedStepTakesNoLaterRecord(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outsideLog{declares: true, refusals: map[string]int{"window": 1}}
		w.Host(func(app *pawl.App) {
			pawl.RegisterWorkflow(app, scripted, func(ctx context.Context, _ string) (string, error) {
				lock := func(what string) error {
					_, err := pawl.ActOn(ctx, "lock", o.request, what, pawl.RepeatStep)
					return err
				}
				err := lock("door")
				if err != nil {
					err = lock("door")
				}
				if err == nil {
					_, err = o.play(ctx, "=mail")
				}
				if err == nil {
					err = lock("window")
				}
				if err != nil {
					_, _ = o.play(ctx, "-unlock")
				}
				return "done", pawl.RetryAfter(err, day)
			})
		})
		scripted.Start(w.Context(), "a", "")
		w.Advance(time.Hour)
		o.change(func() { o.refusals["door"] = 1 })
		w.Advance(2 * day)
		o.want(w, "door mail unlock door window", 0)
	})
}
