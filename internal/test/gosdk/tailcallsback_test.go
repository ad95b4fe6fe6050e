package gosdk

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// The tests of this file go back over tail calls, started runs and labels.

// transferDesk debits, pays a fee and books, each in a step of its own. The booking is refused some times.
type transferDesk struct {
	o        *outside
	refusals *atomic.Int64
	debited  pawl.Value[int]
}

var aTransferDesk = pawl.Actor[*transferDesk]("desk")

func (d *transferDesk) Transfer(ctx context.Context, cents int) (string, error) {
	d.debited.Set(ctx, d.debited.Get(ctx)+cents)
	return pawl.TailSelf(ctx, (*transferDesk).Fee, cents)
}

func (d *transferDesk) Fee(ctx context.Context, cents int) (string, error) {
	if err := d.o.act(ctx, "fee"); err != nil {
		return "", err
	}
	return pawl.TailCall(ctx, pawl.Actor[*transferDesk]("bank"), (*transferDesk).Book, cents)
}

func (d *transferDesk) Book(ctx context.Context, cents int) (string, error) {
	return pawl.ActOn(ctx, "book", func(ctx context.Context, what string) (string, error) {
		if d.refusals.Add(-1) >= 0 {
			return "", pawl.Final(errors.New("closed"))
		}
		return d.o.pay(ctx, what)
	}, fmt.Sprint(cents))
}

func (d *transferDesk) Debited(ctx context.Context, _ pawl.None) (int, error) {
	return d.debited.Get(ctx), nil
}

func TestAFailedCallGoesOnAtItsLastLink(t *testing.T) {
	for _, retries := range []bool{true, false} {
		pawltest.Run(t, func(w *pawltest.World) {
			o, refusals := &outside{}, new(atomic.Int64)
			refusals.Store(2)
			w.Host(func(app *pawl.App) {
				pawl.RegisterFunc(app, func(string) *transferDesk { return &transferDesk{o: o, refusals: refusals} })
				pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, cents int) (string, error) {
					booked, err := pawl.Call(ctx, aTransferDesk, (*transferDesk).Transfer, cents)
					if retries {
						err = pawl.Retry(err)
					}
					return booked, err
				})
			})
			run := aFlow.Start(w.Context(), "a", 100)
			for i := 0; i < 2 && !retries; i++ {
				wantEnd(w, run, pawl.StatusFailed)
				w.Crash()
				wantNoError(w, redoWith(w, run, "", pawl.RedoChoices{}))
			}
			wantResult(w, aFlow.Attach(w.Context(), "a"), 1, "100")
			if debited, err := pawl.Call(w.Context(), aTransferDesk, (*transferDesk).Debited, pawl.None{}); debited != 100 || err != nil {
				w.Errorf("%d are debited for 100: %v", debited, err)
			}
			o.want(w, "fee", "100")
			wantReports(w)
		})
	}
}

func TestARedoOverTheTailCallsOfAChild(t *testing.T) {
	for name, c := range map[string]struct {
		choices       pawl.RedoChoices
		plan, effects string
	}{
		"the plan asks": {plan: "database:was_undone child:asks?", effects: "db 1 2 -db"},
		"repeat":        {choices: pawl.RedoChoices{Repeat: []string{"child"}}, plan: "database:was_undone child:repeat", effects: "db 1 2 -db db 1 2 3 4"},
		"keep":          {choices: pawl.RedoChoices{Keep: []string{"child"}}, plan: "database:was_undone child:goes_on", effects: "db 1 2 -db db 3 4"},
	} {
		t.Run(name, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				o, mended := &outside{}, new(atomic.Bool)
				w.Host(func(app *pawl.App) {
					pawl.RegisterFunc(app, func(string) *clerk { return &clerk{o} })
					pawl.RegisterWorkflow(app, aChild, func(ctx context.Context, part int) (string, error) {
						if part == 3 && !mended.Load() {
							return "", pawl.Final(errors.New("the disk is full"))
						}
						if _, err := pawl.ActOn(ctx, "copy", o.pay, fmt.Sprint(part)); err != nil || part == 4 {
							return "copied", err
						}
						return pawl.TailSelf(ctx, aChild.Run, part+1)
					})
					pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, _ int) (string, error) {
						if err := askOrPay(ctx, o, "database", "db", "-db"); err != nil {
							return "", err
						}
						return pawl.Delegate(ctx, "child", aChild.Ref("c"), aChild.Run, 1).Wait(ctx)
					})
				})
				run := aFlow.Start(w.Context(), "a", 0)
				w.Advance(time.Hour)
				mended.Store(true)
				plan, err := w.Admin().PlanRedoWith(w.Context(), run.ID(), "", c.choices)
				if wantNoError(w, err); fatesOf(plan) != c.plan {
					w.Errorf("the plan is %q, want %q", fatesOf(plan), c.plan)
				}
				asks := strings.HasSuffix(c.plan, "?")
				if err := w.Admin().Redo(w.Context(), run.ID(), "", plan); (err != nil) != asks {
					w.Errorf("the redo gives %v", err)
				}
				if w.Advance(time.Hour); !asks {
					wantResult(w, aFlow.Attach(w.Context(), "a"), 1, "copied")
				}
				if o.want(w, strings.Fields(c.effects)...); len(parkedNow(w)) > 0 {
					w.Errorf("the reports are %v", parkedNow(w))
				}
			})
		})
	}
}

