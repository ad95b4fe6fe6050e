package gosdk

import (
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/pawltest"
)

const (
	telling pawl.Workflow[string, pawl.None] = "telling"
	retold  pawl.Workflow[string, pawl.None] = "retold"
)

// tell plays a script. A word is appended, unless it is one of the commands.
func tell(ctx context.Context, script string) (none pawl.None, err error) {
	for word := range strings.FieldsSeq(script) {
		switch command, rest, _ := strings.Cut(word, ":"); command {
		case "act":
			_, err = pawl.Act(ctx, "say", func(ctx context.Context) (int, error) {
				pawl.Preview(ctx, rest)
				return 0, pawl.Append(ctx, rest)
			}, pawl.ReadStep)
		case "refuse":
			_, _ = pawl.Act(ctx, "say", func(ctx context.Context) (int, error) {
				return 0, errors.Join(pawl.Append(ctx, rest), pawl.Final(io.EOF))
			}, pawl.ReadStep)
		case "nap":
			if err = pawl.Sleep(ctx, "nap", day); err != nil {
				return none, errors.Join(err, pawl.Append(ctx, "stopped"))
			}
		case "both":
			g := pawl.Branches[int](ctx, 0)
			for entry := range strings.SplitSeq(rest, ",") {
				g.Go(func(ctx context.Context) (int, error) { return 0, pawl.Append(ctx, entry) })
			}
			_, err = g.Wait()
		case "child":
			_, err = retold.Delegate(ctx, "c", rest).Wait(ctx)
		case "tail":
			return pawl.TailSelf(ctx, telling.Run, rest)
		case "peek": // past the readers, to which a log without a run is invisible
			var stored []engine.Field
			name, id, _ := strings.Cut(rest, "/")
			if stored, err = dispatch.From(ctx).Session().Scan(ctx, engine.Actor{Type: name, ID: id}, engine.RunLog, "", 9); len(stored) > 0 {
				err = pawl.Final(fmt.Errorf("%s still has %d entries", rest, len(stored)))
			}
		case "fail":
			return none, pawl.Final(io.EOF)
		default:
			err = pawl.Append(ctx, word)
		}
		if err != nil {
			return none, err
		}
	}
	return none, nil
}

func tellers(app *pawl.App) {
	pawl.RegisterWorkflow(app, telling, tell, pawl.Keep(day))
	pawl.RegisterWorkflow(app, retold, tell, pawl.Keep(7*day))
}

// told reads a log to its end, and returns its entries and gaps, and the last cursor.
func told(updates iter.Seq2[pawl.Update[string], error]) (entries, cursor string) {
	for u, err := range updates {
		switch cursor = u.Cursor; {
		case err != nil:
			entries += " " + string(engine.CodeOf(err))
		case u.Form == pawl.UpdateEntry:
			entries += " " + u.Value
		case u.Form == pawl.UpdateGap:
			entries += " gap"
		}
	}
	return strings.TrimSpace(entries), cursor
}

func wantTold(w *pawltest.World, after, want string) (cursor string) {
	w.Helper()
	got, cursor := told(telling.Follow[string](w.Context(), "a", after))
	if got != want {
		w.Errorf("the log has %q, want %q", got, want)
	}
	return cursor
}

func wantDeleted(w *pawltest.World, run string) {
	w.Helper()
	_, err := telling.Start(w.Context(), "peek", "peek:"+run).Wait(w.Context())
	wantNoError(w, err)
}

func TestNoCrashRepeatsOrLosesAnEntryOfARun(t *testing.T) {
	t.Parallel()
	pawltest.Explore(t, func(w *pawltest.World) {
		w.Host(tellers)
		_, err := telling.Start(w.Context(), "a", "a a act:b refuse:lost nap c tail:act:d").Wait(w.Context())
		wantNoError(w, err)
		wantTold(w, "", "a a b c d")
	})
}

func TestBranchesAppendOnceEach(t *testing.T) {
	t.Parallel()
	pawltest.Explore(t, func(w *pawltest.World) {
		w.Host(tellers)
		_, err := telling.Start(w.Context(), "a", "both:x,y nap").Wait(w.Context())
		wantNoError(w, err)
		if got, _ := told(telling.Follow[string](w.Context(), "a", "")); got != "x y" && got != "y x" {
			w.Errorf("the log has %q", got)
		}
	})
}

func TestALogEndsHoweverItsRunEnds(t *testing.T) {
	t.Parallel()
	for script, want := range map[string]string{"": "", "a nap": "a stopped", "a fail": "a"} {
		pawltest.Run(t, func(w *pawltest.World) {
			w.Host(tellers)
			telling.Start(w.Context(), "a", script)
			w.Settle()
			_, err := telling.Cancel(w.Context(), "a", "enough")
			wantNoError(w, err)
			wantTold(w, "", want)
		})
	}
}

