package gosdk

import (
	"cmp"
	"context"
	"errors"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

func TestDropUndosSparesTheLaterStepsThatARedoKeeps(t *testing.T) {
	t.Parallel()
	for plan, step := range map[string]func(context.Context, *family) (string, error){
		"child1:goes_on": func(ctx context.Context, _ *family) (string, error) {
			return childRun(ctx, 1, undoBy("release")).Wait(ctx) // it succeeds during the repeated sleep
		},
		"reserve:same_key": func(ctx context.Context, f *family) (string, error) {
			return pawl.Act(ctx, "reserve", func(context.Context) (string, error) {
				if !f.open.Load() {
					return "", pawl.RetryAfter(errors.New("no answer"), 3*day)
				}
				return "", nil
			}, undoBy("release"), pawl.Backoff{KeyLife: 7 * day})
		},
	} {
		t.Run(plan, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				f := &family{child: napDays}
				f.parent = func(ctx context.Context, _ int) (string, error) {
					if err := cmp.Or(pawl.Sleep(ctx, "first", 2*day), pawl.DropUndos(ctx)); err != nil {
						return "", err
					}
					_, err := step(ctx, f)
					return "", cmp.Or(err, pawl.Final(errors.New("sold out")))
				}
				run, _ := f.start(w)
				w.Advance(2*day + time.Hour)
				f.open.Store(true)
				redo(w, run, "first", "first:again "+plan)
				w.Advance(3 * day)
				f.want(w, "release")
			})
		})
	}
}

func TestARepeatedStepIsUndoneByARunOfItsOwn(t *testing.T) {
	t.Parallel()
	for _, how := range []string{"redo", "redo of the parent"} {
		t.Run(how, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				f := &family{parent: func(ctx context.Context, _ int) (string, error) { return childRun(ctx, 1).Wait(ctx) }}
				f.child = func(ctx context.Context, _ int) (string, error) {
					if err := f.act(ctx, "reserve", pawl.Undo(slowDepot.Ref("u"), slowDepot.Run, "release")); err != nil {
						return "", err
					}
					return f.ship(ctx)
				}
				repeat := func(id string) error { return w.Admin().Redo(w.Context(), id, "", nil) }
				if how == "redo" {
					f.parent, repeat = f.child, func(id string) error { return w.Admin().Redo(w.Context(), id, "ship", nil) }
				}
				f.hostSlowDepot(w)
				run, _ := f.start(w)
				for _, pause := range []time.Duration{3 * day, time.Hour} { // the first undo has ended, and the second is open
					w.Advance(pause)
					wantNoError(w, repeat(run.ID()))
				}
				w.Advance(5 * day)
				f.want(w, "reserve", "release", "reserve", "release", "reserve", "release")
				wantResult(w, slowDepot.Attach(w.Context(), "u@3"), 0, "")
			})
		})
	}
}
