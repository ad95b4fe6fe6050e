package gosdk

import (
	"context"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

type (
	plainQuote struct{ Cents int }
	taxedQuote struct {
		Cents int
		Tax   struct {
			Percent float64
			Since   time.Time
		}
	}
)

// quoting returns a workflow that is replayed three times behind an action with a result.
func quoting[T any](quote T) flowCode {
	return func(ctx context.Context, _ int) (string, error) {
		_, err := pawl.Act(ctx, "quote", func(context.Context) (T, error) { return quote, nil })
		for i := 0; i < 3 && err == nil; i++ {
			err = nap(ctx, 1)
		}
		return "done", err
	}
}

func TestARollBackGoesOnWithoutAnEmptyField(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		code := quoting(taxedQuote{Cents: 500})
		hostFlow(w, &code)
		run := aFlow.Start(w.Context(), "a", 0)
		w.Advance(time.Hour)
		code = quoting(plainQuote{})
		wantResult(w, run, 4, "done")
	})
}

func TestAnOperatorAcceptsALostFieldForGood(t *testing.T) {
	withDeaths(t, func(w *pawltest.World, _ *outside) {
		quote := taxedQuote{Cents: 500}
		quote.Tax.Percent = 19
		code := quoting(quote)
		host := hostFlow(w, &code)
		run := aFlow.Start(w.Context(), "a", 0)
		w.Advance(time.Hour)
		code = quoting(plainQuote{})
		host.Restart()
		wantParked(w, run, `the field "Tax"`)
		resumeRun(w, run)
		wantParked(w, run, "--accept recorded")
		wantNoError(w, w.Admin().ResumeAccepting(w.Context(), run.ID(), pawl.AcceptRecorded))
		wantResult(w, run, 4, "done")
	})
}
