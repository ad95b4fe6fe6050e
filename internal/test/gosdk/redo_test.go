package gosdk

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// webShop is the outside of an order, and the release that runs it.
type webShop struct {
	mu       sync.Mutex
	standing map[string]string // the effects by their keys
	bug      string
	policy   pawl.Backoff
}

type webShopTill struct{ shop *webShop }

// Refund goes by the effect and not by its key, so it would also take back a newer charge.
func (t *webShopTill) Refund(_ context.Context, effect string) (pawl.None, error) {
	s := t.shop
	if s.has("no refunds") {
		return pawl.None{}, errors.New("the till is closed")
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.standing, func(_, x string) bool { return x == effect })
	return pawl.None{}, nil
}

func (s *webShop) has(bug string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.bug == bug
}

func (s *webShop) release(bug string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.bug = bug
}

func (s *webShop) do(ctx context.Context, effect string) (string, error) {
	if s.has("refuses " + effect) {
		return "", pawl.Final(errors.New("refused"))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch s.standing[pawl.StepID(ctx)] = effect; s.bug {
	case "panics after " + effect:
		panic("on purpose")
	case "loses " + effect:
		return "", pawl.Retry(errors.New("no answer"))
	case "garbles " + effect:
		return "garbage", nil
	}
	return effect, nil
}

func refundOf(effect string) pawl.ActOption {
	return pawl.Undo(pawl.Actor[*webShopTill]("t"), (*webShopTill).Refund, effect)
}

// steps runs a script: "+x" is an action with an undo, "?x" a question, and "child" the run b with the script of a parcel.
func (s *webShop) steps(ctx context.Context, script string) (string, error) {
	var results []string
	for step := range strings.FieldsSeq(script) {
		var result string
		var err error
		switch name := step[1:]; {
		case step[0] == '+':
			result, err = pawl.ActOn(ctx, name, s.do, name, refundOf(name), s.policy)
		case step[0] == '?':
			result, err = pawl.Receive[string](ctx, name)
		case step == "nap":
			result, err = step, nap(ctx, 2)
		case step == "child":
			result, err = pawl.Delegate(ctx, step, aFlow.Ref("b"), aFlow.Run, 1).Wait(ctx)
		case step == "check" && slices.Contains(results, "garbage"):
			err = pawl.Final(errors.New("garbage"))
		case step == "check":
			continue
		default:
			result, err = pawl.ActOn(ctx, step, s.do, step, s.policy)
		}
		if results = append(results, result); err != nil {
			return "", err
		}
	}
	return strings.Join(results, " "), nil
}

func (s *webShop) open(w *pawltest.World, script *string, opts ...pawl.TypeOption) *pawl.Future[string] {
	s.standing = map[string]string{}
	w.Host(func(app *pawl.App) { pawl.RegisterFunc(app, func(string) *webShopTill { return &webShopTill{s} }) })
	run := startFlow(w, func(ctx context.Context, child int) (string, error) {
		return s.steps(ctx, []string{*script, "box +label check"}[child])
	}, opts...)
	w.Advance(time.Minute)
	return run
}

func (s *webShop) want(w *pawltest.World, effects string) {
	w.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	if got := strings.Join(slices.Sorted(maps.Values(s.standing)), " "); got != effects {
		w.Errorf("these effects stand: %q, want %q", got, effects)
	}
}

func planText(p *pawl.RedoPlan) string {
	var parts []string
	for _, s := range p.Steps {
		parts = append(parts, fmt.Sprint(s.Name, ":", s.Fate))
	}
	for i := range p.Children {
		parts = append(parts, "("+planText(&p.Children[i])+")")
	}
	return strings.Join(parts, " ")
}

func redo(w *pawltest.World, run *pawl.Future[string], from, want string) *pawl.RedoPlan {
	w.Helper()
	return redoChoosing(w, run, from, want, pawl.RedoChoices{})
}

func redoChoosing(w *pawltest.World, run *pawl.Future[string], from, want string, choices pawl.RedoChoices) *pawl.RedoPlan {
	w.Helper()
	plan, err := w.Admin().PlanRedoWith(w.Context(), run.ID(), from, choices)
	if wantNoError(w, err); planText(plan) != want {
		w.Errorf("the plan is %q, want %q", planText(plan), want)
	}
	wantNoError(w, w.Admin().Redo(w.Context(), run.ID(), from, plan))
	w.Advance(time.Minute)
	return plan
}

func TestRedo(t *testing.T) {
	for name, c := range map[string]struct {
		script, bug, from, plan, effects string
		keep, repeat                     string
	}{
		"a refusal":                  {script: "pack ship", bug: "refuses ship", from: "ship", plan: "ship:again", effects: "pack ship"},
		"no step is named":           {script: "pack ship", bug: "refuses ship", plan: "ship:again", effects: "pack ship"},
		"a refunded charge":          {script: "pack +pay ship", bug: "refuses ship", from: "ship", plan: "pay:was_undone ship:again", effects: "pack pay ship"},
		"a panic that parks":         {script: "+pay ship", bug: "panics after ship", from: "ship", plan: "ship:same_key", effects: "pay ship"},
		"an action that retries":     {script: "+pay ship", bug: "loses ship", from: "pay", plan: "pay:undo ship:same_key", effects: "pay ship"},
		"a wrong result":             {script: "+pay +ship nap", bug: "garbles ship", from: "ship", plan: "ship:undo nap:again", effects: "pay ship"},
		"an effect without undo":     {script: "mail nap", bug: "garbles mail", from: "mail", repeat: "mail", plan: "mail:repeat nap:again", effects: "mail mail"},
		"an answer":                  {script: "+pay ?ok ship", bug: "refuses ship", from: "ship", keep: "ok", plan: "pay:was_undone ok:keeps_answer ship:again", effects: "pay ship"},
		"an event after the failure": {script: "+pay ship ?ok", bug: "refuses ship", from: "ship", plan: "pay:was_undone ship:again", effects: "pay ship"},
		"a child that has failed": {
			script: "pack child", bug: "garbles label", from: "label", plan: "child:goes_on (label:was_undone)", effects: "box label pack",
		},
		"a child that is parked": {script: "+pay child", bug: "panics after label", plan: "(label:same_key)", effects: "box label pay"},
		"a child that has succeeded": {
			script: "child nap", from: "child", repeat: "child", plan: "child:repeat nap:again", effects: "box box label label",
		},
	} {
		for _, suspendAfter := range []string{"0", "1000h"} {
			t.Run(name+"/"+suspendAfter, func(t *testing.T) {
				t.Setenv("PAWL_SUSPEND_AFTER", suspendAfter)
				pawltest.Run(t, func(w *pawltest.World) {
					s := &webShop{bug: c.bug}
					if strings.HasPrefix(c.bug, "panics") {
						s.policy.Attempts = 1
					}
					run := s.open(w, &c.script)
					if strings.Contains(c.script, "?ok") {
						offer(w, "ok", "ok")
					}
					w.Advance(time.Hour)
					s.release("")
					redoChoosing(w, run, c.from, c.plan, pawl.RedoChoices{Keep: strings.Fields(c.keep), Repeat: strings.Fields(c.repeat)})
					wantResult(w, aFlow.Start(w.Context(), "a", 0), 3, strings.NewReplacer("+", "", "?", "", "child", "box label").Replace(c.script))
					s.want(w, c.effects)
					if parked := parkedNow(w); len(parked) > 0 {
						w.Errorf("parked: %+v", parked)
					}
				})
			})
		}
	}
}

func parkedNow(w *pawltest.World) (list []pawl.Invocation) {
	for in, err := range w.Admin().Invocations(w.Context(), pawl.Query{Status: pawl.StatusParked}) {
		wantNoError(w, err)
		list = append(list, in)
	}
	return list
}

func TestRedoWaitsForItsUndos(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		s := &webShop{bug: "no refunds"}
		run := s.open(w, new("+pay nap"))
		redo(w, run, "pay", "pay:undo nap:again")
		if in, _ := run.Status(w.Context()); !strings.Contains(in.Why, "waits for the undo") {
			w.Errorf("the run is %s: %s", in.Status, in.Why)
		}
		s.want(w, "pay")
		s.release("")
		wantNoError(w, w.Admin().Resume(w.Context(), parkedNow(w)[0].ID))
		wantResult(w, run, 3, "pay nap")
		s.want(w, "pay")
	})
}

