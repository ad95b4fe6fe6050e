package gosdk

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

func TestLogsNameTheWorkflow(t *testing.T) {
	log := make(records, 100)
	_, ctx := openIn(t, t.TempDir(), pawl.Config{Logger: slog.New(slog.NewJSONHandler(log, nil))}, func(app *pawl.App) {
		pawl.RegisterWorkflow(app, aFlow, func(_ context.Context, n int) (string, error) {
			if n == 0 {
				panic("no title")
			}
			return "", errors.New("sold out")
		})
	})
	for n, messages := range [][]string{{"a workflow has panicked", "a run is parked"}, {"a run is parked"}} {
		id := []string{"panics", "fails"}[n]
		aFlow.Start(ctx, id, n)
		for _, message := range messages {
			r := <-log
			for r["actor"] != "flow/"+id {
				r = <-log
			}
			if r["msg"] != message || r["workflow"] != "flow" || r["method"] != nil {
				t.Errorf("got the record %v; want %q for the workflow flow", r, message)
			}
		}
	}
}

func TestTimelineNamesWorkflowsAndEvents(t *testing.T) {
	const refund pawl.UndoFunc[int, int] = "refund"
	pawltest.Run(t, func(w *pawltest.World) {
		w.Host(func(app *pawl.App) {
			pawl.RegisterUndo(app, refund, func(context.Context, int, string, *int) error { return nil })
			pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, cents int) (string, error) {
				if _, err := pawl.ActOn(ctx, "charge", func(context.Context, int) (int, error) { return 1, nil }, cents, refund.Undo()); err != nil {
					return "", err
				}
				reason, err := pawl.Receive[string](ctx, "rejected")
				return "", errors.Join(err, pawl.Final(errors.New(reason)))
			})
		})
		aFlow.Start(w.Context(), "a", 5)
		if err := pawl.Offer(w.Context(), aFlow.Ref("a"), "rejected", "sold out"); err != nil {
			w.Fatal(err)
		}
		if err := aFlow.WaitUndos(w.Context(), "a"); err != nil {
			w.Fatal(err)
		}
		timeline := w.Timeline()
		for _, want := range []string{"starts flow/a(5)", `asks for the event "rejected"`, `offers the event "rejected" to flow/a`, "keeps the undo refund("} {
			if !strings.Contains(timeline, want) {
				w.Errorf("the timeline lacks %q:\n%s", want, timeline)
			}
		}
		if strings.Contains(timeline, "@workflow") || strings.Contains(timeline, "@undo") {
			w.Errorf("the timeline has a reserved method:\n%s", timeline)
		}
	})
}

// The error of a client names only the run. A workflow may have passed the text of its error to a step, whose input a
// replay compares, so that text must not change.
func TestErrorsNameTheRun(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		w.Host(func(app *pawl.App) {
			pawl.RegisterWorkflow(app, aChild, func(ctx context.Context, _ int) (string, error) { return pawl.Receive[string](ctx, "never") })
			pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, _ int) (string, error) {
				_, err := aChild.Delegate(ctx, "c", 0).Wait(ctx)
				return err.Error(), nil
			})
		})
		ctx := w.Context()
		run := aChild.Start(ctx, "c", 0)
		if text, err := aFlow.Start(ctx, "a", 0).Wait(ctx); err != nil || !strings.Contains(text, "(child/c.@workflow, invocation ") {
			w.Errorf("the workflow has got the error %q, %v", text, err)
		}
		if err := run.Cancel(ctx, "enough"); err != nil {
			w.Fatal(err)
		}
		if _, err := run.Wait(ctx); !errors.Is(err, pawl.ErrCanceled) || !strings.Contains(err.Error(), "(child/c, invocation ") {
			w.Errorf("the client has got the error %v", err)
		}
	})
}