// fatesOf returns the steps of a plan, with a question mark for each that needs a choice.
func fatesOf(plan *pawl.RedoPlan) string {
	var fates []string
	for _, s := range plan.Steps {
		if fates = append(fates, s.Name+":"+string(s.Fate)); s.Choose != "" {
			fates[len(fates)-1] += "?"
		}
	}
	return strings.Join(fates, " ")
}

func TestARedoDoesNotRepeatTheStartOfARunWithoutSteps(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		w.Host(func(app *pawl.App) {
			pawl.RegisterWorkflow(app, aChild, func(context.Context, int) (string, error) { return "", nil })
			pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, _ int) (string, error) { return "", aChild.Start(ctx, "c/1", 0).Err() })
		})
		run, start := aFlow.Start(w.Context(), "a", 0), string(aChild)+"/c/1.@workflow"
		w.Advance(time.Hour)
		_, err := w.Admin().PlanRedoWith(w.Context(), run.ID(), start, pawl.RedoChoices{Repeat: []string{start}})
		if err == nil || !strings.Contains(err.Error(), "its id would find the run") {
			w.Errorf("a plan that repeats the start gives %v", err)
		}
	})
}

func TestARedoOverAStartAndALabel(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o, mended := &outside{}, new(atomic.Bool)
		w.Host(func(app *pawl.App) {
			pawl.RegisterWorkflow(app, aChild, func(ctx context.Context, _ int) (string, error) { return "", o.act(ctx, "ship") })
			pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, _ int) (string, error) {
				_ = pawl.SetLabel(ctx, "customer", "ann")
				paid, _ := pawl.Act(ctx, "paid", func(context.Context) (bool, error) { return mended.Load(), nil }, pawl.ReadStep)
				if !paid {
					_ = pawl.SetLabel(ctx, "refunded", "yes")
				}
				return "done", aChild.Start(ctx, "c", 0).Err()
			})
		})
		run := aFlow.Start(w.Context(), "a", 0)
		w.Advance(time.Hour)
		mended.Store(true)
		_, err := w.Admin().PlanRedoWith(w.Context(), run.ID(), "paid", pawl.RedoChoices{Repeat: []string{"*.@workflow"}})
		if err == nil || !strings.Contains(err.Error(), "its id would find the run") {
			w.Errorf("a plan that repeats the start gives %v", err)
		}
		redo(w, run, "paid", "paid:repeat "+string(aChild)+"/c.@workflow:keeps_result")
		o.want(w, "ship")
		if in, _ := run.Status(w.Context()); in.Status != pawl.StatusDone || fmt.Sprint(in.Labels) != "map[customer:ann]" {
			w.Errorf("the run is %s, with the labels %v", in.Status, in.Labels)
		}
	})
}

func TestAServedEventIsNotReportedAsUnusedAfterARedo(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
			if err := pawl.Sleep(ctx, "open", time.Hour); err != nil {
				return "", err
			}
			if _, err := pawl.Receive[string](ctx, "order"); err != nil {
				return "", err
			}
			_ = o.act(ctx, "serve", pawl.KeepStep)
			return "", pawl.Sleep(ctx, "close", day)
		})
		wantNoError(w, pawl.Offer(w.Context(), aFlow.Ref("a"), "order", "tea"))
		w.Advance(2 * time.Hour)
		redo(w, run, "open", "open:again order:keeps_answer serve:keeps_result close:again")
		wantNoError(w, run.Cancel(w.Context(), "enough"))
		w.Advance(time.Hour)
		if reports := parkedNow(w); len(reports) != 1 || !strings.Contains(fmt.Sprint(reports[0].Err), `"serve" took effect`) {
			w.Errorf("the reports are %+v, want only that of the action", reports)
		}
	})
}
