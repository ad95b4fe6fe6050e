package gosdk

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/report"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/pawltest"
)

// A run goes back over an undeclared step only after an operator's choice.

func redoWith(w *pawltest.World, run *pawl.Future[string], from string, choices pawl.RedoChoices) error {
	plan, err := w.Admin().PlanRedoWith(w.Context(), run.ID(), from, choices)
	if err == nil {
		err = w.Admin().Redo(w.Context(), run.ID(), from, plan)
	}
	w.Advance(time.Hour)
	return err
}

func TestARedoAsksAboutUndeclaredSteps(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		script, from, asked, before, after string
		choices                            pawl.RedoChoices
	}{
		"a later step": {script: "+pay mail ship", asked: `["mail"]`, before: "pay mail unpay", after: " pay ship", choices: pawl.RedoChoices{Keep: []string{"mail"}}},
		"the named one": {
			script: "mail ?go ship", from: "mail", asked: `["mail"]`, before: "mail", after: " mail", choices: pawl.RedoChoices{Repeat: []string{"mail"}},
		},
		"a lock before a clean-up": {
			script: "lock -unlock +pay ship", from: "ship", asked: `["lock"]`, before: "lock pay unlock unpay", after: " lock pay ship unlock",
			choices: pawl.RedoChoices{Repeat: []string{"lock"}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				o := &outsideLog{refusals: map[string]int{"ship": 1}}
				run := o.start(w, c.script)
				if err := redoWith(w, run, c.from, pawl.RedoChoices{}); err == nil || !strings.Contains(err.Error(), c.asked) {
					w.Errorf("a redo without choices gives %v, want a question about %s", err, c.asked)
				}
				o.want(w, c.before, 0)
				wantNoError(w, redoWith(w, run, c.from, c.choices))
				o.want(w, c.before+c.after, 0)
			})
		})
	}
}

// postToConsole returns the status of a request to a worker's /v1.
func postToConsole(w *pawltest.World, c *pawltest.Component, path, body string) int {
	answer, r := httptest.NewRecorder(), httptest.NewRequestWithContext(w.Context(), http.MethodPost, path, strings.NewReader(body))
	r.Header.Set("Content-Type", "application/json")
	c.App().Console(pawl.WithLogin(func(*http.Request) (string, string) { return "ann", "operator" })).ServeHTTP(answer, r)
	w.Advance(time.Hour)
	return answer.Code
}

func TestAResumeWithoutChoicesAnswersNothing(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ script, asked, choices, before, after string }{
		"after a clean-up":  {"retry lock -unlock ship", "lock", `{"repeat": ["lock"]}`, "lock unlock", " lock ship unlock"},
		"a step of a child": {"retry @+server,firewall,ship", "firewall", `{"repeat": ["firewall"]}`, "server firewall unserver", " server firewall ship"},
		"which is kept":     {"retry @+server,mail,ship", "mail", `{"keep": ["mail"]}`, "server mail unserver", " server ship"},
	} {
		t.Run(name, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				o := &outsideLog{refusals: map[string]int{"ship": 1}}
				run, viewer := o.start(w, c.script), w.Host(func(*pawl.App) {})
				for range 2 {
					var problems report.Problems
					var shown v1.Invocation
					askConsole(w, viewer, "/v1/problems", &problems)
					askConsole(w, viewer, "/v1/invocations/"+run.ID(), &shown)
					if a := shown.Advice; a == nil || a.Act != report.Choose || !slices.Equal(a.Steps, []string{c.asked}) || problems.Items[0].Advice.Text != a.Text {
						w.Fatalf("the run is %s: %s, with the advice %+v", shown.Status, shown.Why, a)
					}
					o.want(w, c.before, 1)
					resumeRun(w, run)
					w.Advance(time.Hour)
				}
				if status := postToConsole(w, viewer, "/v1/invocations/"+run.ID()+"/resume", c.choices); status >= http.StatusBadRequest {
					w.Errorf("the resume has the status %d", status)
				}
				o.want(w, c.before+c.after, 0)
			})
		})
	}
}

