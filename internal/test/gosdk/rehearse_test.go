package gosdk

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// nextRelease registers aFlow with some code. It lacks the tally, as if another program hosted that.
func nextRelease(code flowCode, opts ...pawl.TypeOption) func(*pawl.App) {
	return func(app *pawl.App) { pawl.RegisterWorkflow(app, aFlow, code, opts...) }
}

// rehearsedFlow is scriptedFlow with further words. The words of "a&b" run on goroutines that Pawl has not started.
func rehearsedFlow(o *outside, script string) flowCode {
	return func(ctx context.Context, _ int) (_ string, err error) {
		for word := range strings.FieldsSeq(script) {
			switch {
			case strings.Contains(word, "&"):
				var wg sync.WaitGroup
				for branch := range strings.SplitSeq(word, "&") {
					wg.Go(func() { _, _ = rehearsedFlow(o, strings.ReplaceAll(branch, ",", " "))(ctx, 0) })
				}
				wg.Wait()
			case word == "audit", word == "mail":
				err = o.act(ctx, word)
			case word == "poll":
				for got := ""; got == "" && err == nil; {
					got, err = pawl.ActOn(ctx, word, o.pay, word)
				}
			case word == "sum":
				_, err = pawl.Call(ctx, aTally, (*tally).Sum, pawl.None{})
			case word == "tell":
				err = pawl.Tell(ctx, aTally, (*tally).Add, 1000)
			case word == "ask":
				_, err = pawl.Receive[string](ctx, "ok")
			case word == "child":
				_, err = pawl.Delegate(ctx, word, aChild.Ref("c"), aChild.Run, 1).Wait(ctx)
			case word == "list":
				_, err = pawl.Schedules(ctx, aTally)
			case word == "hang":
				<-ctx.Done()
			default:
				_, err = scriptedFlow(o, &word)(ctx, 0)
			}
			if err != nil {
				return "", err
			}
		}
		return "done", nil
	}
}

func TestRehearsal(t *testing.T) {
	const newStep = ": the code has a new step before it, or in its place"
	for name, c := range map[string]struct {
		old, next, want string
	}{
		"the same code":           {old: "a 1 sum tell nap b", next: "a 1 sum tell nap b", want: "continues"},
		"an open question":        {old: "a ask b", next: "a ask c", want: "continues"},
		"an open delegate":        {old: "a child", next: "a child", want: "continues"},
		"swapped calls":           {old: "1 2 nap", next: "2 1 nap", want: "continues"},
		"a patch":                 {old: "a nap", next: "patch a nap", want: "continues"},
		"plain goroutines":        {old: "a,nap&mail,ask", next: "a,nap&mail,ask", want: "continues"},
		"a step of a goroutine":   {old: "a,nap&mail,ask", next: "audit,a,nap&mail,ask", want: `would park at "pay"` + newStep},
		"a step before the wait":  {old: "a nap", next: "a audit nap", want: `would park at "nap"` + newStep},
		"several steps":           {old: "a nap", next: "audit tell sum a nap", want: `would park at "pay"` + newStep},
		"a call of the same name": {old: "100 nap", next: "2 100 nap", want: `would park at "tally.Add"` + newStep},
		"a new question":          {old: "a nap", next: "ask a nap", want: `would park at "pay"` + newStep},
		"a new loop":              {old: "a nap", next: "poll a nap", want: `would park at "pay"` + newStep},
		"another input":           {old: "a nap", next: "c nap", want: `would park at "pay": the input differs`},
		"an input behind a step":  {old: "a nap", next: "audit c nap", want: `would park at "pay"` + newStep},
		"a renamed step":          {old: "mail nap", next: "audit nap", want: `would park at "mail"` + newStep},
		"a removed step":          {old: "a nap", next: "nap", want: `would park at "pay": the code no longer reaches it`},
		"an early end":            {old: "a mail nap", next: "a", want: `would park at "mail": the code no longer reaches it`},
		"a renamed field":         {old: "cents nap", next: "amount nap", want: `would park at "quote": the code ends with an error`},
		"an error":                {old: "a nap", next: "a fail", want: `would park at "pay": the code ends with an error`},
		"a panic":                 {old: "a nap", next: "panic", want: "would park before the first step: the code ends with an error"},
		"code that hangs":         {old: "a nap", next: "a hang", want: `would stall at "pay": the code has made no step for 30s`},
		"a read without a record": {old: "a nap", next: "a list nap", want: `would park at "pay": the code ends with an error`},
		"another argument":        {old: "1 nap", next: "2 nap", want: `would park at "tally.Add": the input differs`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pawltest.Run(t, func(w *pawltest.World) {
				startFlow(w, rehearsedFlow(&outside{}, c.old))
				w.Advance(time.Hour)
				untouched, before := &outside{}, fmt.Sprint(w.Timeline(), pawltest.State(w, aTally))
				got := w.Rehearse(nextRelease(rehearsedFlow(untouched, c.next)), pawl.RehearseOptions{})
				if got.Summary != "flow: 1 "+c.want || (len(got.Misfits) == 0) != (c.want == "continues") {
					w.Errorf("the rehearsal gives %+v, want %s", got, c.want)
				}
				w.Advance(time.Hour)
				if untouched.want(w); fmt.Sprint(w.Timeline(), pawltest.State(w, aTally)) != before {
					w.Error("the rehearsal has had an effect")
				}
			})
		})
	}
}

