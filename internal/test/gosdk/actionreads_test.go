package gosdk

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

type Logbook struct {
	pages pawl.Value[int] `pawl:",index"`
	lines pawl.Log[string]
}

const exportLogbook pawl.Workflow[string, string] = "exportLogbook"

var annsLogbook = pawl.Actor[*Logbook]("ann")

func (d *Logbook) Write(ctx context.Context, lines int) (pawl.None, error) {
	d.pages.Update(ctx, func(n int) int { return n + 1 })
	for i := range lines {
		d.lines.Append(ctx, fmt.Sprint(i))
	}
	return pawl.None{}, nil
}

func (d *Logbook) Trim(ctx context.Context, keep int) (pawl.None, error) {
	d.lines.Trim(ctx, keep)
	return pawl.None{}, nil
}

func (d *Logbook) Pages(ctx context.Context, _ pawl.None) (int, error) { return d.pages.Get(ctx), nil }

// Export changes the actor, and then reads it in an action, or in that of a run for which it waits.
func (d *Logbook) Export(ctx context.Context, inRun bool) (string, error) {
	_, _ = d.Write(ctx, 1)
	if inRun {
		return exportLogbook.Start(ctx, "1", "").Wait(ctx)
	}
	return pawl.Act(ctx, "export", readLogbook)
}

func readLogbook(ctx context.Context) (string, error) {
	later := pawl.Go(ctx, annsLogbook, (*Logbook).Pages, pawl.None{})
	pages, err := pawl.Call(ctx, annsLogbook, (*Logbook).Pages, pawl.None{})
	again, err2 := later.Wait(ctx)
	counts, err3 := pawl.Count[*Logbook](ctx, "pages")
	text := fmt.Sprint(pages, again, counts)
	for entry, err := range pawl.ReadLog[string](ctx, annsLogbook, "lines", 2) {
		if text += fmt.Sprintf(" %d=%s", entry.Position, entry.Value); err != nil {
			return "", err
		}
	}
	return text, errors.Join(err, err2, err3)
}

func registerLogbook(app *pawl.App) { pawl.Register[Logbook](app, pawl.ReadOnly((*Logbook).Pages)) }

func TestActionReadsOnlyCommittedState(t *testing.T) {
	for _, inRun := range []bool{false, true} {
		pawltest.Explore(t, func(w *pawltest.World) {
			w.Host(registerLogbook)
			w.Host(func(app *pawl.App) {
				pawl.RegisterWorkflow(app, exportLogbook, func(ctx context.Context, _ string) (string, error) { return pawl.Act(ctx, "export", readLogbook) })
			})
			ctx := w.Context()
			pawl.Call(ctx, annsLogbook, (*Logbook).Write, 3)
			if got, err := pawl.Call(ctx, annsLogbook, (*Logbook).Export, inRun); got != "1 1 map[1:1] 2=1 3=2" {
				w.Errorf("the action has read %q: %v", got, err)
			}
			if steps, err := exportLogbook.Steps(ctx, "1"); inRun && len(steps) != 1 {
				w.Errorf("the run has the steps %v: %v", steps, err)
			}
		}, pawltest.Failures(1))
	}
}

func TestActionChangesNothing(t *testing.T) {
	for _, isLocal := range []bool{false, true} {
		pawltest.Run(t, func(w *pawltest.World) {
			if !isLocal {
				w.Host(registerLogbook)
			}
			w.Host(func(app *pawl.App) {
				if isLocal {
					registerLogbook(app)
				}
				pawl.RegisterWorkflow(app, exportLogbook, func(ctx context.Context, _ string) (string, error) {
					return pawl.Act(ctx, "export", func(ctx context.Context) (text string, _ error) {
						errs := []error{
							onlyError(pawl.Call(ctx, annsLogbook, (*Logbook).Write, 1)),
							onlyError(pawl.Go(ctx, annsLogbook, (*Logbook).Write, 1).Wait(ctx)),
							onlyError(pawl.CallRaw(ctx, "Logbook", "ann", "Write", []byte("1"))),
							pawl.Tell(ctx, annsLogbook, (*Logbook).Write, 1),
						}
						for _, err := range pawl.Follow[string](ctx, annsLogbook, "lines", "") {
							errs = append(errs, err)
						}
						for _, err := range errs {
							if text += fmt.Sprintln(err); !errors.Is(err, pawl.ErrReadOnly) {
								w.Errorf("the action gets %v", err)
							}
						}
						return text, nil
					})
				})
			})
			text, err := exportLogbook.Start(w.Context(), "1", "").Wait(w.Context())
			if strings.Count(text, "Write, which is not a read-only method") != 3 || !strings.Contains(text, "read a log with ReadLog") {
				w.Errorf("%s%v", text, err)
			}
			w.Settle()
			if pages, err := pawl.Call(w.Context(), annsLogbook, (*Logbook).Pages, pawl.None{}); pages != 0 || err != nil {
				w.Errorf("the logbook has %d pages: %v", pages, err)
			}
		})
	}
}

func TestReadLogEnds(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		w.Host(func(app *pawl.App) {
			registerLogbook(app)
			pawl.RegisterWorkflow(app, exportLogbook, func(ctx context.Context, line string) (string, error) {
				for _, err := range pawl.ReadLog[string](ctx, annsLogbook, "lines", 1) {
					line += ":" + string(err.(*pawl.Error).Code) //nolint:errorlint // the test expects this type
				}
				return "", pawl.Append(ctx, line)
			})
		})
		ctx := w.Context()
		pawl.Call(ctx, annsLogbook, (*Logbook).Write, 1000)
		var positions []int64
		for entry, err := range pawl.ReadLog[string](ctx, annsLogbook, "lines", 0) {
			if positions = append(positions, entry.Position); err != nil || entry.Value != fmt.Sprint(entry.Position-1) {
				w.Errorf("%v, %v", entry, err)
			}
			if entry.Position == 1 { // the first page has 256 entries
				pawl.Call(ctx, annsLogbook, (*Logbook).Write, 50)
				pawl.Call(ctx, annsLogbook, (*Logbook).Trim, 350)
			}
		}
		if len(positions) != 556 || positions[256] != 701 || positions[555] != 1000 {
			w.Errorf("read the positions %v", positions)
		}
		exportLogbook.Start(ctx, "1", "line").Wait(ctx)
		var got []string
		for _, id := range []string{"1", "none"} {
			for entry, err := range exportLogbook.ReadLog[string](ctx, id, 1) {
				got = append(got, fmt.Sprint(entry.Value, errors.Is(err, pawl.ErrNotFound)))
			}
		}
		for range pawl.ReadLog[string](ctx, pawl.Actor[*Logbook]("new"), "lines", 1) {
			got = append(got, "an empty log has an entry")
		}
		if fmt.Sprint(got) != "[line:bad_methodfalse true]" {
			w.Errorf("read %q", got)
		}
	})
}
