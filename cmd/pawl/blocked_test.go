package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/kit/login"
)

const hearing pawl.Workflow[string, string] = "hearing"

// court is an application whose runs wait for an event, two at a time.
type court struct {
	outage
	ctx   context.Context
	begun atomic.Int32
}

func (c *court) hear(ctx context.Context, mode string) (string, error) {
	_, err := pawl.Act(ctx, "open", func(context.Context) (string, error) {
		if n := c.begun.Add(1); mode == "poll" {
			return "", pawl.RetryAfter(errors.New("the file is not ready"), time.Millisecond+time.Duration(n/5)*time.Hour)
		}
		return "", nil
	})
	if err != nil {
		return "", err
	}
	return pawl.Receive[string](ctx, "verdict")
}

func openCourt(t *testing.T, url, version string) *court {
	t.Setenv("PAWL_APP", "orders")
	app, err := pawl.Open(t.Context(), url, pawl.Config{App: "orders", Version: version, Logger: slog.New(slog.DiscardHandler)})
	succeeds(t, err)
	c := &court{outage: outage{&subscriptions{T: t, app: app, url: url}}}
	pawl.RegisterWorkflow(app, hearing, c.hear, pawl.LimitRuns(pawl.Limit{Name: "rooms", AtOnce: 2}))
	succeeds(t, app.Start(t.Context()))
	t.Cleanup(func() { app.Close() })
	c.ctx, c.console = app.Context(t.Context()), httptest.NewServer(app.Console(login.Anyone))
	t.Cleanup(c.console.Close)
	return c
}

func TestACancelOfManyLetsNoneOfThemBegin(t *testing.T) {
	for name, cancel := range map[string]func(*court){
		"command": func(c *court) { c.says("canceled", "runs cancel --workflow hearing --yes") },
		"soft":    func(c *court) { c.says("hearing", "runs cancel --workflow hearing --soft --yes") },
		"http": func(c *court) {
			resp, err := http.Post(c.console.URL+"/v1/invocations:cancel", "application/json", strings.NewReader(`{"filter": {"type": "hearing"}}`)) //nolint:noctx // a test
			succeeds(c.T, err)
			resp.Body.Close()
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := openCourt(t, freshEngine(t), "v1")
			succeeds(t, c.app.Admin().SetLimit(c.ctx, "rooms", pawl.Override{Paused: true}))
			for n := range 2 * manyAtOnce {
				succeeds(t, hearing.Start(c.ctx, fmt.Sprint("h", n), "").Err())
			}
			for _, id := range []string{"ann", "bo"} { // the newest runs get the places
				succeeds(t, hearing.Start(pawl.WithLabel(c.ctx, "priority", "high"), id, "").Err())
			}
			c.reaches(`rooms.* 402 `, "limits ls")
			succeeds(t, c.app.Admin().SetLimit(c.ctx, "rooms", pawl.Override{}))
			c.reaches(`waiting +2\n`, "invocations count")
			cancel(c)
			if c.reaches(`canceled +402\n`, "invocations count"); c.begun.Load() != 2 {
				t.Errorf("%d runs have begun, want 2", c.begun.Load())
			}
		})
	}
}

func TestAScheduleThatKeepsSkippingIsAProblem(t *testing.T) {
	c := openCourt(t, freshEngine(t), "v1")
	succeeds(t, pawl.Schedule(c.ctx, hearing.Ref("Ann Lee"), "often", hearing.Run, "", pawl.Every(20*time.Millisecond).Overlap(pawl.OverlapSkip)))
	c.reaches(`blocked +1 +hearing`, "problems")
	succeeds(t, pawl.Schedule(c.ctx, hearing.Ref("Ann Lee"), "often", hearing.Run, "", pawl.Cron("0 9 29 2 *", "").Overlap(pawl.OverlapSkip)))
	succeeds(t, c.app.Close())

	c = openCourt(t, c.url, "v1")
	c.reaches(`blocked +1 +hearing`, "problems")
	out := c.output("problems")
	if shown := c.paste(out, "show", ""); !strings.Contains(shown, "verdict") {
		t.Error("the advised command does not name the event")
	}
	c.paste(out, "cancel", "")
	c.reaches("nothing is failing", "problems")
}

func TestOnlyARetiringReleaseIsAProblem(t *testing.T) {
	c := openCourt(t, freshEngine(t), "v1")
	succeeds(t, c.app.Close())
	c = openCourt(t, c.url, "v2")
	succeeds(t, c.app.Close())
	c = openCourt(t, c.url, "v1")
	c.says("v1", "releases use v1")
	succeeds(t, c.app.Close())

	c = openCourt(t, c.url, "v2")
	succeeds(t, hearing.Start(c.ctx, "ann", "").Err())
	c.reaches(`blocked +1 +hearing`, "problems")
	c.paste(c.output("problems"), "use", "")
	c.reaches(`waiting +1\n`, "invocations count")
	c.says("nothing is failing", "problems")
}

func TestPollingRaisesNoAlert(t *testing.T) {
	c := openCourt(t, freshEngine(t), "v1")
	succeeds(t, hearing.Start(c.ctx, "ann", "poll").Err())
	c.reaches(`retrying +1 +hearing +\S+ +5 `, "problems")
	c.serves("/metrics", "pawl_retrying_tries 0\n")
}

// oldMeter is newMeter before the release that has added Flush.
type (
	oldMeter struct{}
	newMeter struct{ oldMeter }
)

func (*oldMeter) Count(context.Context, pawl.None) (pawl.None, error) { return pawl.None{}, nil }
func (*newMeter) Flush(context.Context, pawl.None) (pawl.None, error) { return pawl.None{}, nil }

func TestAReminderForAMissingMethodHasAWayOut(t *testing.T) {
	for name, when := range map[string]pawl.When{"single": pawl.After(time.Millisecond), "repeating": pawl.Every(10 * time.Millisecond)} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("PAWL_APP", "orders")
			url := freshEngine(t)
			app, err := pawl.Open(t.Context(), url, pawl.Config{App: "orders", Logger: slog.New(slog.DiscardHandler)})
			succeeds(t, err)
			pawl.Register[oldMeter](app)
			succeeds(t, app.Start(t.Context()))
			t.Cleanup(func() { app.Close() })
			s, ctx := outage{&subscriptions{T: t, app: app, url: url}}, app.Context(t.Context())
			succeeds(t, pawl.Schedule(ctx, pawl.Ref[*newMeter]{Type: "oldMeter", ID: "Ann Lee"}, "flush usage", (*newMeter).Flush, pawl.None{}, when))
			s.reaches(`blocked +\d+ +oldMeter.Flush`, "problems")
			count := pawl.Go(ctx, pawl.Actor[*oldMeter]("Ann Lee"), (*oldMeter).Count, pawl.None{})

			out := s.output("problems")
			if name == "repeating" {
				s.paste(out, "pause", "")
			} else if strings.Contains(out, "pause") {
				t.Error("a reminder that has fired for the last time needs no pause")
			}
			s.paste(out, "cancel", "--yes")
			_, err = count.Wait(ctx)
			succeeds(t, err)
			s.says("nothing is failing", "problems")
		})
	}
}
