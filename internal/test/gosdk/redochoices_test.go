package gosdk

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

func TestRedoFollowsDeclarationsAndChoices(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		script, from, keep, repeat string
		undeclared                 bool
		asks, effects              string
	}{
		"declared steps": {
			script: "+vm *firewall =payout ~price ship", from: "ship", effects: "vm firewall payout price unvm vm firewall price ship",
		},
		"no declaration and no choice": {
			script: "+vm *firewall =payout ship", from: "ship", undeclared: true, asks: "firewall payout", effects: "vm firewall payout unvm",
		},
		"choices": {
			script: "+vm *firewall =payout ship", from: "ship", undeclared: true, keep: "pay*", repeat: "firewall", effects: "vm firewall payout unvm vm firewall ship",
		},
		"a choice against a declaration": {script: "+vm =mail ship", from: "ship", repeat: "mail", effects: "vm mail unvm vm mail ship"},
		"a named step that is kept":      {script: "=mail ship", from: "mail", asks: "mail", effects: "mail"},
		"a name of several kept steps":   {script: "=mail =mail ship", from: "mail", effects: "mail mail ship"},
		"a freed lock":                   {script: "*lock -unlock =mail ship", from: "ship", effects: "lock mail unlock lock ship unlock"},
		"a freed lock, without a step":   {script: "*lock -unlock =mail ship", effects: "lock mail unlock lock ship unlock"},
		"a freed lock that is undeclared": {
			script: "*lock -unlock ship", from: "ship", undeclared: true, asks: "lock", effects: "lock unlock",
		},
		"a freed lock that is chosen": {script: "*lock -unlock ship", undeclared: true, repeat: "lock", effects: "lock unlock lock ship unlock"},
		"a child that only mails":     {script: "+pay @=mail ship", from: "ship", effects: "pay mail unpay pay ship"},
		"a child that only reads":     {script: "+pay @~poll ship", from: "ship", effects: "pay poll unpay pay poll ship"},
		"a child that does both": {
			script: "+pay @=mail,*dns ship", from: "ship", asks: "@=mail,*dns", effects: "pay mail dns unpay",
		},
	} {
		t.Run(name, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				o := &outsideLog{declares: !c.undeclared, refusals: map[string]int{"ship": 1}}
				run := o.start(w, c.script)
				plan, err := w.Admin().PlanRedoWith(w.Context(), run.ID(), c.from, pawl.RedoChoices{Keep: strings.Fields(c.keep), Repeat: strings.Fields(c.repeat)})
				if wantNoError(w, err); openChoices(plan) != c.asks {
					w.Errorf("the plan asks for %q, want %q", openChoices(plan), c.asks)
				}
				if err := w.Admin().Redo(w.Context(), run.ID(), c.from, plan); (err != nil) != (c.asks != "") {
					w.Errorf("with the open choices %q the redo gives %v", c.asks, err)
				}
				if c.asks == "" {
					wantScriptDone(w)
				}
				o.want(w, c.effects, 0)
			})
		})
	}
}

func openChoices(plan *pawl.RedoPlan) string {
	var names []string
	for _, s := range plan.Steps {
		if s.Choose != "" {
			names = append(names, s.Choose)
		}
	}
	return strings.Join(names, " ")
}

func TestRedoRefusesAChoiceWithATypo(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		run := (&outsideLog{refusals: map[string]int{"ship": 1}}).start(w, "+pay payout ship")
		_, err := w.Admin().PlanRedoWith(w.Context(), run.ID(), "ship", pawl.RedoChoices{Keep: []string{"payuot"}})
		if err == nil || !strings.Contains(err.Error(), `no step "payuot"`) {
			w.Errorf("the plan gives %v", err)
		}
	})
}

func TestRedoAsksForAnOldAnswerAgain(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outsideLog{refusals: map[string]int{"ship": 1}}
		run := o.start(w, "+pay ?paid ship")
		wantNoError(w, pawl.Offer(w.Context(), scripted.Ref("a"), "paid", "first"))
		w.Advance(time.Minute)
		plan, err := w.Admin().PlanRedo(w.Context(), run.ID(), "ship")
		if wantNoError(w, err); openChoices(plan) != "paid" {
			w.Errorf("the plan asks for %q", openChoices(plan))
		}
		plan, err = w.Admin().PlanRedoWith(w.Context(), run.ID(), "ship", pawl.RedoChoices{Repeat: []string{"paid"}})
		wantNoError(w, errors.Join(err, w.Admin().Redo(w.Context(), run.ID(), "ship", plan)))
		w.Advance(time.Hour)
		o.want(w, "pay unpay pay", 0)
		wantNoError(w, pawl.Offer(w.Context(), scripted.Ref("a"), "paid", "second"))
		wantScriptDone(w)
		o.want(w, "pay unpay pay ship", 0)
	})
}