func TestARedoFollowsTheDeclarationsOfTheDeployedCode(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outsideLog{refusals: map[string]int{"ship": 1}}
		run := o.start(w, "+pay =mail *firewall ship")
		o.change(func() { o.declares = true })
		wantNoError(w, redoWith(w, run, "", pawl.RedoChoices{}))
		o.want(w, "pay mail firewall unpay pay firewall ship", 0)
	})
}

func TestARedoIsNotPlannedWithoutTheAnswerOfTheDeployedCode(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o, hangs := &outside{}, new(atomic.Bool)
		w.Host(func(app *pawl.App) {
			pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, _ int) (string, error) {
				for range 5 {
					if hangs.Load() {
						time.Sleep(2500 * time.Millisecond) //nolint:forbidigo // on virtual time: a slow replay
					}
					if err := o.act(ctx, "collect"); err != nil {
						return "", err
					}
				}
				return "", askOrPay(ctx, o, "?go", "", "")
			})
		})
		run := aFlow.Start(w.Context(), "a", 0)
		w.Advance(time.Hour)
		hangs.Store(true)
		if _, err := w.Admin().PlanRedo(w.Context(), run.ID(), "collect"); err == nil || !strings.Contains(err.Error(), "did not report within") {
			w.Errorf("the plan gives %v", err)
		}
		hangs.Store(false)
		w.Advance(time.Hour)
	})
}

// The first release collects wrong amounts without an undo, and has a step that the correction lacks.
func TestARedoSendsTheUndoOfTheDeployedCode(t *testing.T) {
	const giveBack pawl.UndoFunc[string, string] = "give back"
	for name, c := range map[string]struct {
		wrong, plan string
		ended       bool
	}{
		"the run waits":     {wrong: "80", plan: "collect:undo collect#2:undo check:repeat- go:again"},
		"the run has ended": {wrong: "80", plan: "collect:undo collect#2:undo check:repeat- go:keeps_answer?", ended: true},
		"a long input":      {wrong: strings.Repeat("8", 500), plan: "collect:undo collect#2:undo check:repeat- go:again"},
	} {
		t.Run(name, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				o, mended := &outside{}, new(atomic.Bool)
				w.Host(func(app *pawl.App) {
					pawl.RegisterUndo(app, giveBack, func(ctx context.Context, amount, _ string, receipt *string) error {
						_, err := o.pay(ctx, fmt.Sprint("-", amount, " for ", *receipt))
						return err
					})
					pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, _ int) (_ string, err error) {
						for i := range 2 {
							if mended.Load() {
								_, err = pawl.ActOn(ctx, "collect", o.pay, fmt.Sprint(53+i), giveBack.Undo())
							} else {
								_, err = pawl.ActOn(ctx, "collect", o.pay, fmt.Sprint(c.wrong, i))
							}
						}
						if !mended.Load() {
							_, _ = pawl.Act(ctx, "check", func(context.Context) (bool, error) { return true, nil }, pawl.ReadStep)
						}
						return "", errors.Join(err, askOrPay(ctx, o, "?go", "", ""))
					})
				})
				run := aFlow.Start(w.Context(), "a", 0)
				if c.ended {
					wantNoError(w, pawl.Offer(w.Context(), aFlow.Ref("a"), "go", true))
				}
				w.Advance(time.Hour)
				mended.Store(true)
				plan, err := w.Admin().PlanRedo(w.Context(), run.ID(), "collect")
				wantNoError(w, err)
				var fates []string
				for _, s := range plan.Steps {
					fate := strings.Replace(string(s.Fate), "asks", "keeps_answer", 1)
					fates = append(fates, s.Name+":"+fate+map[bool]string{true: "-"}[s.Missing]+map[bool]string{true: "?"}[s.Choose != ""])
				}
				if got := strings.Join(fates, " "); got != c.plan {
					w.Errorf("the plan is %q, want %q", got, c.plan)
				}
				wantNoError(w, redoWith(w, run, "collect", pawl.RedoChoices{Keep: []string{"go"}}))
				first, second := c.wrong+"0", c.wrong+"1"
				o.want(w, first, second, "-"+second+" for "+second, "-"+first+" for "+first, "53", "54")
				wantReports(w)
			})
		})
	}
}

