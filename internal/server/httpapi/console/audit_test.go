//go:build packages

package console_test

import "testing"

func TestActOfTheConsoleIsInTheTrail(t *testing.T) {
	s := served(t, true)
	s.done(s.tell("Carrier/post", "Book", ""))
	s.do("POST", "actors:purge", `{"type": "Mailbox", "ids": ["ines", "otto"]}`)
	p := s.openAs("alice", "limits")
	p.Click(".cause button", "Pause")
	p.Shows(".cause", "paused")
	p.Click("nav a", "Audit trail")
	p.Shows(".say", "2 commands are listed")
	for _, text := range []string{"alice", "set-limit", "name carriers"} {
		p.Shows("tbody tr:first-child", text)
	}
	picture(p, "audit")
	p.Click("td a", "Mailbox/ines")
	p.Shows(".say", "1 command is listed")
	p.Click("td button", "Show…")
	p.Shows("dialog", "Mailbox/otto")
	picture(p, "audit-act")
}
