package gosdk

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// The tests of this file deploy releases under open runs, and then roll back, cancel or resume. releasedFlow explains the scripts.

// askConsole decodes the answer of a worker's /v1.
func askConsole(w *pawltest.World, c *pawltest.Component, path string, into any) {
	w.Helper()
	answer := httptest.NewRecorder()
	console := c.App().Console(pawl.WithLogin(func(*http.Request) (string, string) { return "ann", "operator" }))
	console.ServeHTTP(answer, httptest.NewRequestWithContext(w.Context(), http.MethodGet, path, nil))
	if err := json.Unmarshal(answer.Body.Bytes(), into); err != nil || answer.Code != http.StatusOK {
		w.Fatalf("%s gives %d %s: %v", path, answer.Code, answer.Body, err)
	}
}

// No release has a version. The run must stop before any effect, and continue by itself when the old code is back.
func TestReleasesWithoutAVersion(t *testing.T) {
	for name, c := range map[string]struct{ old, next, before, parked, world string }{
		"a step is added":               {old: "a:x ?go", next: "b:y a:x ?go", parked: `expected step "a", got "b"`, world: "x"},
		"before the open wait":          {old: "a:x ?go", next: "a:x screen ?go", parked: `got the new step "screen"`, world: "x"},
		"its result is read":            {old: "a:x ?go", next: "screen a:x ?go", parked: "under pawl.Patched", world: "x"},
		"under a patch":                 {old: "a:x ?go", next: "+screen a:x ?go", world: "x"},
		"a step is renamed":             {old: "a:x ?go", next: "b:x ?go", parked: `expected step "a", got "b"`, world: "x"},
		"and another is removed":        {old: "m:y a:x ?go", next: "b:x ?go", parked: `no longer reached: "m", "a"`, world: "y x"},
		"a question is added":           {old: "a:x ?go", next: "?ok a:x ?go", parked: `"ok"`, world: "x"},
		"an answered one is renamed":    {old: "?ok ?go a:x", next: "?fine ?go a:x", before: "ok", parked: `"fine"`, world: "x"},
		"an approved sum changes":       {old: "?pay:120 ?go a:120", next: "?pay:1200 ?go a:1200", before: "pay", parked: `subject "1200"`, world: "120"},
		"a patch is reverted":           {old: "-fee:x ?go", next: "fee:x ?go", parked: `got the new step "fee"`},
		"an error before the open wait": {old: "a:x/-x ?go", next: "a:x/-x b:y fail ?go", parked: `got the new step "b"`, world: "x"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pawltest.Run(t, func(w *pawltest.World) {
				o := &outside{}
				old := deploy(w, "", releaseOf(o, c.old))
				run := aFlow.Start(w.Context(), "a", 0)
				offerTo(w, "a", strings.Fields(c.before)...)
				forecast := w.Rehearse(releaseOf(o, c.next), pawl.RehearseOptions{}).Verdicts[0].Forecast
				old.Drain()
				next := deploy(w, "", releaseOf(o, c.next))
				if offerTo(w, "a", "go"); (forecast == "parks") != (c.parked != "") {
					w.Errorf("the rehearsal has said %s", forecast)
				}
				if c.parked != "" {
					wantParked(w, run, c.parked)
					next.Drain()
					deploy(w, "", releaseOf(o, c.old))
				}
				wantResult(w, aFlow.Attach(w.Context(), "a"), 1, "done")
				o.want(w, strings.Fields(c.world)...)
			})
		})
	}
}

func TestARevertUnderANewVersionDiffers(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		v2 := deploy(w, "v2", releaseOf(o, "-fee:x ?go"))
		run := aFlow.Start(w.Context(), "a", 0)
		w.Advance(time.Hour)
		v2.Drain()
		deploy(w, "v3", releaseOf(o, "fee:x ?go"))
		offerTo(w, "a", "go")
		wantParked(w, run, `got the new step "fee"`)
		o.want(w)
	})
}

func TestARollBackOverAFormerName(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		deploy(w, "v1", releaseOf(o, "charge:x ?go")).Drain()
		v2 := deploy(w, "v2", releaseOf(o, "audit:y collect:x ?go", pawl.FormerStep("charge", "collect")))
		run := aFlow.Start(w.Context(), "a", 0)
		w.Advance(time.Hour)
		v2.Drain()
		deploy(w, "v1", releaseOf(o, "charge:x ?go"))
		offerTo(w, "a", "go")
		wantParked(w, run, `no longer reached: "audit", "collect"`)
		o.want(w, "y", "x")
	})
}

