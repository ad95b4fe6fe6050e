package gosdk

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// chargeTwoCards asks for a retry after the first card was declined and the second card has paid.
func chargeTwoCards(ctx context.Context, _ pawl.None) (pawl.None, error) {
	_, declined := pawl.Act(ctx, "first", func(context.Context) (bool, error) { return false, errors.New("declined") })
	if _, err := pawl.Act(ctx, "second", func(context.Context) (bool, error) { return true, nil }); err != nil || pawl.Attempt(ctx) > 1 {
		return pawl.None{}, err
	}
	return pawl.None{}, pawl.Retry(declined)
}

const takeChargeBack pawl.UndoFunc[pawl.None, pawl.None] = "takeChargeBack"

func panicAfterCharge(ctx context.Context, _ pawl.None) (pawl.None, error) {
	if _, err := pawl.Act(ctx, "charge", func(context.Context) (bool, error) { return true, nil }, takeChargeBack.Undo()); err != nil {
		return pawl.None{}, err
	}
	panic("a bug")
}

type oldHabits struct{}

func (*oldHabits) TwoCards(ctx context.Context, in pawl.None) (pawl.None, error) {
	return chargeTwoCards(ctx, in)
}

func (*oldHabits) Panic(ctx context.Context, in pawl.None) (pawl.None, error) {
	return panicAfterCharge(ctx, in)
}

// Released programs rely on two unsafe defaults. Each warns when it takes effect, and its safe form does not warn.
func TestUnsafeDefaultsWarn(t *testing.T) {
	const flow pawl.Workflow[pawl.None, pawl.None] = "flow"
	type code = func(context.Context, pawl.None) (pawl.None, error)
	type method = func(*oldHabits, context.Context, pawl.None) (pawl.None, error)
	const repeats, refunds = "a retry repeats an action that failed with a declared error", "a bug ends an invocation, and its undos run"
	for name, c := range map[string]struct {
		workflow code
		method   method
		options  []pawl.TypeOption
		warning  string
	}{
		"a method retries":           {method: (*oldHabits).TwoCards, warning: repeats},
		"a workflow retries":         {workflow: chargeTwoCards, warning: repeats},
		"a checked workflow retries": {workflow: chargeTwoCards, options: []pawl.TypeOption{pawl.Checked()}},
		"a method panics":            {method: (*oldHabits).Panic, warning: refunds},
		"a method parks on a panic":  {method: (*oldHabits).Panic, options: []pawl.TypeOption{pawl.ParkOnPanic()}},
		"a workflow panics":          {workflow: panicAfterCharge, warning: refunds},
		"a checked workflow panics":  {workflow: panicAfterCharge, options: []pawl.TypeOption{pawl.Checked()}},
	} {
		t.Run(name, func(t *testing.T) {
			var log strings.Builder
			pawltest.Run(t, func(w *pawltest.World) {
				w.Host(func(app *pawl.App) {
					pawl.RegisterUndo(app, takeChargeBack, func(context.Context, pawl.None, string, *pawl.None) error { return nil })
					if c.method != nil {
						pawl.Register[oldHabits](app, c.options...)
					} else {
						pawl.RegisterWorkflow(app, flow, c.workflow, c.options...)
					}
				})
				if c.method != nil {
					pawl.Go(w.Context(), pawl.Actor[*oldHabits]("a"), c.method, pawl.None{})
				} else {
					flow.Start(w.Context(), "a", pawl.None{})
				}
				w.Advance(time.Minute)
			}, pawltest.Config(pawl.Config{Logger: slog.New(slog.NewTextHandler(&log, nil))}))
			for _, warning := range []string{repeats, refunds} {
				if got := strings.Contains(log.String(), warning); got != (warning == c.warning) {
					t.Errorf("the log has %q: %v\n%s", warning, got, log.String())
				}
			}
		})
	}
}
