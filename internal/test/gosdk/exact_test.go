package gosdk

import (
	"context"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// The tests of this file deploy careless releases under open runs. releasedFlow explains the scripts.

// withCode returns a release with one workflow.
func withCode(code flowCode) func(*pawl.App) {
	return func(app *pawl.App) {
		pawl.RegisterWorkflow(app, aFlow, code)
	}
}

// replace starts the run "a" under v1, and deploys v2 in its place. It returns the verdict of the check too.
func replace(w *pawltest.World, v1, v2 func(*pawl.App)) (*pawl.Future[string], pawl.Verdict) {
	old := deploy(w, "v1", v1)
	run := aFlow.Start(w.Context(), "a", 0)
	w.Advance(time.Hour)
	verdict := w.Rehearse(v2, pawl.RehearseOptions{}).Verdicts[0]
	old.Drain()
	deploy(w, "v2", v2)
	return run, verdict
}

// A parked run continues under its old release, and after one resume with --accept new.
func TestAnExactReplayDiffers(t *testing.T) {
	for name, c := range map[string]struct{ old, next, parked, world, accepted string }{
		"steps swap":                     {"a:x b:y ?go", "b:y a:x ?go", "", "x y", "x y"},
		"a step is added ahead":          {"a:x ?go", "a:x ?go b:y", "", "x y", "x y"},
		"under a patch":                  {"a:x ?go", "+b:y a:x ?go", "", "x", "x"},
		"at the top":                     {"a:x ?go", "b:y a:x ?go", `expected step "a", got "b"`, "x", "x y"},
		"before the open wait":           {"a:x ?go", "a:x b:y ?go", `expected the wait for the event "go", got the new step "b"`, "x", "x y"},
		"between question and wait":      {"ask:go a:x wait", "ask:go a:x b:y wait", `expected the wait for the event "go", got`, "x", "x y"},
		"there under a patch":            {"ask:go a:x wait", "ask:go a:x +b:y wait", "", "x", "x"},
		"an approval is passed over":     {"?go a:x", "b:y", `expected the wait for the event "go", got`, "x", "y"},
		"only its wait is":               {"ask:go wait a:x", "ask:go b:y", `expected the wait for the event "go", got`, "x", "y"},
		"the code returns early":         {"?go a:x", "", `the wait for the event "go"`, "x", ""},
		"a past sleep is renamed":        {"nap:a ?go", "nap:b ?go", `expected the sleep "a", got the new step "b"`, "", ""},
		"a past sleep is removed":        {"nap:a a:x ?go", "a:x ?go", `the sleep "a"`, "x", "x"},
		"the open sleep is renamed":      {"sleep:a ?go a:x", "sleep:b ?go a:x", `expected the sleep "a", got the new step "b"`, "x", "x"},
		"the loser of a race is removed": {"race:past,trial ?go", "race:past ?go", `the sleep "trial"`, "subscription", "subscription"},
	} {
		for _, remedy := range []string{"roll back", "accept"} {
			t.Run(name+"/"+remedy, func(t *testing.T) {
				t.Parallel()
				pawltest.Run(t, func(w *pawltest.World) {
					o, world := &outside{}, c.world
					run, verdict := replace(w, releaseOf(o, c.old), releaseOf(o, c.next))
					if offerTo(w, "a", "go"); (verdict.Forecast == "parks") != (c.parked != "") || !strings.Contains(verdict.Detail, c.parked) {
						w.Errorf("the rehearsal has said %+v", verdict)
					}
					if c.parked != "" {
						if wantParked(w, run, c.parked); remedy == "accept" {
							world = c.accepted
							wantNoError(w, w.Admin().ResumeAccepting(w.Context(), run.ID(), pawl.AcceptNew))
						} else {
							deploy(w, "v1", releaseOf(o, c.old))
						}
					}
					wantResult(w, aFlow.Attach(w.Context(), "a"), 2, "done")
					o.want(w, strings.Fields(world)...)
				})
			})
		}
	}
}

// A record with a label and no step must not look like that of a run without a trail.
func TestARunIsExactAfterACrashBehindItsFirstLabel(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		crashing := deploy(w, "v1", withCode(func(ctx context.Context, _ int) (string, error) {
			err := pawl.SetLabel(ctx, "customer", "ada")
			<-ctx.Done()
			return "", err
		}))
		run := aFlow.Start(w.Context(), "a", 0)
		w.Advance(time.Second)
		crashing.Kill()
		old := deploy(w, "v1", releaseOf(o, "a:x ?go"))
		w.Advance(time.Hour)
		old.Drain()
		deploy(w, "v2", releaseOf(o, "b:y a:x ?go"))
		offerTo(w, "a", "go")
		wantParked(w, run, `expected step "a", got "b"`)
		o.want(w, "x")
	})
}

