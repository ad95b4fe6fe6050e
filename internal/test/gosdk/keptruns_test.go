package gosdk

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/memdisk"
	"github.com/pawl-go/pawl/internal/report"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/pawltest"
	"github.com/pawl-go/pawl/queue"
)

var anOperator = pawl.WithLogin(func(*http.Request) (string, string) { return "ann", "operator" })

func getFrom[T any](t testing.TB, api http.Handler, path string) (v T) {
	t.Helper()
	answer := httptest.NewRecorder()
	api.ServeHTTP(answer, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/v1/"+path, nil))
	if err := json.Unmarshal(answer.Body.Bytes(), &v); err != nil || answer.Code != http.StatusOK {
		t.Fatalf("%s: %s", path, answer.Body)
	}
	return v
}

var errNoAddress = pawl.Final(errors.New("no address"))

// failsIfOdd fails its run after a step with an undo.
func failsIfOdd(ctx context.Context, n int) (string, error) {
	if _ = pawl.SetLabel(ctx, "rest", strconv.Itoa(n%3)); n%2 == 0 {
		return "done", nil
	}
	_, _ = pawl.ActOn(ctx, "charge", failing(0), n, pawl.Undo(aTally, (*tally).Add, 1))
	return pawl.Act(ctx, "ship", func(context.Context) (string, error) { return "", errNoAddress })
}

func TestKeptRunsAreCountedAndListedBeyondTheRecords(t *testing.T) {
	if testing.Short() {
		t.Skip("starts 3,000 runs")
	}
	t.Parallel()
	const runs = 1500 // with their undos they are more than the newest 2,000 outcomes
	for _, history := range []string{"0", "7d"} {
		url := "local:" + t.TempDir() + "?durability=process&cycle=64KiB&retain=1ms&keys=1ms&history=" + history
		open := func() (*pawl.App, http.Handler) {
			app, err := pawl.Open(t.Context(), url, pawl.Config{App: "shop", Logger: slog.New(slog.DiscardHandler)})
			if err != nil {
				t.Fatal(err)
			}
			pawl.Register[tally](app)
			pawl.RegisterWorkflow(app, aFlow, failsIfOdd)
			if err := app.Start(t.Context()); err != nil {
				t.Fatal(err)
			}
			return app, app.Console(anOperator)
		}
		app, api := open()
		for i := range runs {
			_, _ = aFlow.Start(app.Context(t.Context()), strconv.Itoa(i), i).Wait(t.Context()) // the counts show the errors
			if i%500 == 0 {                                                                    // the index follows the changes
				wantCount(t, api, "type=flow", i+1)
			}
		}
		for range 2 {
			wantCount(t, api, "type=flow", runs)
			for filter, want := range map[string]int{"type=flow&status=failed": runs / 2, "only=runs&label=rest=1": runs / 3, "at=sh*&error=address": runs / 2, "type=flow&id=0": 1, "type=flow&prefix=149": 11} {
				wantCount(t, api, filter, want)
				wantPages(t, api, filter, want)
			}
			wantPages(t, api, "type=flow", runs)
			wantPages(t, api, "status=failed", runs/2)
			if err := app.Close(); err != nil { // a checkpoint releases the journal
				t.Fatal(err)
			}
			app, api = open()
		}
		if kept := getFrom[report.Retention](t, api, "history"); kept.InJournal > runs {
			t.Errorf("the journal still has %d outcomes, so the test shows nothing", kept.InJournal)
		}
		_ = app.Close()
	}
}

func wantCount(t *testing.T, api http.Handler, filter string, want int) {
	t.Helper()
	if n := getFrom[report.Counts](t, api, "invocations:count?"+filter); n.Total != want || n.More || n.MoreWaiting {
		t.Errorf("%s counts %+v, want exactly %d", filter, n, want)
	}
}

func wantPages(t *testing.T, api http.Handler, filter string, want int) {
	t.Helper()
	seen, rows := map[string]bool{}, 0
	for cursor := ""; ; {
		page := getFrom[v1.Page[v1.Invocation]](t, api, "invocations?limit=170&"+filter+cursor)
		for _, in := range page.Items {
			seen[in.Actor], rows = true, rows+1
		}
		if cursor = "&cursor=" + page.Next; page.Next == "" {
			break
		}
	}
	if len(seen) != want || rows != want {
		t.Errorf("%s lists %d runs in %d rows, want %d", filter, len(seen), rows, want)
	}
}

func TestStepsOfAWorkflow(t *testing.T) {
	inMemoryAndOnDisk(t, func(w *pawltest.World) {
		var api http.Handler
		w.Host(func(app *pawl.App) {
			api = app.Console(anOperator)
			pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, n int) (string, error) {
				_, _ = pawl.ActOn(ctx, fmt.Sprint("charge/", n), failing(0), n)
				if n < 4 {
					_ = pawl.Sleep(ctx, "review", 9*day)
				}
				_, err := pawl.ActOn(ctx, fmt.Sprint("ship/", n), func(_ context.Context, n int) (int, error) {
					if n < 10 {
						return 0, fmt.Errorf("no address for %d", n)
					}
					return n, nil
				}, n, pawl.Backoff{Attempts: 1})
				return "done", err
			})
		})
		for n := range 12 {
			aFlow.Start(w.Context(), strconv.Itoa(n), n)
		}
		w.Advance(time.Minute)
		flow := getFrom[report.Workflows](w, api, "workflows?type=flow").Items[0]
		var steps []string
		for _, s := range flow.Steps {
			steps = append(steps, fmt.Sprint(s.Name, " ", s.ByStatus))
		}
		if got, want := strings.Join(steps, ", "), "charge/* map[], review map[waiting:4], ship/* map[parked:6]"; got != want {
			w.Errorf("the steps are %s, want %s", got, want)
		}
		if want := (report.ByStatus{engine.StatusWaiting: 4, engine.StatusParked: 6, engine.StatusDone: 2}); !maps.Equal(flow.ByStatus, want) || slices.Max(flow.Started[:]) != 12 {
			w.Errorf("the workflow has %v, and the starts %v", flow.ByStatus, flow.Started)
		}
		if c := flow.Causes; len(c) != 1 || c[0].Count != 6 || c[0].At != "ship/*" || !strings.Contains(c[0].Error, "no address") {
			w.Fatalf("the causes are %+v", c)
		}
		if n := getFrom[report.Counts](w, api, "invocations:count?at=ship/*&cause="+flow.Causes[0].Cause); n.Total != 6 {
			w.Errorf("the filter of the cause selects %d runs", n.Total)
		}
	})
}

