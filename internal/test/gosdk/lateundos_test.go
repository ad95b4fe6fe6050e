package gosdk

import (
	"context"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// A release adds a fee before a DropUndos that the run has passed, and an operator accepts it. A cancel then takes back only the step
// behind that DropUndos.
func TestARecordedDropUndosHoldsForAnAddedStep(t *testing.T) {
	t.Parallel()
	undo := pawl.Undo(pawl.Actor[*outsideDesk]("d"), (*outsideDesk).TakeBack, "fee")
	for kind, fee := range map[string]func(context.Context, *outsideLog) (string, error){
		"action": func(ctx context.Context, o *outsideLog) (string, error) { return o.play(ctx, "+fee") },
		"child": func(ctx context.Context, _ *outsideLog) (string, error) {
			return pawl.Delegate(ctx, "fee", scripted.Ref("fee"), scripted.Run, "fee", undo).Wait(ctx)
		},
	} {
		t.Run(kind, func(t *testing.T) {
			pawltest.Explore(t, func(w *pawltest.World) {
				o, released := &outsideLog{}, false
				host := w.Host(func(app *pawl.App) {
					pawl.RegisterFunc(app, func(string) *outsideDesk { return &outsideDesk{o} })
					pawl.RegisterWorkflow(app, scripted, func(ctx context.Context, script string) (string, error) {
						if released && script != "fee" {
							if _, err := fee(ctx, o); err != nil {
								return "", err
							}
						}
						return o.play(ctx, script)
					})
				})
				run := scripted.Start(w.Context(), "a", "+pay final +reserve ?paid ?packed")
				w.Advance(time.Hour)
				released = true
				host.Restart()
				wantNoError(w, pawl.Offer(w.Context(), scripted.Ref("a"), "paid", "", pawl.Key("paid")))
				acceptRelease(w, run)
				w.Advance(time.Hour)
				wantNoError(w, w.Admin().Cancel(w.Context(), run.ID(), "withdrawn"))
				w.Advance(time.Hour)
				o.want(w, "pay reserve fee unreserve", 0)
			}, pawltest.Failures(1), singleDeaths())
		})
	}
}

// The run goes back over its clean-up, and repeats a step before its DropUndos.
func TestARecordedDropUndosHoldsForARepeatedStep(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outsideLog{bug: true, declares: true}
		w.Host(func(app *pawl.App) {
			pawl.RegisterFunc(app, func(string) *outsideDesk { return &outsideDesk{o} })
			pawl.RegisterWorkflow(app, scripted, func(ctx context.Context, script string) (string, error) {
				undo := pawl.Undo(pawl.Actor[*outsideDesk]("d"), (*outsideDesk).TakeBack, "hold")
				if _, err := pawl.ActOn(ctx, "hold", o.request, "hold", undo, pawl.RepeatStep); err != nil {
					return "", err
				}
				return o.play(ctx, script)
			})
		})
		run := scripted.Start(w.Context(), "a", "final -close bug +reserve ?packed")
		wantParkedFor(w, run, "a typo")
		o.change(func() { o.bug = false })
		wantNoError(w, w.Admin().Resume(w.Context(), run.ID()))
		w.Advance(time.Hour)
		wantNoError(w, w.Admin().Cancel(w.Context(), run.ID(), "withdrawn"))
		w.Advance(time.Hour)
		o.want(w, "hold close hold reserve close unreserve", 0)
	})
}
