//go:build packages

package console_test

import (
	"testing"

	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

func TestRepairFromThePage(t *testing.T) {
	s := served(t, true)
	s.park("ines", bounce, 3)
	s.park("otto", "the disk is full", 2)
	p := s.open("needs")
	p.Fill("[name=token]", "wrong")
	p.Press("Enter")
	p.Shows("[role=alert]", "does not accept the token")
	picture(p, "login")
	logIn(p, "alice")

	p.Click(".cause a", "Mailbox/ines")
	p.Click(".state button", bounce)
	p.Fill("textarea", `""`)
	p.Press("Ctrl-Enter")
	p.Shows(".state", "alice")
	p.Click("nav a", "Problems")
	p.Click(".cause button", "Resume")
	p.Shows("dialog", "Resume 3 invocations?")
	picture(p, "confirm")
	p.Click("dialog button", "Resume")
	p.Shows(".say", "2 calls are parked for 1 reason.")
	s.until("invocations:count?type=Mailbox&id=ines", `{"done":3}`)

	p.Click(".cause a", "Mailbox.Send")
	p.Click("tbody input", "")
	p.Click(".bar button", "All 2 that match")
	p.Shows(".bar", "2 selected")
	picture(p, "chosen")
	p.Click(".bar button", "Set result…")
	p.Fill("dialog textarea", `"by hand"`)
	s.do("POST", "invocations/"+get[v1.Page[v1.Invocation]](s, "invocations?status=parked").Items[0].ID+"/skip", "")
	p.Click("dialog button", "Set result")
	p.Shows("dialog", "Set the result of 1 invocation. 1 refused")
	s.until("invocations?type=Mailbox&id=otto", `"value":"by hand"`)

	p.Go(s.url + "/ui/events?event=resume")
	p.Shows("tbody tr:nth-child(3)", "alice")
	p.Click("button", "log out")
	p.Shows("h1", "needs your token")
	p.Go(s.url + "/ui/waits")
	p.Shows("h1", "needs your token")
}

// The form has the fields of a method in another process, and no number is rounded on its way.
func TestCallFromAForm(t *testing.T) {
	const large = "9007199254740993"
	s := served(t, true)
	p := s.openAs("alice", "actors/Cart/jun")
	p.Click("button", "Call…")
	p.Fill(`[name="json:grams"]`, large)
	p.Fill(`[name="text:bank"]`, "acme")
	p.Click("dialog [type=checkbox]", "")
	picture(p, "call")
	p.Click("dialog button", "Call")
	p.Shows(".side", "NW-00001")
	p.Shows(".side", "by alice")
	p.Click("button", "Call again with this input")
	p.Shows(`[name="json:grams"]`, "")
	p.Click("dialog button", "Call")
	p.Shows(".side", "NW-00002")

	p.Go(s.url + "/ui/actors/Order/jun-1002")
	p.Shows(".state", `{"bean":"","grams":`+large+`,"bank":"acme","gift":true}`)
	p.Click(".state a", "Place") // the call that wrote the value
	p.Shows(".waterfall [aria-current=true]", "Place Order/jun-1002")
}

func TestEditConflict(t *testing.T) {
	s := embedded(t)
	const cell = "actors/Mailbox/jun/state/last"
	s.set("Mailbox/jun", "last", "first")
	p := s.open("actors/Mailbox/jun?edit=last")
	p.Fill("textarea", `"mine  too"`)
	s.done(s.tell("Mailbox/jun", "Send", "theirs"))
	p.Shows(".state", "Send") // the page has polled meanwhile
	p.Press("Ctrl-Enter")
	p.Shows(".editor pre", `"theirs"`)
	p.Wait(`document.querySelector("textarea").value === '"mine  too"'`)
	if got := s.do("GET", cell, ""); got != `"theirs"` {
		t.Errorf("the value is %s after a conflict", got)
	}
	picture(p, "conflict")
	p.Click("button", "Save mine over it")
	s.until(cell, `"mine  too"`)

	s.set("Bank/nordic", "outage", outage)
	stuck := s.tell("Bank/nordic", "Transfer", 1)
	p.Go(s.url + "/ui/actors/Bank/nordic?edit=outage")
	p.Fill("textarea", `17`)
	p.Press("Ctrl-Enter")
	p.Shows(".editor", "cannot hold this value")
	p.Fill("textarea", `""`)
	p.Click("button", "Pause, save, resume")
	s.done(stuck)
}

func TestKeyboardAlone(t *testing.T) {
	s := embedded(t)
	s.park("ines", bounce, 1)
	s.set("Mailbox/ines", "bounce", "")
	s.done(s.tell("Mailbox/jun", "Send", ""))
	p := s.open("")
	p.Shows(".say", "1 call is parked")
	p.Press("?")
	p.Shows("dialog", "next row")
	p.Press("Escape")
	p.Wait(`!document.querySelector("dialog")`)
	p.Press("g", "i")
	p.Shows("#filter", "")
	for _, key := range "/status:parked" {
		p.Press(string(key))
	}
	p.Press("Enter")
	p.Shows(".say", "1 invocation matches")
	p.Shows("tbody", bounce)
	p.Press("j", "x")
	p.Shows(".bar", "1 selected")
	p.Press("Enter")
	p.Shows(".side button", "Resume")
	p.Press("j", "Tab", "Tab", "Tab", "Enter") // past the links to the actor and to the events
	p.Shows("dialog", "Resume 1 invocation?")
	p.Press("Enter")
	p.Shows(".side .status", "done")
}

func TestSchedulesPauseAndPurge(t *testing.T) {
	s := embedded(t)
	late := s.tell("Mailbox/jun", "Send?delay=72h", "late")
	p := s.open("actors/Mailbox/jun")
	p.Click("button", "Add…")
	p.Fill("[name=text]", "news")
	p.Fill("[name=name]", "leap")
	p.Fill("[name=delay]", "1h")
	p.Fill("[name=every]", "0 9 29 2 *")
	p.Click("dialog button", "Set")
	p.Shows(".side a", "leap")
	p.Wait(`!document.querySelector("dialog")`)
	p.Click("button", "Pause")
	p.Shows(".say", "jun is paused")

	p.Click(".side a", "leap")
	p.Click("button", "Change…")
	p.Shows("[name=text]", "")
	p.Fill("[name=delay]", "1ms")
	p.Click("dialog button", "Set")
	p.Wait(`!document.querySelector("dialog")`)
	s.until("waits", `"waiting":1,`)
	s.until("schedules", `"cron":"0 9 29 2 *"`)
	p.Click("td button", "Remove…")
	p.Click("dialog button", "Remove")
	p.Shows(".say", "0 reminders and 1 delayed tell")
	p.Wait(`!document.querySelector("dialog")`)
	p.Click("td button", "Cancel…")
	p.Click("dialog button", "Cancel 1 invocation")
	p.Shows(".say", "Nothing is scheduled.")
	s.until("invocations/"+late, `"status":"canceled"`)
	s.until("waits", `"waiting":0,`) // the firing has left with its reminder
	s.tell("Mailbox/jun", "Send", "news")

	p.Click("nav a", "Invocations")
	p.Click(".siblings a", "Events")
	p.Click("td button", "Resume")
	s.until("actors/Mailbox/jun/state", `"news"`)
	p.Click("td a", "Mailbox/jun")
	p.Shows(".state", "news")
	p.Click("button", "Purge…")
	p.Fill("dialog input", "purge")
	p.Press("Enter")
	p.Shows("main", "It has recorded nothing yet.")
}

func TestAnswerQuestions(t *testing.T) {
	s := served(t, true)
	stored, caller := s.tell("Order/1", "Refund", "the bag was torn"), s.tell("Cart/jun", "Return", "2")
	s.until("questions", "the bag was torn")
	s.until("questions", "stale beans")
	p := s.openAs("alice", "questions?type=Order&id=2")
	p.Click("td button", "Answer…")
	p.Shows("dialog pre", "stale beans")
	p.Click("dialog [type=checkbox]", "")
	p.Fill(`[name="text:note"]`, "with our apologies")
	picture(p, "answer")
	p.Press("Enter")
	p.Shows(".say", "Nothing waits for an event.")
	s.until("invocations/"+caller, "with our apologies")

	p.Go(s.url + "/ui/questions")
	p.Click("td button", "Answer…")
	p.Click("dialog button", "Answer")
	s.until("invocations/"+stored, "no refund")
	p.Go(s.url + "/ui/invocations/" + stored)
	p.Shows(".say", "Refund for Order/1 failed after")
	p.Shows(".notes", "answer approval by alice")
	p.Shows(".notes", "undone by Send Mailbox/desk")
	picture(p, "undone")
	p.Click(".waterfall a", "action label")
	p.Shows(".side", "undone by Send Mailbox/desk")
	p.Click(".side a", "Send Mailbox/desk")
	p.Shows(".side", "an undo of Refund Order/1")
}