func TestAcceptHasAPlan(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		v1 := deploy(w, "v1", releaseOf(o, "collect:1 collect:2 m:x ?go ?end"))
		run := aFlow.Start(w.Context(), "a", 0)
		w.Advance(time.Hour)
		v1.Drain()
		v2 := deploy(w, "v2", releaseOf(o, "aml:a take:1 take:2 m:z ?go ?end"))
		offerTo(w, "a", "go")
		wantParked(w, run, `New steps that would run: "aml", "take" (2 times). Changed steps: "m". Steps that already ran, and are no longer reached: "collect" (2 times)`)
		var in struct{ Accept map[string][]string }
		if askConsole(w, v2, "/v1/invocations/"+run.ID(), &in); fmt.Sprint(in.Accept) != "map[abandons:[collect] changed:[m] runs:[aml take]]" {
			w.Errorf("the plan is %v", in.Accept)
		}
		err := w.Admin().ResumeAccepting(w.Context(), run.ID(), pawl.AcceptRecorded)
		if w.Advance(time.Hour); err == nil || !strings.Contains(err.Error(), "--accept new") { // "recorded" does not sound like a second collection
			w.Errorf("the resume gives %v", err)
		}
		o.want(w, "1", "2", "x")
		wantNoError(w, w.Admin().ResumeAccepting(w.Context(), run.ID(), pawl.AcceptNew))
		w.Advance(time.Hour)
		o.want(w, strings.Fields("1 2 x a 1 2 z")...)
		if reports := parkedNow(w); len(reports) != 1 || !strings.Contains(reports[0].Why, `"collect" (2 times)`) {
			w.Errorf("the reports are %v", reports)
		}
	})
}

// No dry pass gets beyond the added step, so the plan cannot name the renamed one.
func TestAcceptCoversOnlyItsPlan(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		v1 := deploy(w, "v1", releaseOf(o, "collect:x ?go"))
		run := aFlow.Start(w.Context(), "a", 0)
		w.Advance(time.Hour)
		v1.Drain()
		deploy(w, "v2", releaseOf(o, "screen take:x ?go"))
		offerTo(w, "a", "go")
		wantParked(w, run, `"screen"`)
		wantNoError(w, w.Admin().ResumeAccepting(w.Context(), run.ID(), pawl.AcceptNew))
		wantParked(w, run, `expected step "collect", got "take"`)
		o.want(w, "x", "screen")
	})
}

func TestAnAddedActionWithTheNameOfAnother(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		release := func(debts ...string) func(*pawl.App) {
			return func(app *pawl.App) {
				pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, _ int) (string, error) {
					for _, debt := range debts {
						_, _ = o.charge(ctx, debt)
					}
					return "", askOrPay(ctx, o, "?go", "", "")
				})
			}
		}
		v1 := deploy(w, "v1", release("rent"))
		run := aFlow.Start(w.Context(), "a", 0)
		w.Advance(time.Hour)
		v1.Drain()
		deploy(w, "v2", release("fee", "rent"))
		offerTo(w, "a", "go")
		wantParked(w, run, "was recorded without an input")
		o.want(w, "rent")
	})
}

// serverFlow creates a server under the name of a step, deletes it in a clean-up, and waits. With invalid it fails before that wait.
func serverFlow(o *outside, step string, invalid bool) func(*pawl.App) {
	return func(app *pawl.App) {
		pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, n int) (string, error) {
			server, err := pawl.ActOn(ctx, step, o.pay, fmt.Sprint("server", n))
			if err != nil {
				return "", err
			}
			defer func() {
				_ = pawl.CleanUp(ctx, func(ctx context.Context) error { return askOrPay(ctx, o, "delete", "-"+server, "") })
			}()
			if invalid {
				return "", fmt.Errorf("%s is invalid", server)
			}
			return "done", askOrPay(ctx, o, "?go", "", "")
		})
	}
}

func TestAnErrorBeforeTheOpenWaitCleansNothingUp(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		v1 := deploy(w, "v1", serverFlow(o, "create", false))
		run := aFlow.Start(w.Context(), "a", 1)
		w.Advance(time.Hour)
		v1.Drain()
		deploy(w, "v2", serverFlow(o, "create", true))
		offerTo(w, "a", "go")
		wantParked(w, run, `got the new step "delete"`)
		o.want(w, "server1")
	})
}

// The event has not come, so only the open wait lies behind the error. A worker's own replay gets the same judgement as the rehearsal.
func TestAnAddedStepThatDoesNotReplaceTheOpenWaitExcusesNoError(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		deploy(w, "v1", releaseOf(o, "-fee:fee a:x ?go"))
		aFlow.Start(w.Context(), "a", 0)
		w.Advance(time.Hour)
		if v := w.Rehearse(releaseOf(o, "fee:fee a:x fail ?go"), pawl.RehearseOptions{}).Verdicts[0]; v.Forecast != "parks" {
			w.Errorf("the waived fee would be paid: %+v", v)
		}
	})
}

