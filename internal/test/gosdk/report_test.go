package gosdk

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/test/kit/login"
)

// Kitchen has methods whose times are exact on a virtual clock.
type Kitchen struct{ dish pawl.Value[string] }

// Cook works for 1 s, and then waits for two calls at once.
func (k *Kitchen) Cook(ctx context.Context, dish string) (int, error) {
	<-time.After(time.Second)
	first := pawl.Go(ctx, pawl.Actor[*Kitchen]("oven"), (*Kitchen).Heat, 2)
	pawl.Call(ctx, pawl.Actor[*Kitchen]("oven"), (*Kitchen).Heat, 3)
	first.Wait(ctx)
	k.dish.Set(ctx, dish)
	return pawl.TailCall(ctx, pawl.Actor[*Kitchen]("table"), (*Kitchen).Serve, 0)
}

func (*Kitchen) Heat(_ context.Context, seconds int) (int, error) {
	<-time.After(time.Duration(seconds) * time.Second)
	return 0, nil
}

// Serve takes 1 s for each of two attempts, with 2 s between them.
func (*Kitchen) Serve(ctx context.Context, _ int) (int, error) {
	if <-time.After(time.Second); pawl.Attempt(ctx) == 1 {
		return 0, pawl.RetryAfter(errors.New("no plates"), 2*time.Second)
	}
	return 0, nil
}

// Pass takes no time.
func (*Kitchen) Pass(ctx context.Context, _ int) (int, error) {
	return pawl.Call(ctx, pawl.Actor[*Kitchen]("oven"), (*Kitchen).Heat, 0)
}

// Virtual time stands still while a socket listens, so this engine hides its directory.
func init() {
	engine.Register("socketless", func(ctx context.Context, u *url.URL, o engine.Options) (engine.Engine, error) {
		e, err := local.Open(ctx, u, o)
		return struct{ engine.Engine }{e}, err
	})
}

type kitchen struct {
	*pawl.App
	t *testing.T
}

func openKitchen(t *testing.T, dir string) kitchen {
	app, err := pawl.Open(t.Context(), "socketless:"+dir+"?durability=process", pawl.Config{App: "kitchen", Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { app.Close() })
	pawl.Register[Kitchen](app)
	if err := app.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	return kitchen{app, t}
}

func (k kitchen) get(path string, h http.Header) *httptest.ResponseRecorder {
	r, w := httptest.NewRequestWithContext(k.t.Context(), "GET", "http://localhost"+path, nil), httptest.NewRecorder()
	r.RemoteAddr, r.Header = "127.0.0.1:1", h
	if k.Console(login.Anyone).ServeHTTP(w, r); w.Code >= 400 {
		k.t.Errorf("%s: %s", path, w.Body)
	}
	return w
}

func reportOf[T any](k kitchen, path string) (v T) {
	json.Unmarshal(k.get("/v1/"+path, nil).Body.Bytes(), &v)
	return v
}

func TestReportedTimes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		k := openKitchen(t, dir)
		ctx, cook := k.Context(t.Context()), pawl.Actor[*Kitchen]("cook")
		pawl.Call(ctx, cook, (*Kitchen).Cook, "soup")
		metrics := k.get("/metrics", nil).Body.String()
		for _, want := range []string{
			`work_seconds_sum{type="Kitchen",method="Cook"} 1`, `whole_seconds_sum{type="Kitchen",method="Cook"} 6`,
			`work_seconds_sum{type="Kitchen",method="Heat"} 5`, `line_seconds_sum{type="Kitchen",method="Heat"} 2`,
			`work_seconds_bucket{type="Kitchen",method="Heat",le="2.097152"} 1`, `whole_seconds_sum{type="Kitchen",method="Serve"} 4`,
		} {
			if !strings.Contains(metrics, "pawl_step_"+want+"\n") {
				t.Errorf("the metrics lack %s", want)
			}
		}
		if s := reportOf[report.Stats](k, "stats"); s.Outside.Sum != 10 || s.Methods[0].Method != "Heat" {
			t.Errorf("%v s from outside, the first method is %s", s.Outside.Sum, s.Methods[0].Method)
		}
		pawl.Call(ctx, cook, (*Kitchen).Cook, "stew")
		k.Admin().Pause(ctx, "Kitchen", "oven")
		k.Close()

		k = openKitchen(t, dir) // histories come from the journal
		callee := reportOf[report.ActorHistory](k, "actors/Kitchen/oven/history").Steps[0]
		steps, got := reportOf[report.History](k, "invocations/"+callee.ID+"/history").Steps, ""
		for _, s := range steps {
			zero := steps[0].Sent
			got += fmt.Sprintf("%d %s(%s) %v %v %v %d; ", s.Depth, s.Method, string(s.Input), s.Sent.Sub(zero), s.Began.Sub(zero), s.Ended.Sub(zero), len(s.Notes))
		}
		if want := "0 Cook() 0s 0s 6s 0; 1 Heat() 1s 1s 3s 0; 1 Heat(3) 1s 3s 6s 0; 0 Serve() 6s 6s 10s 1; "; got != want || callee.Caller.Method != "Cook" {
			t.Errorf("the history is\n%s, want\n%s; the caller is %+v", got, want, callee.Caller)
		}
		if w := reportOf[report.ActorHistory](k, "actors/Kitchen/cook/history").Writers; len(w) != 1 || w[0].ID != steps[0].ID {
			t.Errorf("the writers are %+v", w)
		}
		events, writes := reportOf[v1.Page[v1.Event]](k, "events:latest?values=true").Items, ""
		for _, e := range events {
			if e.Time.IsZero() {
				t.Errorf("the event %s has no time", e.Event)
			}
			for _, key := range e.Keys {
				writes += key.Key + string(key.Old) + string(key.Value)
			}
		}
		if writes != `dish"soup""stew"dish"soup"` {
			t.Errorf("the writes are %s", writes)
		}
	})
}

