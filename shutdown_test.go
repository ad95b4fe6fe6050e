package pawl_test

import (
	"context"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/memdisk"
	"github.com/pawl-go/pawl/queue"
)

type Ticker struct{ lines pawl.Log[string] }

func (t *Ticker) Length(ctx context.Context, _ pawl.None) (int, error) { return t.lines.Len(ctx), nil }

func (t *Ticker) Write(ctx context.Context, line string) (pawl.None, error) {
	t.lines.Append(ctx, line)
	return pawl.None{}, nil
}

func (*Ticker) Hang(ctx context.Context, _ pawl.None) (string, error) {
	return pawl.Act(ctx, "hang", func(ctx context.Context) (string, error) {
		<-ctx.Done()
		return "", ctx.Err()
	})
}

var ticker = pawl.Actor[*Ticker]("t")

func init() {
	engine.Register("ticker", func(_ context.Context, _ *url.URL, o engine.Options) (engine.Engine, error) {
		return memdisk.New(1).Open(queue.Process, o)
	})
}

func startTicker(t *testing.T) *pawl.App {
	app, err := pawl.Open(t.Context(), "ticker:", pawl.Config{App: "ticker", Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = app.Close() })
	pawl.Register[Ticker](app, pawl.ReadOnly((*Ticker).Length))
	if err := app.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	return app
}

// Cloud Run kills a container 10 s after SIGTERM.
func TestByDefaultADrainTakesSevenSeconds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		app := startTicker(t)
		if err := pawl.Tell(app.Context(t.Context()), ticker, (*Ticker).Hang, pawl.None{}); err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		terminated, terminate := context.WithCancel(t.Context())
		terminate()
		began := time.Now() //nolint:forbidigo // the time is virtual
		err := app.Run(terminated)
		if took := time.Since(began); err != nil || took.Truncate(time.Second) != 7*time.Second { //nolint:forbidigo // virtual time
			t.Errorf("the shutdown took %v: %v", took, err)
		}
	})
}

// A program shuts its HTTP server down before it drains, because open requests still need the app.
func TestStreamsEndWhenTheirServerShutsDown(t *testing.T) {
	app := startTicker(t)
	if _, err := pawl.Call(app.Context(t.Context()), ticker, (*Ticker).Write, "a"); err != nil {
		t.Fatal(err)
	}
	mux := http.NewServeMux()
	mux.Handle("/", app.Console(pawl.WithLogin(func(*http.Request) (string, string) { return "ann", "operator" })))
	mux.Handle("/log", app.Middleware(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := pawl.FollowSSE[string](w, r, ticker, "lines", ""); err != nil {
			t.Error(err)
		}
	})))
	mux.HandleFunc("/length", func(w http.ResponseWriter, r *http.Request) {
		if err := pawl.SSE(w, pawl.Watch(app.Context(r.Context()), ticker, (*Ticker).Length, pawl.None{})); err != nil {
			t.Error(err)
		}
	})
	for _, path := range []string{"/log", "/length", "/v1/events", "/v1/actors/Ticker/t/follow/lines", "/v1/actors/Ticker/t/watch/Length"} {
		t.Run(path, func(t *testing.T) {
			t.Parallel()
			server := httptest.NewServer(mux)
			defer server.Close()
			patient, cancel := context.WithTimeout(t.Context(), 30*time.Second)
			defer cancel()
			r, _ := http.NewRequestWithContext(patient, http.MethodGet, server.URL+path, nil)
			resp, err := server.Client().Do(r)
			if err != nil {
				t.Fatal(err)
			}
			defer resp.Body.Close()
			// The greeting comes before the handler begins to read.
			begin := make([]byte, len("retry: 1000\n\n")+1)
			if _, err := io.ReadFull(resp.Body, begin); err != nil || resp.StatusCode != http.StatusOK {
				t.Fatal(resp.Status, err)
			}
			if err := server.Config.Shutdown(patient); err != nil {
				t.Fatalf("the server waits for the stream: %v", err)
			}
			if rest, err := io.ReadAll(resp.Body); err != nil || strings.Contains(string(rest), "event: end") {
				t.Errorf("the stream ends with %q, %v", rest, err)
			}
		})
	}
}