func TestTellsOffersAndRepliesAreDeclared(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		w.Host(func(app *pawl.App) {
			pawl.Register[tally](app)
			pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, _ int) (string, error) {
				_ = o.act(ctx, "look", pawl.ReadStep)
				coupon := pawl.Ask[string](ctx, "coupon", nil)
				_, err := coupon.Wait(ctx)
				err = errors.Join(err, coupon.Reply(ctx, "accepted"), pawl.Tell(ctx, aTally, (*tally).Add, 1, pawl.KeepStep), pawl.Offer(ctx, aTally, "note", 1, pawl.KeepStep))
				return "", errors.Join(err, askOrPay(ctx, o, "?go", "", ""))
			})
		})
		run := aFlow.Start(w.Context(), "a", 0)
		for _, c := range []struct {
			choices pawl.RedoChoices
			fates   []string
		}{
			{pawl.RedoChoices{Keep: []string{"coupon"}}, []string{"repeat", "keeps_answer", "keeps_result", "keeps_result", "keeps_result", "again"}},
			{pawl.RedoChoices{Repeat: []string{"coupon"}}, []string{"repeat", "again", "repeat", "keeps_result", "keeps_result", "again"}},
		} {
			_, err := pawl.Request[string](w.Context(), aFlow.Ref("a"), "coupon", "SPRING", pawl.Key("click"))
			wantNoError(w, err)
			w.Advance(time.Hour)
			plan, err := w.Admin().PlanRedoWith(w.Context(), run.ID(), "look", c.choices)
			wantNoError(w, err)
			var fates []string
			for _, s := range plan.Steps {
				fates = append(fates, string(s.Fate))
			}
			if !slices.Equal(fates, c.fates) {
				w.Errorf("with %v the plan is %s", c.choices, fatesOf(plan))
			}
		}
	})
}

func TestTheAdviceNamesTheReleaseThatFits(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		old := deploy(w, "v1", withCode(releasedFlow(o, "a:x ?go")))
		run := aFlow.Start(w.Context(), "a", 0)
		w.Advance(time.Hour)
		old.Drain()
		viewer := deploy(w, "v2", withCode(releasedFlow(o, "b:x ?go")))
		wantNoError(w, pawl.Offer(w.Context(), aFlow.Ref("a"), "go", true))
		w.Advance(time.Hour)
		var shown v1.Invocation
		var all report.Workflows
		askConsole(w, viewer, "/v1/invocations/"+run.ID(), &shown)
		askConsole(w, viewer, "/v1/workflows", &all)
		for _, a := range []*report.Advice{shown.Advice, all.Items[0].Causes[0].Advice} {
			if a == nil || a.Act != report.Deploy || !strings.Contains(a.Text, "the release v1 beside") {
				w.Errorf("the advice is %+v", a)
			}
		}
	})
}

func TestACancelGivesAParkedActionNoFurtherAttempt(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		attempts := new(atomic.Int64)
		w.Host(func(app *pawl.App) {
			pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, _ int) (string, error) {
				return "", pawl.CleanUp(ctx, func(ctx context.Context) error {
					_, err := pawl.Act(ctx, "pay out", func(context.Context) (int64, error) { return attempts.Add(1), errors.New("503") }, pawl.Backoff{Attempts: 1})
					return err
				})
			})
		})
		run := aFlow.Start(w.Context(), "a", 0)
		wantParked(w, run, "503")
		_, err := aFlow.Cancel(w.Context(), "a", "withdrawn")
		wantNoError(w, err)
		if wantParked(w, run, `"pay out"`); attempts.Load() != 1 {
			w.Errorf("the action has had %d tries, and its policy allows one", attempts.Load())
		}
	})
}