// The engine keeps pictures while nobody looks, and viewers share an answer of the age that they accept.
func TestKeptAndSharedWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := openKitchen(t, t.TempDir())
		for range 3 {
			pawl.Tell(k.Context(t.Context()), pawl.Actor[*Kitchen]("oven"), (*Kitchen).Heat, 25)
		}
		<-time.After(100 * time.Second)
		if w := reportOf[report.Waits](k, "waits?at=65s"); w.Waiting != 1 || w.Holders[0].DoneIn != 25*time.Second || w.Spells[0].Peak.Waiting != 2 {
			t.Errorf("the picture after 30 s is %+v", w)
		}
		h := http.Header{"Cache-Control": {"max-age=3"}}
		h.Set("If-None-Match", k.get("/v1/waits", h).Header().Get("ETag"))
		for _, want := range []int{304, 200} {
			<-time.After(2 * time.Second)
			if got := k.get("/v1/waits", h).Code; got != want {
				t.Errorf("status %d, want %d", got, want)
			}
		}
	})
}

// Calls continue during the walk. Its picture still names only the one actor that they can wait for.
func TestWaitsUnderLoad(t *testing.T) {
	k := openKitchen(t, t.TempDir())
	ctx, stop := context.WithCancel(k.Context(t.Context()))
	var callers sync.WaitGroup
	defer callers.Wait()
	defer stop()
	for i := range 120 {
		callers.Go(func() {
			for ctx.Err() == nil {
				pawl.Call(ctx, pawl.Actor[*Kitchen](fmt.Sprint(i)), (*Kitchen).Pass, 0)
			}
		})
	}
	for seen := 0; seen < 20; {
		for _, h := range reportOf[report.Waits](k, "waits").Holders {
			if h.Held > 0 && h.Actor != "oven" || h.State == report.Circle {
				t.Fatalf("a false holder: %+v", h)
			}
			seen++
		}
		for _, path := range []string{"stats", "invocations?order=longest&status=waiting", "actors/Kitchen/1/history"} { // for the race detector
			k.get("/v1/"+path, nil)
		}
	}
}