func TestReplayKeepsTheWait(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		s, script := &webShop{}, "+pay nap ?review ship"
		run := s.open(w, &script)
		w.Advance(day)
		redo(w, run, "", "")
		wantWhy(w, run, pawl.StatusWaiting, "sleeps until")
		w.Advance(day)
		wantWhy(w, run, pawl.StatusWaiting, "waits for review")
		script = "+pay nap ship" // the release is rolled back
		redo(w, run, "", "")
		wantParked(w, run, `the wait for the event "review"`)
		wantNoError(w, w.Admin().ResumeAccepting(w.Context(), run.ID(), pawl.AcceptNew))
		wantResult(w, aFlow.Attach(w.Context(), "a"), 0, "pay nap ship")
		s.want(w, "pay ship")
	})
}

func TestRedoIsRefused(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		s := &webShop{}
		run := s.open(w, new("+pay nap"))
		refused := func(from string, plan *pawl.RedoPlan, why string) {
			w.Helper()
			if err := w.Admin().Redo(w.Context(), run.ID(), from, plan); err == nil || !strings.Contains(err.Error(), why) {
				w.Errorf("a redo from %q: %v; want %q", from, err, why)
			}
		}
		refused("ship", nil, `Its last step is the sleep "nap"`)
		refused("pay", redo(w, run, "pay", "pay:undo nap:again"), "changed after its redo was planned")
		redo(w, run, "pay", "pay#2:undo nap#2:again")
		s.want(w, "pay")
		wantNoError(w, w.Admin().Cancel(w.Context(), run.ID(), "enough"))
		w.Settle()
		refused("pay", nil, "canceled")
		s.want(w, "")
	})
}

// A cancel records the invocations that it has found, as an SDK records what a schema has parsed.
func TestPlanHasOnlyTheStepsOfTheTimeline(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
			if err := errors.Join(pawl.Sleep(ctx, "first", time.Second), pawl.Cancel(ctx, aJob, "unwanted")); err != nil {
				return "", err
			}
			return pawl.Receive[string](ctx, "go")
		})
		w.Advance(time.Minute)
		redo(w, run, "first", "first:again go:again")
	})
}

func TestARepeatedStepBeginsAtTheRedo(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		run := new(webShop).open(w, new("pack +pay ?ok"))
		w.Advance(day)
		redo(w, run, "pay", "pay:undo ok:again")
		steps, err := aFlow.Steps(w.Context(), "a")
		wantNoError(w, err)
		if later := steps[1].Began.Sub(steps[0].Began); later.Round(time.Hour) != day {
			w.Errorf("%s begins %v after %s, want a day", steps[1].Name, later, steps[0].Name)
		}
	})
}
