package gosdk

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// A goroutine that gets no processor for some seconds looks like one whose step a release has removed. With the second script, the other
// goroutine comes to a new step meanwhile, so a dry pass has to wait too.
func TestASlowGoroutineDoesNotParkItsRun(t *testing.T) {
	t.Parallel()
	for _, other := range []string{"b:y", "b:y c:z"} {
		pawltest.Run(t, func(w *pawltest.World) {
			o := &outside{}
			threaded := func(delay time.Duration, other string) func(*pawl.App) {
				return func(app *pawl.App) {
					pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, _ int) (string, error) {
						var wg sync.WaitGroup
						wg.Go(func() { _, _ = releasedFlow(o, other)(ctx, 0) })
						_, _ = releasedFlow(o, "nap:first")(ctx, 0)
						time.Sleep(delay) //nolint:forbidigo // virtual time, in which the goroutine has no processor
						_, err := releasedFlow(o, "a:x ?go")(ctx, 0)
						wg.Wait()
						return "done", err
					})
				}
			}
			old := deploy(w, "v1", threaded(0, "b:y"))
			run := aFlow.Start(w.Context(), "a", 0)
			w.Advance(2 * day)
			old.Drain()
			deploy(w, "v2", threaded(5*time.Second, other))
			offerTo(w, "a", "go")
			wantResult(w, run, 1, "done")
		})
	}
}
