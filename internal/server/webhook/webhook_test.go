package webhook_test

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/webhook"
	"github.com/pawl-go/pawl/internal/worker/probe"
)

const order pawl.Workflow[string, string] = "order"

var quiet = slog.New(slog.DiscardHandler)

func failWith(ctx context.Context, text string) (string, error) {
	return pawl.ActOn(ctx, "ship", func(_ context.Context, text string) (string, error) {
		return "", fmt.Errorf("422 %s", text)
	}, text, pawl.Backoff{Attempts: 1})
}

// receiver is a server on loopback that refuses its first requests.
type receiver struct {
	*httptest.Server
	notices  chan webhook.Notice
	refusals atomic.Int32
	refuses  func(n webhook.Notice, size int64) (status int) // 0: it takes the notice; may be nil
}

func newReceiver(t *testing.T) *receiver {
	r := &receiver{notices: make(chan webhook.Notice, 100)} // has room for all notices of a test
	r.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		var n webhook.Notice
		if err := json.NewDecoder(req.Body).Decode(&n); err != nil || req.Header.Get("Idempotency-Key") != n.ID {
			t.Errorf("the notice %+v has the key %q: %v", n, req.Header.Get("Idempotency-Key"), err)
		}
		if r.refuses != nil {
			if status := r.refuses(n, req.ContentLength); status != 0 {
				w.WriteHeader(status)
				return
			}
		}
		if r.refusals.Add(-1) >= 0 {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
		r.notices <- n
	}))
	t.Cleanup(r.Close)
	return r
}

func (r *receiver) next(t *testing.T, text string) webhook.Notice {
	t.Helper()
	select {
	case n := <-r.notices:
		if !strings.Contains(n.Text, text) {
			t.Fatalf("the notice is %+v, want %q", n, text)
		}
		return n
	case <-time.After(time.Minute):
		t.Fatalf("no notice with %q", text)
		return webhook.Notice{}
	}
}

// shop is an application with two webhooks, as two processes would have.
type shop struct {
	ctx  context.Context
	stop func()
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func openShop(t *testing.T, dir, url string) *shop {
	eng, err := engine.Open(t.Context(), "local:"+dir+"?durability=process", engine.Options{App: "shop", Logger: quiet})
	must(t, err)
	made, err := probe.NewApp(eng, pawl.Config{App: "shop", Version: "v1", Logger: quiet}) // another release would continue the parked runs
	must(t, err)
	app := made.(*pawl.App)
	pawl.RegisterWorkflow(app, order, failWith)
	pawl.Register[Wallet](app)
	must(t, app.Start(t.Context()))
	cfg := webhook.Config{URL: url, App: "shop", Logger: quiet, Interval: 5 * time.Millisecond}
	first, second := webhook.Start(eng, cfg), webhook.Start(eng, cfg)
	return &shop{app.Context(t.Context()), func() { first(); second(); must(t, app.Close()) }}
}

func (s *shop) park(id, text string) { _, _ = order.Start(s.ctx, id, text).Wait(s.ctx) }

func TestEachCauseIsAnnouncedOnce(t *testing.T) {
	dir, r := t.TempDir(), newReceiver(t)
	s := openShop(t, dir, "")
	s.park("ann", "no address 1")
	s.park("bob", "no address 2")
	s.stop()

	r.refusals.Store(1 << 20)
	s = openShop(t, dir, r.URL)
	refused := r.next(t, "shop: 2 runs of order are parked at ship, such as order/ann: ")
	s.stop()
	for len(r.notices) > 0 {
		<-r.notices
	}

	r.refusals.Store(0)
	s = openShop(t, dir, r.URL)
	if n := r.next(t, "no address"); n.ID != refused.ID || n.Step != "ship" || n.Workflow != "order" || n.Count != 2 {
		t.Errorf("the notice %+v is sent again as %+v", refused, n)
	}
	s.park("cy", "no address 3")
	s.park("di", "too heavy")
	r.next(t, "a run of order is parked at ship (order/di)")
	s.park("ed", "on strike") // the notice before this one is recorded when this one comes
	last := r.next(t, "on strike")
	s.stop()

	s = openShop(t, dir, r.URL)
	defer s.stop()
	s.park("flo", "closed today")
	n := r.next(t, "")
	if n.ID == last.ID { // the stop has come before its record
		n = r.next(t, "")
	}
	if !strings.Contains(n.Text, "closed today") {
		t.Errorf("after a restart the notice is %+v", n)
	}
}

func TestAnApplicationTakesTheURLFromItsEnvironment(t *testing.T) {
	const greet pawl.Workflow[string, string] = "greet"
	r := newReceiver(t)
	start := func(url string) (*pawl.App, error) {
		t.Setenv(webhook.Variable, url)
		app, err := pawl.Open(t.Context(), "local:"+t.TempDir()+"?durability=process", pawl.Config{App: "shop", Logger: quiet})
		must(t, err)
		t.Cleanup(func() { _ = app.Close() })
		pawl.RegisterWorkflow(app, greet, func(context.Context, string) (string, error) { return "hello", nil })
		return app, app.Start(t.Context())
	}
	if _, err := start("secret"); err == nil || strings.Contains(err.Error(), "secret") {
		t.Errorf("a text that is no URL gives the error %v", err)
	}
	app, err := start(r.URL)
	must(t, err)
	ctx := app.Context(t.Context())
	_, err = greet.Start(ctx, "ann", "").Wait(ctx)
	must(t, err)
	must(t, pawl.Offer(ctx, greet.Ref("ann"), "paid", true))
	if n := r.next(t, "a report of greet is waiting for a decision (greet/ann)"); n.Event != "report" {
		t.Errorf("the notice is %+v", n)
	}
}

func TestARefusedNoticeHoldsNoOtherBack(t *testing.T) {
	dir, r := t.TempDir(), newReceiver(t)
	r.refuses = func(n webhook.Notice, _ int64) int {
		if n.Example == "order/ann" {
			return http.StatusBadRequest
		}
		return 0
	}
	s := openShop(t, dir, r.URL)
	defer s.stop()
	s.park("ann", "no address")
	s.park("ann2", "no address")
	s.park("bob", "too heavy")
	r.next(t, "too heavy")
}

func TestANoticeIsShortAndItsTextIsPlain(t *testing.T) {
	dir, r := t.TempDir(), newReceiver(t)
	sizes := make(chan int64, 100) // has room for all notices of the test
	r.refuses = func(_ webhook.Notice, size int64) int {
		if sizes <- size; size > 1024 {
			return http.StatusRequestEntityTooLarge
		}
		return 0
	}
	s := openShop(t, dir, r.URL)
	defer s.stop()
	s.park("ann", "<!channel> \x1b")
	if n := r.next(t, `&lt;!channel&gt; \x1b`); !strings.Contains(n.Error, "<!channel> \x1b") {
		t.Errorf("the member error is %q", n.Error)
	}
	s.park("bob", "[a](b) @here c@d")
	r.next(t, "[a]\u200b(b) @\u200bhere c@d")
	s.park(strings.Repeat("<", 200), strings.Repeat("é\x00<", 20_000))
	r.next(t, "...")
	s.park(strings.Repeat("b", 200), strings.Repeat("\a", 20_000)) // longer in the member error than in the text
	r.next(t, `\a...`)
	for len(sizes) > 0 {
		if size := <-sizes; size > 4096 {
			t.Errorf("a notice has %d bytes", size)
		}
	}
}
