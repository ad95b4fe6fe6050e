package gosdk

import (
	"context"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// The accepted step b returns a value after "go" was asked. The run stops only where that answer could be used.
func TestAnOldAnswerStopsTheRunBeforeItsUse(t *testing.T) {
	for name, c := range map[string]struct {
		rest         string
		tails, stops bool
	}{
		"nothing follows":      {"", false, false},
		"only a sleep follows": {" nap:n", false, false},
		"an action follows":    {" pay:z", false, true},
		"a tail call follows":  {"", true, true},
	} {
		t.Run(name, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				o := &outside{}
				release := func(script string) func(*pawl.App) {
					return withCode(func(ctx context.Context, round int) (string, error) {
						if round > 0 {
							return "done", nil
						}
						result, err := releasedFlow(o, script+c.rest)(ctx, round)
						if err != nil || !c.tails {
							return result, err
						}
						return pawl.TailCall(ctx, aFlow.Ref("a"), aFlow.Run, 1)
					})
				}
				run, _ := replace(w, release("a:x ?go"), release("a:x b:y ?go"))
				offerTo(w, "a", "go")
				wantNoError(w, w.Admin().ResumeAccepting(w.Context(), run.ID(), pawl.AcceptNew))
				w.Advance(time.Hour)
				if o.want(w, "x", "y"); c.stops {
					wantParked(w, run, `--keep for "go"`)
					plan, err := w.Admin().PlanRedoWith(w.Context(), run.ID(), "", pawl.RedoChoices{Keep: []string{"go"}})
					wantNoError(w, err)
					wantNoError(w, w.Admin().Redo(w.Context(), run.ID(), "", plan))
					w.Advance(time.Hour)
				}
				if result, err := aFlow.Attach(w.Context(), "a").Wait(w.Context()); result != "done" {
					w.Errorf("the run gives %q, %v", result, err)
				}
			})
		})
	}
}
