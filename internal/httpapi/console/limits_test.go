//go:build packages

package console_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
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
