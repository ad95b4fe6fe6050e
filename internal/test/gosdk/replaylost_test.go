package gosdk

import (
	"context"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// A resume asks an expired question anew, under another id. The wait that it has lost must still end at its recorded time.
func TestResumeBehindALostQuestion(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		o, rest := &outside{}, "nap panic"
		run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
			late := pawl.Ask[int](ctx, "late", nil, pawl.Within(time.Hour))
			if _, err := pawl.Any(ctx, late, pawl.Timer(ctx, "soon", pawl.After(time.Minute))); err != nil {
				return "", err
			}
			if _, err := pawl.ActOn(ctx, "remind", o.pay, pawl.Now(ctx).String()); err != nil {
				return "", err
			}
			return scriptedFlow(o, &rest)(ctx, 0)
		})
		wantParked(w, run, "a bug")
		rest = "nap"
		resumeRun(w, run)
		wantResult(w, run, 1, "done")
	})
}