func TestALogLeavesWithItsRun(t *testing.T) {
	t.Parallel()
	for name, remove := range map[string]func(*pawltest.World){
		"it expires":   func(w *pawltest.World) { w.Advance(2 * day) },
		"it is purged": func(w *pawltest.World) { wantNoError(w, w.Admin().Purge(w.Context(), "telling", "a")) },
	} {
		t.Run(name, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				w.Host(tellers)
				wantTold(w, "", "not_found")
				telling.Start(w.Context(), "a", "a b")
				cursor := wantTold(w, "", "a b")
				remove(w)
				wantDeleted(w, "telling/a")
				wantTold(w, "", "not_found")
				wantTold(w, cursor, "gap")
				telling.Start(w.Context(), "a", "c d e")
				wantTold(w, cursor, "gap")
				wantTold(w, "", "c d e")
			})
		})
	}
}

func TestAReaderGetsNothingOfTheNextRun(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		w.Host(tellers)
		telling.Start(w.Context(), "a", "a")
		cursor := wantTold(w, "", "a")
		telling.Start(w.Context(), "a", "", pawl.NewRun("second"))
		wantTold(w, "", "")
		wantDeleted(w, "telling/a")
		telling.Start(w.Context(), "a", "b c", pawl.NewRun("third"))
		wantTold(w, cursor, "gap")
		wantTold(w, "", "b c")
	})
}

func TestARedoAppendsAgainAndDeletesTheLogOfAFreedChild(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		w.Host(tellers)
		run := telling.Start(w.Context(), "a", "a act:b c nap child:secret nap")
		w.Advance(day + time.Hour)
		plan, err := w.Admin().PlanRedoWith(w.Context(), run.ID(), "say", pawl.RedoChoices{Repeat: []string{"retold"}})
		wantNoError(w, err)
		wantNoError(w, w.Admin().Redo(w.Context(), run.ID(), "say", plan))
		wantDeleted(w, "retold/c")
		_, err = run.Wait(w.Context())
		wantNoError(w, err)
		wantTold(w, "", "a b c b c")
	})
}

func TestARunKeepsLargeEntriesOverARestart(t *testing.T) {
	t.Parallel()
	dir, long := t.TempDir(), strings.Repeat("x", 3<<20)
	app, ctx := openIn(t, dir, pawl.Config{}, tellers)
	if _, err := telling.Start(ctx, "a", long+" act:"+long+"y").Wait(ctx); errors.Join(err, app.Close()) != nil {
		t.Fatal(err)
	}
	app, ctx = openIn(t, dir, pawl.Config{}, tellers)
	if got, _ := told(telling.Follow[string](ctx, "a", "")); got != long+" "+long+"y" {
		t.Errorf("the log has %d bytes: %.40q", len(got), got)
	}
	if err := app.Check(ctx); err != nil {
		t.Error(err)
	}
}

func TestAnEntryReplacesThePreviewsOfEndedActions(t *testing.T) {
	t.Parallel()
	seen := make(chan struct{})
	_, ctx := open(t, func(app *pawl.App) {
		pawl.RegisterWorkflow(app, telling, func(ctx context.Context, _ string) (pawl.None, error) {
			say := func(ctx context.Context, text string) (string, error) {
				pawl.Preview(ctx, text)
				<-seen
				return text, nil
			}
			text, err := pawl.ActOn(ctx, "first", say, "one")
			if err == nil {
				err = pawl.Append(ctx, text)
			}
			if err == nil {
				_, err = pawl.ActOn(ctx, "second", say, "two")
			}
			return pawl.None{}, err
		})
	})
	telling.Start(ctx, "a", "")
	var got []string
	for u, err := range telling.Follow[string](ctx, "a", "") {
		if got = append(got, fmt.Sprint(u.Form, " ", u.Value, u.Text, u.Reason, " ", err)); u.Form == pawl.UpdatePreview {
			seen <- struct{}{}
		}
	}
	if want := "[preview one <nil> entry one <nil> reset ended <nil> preview two <nil> reset ended <nil>]"; fmt.Sprint(got) != want {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestABrowserGetsTheEndOfARun(t *testing.T) {
	t.Parallel()
	_, ctx := open(t, tellers)
	telling.Start(ctx, "a", "a")
	page := httptest.NewRecorder()
	err := telling.FollowSSE[string](page, httptest.NewRequestWithContext(ctx, http.MethodGet, "/", nil), "a", "")
	if body := page.Body.String(); err != nil || !strings.Contains(body, `"value":"a"`) || !strings.Contains(body, `data: {"kind":"end",`) {
		t.Errorf("the page gets %q, %v", body, err)
	}
}

func TestAnActorHasNoLogOfARun(t *testing.T) {
	t.Parallel()
	_, ctx := open(t, diaries(func(ctx context.Context, _ func(context.Context, string)) (string, error) {
		return fmt.Sprint(pawl.Append(ctx, "x")), nil
	}, nil))
	if _, err := pawl.Call(ctx, diary, (*Diary).Speak, pawl.None{}); err != nil {
		t.Fatal(err)
	}
	if got, _ := pawl.Call(ctx, diary, (*Diary).Write, Entries{}); !strings.Contains(got[0], "declare a log as a durable field") {
		t.Errorf("Append returns %q", got)
	}
}