func TestCanceledRunsGoToCodeThatFits(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		deploy(w, "v1", serverFlow(o, "create", false))
		var runs []*pawl.Future[string]
		for n := range 6 {
			runs = append(runs, aFlow.Start(w.Context(), fmt.Sprint(n), n))
			w.Advance(time.Hour)
		}
		deploy(w, "v2", serverFlow(o, "boot", false))
		want := strings.Fields("server0 server1 server2 server3 server4 server5")
		for n, run := range runs {
			if want = append(want, "-"+want[n]); n%2 == 0 {
				wantNoError(w, run.Cancel(w.Context(), "no"))
			} else {
				wantNoError(w, w.Admin().Cancel(w.Context(), run.ID(), "no"))
			}
			w.Advance(time.Hour)
		}
		o.want(w, want...)
		wantReports(w)
	})
}

func TestACanceledRunWaitsForCodeThatFits(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		v1 := deploy(w, "v1", serverFlow(o, "create", false))
		run := aFlow.Start(w.Context(), "a", 1)
		w.Advance(time.Hour)
		v1.Drain()
		deploy(w, "v2", serverFlow(o, "boot", false))
		wantNoError(w, w.Admin().Cancel(w.Context(), run.ID(), "no"))
		wantParked(w, run, "this error keeps it from reaching its cleanup code")
		deploy(w, "v3", serverFlow(o, "create", false))
		w.Advance(time.Hour)
		o.want(w, "server1", "-server1")
		if in, _ := run.Status(w.Context()); in.Status != pawl.StatusCanceled {
			w.Errorf("the run is %s: %s", in.Status, in.Why)
		}
	})
}

func TestAStepThatPawlHasRefusedHasNotHappened(t *testing.T) {
	t.Setenv("PAWL_SHARDS", "1")
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		release := func(wallet string) func(*pawl.App) {
			return func(app *pawl.App) {
				pawl.RegisterWorkflow(app, aFlow, releasedFlow(o, "a:x debit:"+wallet))
				pawl.RegisterFunc(app, func(string) *oldWallet { return &oldWallet{clerk{o}} })
			}
		}
		v1 := deploy(w, "v1", release("other"))
		run := aFlow.Start(w.Context(), "a", 0)
		wantParked(w, run, "other_group")
		v1.Drain()
		deploy(w, "v2", release("a"))
		resumeRun(w, run)
		wantResult(w, aFlow.Attach(w.Context(), "a"), 1, "done")
		o.want(w, "x", "debit")
	})
}

func TestTheTimelineHasTheTimesOfTheWorld(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		v1 := deploy(w, "v1", releaseOf(o, "pay:x ?go ?end"))
		run := aFlow.Start(w.Context(), "a", 0)
		w.Advance(30 * day)
		v1.Drain()
		v2 := deploy(w, "v2", releaseOf(o, "check:y pay:z ?go ?end"))
		offerTo(w, "a", "go")
		wantNoError(w, w.Admin().ResumeAccepting(w.Context(), run.ID(), pawl.AcceptRecorded))
		w.Advance(time.Hour)
		var timeline struct {
			Steps []struct {
				Name         string
				Input        json.RawMessage
				Excerpt      string
				Began, Ended time.Time
			}
		}
		askConsole(w, v2, "/v1/invocations/"+run.ID()+"/steps", &timeline)
		check, pay := timeline.Steps[0], timeline.Steps[1]
		if check.Name != "check" || check.Began.Sub(pay.Ended) < 29*day || check.Ended.Before(check.Began) || pay.Excerpt+string(pay.Input) != `"x"` {
			w.Errorf("the timeline is %+v", timeline.Steps)
		}
	})
}

func TestAResumeAfterTheReleaseHasResumed(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		v1 := deploy(w, "v1", releaseOf(o, "a:x ?go"))
		run := aFlow.Start(w.Context(), "a", 0)
		w.Advance(time.Hour)
		v1.Drain()
		v2 := deploy(w, "v2", releaseOf(o, "b:x ?go"))
		offerTo(w, "a", "go")
		v2.Drain()
		deploy(w, "v3", releaseOf(o, "a:x ?go"))
		w.Advance(time.Minute)
		wantResult(w, aFlow.Attach(w.Context(), "a"), 0, "done")
		resumeRun(w, run)
		if err := w.Admin().Resume(w.Context(), run.ID()); err == nil {
			w.Error("a second resume of the ended run succeeds")
		}
	})
}
