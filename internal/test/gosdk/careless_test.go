package gosdk

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/pawltest"
)

// The tests of this file deploy releases that would reuse an approval or repeat an effect.

// supportLoop returns a release whose loop asks its model again if it does not know the tool. Turns has the name of each round.
func supportLoop(o *outside, tool, sum string, turns ...string) func(*pawl.App) {
	type toolCall struct{ Tool, Sum string }
	model := func(ctx context.Context, _ int) (toolCall, error) {
		_, err := o.pay(ctx, "model")
		return toolCall{tool, sum}, err
	}
	return withCode(func(ctx context.Context, _ int) (string, error) {
		for turn, name := range turns {
			if call, err := pawl.ActOn(ctx, name, model, turn); err != nil || call.Tool == "" {
				return "", err
			} else if call.Tool == tool {
				return releasedFlow(o, "?approval pay:"+call.Sum)(ctx, 0)
			}
		}
		return "", nil
	})
}

func TestAnApprovalDoesNotGoToAFurtherRound(t *testing.T) {
	for _, turns := range [][]string{{"model", "model", "model"}, {"model 1", "model 2", "model 3"}} {
		pawltest.Run(t, func(w *pawltest.World) {
			o := &outside{}
			v1 := supportLoop(o, "refund", "120", turns...)
			run, verdict := replace(w, v1, supportLoop(o, "pay_back", "1200", turns...))
			if offerTo(w, "a", "approval"); verdict.Forecast != "parks" {
				w.Errorf("the rehearsal has said %+v", verdict)
			}
			wantParked(w, run, `the wait for the event "approval"`)
			deploy(w, "v1", v1)
			wantResult(w, aFlow.Attach(w.Context(), "a"), 1, "done")
			o.want(w, "model", "120")
		})
	}
}

func TestAnAcceptedRoundDoesNotGetTheOldApproval(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		run, _ := replace(w, supportLoop(o, "refund", "120", "model", "model", "model"), supportLoop(o, "pay_back", "1200", "model", "model", "model"))
		offerTo(w, "a", "approval")
		wantParked(w, run, `the wait for the event "approval"`)
		wantNoError(w, w.Admin().ResumeAccepting(w.Context(), run.ID(), pawl.AcceptNew))
		w.Advance(day)
		o.want(w, "model", "model")
	})
}

// The accepted round ends the loop with another sum, and comes to the approval of the old one.
func TestAnApprovalDoesNotGoToTheLastRound(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		run, _ := replace(w, supportLoop(o, "refund", "120", "model", "model"), supportLoop(o, "pay_back", "1200", "model", "model"))
		offerTo(w, "a", "approval")
		wantParked(w, run, `the wait for the event "approval"`)
		wantNoError(w, w.Admin().ResumeAccepting(w.Context(), run.ID(), pawl.AcceptNew))
		wantParked(w, run, `--repeat for "approval" to wait for a new event`)
		wantNoError(w, redoWith(w, run, "", pawl.RedoChoices{Repeat: []string{"approval"}}))
		o.want(w, "model", "model")
		offerTo(w, "a", "approval")
		o.want(w, "model", "model", "1200")
	})
}

func TestTheAdviceForCodeThatIsNotDeterministic(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o, clock := &outside{}, atomic.Int32{}
		v1 := deploy(w, "v1", withCode(func(ctx context.Context, _ int) (string, error) {
			return releasedFlow(o, fmt.Sprintf("a:%d ?go sleep:a", clock.Add(1)))(ctx, 0)
		}))
		run := aFlow.Start(w.Context(), "a", 0)
		w.Advance(time.Hour)
		offerTo(w, "a", "go")
		wantParked(w, run, "the code is not deterministic, or changed without a new version")
		wantParked(w, run, "and then resume the run with --accept recorded")
		v1.Drain()
		deploy(w, "v2", releaseOf(o, "a:now ?go sleep:a"))
		wantParked(w, run, "If the recorded input contains the machine's time")
		wantNoError(w, w.Admin().ResumeAccepting(w.Context(), run.ID(), pawl.AcceptRecorded))
		wantResult(w, aFlow.Attach(w.Context(), "a"), 2, "done")
		o.want(w, "1")
	})
}

// The release that differs has come to a corrected undo first.
func TestAReplayThatDiffersKeepsTheUndos(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		run, _ := replace(w, releaseOf(o, "a:x/-x ?go:1"), releaseOf(o, "a:x/-y ask:other ?go:2"))
		offerTo(w, "a", "go")
		wantParked(w, run, "nondeterministic replay")
		wantNoError(w, w.Admin().Skip(w.Context(), run.ID()))
		w.Advance(time.Hour)
		o.want(w, "x", "-x")
	})
}

// The release that differs has come to a renewed action with another input.
func TestAReplayThatDiffersKeepsTheInputs(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o, declines := &outside{}, atomic.Bool{}
		declines.Store(true)
		charging := func(before, sum string) func(*pawl.App) {
			return withCode(func(ctx context.Context, _ int) (string, error) {
				_, _ = releasedFlow(o, before)(ctx, 0)
				paid, err := pawl.ActOn(ctx, "charge", func(ctx context.Context, sum string) (string, error) {
					if declines.Swap(false) {
						return "", pawl.Final(errors.New("declined"))
					}
					return o.pay(ctx, sum)
				}, sum)
				if err != nil {
					return "", pawl.RetryAfter(err, day)
				}
				return paid, nil
			})
		}
		run, _ := replace(w, charging("a:x", "120"), charging("", "1200"))
		wantParked(w, run, "nondeterministic replay")
		deploy(w, "v1", charging("a:x", "120"))
		wantResult(w, aFlow.Attach(w.Context(), "a"), 1, "120")
	})
}

// The workflow describes its input as a typed object, as the SDKs do whose types have defaults.
func TestAnOlderReleaseErasesNoField(t *testing.T) {
	type bill = map[string]string
	const refund pawl.UndoFunc[bill, string] = "refund"
	for _, ending := range []string{"goes on under v3", "is canceled under v2"} {
		pawltest.Run(t, func(w *pawltest.World) {
			o := &outside{}
			billing := func(b bill) func(*pawl.App) {
				return func(app *pawl.App) {
					withCode(func(ctx context.Context, _ int) (string, error) {
						dispatch.From(ctx).Run().Describe([]byte(`{"": true}`))
						_, _ = pawl.ActOn(ctx, "charge", func(context.Context, bill) (string, error) { return "", nil }, b, refund.Undo())
						return releasedFlow(o, "?first ?second")(ctx, 0)
					})(app)
					pawl.RegisterUndo(app, refund, func(ctx context.Context, b bill, _ string, _ *string) error {
						_, err := o.pay(ctx, b["sum"]+b["currency"])
						return err
					})
				}
			}
			v2 := deploy(w, "v2", billing(bill{"sum": "5"}))
			v2.Drain()
			v3 := deploy(w, "v3", billing(bill{"sum": "5", "currency": "JPY"}))
			run := aFlow.Start(w.Context(), "a", 0)
			w.Advance(time.Hour)
			v3.Drain()
			v2.Restart()
			if offerTo(w, "a", "first"); ending == "is canceled under v2" {
				wantNoError(w, w.Admin().Cancel(w.Context(), run.ID(), ""))
				w.Advance(time.Hour)
				o.want(w, "5JPY")
				return
			}
			v2.Drain()
			v3.Restart()
			offerTo(w, "a", "second")
			wantResult(w, run, 1, "done")
		})
	}
}