// The other branch has continued behind the bug, so the corrected branch comes to its next step in the middle of the record.
func TestACorrectedBranchGoesOnBesideTheOthers(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		batch := func(first string) func(*pawl.App) {
			return withCode(func(ctx context.Context, _ int) (string, error) {
				g, bug := pawl.Branches[string](ctx, 0), error(nil)
				for _, script := range []string{first, "nap:a b:y nap:b"} {
					g.Go(func(ctx context.Context) (string, error) {
						_, err := releasedFlow(o, script)(ctx, 0)
						bug = errors.Join(bug, err)
						return "", nil
					})
				}
				if _, _ = g.Wait(); bug != nil {
					panic(bug)
				}
				return "done", nil
			})
		}
		replace(w, batch("a:x fail"), batch("a:x screen c:z"))
		wantResult(w, aFlow.Attach(w.Context(), "a"), 1, "done")
		o.want(w, "x", "y", "screen", "z")
	})
}

func TestAnExactReplayOnPlainGoroutines(t *testing.T) {
	for next, parked := range map[string]string{"a:x ?go": "", "b:y a:x ?go": `expected step "a", got "b"`, "a:x": `the wait for the event "go"`} {
		pawltest.Run(t, func(w *pawltest.World) {
			o := &outside{}
			threaded := func(first string) func(*pawl.App) {
				return withCode(func(ctx context.Context, _ int) (string, error) {
					var wg sync.WaitGroup
					for _, script := range []string{first, "nap:a sleep:b"} {
						wg.Go(func() { _, _ = releasedFlow(o, script)(ctx, 0) })
					}
					wg.Wait()
					return "done", nil
				})
			}
			run, _ := replace(w, threaded("a:x ?go"), threaded(next))
			if offerTo(w, "a", "go"); parked != "" {
				wantParked(w, run, parked)
			} else {
				wantResult(w, run, 2, "done")
			}
			o.want(w, "x")
		})
	}
}

// moody refuses its first call.
type moody struct {
	o      *outside
	called *atomic.Bool
}

func (m *moody) Pay(ctx context.Context, sum string) (string, error) {
	if !m.called.Swap(true) {
		return "", errors.New("declined")
	}
	return pawl.ActOn(ctx, "pay", m.o.pay, sum)
}

func TestAReplayThatDiffersRepeatsNoRefusedCall(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o, called := &outside{}, &atomic.Bool{}
		calling := func(before, sum string) func(*pawl.App) {
			return func(app *pawl.App) {
				pawl.RegisterFunc(app, func(string) *moody { return &moody{o, called} })
				withCode(func(ctx context.Context, _ int) (string, error) {
					_, _ = releasedFlow(o, before)(ctx, 0)
					if _, err := pawl.Call(ctx, pawl.Actor[*moody]("1"), (*moody).Pay, sum); err != nil {
						return "", pawl.RetryAfter(err, day)
					}
					return "done", nil
				})(app)
			}
		}
		run, _ := replace(w, calling("nap:a", "120"), calling("", "1200"))
		wantParked(w, run, `the sleep "a"`)
		deploy(w, "v1", calling("nap:a", "120"))
		wantResult(w, aFlow.Attach(w.Context(), "a"), 1, "done")
		o.want(w, "120")
	})
}