// The old release dies in its clean-up. The new one adds a step and then fails, so it must not make the run take its lock again.
func TestCodeThatDoesNotFitLetsNoRunGoBack(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		release := func(hangs, isBroken bool) func(*pawl.App) {
			return func(app *pawl.App) {
				pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, _ int) (string, error) {
					_ = o.act(ctx, "lock", pawl.RepeatStep)
					if isBroken {
						_ = pawl.Tell(ctx, aTally, (*tally).Add, 1)
						panic("a typo")
					}
					_ = o.act(ctx, "work", pawl.KeepStep)
					return "done", pawl.CleanUp(ctx, func(ctx context.Context) error {
						_, err := pawl.Act(ctx, "unlock", func(ctx context.Context) (string, error) {
							if hangs {
								<-ctx.Done()
							}
							return o.pay(ctx, "unlock")
						}, pawl.Backoff{KeyLife: 30 * day})
						return err
					})
				})
			}
		}
		old := deploy(w, "v1", release(true, false))
		run := aFlow.Start(w.Context(), "a", 0)
		w.Advance(time.Second)
		old.Kill()
		broken := deploy(w, "v2", release(false, true))
		wantParked(w, run, `expected step "work", got "tally.Add"`)
		broken.Drain()
		deploy(w, "v1", release(false, false))
		wantResult(w, aFlow.Attach(w.Context(), "a"), 1, "done")
		o.want(w, "lock", "work", "unlock")
	})
}

// One branch fails under its lock and cleans up. The other branch has an effect before the run is parked.
func TestABranchDoesNotGoOnWithoutItsLock(t *testing.T) {
	t.Parallel()
	for _, declares := range []bool{false, true} {
		pawltest.Run(t, func(w *pawltest.World) {
			o := &outsideLog{bug: true, declares: declares}
			host := w.Host(func(app *pawl.App) {
				pawl.RegisterWorkflow(app, scripted, func(ctx context.Context, _ string) (string, error) {
					var bug any
					g := pawl.Branches[string](ctx, 0)
					g.Go(func(ctx context.Context) (string, error) {
						defer func() { bug = recover() }()
						return o.play(ctx, "*lock -unlock bug work")
					})
					g.Go(func(ctx context.Context) (string, error) {
						if err := pawl.Sleep(ctx, "pause", time.Second); err != nil {
							return "", err
						}
						return o.play(ctx, "=mail")
					})
					_, err := g.Wait()
					if bug != nil {
						panic(bug)
					}
					return "done", err
				})
			})
			run := scripted.Start(w.Context(), "a", "")
			wantParkedFor(w, run, "a typo")
			o.change(func() { o.bug = false })
			for range 2 {
				resumeRun(w, run)
				wantParkedFor(w, run, `has cleaned up with the action "unlock"`)
				o.want(w, "lock unlock mail", 1)
			}
			postToConsole(w, host, "/v1/invocations/"+run.ID()+"/resume", `{"repeat": ["lock"], "keep": ["mail"]}`)
			o.want(w, "lock unlock mail lock work unlock", 0)
			wantScriptDone(w)
		})
	}
}

// The plan of the redo says that the action keeps its key. Under another name it would get a new one.
func TestARedoRepeatsNoRenamedActionInDoubt(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		release := func(name string, answer error) func(*pawl.App) {
			return func(app *pawl.App) {
				pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, _ int) (string, error) {
					return pawl.ActOn(ctx, name, func(ctx context.Context, what string) (string, error) {
						_, _ = o.pay(ctx, what)
						return "done", answer
					}, "x", pawl.Backoff{Attempts: 1, KeyLife: 30 * day})
				})
			}
		}
		v1 := deploy(w, "v1", release("charge", errPlain503))
		run := aFlow.Start(w.Context(), "a", 0)
		w.Advance(time.Hour)
		v1.Drain()
		v2 := deploy(w, "v2", release("collect", nil))
		wantNoError(w, w.Admin().Redo(w.Context(), run.ID(), "charge", nil))
		w.Advance(time.Hour)
		wantParked(w, run, `"charge" may have run before a redo`)
		v2.Drain()
		deploy(w, "v3", release("charge", nil))
		wantResult(w, aFlow.Attach(w.Context(), "a"), 1, "done")
		o.want(w, "x")
	})
}
