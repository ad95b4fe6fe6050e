package gosdk

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

const importFlow pawl.Workflow[int, int] = "import"

type position struct{ Page int }

// importer copies pages in one action. Before each page it calls trouble.
type importer struct {
	copied  []int
	keys    map[string]bool
	trouble func(ctx context.Context, page int) error
}

func (im *importer) copyPages(ctx context.Context, pages int) (int, error) {
	im.keys[pawl.StepID(ctx)] = true
	at, err := pawl.SavedProgress[position](ctx)
	for ; err == nil && at.Page < pages; at.Page++ {
		if err = im.trouble(ctx, at.Page); err == nil {
			im.copied = append(im.copied, at.Page)
			err = pawl.CommitProgress(ctx, position{at.Page + 1})
		}
	}
	return at.Page, err
}

// troubleAt returns an importer that meets a trouble once, before page 2.
func troubleAt(trouble func(context.Context) error) *importer {
	met := false
	return &importer{keys: map[string]bool{}, trouble: func(ctx context.Context, page int) error {
		if page != 2 || met {
			return nil
		}
		met = true
		return trouble(ctx)
	}}
}

func serveImport(w *pawltest.World, code func(context.Context, int) (int, error)) {
	w.Host(func(app *pawl.App) { pawl.RegisterWorkflow(app, importFlow, code) })
}

func hang(ctx context.Context) error {
	<-ctx.Done()
	return ctx.Err()
}

func TestAnActionGoesOnFromItsProgress(t *testing.T) {
	for name, c := range map[string]struct {
		trouble func(context.Context) error
		policy  pawl.Backoff
		crashes bool
	}{
		"a failed try":             {trouble: func(context.Context) error { return pawl.RetryAfter(errors.New("busy"), time.Hour) }},
		"a failed try and a crash": {trouble: func(context.Context) error { return pawl.RetryAfter(errors.New("busy"), time.Hour) }, crashes: true},
		"a crash":                  {trouble: hang, crashes: true},
		"a try without progress":   {trouble: hang, policy: pawl.Backoff{ProgressTimeout: time.Hour}},
		"a refusal and a retry":    {trouble: func(context.Context) error { return pawl.Final(errors.New("a bad row")) }},
		"tries that are spent":     {trouble: func(context.Context) error { return pawl.Retry(errors.New("busy")) }, policy: pawl.Backoff{Attempts: 1}},
	} {
		t.Run(name, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				im := troubleAt(c.trouble)
				serveImport(w, func(ctx context.Context, pages int) (int, error) {
					n, err := pawl.ActOn(ctx, "copy", im.copyPages, pages, c.policy)
					if err != nil && !pawl.OutcomeUnknown(err) && ctx.Err() == nil {
						w.Errorf("two pages are copied, but the action is not in doubt: %v", err)
					}
					return n, pawl.RetryAfter(err, time.Hour)
				})
				run := importFlow.Start(w.Context(), "a", 4)
				w.Advance(time.Minute)
				if steps, err := importFlow.Steps(w.Context(), "a"); err != nil || len(steps) != 1 || string(steps[0].Progress) != `{"Page":2}` {
					w.Errorf("the timeline is %+v, %v", steps, err)
				}
				if c.crashes {
					w.Crash()
				}
				w.Advance(3 * time.Hour)
				if n, err := run.Wait(w.Context()); n != 4 || err != nil || !slices.Equal(im.copied, []int{0, 1, 2, 3}) || len(im.keys) != 1 {
					w.Errorf("the run gives %d, %v; it has copied %v with the keys %v", n, err, im.copied, im.keys)
				}
			})
		})
	}
}

func TestProgressKeepsASlowAttemptAlive(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		im := &importer{keys: map[string]bool{}, trouble: func(ctx context.Context, _ int) error {
			time.Sleep(50 * time.Minute) //nolint:forbidigo // the time is virtual
			return ctx.Err()
		}}
		serveImport(w, func(ctx context.Context, pages int) (int, error) {
			return pawl.ActOn(ctx, "copy", im.copyPages, pages, pawl.Backoff{ProgressTimeout: time.Hour, Attempts: 1})
		})
		run := importFlow.Start(w.Context(), "a", 4)
		w.Advance(4 * time.Hour)
		if n, err := run.Wait(w.Context()); n != 4 || err != nil {
			w.Errorf("the run gives %d, %v", n, err)
		}
	})
}

func TestProgressOfAnotherTypeParksTheRun(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		serveImport(w, func(ctx context.Context, _ int) (int, error) {
			return pawl.Act(ctx, "copy", func(ctx context.Context) (int, error) {
				_, _ = pawl.SavedProgress[position](ctx)
				return 0, errors.Join(pawl.SaveProgress(ctx, "page 1"), pawl.Retry(errors.New("busy")))
			}, pawl.Backoff{Attempts: 2})
		})
		importFlow.Start(w.Context(), "a", 4)
		w.Advance(time.Minute)
		pending := w.Pending()
		if len(pending) != 1 || !strings.Contains(pending[0].Why, "saved progress does not decode as the type") {
			w.Fatalf("pending: %v", pending)
		}
		_ = w.Admin().Skip(w.Context(), pending[0].ID)
		if err := pawl.SaveProgress(w.Context(), 1); !errors.Is(err, pawl.ErrNotInMethod) {
			w.Errorf("outside of an action SaveProgress gives %v", err)
		}
	})
}

// importDesk runs an importer in a method, which fails once behind the complete import.
type importDesk struct {
	*importer
	copiedAll *atomic.Bool
}

func (d *importDesk) Import(ctx context.Context, pages int) (int, error) {
	n, err := pawl.ActOn(ctx, "copy", d.copyPages, pages)
	if err == nil && !d.copiedAll.Swap(true) {
		err = errors.New("the report is not ready")
	}
	return n, err
}

func (d *importDesk) Forward(ctx context.Context, pages int) (int, error) {
	return pawl.Call(ctx, pawl.Actor[*importDesk]("below"), (*importDesk).Import, pages, pawl.Once("import"))
}

func TestARepeatedCallGoesOnFromItsProgress(t *testing.T) {
	for name, method := range map[string]func(*importDesk, context.Context, int) (int, error){"a call": (*importDesk).Import, "a call below": (*importDesk).Forward} {
		t.Run(name, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				meetings, copiedAll := 0, new(atomic.Bool)
				im := &importer{keys: map[string]bool{}, trouble: func(ctx context.Context, page int) error {
					if page != 2 {
						return nil
					}
					switch meetings++; meetings {
					case 1, 3:
						return pawl.Final(errors.New("a bad row"))
					case 2: // the repetition is cut off before it has saved anything
						return hang(ctx)
					}
					return nil
				}}
				w.Host(func(app *pawl.App) {
					pawl.RegisterFunc(app, func(string) *importDesk { return &importDesk{im, copiedAll} })
				})
				serveImport(w, func(ctx context.Context, pages int) (int, error) {
					n, err := pawl.Call(ctx, pawl.Actor[*importDesk]("d"), method, pages)
					return n, pawl.RetryAfter(err, time.Hour)
				})
				run := importFlow.Start(w.Context(), "a", 4)
				for _, wait := range []time.Duration{time.Minute, time.Hour} {
					w.Advance(wait)
					w.Crash()
				}
				w.Advance(3 * time.Hour)
				if n, err := run.Wait(w.Context()); n != 4 || err != nil || !slices.Equal(im.copied, []int{0, 1, 2, 3}) || len(im.keys) != 1 {
					w.Errorf("the run gives %d, %v; it has copied %v with the keys %v", n, err, im.copied, im.keys)
				}
			})
		})
	}
}
