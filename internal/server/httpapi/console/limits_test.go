//go:build packages

package console_test

import (
	"context"
	"fmt"
	"log/slog"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/kit/login"
)

func TestLimitIsChangedInAnOutage(t *testing.T) {
	s := embedded(t)
	s.done(s.tell("Carrier/post", "Book", ""))
	p := s.open("limits")
	p.Click(".cause button", "Pause")
	p.Shows(".cause", "paused")
	for i, country := range []string{"at", "at", "no", "at", "jp", "no", "at"} {
		s.must(pawl.Tell(pawl.WithLabel(s.ctx, "country", country), pawl.Actor[*Carrier](fmt.Sprint("van", i)), (*Carrier).Book, ""))
	}
	p.Click("nav a", "Waits")
	p.Shows(".say", "Limit carriers is paused, and holds up 7 calls.")
	picture(p, "waits-limit")
	p.Click(".say a", "carriers")
	p.Shows(".say", "7 calls wait for the limit carriers.")
	p.Click(".cause button", "Change…")
	p.Fill("[name=at_once]", "1")
	p.Click("dialog button", "Set")
	p.Wait(`!document.querySelector("dialog")`)
	p.Shows(".cause", "in the code: 4 at once")
	picture(p, "limits-paused")
	if _, text := s.send("GET", "/metrics", ""); !strings.Contains(text, `pawl_limit_waiting{limit="carriers"} 7`) {
		t.Errorf("the metrics lack the limit: %.300s", text)
	}
	p.Click("nav a", "Overview")
	p.Shows(".banner", "The limit carriers is paused. It holds up 7 calls")
	p.Click(".banner button", "Resume")
	p.Press("g", "l")
	p.Shows(".say", "No call waits")
	s.until("limits", `"override":{"at_once":1}`)
	p.Click(".cause button", "Reset")
	s.until("limits", `[{"name":"carriers","at_once":4`)

	s.do("PUT", "actors/Mailbox/jun/reminders/news", `{"method": "Send", "input": "news", "cron": "0 9 29 2 *", "zone": "Asia/Tokyo"}`)
	p.Click("nav a", "Schedules")
	p.Click("td button", "Pause")
	p.Shows(".say", "All are paused.")
	picture(p, "schedules-paused")
	p.Click("td button", "Run…")
	p.Click("dialog button", "Run")
	s.until("actors/Mailbox/jun/state", `"news"`)
}

func TestPlacesAndSkippedFiringsAreShown(t *testing.T) {
	const claims pawl.Workflow[int, int] = "claim"
	s := &shop{T: t}
	app, err := pawl.Open(t.Context(), "local:"+t.TempDir()+"?durability=process", pawl.Config{App: "roastery", Logger: slog.New(slog.DiscardHandler)})
	s.must(err)
	t.Cleanup(func() { app.Close() })
	limit := pawl.Limit{Name: "claims", Share: "tenant", Each: 1} // of the runs, and of an action
	pawl.RegisterWorkflow(app, claims, func(ctx context.Context, cents int) (int, error) {
		if _, err := pawl.Act(ctx, "open", func(context.Context) (int, error) { return cents, nil }, limit); err != nil {
			return 0, err
		}
		return pawl.Receive[int](ctx, "verdict")
	}, pawl.LimitRuns(limit))
	s.must(app.Start(t.Context()))
	server := httptest.NewServer(app.Console(login.Anyone))
	t.Cleanup(server.Close)
	s.ctx, s.url = app.Context(t.Context()), server.URL

	for _, id := range []string{"first", "second", "third"} {
		claims.Start(pawl.WithLabel(s.ctx, "tenant", "acme"), id, 5)
		s.until("invocations?only=runs&at=verdict", "first")
	}
	s.until("invocations?only=runs&status=waiting", "first")
	p := s.open("limits")
	p.Shows(".say", "2 runs wait for the limit claims.")
	p.Shows("td a", "claim/first")
	p.Shows("td", "waiting")
	picture(p, "limits-places")
	_, text := s.send("GET", "/metrics", "")
	for _, want := range []string{`pawl_limit_waiting{limit="claims"} 0`, `pawl_limit_waiting{limit="claims",of="runs"} 2`} {
		if !strings.Contains(text, want) {
			t.Errorf("the metrics lack %s", want)
		}
	}

	s.must(pawl.Schedule(s.ctx, claims.Ref("all"), "leap", claims.Run, 5, pawl.Cron("0 9 29 2 *", "").Overlap(pawl.OverlapSkip)))
	for range 2 {
		s.do("POST", "actors/claim/all/reminders/leap/run", "")
	}
	s.until("invocations?only=runs&status=canceled", "skipped:")
	p.Click("nav a", "Schedules")
	p.Shows("main", "overlap: skip")
	p.Shows("main", "last skipped at")
	picture(p, "schedules-skipped")
	p.Click("td a", "last skipped at")
	p.Shows(".say", "1 run of claim is canceled.")
	if all, err := app.Admin().Schedules(s.ctx, "claim", 1); err != nil || all[0].Overlap != pawl.OverlapSkip {
		t.Errorf("the schedules are %+v, %v", all, err)
	}

	for range 2 {
		s.do("POST", "actors/claim/all/reminders/leap/run", "")
	}
	p.Click("nav a", "Problems")
	p.Shows(".say", "Work is blocked.")
	picture(p, "problems-blocked")
	p.Click(".cause a.button", "Show")
	p.Shows("main", "verdict")
}