func TestCheckRehearses(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		hostFlow(w, new(rehearsedFlow(&outside{}, "a nap")))
		for n := range 50 {
			aFlow.Start(w.Context(), fmt.Sprint(n), n)
		}
		w.Advance(time.Hour)
		next := nextRelease(rehearsedFlow(&outside{}, "b nap"))
		const want = `of the runs of flow, 50 would park at "pay": the input differs ` +
			`(flow/0: the action "pay" has a different input than the recorded one. If the recorded input contains the machine's time or a ` +
			`random value, no code can produce it again: let the run park, and resume it with --accept recorded). ` +
			`Keep the old code for these runs under pawl.Patched. To deploy anyway and let them park, add "flow.pay" to the arguments of app.Check`
		if err, _ := errors.AsType[*pawl.MisfitError](w.Check(next, "flow.other")); err == nil || strings.Join(err.Misfits, "\n") != want {
			w.Errorf("the check gives %v", err)
		}
		wantNoError(w, errors.Join(w.Check(next, "flow.other", "flow.pay"), w.Check(next, "flow")))
		if got := w.Rehearse(next, pawl.RehearseOptions{Sample: 7}); got.Verdicts[0].Count != 7 || got.Omitted != 43 {
			w.Errorf("a sample gives %+v", got)
		}
	})
}

func TestRehearsalOfACorrection(t *testing.T) {
	for name, c := range map[string]struct{ bad, corrected, again string }{
		"a panic":   {"a panic", "a b", `would park at "pay" after a resume: the code ends with an error`},
		"an error":  {"a fail", "a b", `would fail at "pay" after a resume: the code ends with an error`},
		"a refusal": {"a 13", "a 12", "would continue after a resume"}, // a resume repeats the call
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pawltest.Run(t, func(w *pawltest.World) {
				o := &outside{}
				run := startFlow(w, rehearsedFlow(o, c.bad))
				wantParked(w, run, "")
				for script, want := range map[string]string{c.bad: c.again, c.corrected: "would continue after a resume"} {
					got := w.Rehearse(nextRelease(rehearsedFlow(o, script)), pawl.RehearseOptions{})
					verdict, _, _ := strings.Cut(got.Summary, "\n")
					if verdict, _, _ = strings.Cut(verdict, " (flow/a: "); verdict != "flow: 1 parked "+want || len(got.Misfits) > 0 {
						w.Errorf("%q gives %+v, want %s", script, got, want)
					}
				}
				wantParked(w, run, "")
				o.want(w, "a")
			})
		})
	}
}

// Users keep such files, so each release must read these. The run of the second was begun in format 42, and has no trail.
func TestRehearsalOfASavedRun(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		for _, file := range []string{"testdata/savedrun.json", "testdata/savedrun42.json"} {
			for script, want := range map[string]string{"mail 1 sum tell ask": "goes_on", "mail audit 1 sum tell ask": "parks", "mail 1 fail": "parks"} {
				o := &outside{}
				got := w.Rehearse(nextRelease(rehearsedFlow(o, script)), pawl.RehearseOptions{File: file})
				if o.want(w); got.Verdicts[0].Forecast != want {
					w.Errorf("%s on %q gives %+v, want %s", file, script, got, want)
				}
			}
		}
	})
}
