package gosdk

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/worker/probe"
	"github.com/pawl-go/pawl/pawltest"
)

// The long pause suspends the run within its clean-up. Neither pause takes anything back.
func TestACorrectionResumesARunWhoseCleanUpHasOnlyWaited(t *testing.T) {
	t.Parallel()
	for _, pause := range []time.Duration{0, day} {
		pawltest.Run(t, func(w *pawltest.World) {
			o := &outsideLog{bug: true}
			w.Host(func(app *pawl.App) {
				pawl.RegisterWorkflow(app, scripted, func(ctx context.Context, script string) (string, error) {
					if err := pawl.CleanUp(ctx, func(ctx context.Context) error { return pawl.Sleep(ctx, "pause", pause) }); err != nil {
						return "", err
					}
					return o.play(ctx, script)
				})
			})
			run := scripted.Start(w.Context(), "a", "bug ship")
			w.Advance(2 * day)
			wantParkedFor(w, run, "a typo")
			o.change(func() { o.bug = false })
			w.Crash()
			w.Advance(2 * day)
			o.want(w, "ship", 0)
		})
	}
}

func TestAnOldReleaseThatDiffersDoesNotHideABug(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		old := deploy(w, "v1", releaseOf(o, "?go"))
		old.Drain()
		deploy(w, "v2", withCode(func(ctx context.Context, _ int) (string, error) {
			_, _ = releasedFlow(o, "a:x ?go")(ctx, 0)
			panic("a typo")
		}))
		run := aFlow.Start(w.Context(), "a", 0)
		w.Advance(time.Hour)
		old.Restart()
		offerTo(w, "a", "go")
		wantParked(w, run, "a typo")
		deploy(w, "v3", releaseOf(o, "a:x ?go"))
		wantResult(w, aFlow.Attach(w.Context(), "a"), 1, "done")
	})
}

func TestAdviceNamesNoReleaseOfAFrontEnd(t *testing.T) {
	t.Parallel()
	for _, beginsOnV1 := range []bool{false, true} {
		pawltest.Run(t, func(w *pawltest.World) {
			o := &outside{}
			web := deploy(w, "web7", func(*pawl.App) {})
			old := deploy(w, "v1", releaseOf(o, "?go"))
			if !beginsOnV1 {
				old.Drain()
			}
			run := aFlow.Start(web.App().Context(w.Context()), "a", 0)
			if w.Advance(time.Hour); beginsOnV1 {
				old.Drain()
			}
			faulty := deploy(w, "v2", withCode(func(ctx context.Context, _ int) (string, error) {
				_, _ = releasedFlow(o, "?go a:x")(ctx, 0)
				panic("a typo")
			}))
			offerTo(w, "a", "go")
			wantParked(w, run, "a typo")
			faulty.Drain()
			old.Restart()
			w.Advance(time.Hour)
			id, _ := engine.ParseID(run.ID())
			in, err := probe.Worker(old.App()).Session().Operator().Invocation(w.Context(), id)
			if err != nil {
				t.Fatal(err)
			}
			if advice := report.Advise(in.Request, in.Status, in.LastError).Text; !strings.Contains(advice, "a fixed version of the release v2") {
				t.Errorf("the advice is %q", advice)
			}
		})
	}
}