func TestRedoAsksAgainIfTheSubjectHasChanged(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		price := 120
		run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
			sum, err := pawl.Act(ctx, "price", func(context.Context) (int, error) { return price, nil }, pawl.ReadStep)
			if err != nil {
				return "", err
			}
			answer, err := pawl.Ask[string](ctx, "approve", sum).Wait(ctx)
			return fmt.Sprint(sum, answer), errors.Join(err, nap(ctx, 10))
		})
		offer(w, "approve", "first")
		w.Advance(day)
		price = 1200
		plan, err := w.Admin().PlanRedoWith(w.Context(), run.ID(), "price", pawl.RedoChoices{Keep: []string{"approve"}})
		wantNoError(w, errors.Join(err, w.Admin().Redo(w.Context(), run.ID(), "price", plan)))
		w.Advance(day)
		offer(w, "approve", "second")
		if wantResult(w, run, 11, "1200second"); len(parkedNow(w)) > 0 {
			w.Errorf("parked: %+v", parkedNow(w))
		}
	})
}

func TestRedoKeepsTheChildrenThatHaveSucceeded(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outsideLog{refusals: map[string]int{"ship": 1}}
		o.start(w, "")
		run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
			var children []*pawl.Question[string]
			for i, script := range []string{"a", "+b ship", "c", "d"} {
				children = append(children, pawl.Delegate(ctx, "order", scripted.Ref(fmt.Sprint(i)), scripted.Run, script))
				if err := pawl.Sleep(ctx, "pace", 0); err != nil {
					return "", err
				}
			}
			var failures []error
			for _, child := range children {
				_, err := child.Wait(ctx)
				failures = append(failures, err)
			}
			return "done", errors.Join(failures...)
		})
		w.Advance(time.Hour)
		o.change(func() { o.effects = nil })
		wantNoError(w, w.Admin().Redo(w.Context(), run.ID(), "ship", nil))
		wantResult(w, aFlow.Start(w.Context(), "a", 0), 1, "done")
		o.want(w, "b ship", 0)
	})
}

func TestRedoStaysBehindDropUndos(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outsideLog{}
		run := o.start(w, "+pay ship final +pay ship ?more")
		redoChoosing(w, run, "ship", "ship#2:repeat more:again", pawl.RedoChoices{Repeat: []string{"ship"}})
		o.want(w, "pay ship pay ship ship", 0)
		redoChoosing(w, run, "pay#1", "pay:repeat ship:repeat pay#2:undo ship#3:repeat more:again", pawl.RedoChoices{Repeat: []string{"pay#1", "ship"}})
	})
	pawltest.Run(t, func(w *pawltest.World) {
		run := new(outsideLog).start(w, "+pay final +pay final ?more")
		if err := w.Admin().Redo(w.Context(), run.ID(), "pay", nil); err == nil || !strings.Contains(err.Error(), `"pay#2"`) {
			w.Errorf("the redo of a final step gives %v", err)
		}
	})
}

func TestRedoOfARunThatHasSucceeded(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outsideLog{declares: true}
		run := o.start(w, "+vm +pay =payout")
		redo(w, run, "pay", "pay:undo payout:keeps_result")
		wantScriptDone(w)
		o.want(w, "vm pay payout unpay pay", 0)
		listed := 0
		for _, err := range w.Admin().Invocations(w.Context(), pawl.Query{Type: string(scripted)}) {
			wantNoError(w, err)
			listed++
		}
		if listed != 1 {
			w.Errorf("the run is listed %d times", listed)
		}
	})
}

func TestRedoOfARunThatHasMissedItsDeadline(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outsideLog{declares: true}
		run := o.start(w, "=mail *lock -unlock ?go ship", pawl.Within(time.Minute))
		redo(w, run, "", "lock:repeat go:again unlock:repeat")
		w.Advance(day)
		wantNoError(w, pawl.Offer(w.Context(), scripted.Ref("a"), "go", ""))
		wantScriptDone(w)
		o.want(w, "mail lock unlock lock ship unlock", 0)
	})
	pawltest.Run(t, func(w *pawltest.World) {
		run := new(outsideLog).start(w, "mail ?go", pawl.Within(day))
		wantNoError(w, w.Admin().Cancel(w.Context(), run.ID(), "enough"))
		w.Advance(2 * day)
		if err := w.Admin().Redo(w.Context(), run.ID(), "", nil); err == nil || !strings.Contains(err.Error(), "canceled") {
			w.Errorf("the redo of a canceled run gives %v", err)
		}
	})
}

func TestRedoHasANewClock(t *testing.T) {
	t.Parallel()
	for _, from := range []string{"first", "second"} {
		pawltest.Run(t, func(w *pawltest.World) {
			ages := map[string]time.Duration{}
			run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
				for _, name := range []string{"first", "second"} {
					if _, err := pawl.ActOn(ctx, name, func(_ context.Context, now time.Time) (pawl.None, error) {
						ages[name] = time.Since(now) //nolint:forbidigo // the clock of the test's world
						return pawl.None{}, nil
					}, pawl.Now(ctx), pawl.RepeatStep); err != nil {
						return "", err
					}
				}
				return "done", nap(ctx, 10)
			})
			w.Advance(day)
			wantNoError(w, w.Admin().Redo(w.Context(), run.ID(), from, nil))
			if wantResult(w, run, 11, "done"); ages[from] > time.Minute {
				w.Errorf("the step %s gets a time that is %v old", from, ages[from])
			}
		})
	}
}