func TestRunIsAtTheStepThatHasStoppedIt(t *testing.T) {
	ship := func(ctx context.Context) (string, error) {
		return pawl.Act(ctx, "ship", func(context.Context) (string, error) { return "", errNoAddress })
	}
	unlock := func(ctx context.Context) error {
		_, err := pawl.ActOn(ctx, "unlock", failing(0), 1)
		return err
	}
	for name, code := range map[string]flowCode{
		"a clean-up": func(ctx context.Context, _ int) (string, error) {
			_, err := ship(ctx)
			return "", errors.Join(err, pawl.CleanUp(ctx, unlock))
		},
		"a clean-up and another error": func(ctx context.Context, _ int) (string, error) {
			_, _ = ship(ctx)
			return "", errors.Join(errors.New("sorry"), pawl.CleanUp(ctx, unlock))
		},
		"a sibling": func(ctx context.Context, _ int) (string, error) {
			g := pawl.Branches[string](ctx, 0)
			g.Go(ship)
			g.Go(func(ctx context.Context) (string, error) { return "", pawl.Sleep(ctx, "nap", time.Minute) })
			_, err := g.Wait()
			return "", err
		},
	} {
		t.Run(name, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				run := startFlow(w, code)
				w.Advance(time.Hour)
				if in, err := run.Status(w.Context()); err != nil || !slices.Equal(in.At, []string{"ship"}) {
					w.Errorf("the run is %s at %q (%v), want ship", in.Status, in.At, err)
				}
			})
		})
	}
}

// diskOfMinutes is the disk of the engine "minutes:", which outlasts that engine.
var diskOfMinutes *memdisk.Disk

func init() {
	engine.Register("minutes", func(_ context.Context, _ *url.URL, o engine.Options) (engine.Engine, error) {
		return diskOfMinutes.Open(queue.Process, o)
	})
}

// The index of the ended runs has a bucket for each minute, so these runs end over an hour, and some are saved by a restart.
func TestEndedRunsOfManyMinutes(t *testing.T) {
	const runs, every, keep = 90, 40 * time.Second, 45 * time.Minute
	lasts := func(n int) time.Duration { return time.Duration(n%4*n%5) * 50 * time.Second }
	synctest.Test(t, func(t *testing.T) {
		diskOfMinutes = memdisk.NewLarge(1)
		open := func() (*pawl.App, http.Handler) {
			app, err := pawl.Open(t.Context(), "minutes:", pawl.Config{App: "shop", Logger: slog.New(slog.DiscardHandler)})
			if err != nil {
				t.Fatal(err)
			}
			pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, n int) (string, error) { return "", pawl.Sleep(ctx, "work", lasts(n)) }, pawl.Keep(keep))
			if err := app.Start(t.Context()); err != nil {
				t.Fatal(err)
			}
			return app, app.Console(anOperator)
		}
		app, api := open()
		began := time.Now() //nolint:forbidigo // the time is virtual
		for n := range runs {
			aFlow.Start(app.Context(t.Context()), strconv.Itoa(n), n)
			if <-time.After(every); n%25 == 24 {
				_ = app.Close()
				app, api = open()
			}
		}
		defer app.Close()
		<-time.After(5*time.Minute + time.Second)
		now := began.Add(runs*every + 5*time.Minute + time.Second)
		flow := getFrom[report.Workflows](t, api, "workflows")
		var started, done [report.RatePoints]int
		kept, lately := 0, 0
		for n := range runs {
			start := began.Add(time.Duration(n) * every)
			if end := start.Add(lasts(n)); now.Sub(end) < keep {
				kept++
				done[end.Sub(flow.From)/flow.Interval]++
				started[start.Sub(flow.From)/flow.Interval]++
				if now.Sub(end) < 1234*time.Second {
					lately++
				}
			}
		}
		if got := flow.Items[0]; got.ByStatus[engine.StatusDone] != kept || got.Started != started || got.Done != done {
			t.Errorf("the workflow has %v, the starts %v and the ends %v, want %d, %v and %v", got.ByStatus, got.Started, got.Done, kept, started, done)
		}
		wantCount(t, api, "only=runs&since=1234s", lately)
		wantPages(t, api, "only=runs&since=1234s", lately)
		list := getFrom[v1.Page[v1.Invocation]](t, api, "invocations?only=runs&limit=100").Items
		if len(list) != kept || !slices.IsSortedFunc(list, func(x, y v1.Invocation) int { return y.Ended.Compare(x.Ended) }) {
			t.Errorf("the list has %d of %d runs, or not the last ended first", len(list), kept)
		}
	})
}
