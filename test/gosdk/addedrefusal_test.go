package gosdk

import (
	"context"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// A release adds a discount before a recorded payment. The code goes on after its refusal, and later asks for a retry.
func TestARefusalOfAnAddedStepIsFinalOnceTheRunHasGoneOn(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outsideLog{refusals: map[string]int{"discount": 1, "ship": 1}}
		w.Host(func(app *pawl.App) {
			pawl.RegisterWorkflow(app, scripted, func(ctx context.Context, _ string) (_ string, err error) {
				var released bool
				if o.change(func() { released = o.bug }); released {
					_, _ = pawl.ActOn(ctx, "discount", o.request, "discount") // the order goes on without it
				}
				if _, err = pawl.ActOn(ctx, "pay", o.request, "pay"); err == nil {
					_, err = pawl.Receive[string](ctx, "packed")
				}
				if err == nil {
					_, err = pawl.ActOn(ctx, "ship", o.request, "ship")
				}
				return "done", pawl.Retry(err)
			}, pawl.Checked())
		})
		scripted.Start(w.Context(), "a", "")
		w.Advance(time.Hour)
		o.change(func() { o.bug = true })
		wantNoError(w, pawl.Offer(w.Context(), scripted.Ref("a"), "packed", ""))
		wantScriptDone(w)
		o.want(w, "pay ship", 0)
	})
}
