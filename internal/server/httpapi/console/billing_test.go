//go:build packages

package console_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http/httptest"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/kit/login"
)

// Run bills a month.
type Run struct{ notes pawl.Log[string] }

// Announce tells many customers, of whom one has no address.
func (r *Run) Announce(ctx context.Context, n int) (int, error) {
	for i := range n {
		pawl.Tell(ctx, pawl.Actor[*Customer](fmt.Sprint("c", i)), (*Customer).Notify, i)
	}
	for i := range 30 {
		r.notes.Append(ctx, fmt.Sprint("region ", i+1, " is told"))
	}
	return n, nil
}

func bill(ctx context.Context, n int) (int, error) {
	var bills []*pawl.Question[int]
	for i := range n {
		bills = append(bills, pawl.Delegate(ctx, fmt.Sprint("c", i), pawl.Actor[*Customer](fmt.Sprint("c", i)), (*Customer).Bill, i))
	}
	all, err := pawl.All(ctx, bills...)
	return len(all), err
}

// Adjust takes any input.
func (*Run) Adjust(_ context.Context, in any) (any, error) { return in, nil }

type Customer struct{}

func (*Customer) Notify(_ context.Context, i int) (int, error) {
	if i == 77 {
		panic("no address")
	}
	return i, nil
}

// Bill waits for the payment of customer 3, and fails for customer 5.
func (*Customer) Bill(ctx context.Context, i int) (int, error) {
	switch i {
	case 3:
		return pawl.Ask[int](ctx, "paid", nil).Wait(ctx)
	case 5:
		return 0, errors.New("the card has expired")
	}
	return i, nil
}

func billing(t *testing.T) *shop {
	s := &shop{T: t}
	app, err := pawl.Open(t.Context(), "local:"+t.TempDir()+"?durability=process", pawl.Config{App: "billing", Logger: slog.New(slog.DiscardHandler)})
	s.must(err)
	t.Cleanup(func() { app.Close() })
	pawl.Register[Run](app)
	pawl.Register[Customer](app)
	pawl.RegisterWorkflow(app, "bill", bill)
	pawl.RegisterWorkflow(app, "trial", trial)
	pawl.RegisterWorkflow(app, "parcel", parcel())
	pawl.RegisterWorkflow(app, "render", render())
	pawl.RegisterWorkflow(app, "payout", payout)
	pawl.RegisterWorkflow(app, "closed", closed)
	s.must(app.Start(t.Context()))
	server := httptest.NewServer(app.Console(login.Anyone))
	t.Cleanup(server.Close)
	s.url = server.URL
	return s
}

func TestStoryOfABillingRun(t *testing.T) {
	s := billing(t)
	s.do("POST", "actors/Customer/c4000/pause", "")
	announced := s.done(s.tell("Run/may", "Announce", 5000))
	s.until("invocations/"+announced+"/story", `"done":4998`)
	p := s.open("invocations/" + announced)
	p.Shows(".say", "4,998 of its 5,000 tells are done.")
	p.Shows(".waterfall .entry", "tell Notify × 5,000")
	p.Shows(".facts", "4,998 of 5,000 done 1 open 1 parked: c77")
	picture(p, "billing-tells")
	p.Click(".facts a", "1 open")
	p.Shows("tbody", "Customer/c4000")
	p.Go(s.url + "/ui/invocations/" + announced)
	p.Click(".facts a", "c77")
	p.Shows(".trace", "billing_test.go")
	p.Wait(`document.querySelector(".trace").offsetWidth === document.querySelector(".split").offsetWidth`)
	p.Shows(".side", "told by Announce Run/may")
	picture(p, "billing-trace")

	s.do("POST", "actors/Run/may/offers/audit", `{"ok": true}`)
	p.Go(s.url + "/ui/actors/Run/may")
	p.Shows(".side", "Events not yet received audit")
	p.Shows(".state", `a log with 30 entries`)
	p.Shows(".state tr", `30 "region 30 is told"`)
	picture(p, "billing-actor")
	p.Click(".state button", "Older")
	p.Shows(".state tr", `1 "region 1 is told"`)

	billed := s.tell("bill/may", "@workflow", 40)
	s.until("invocations/"+billed, `"answered":39`)
	p.Go(s.url + "/ui/invocations/" + billed)
	p.Shows("main", "39 of 40 answered, 1 with an error")
	p.Click("button", "Cancel…")
	p.Shows("dialog .reach", "delegate Customer.Bill × 1")
	p.Wait(`[...document.querySelectorAll("*")].every(x => getComputedStyle(x).fontVariantLigatures === "none")`)
	p.Click("dialog button", "Cancel 1")
	s.until("invocations?type=Customer&id=c3", `"canceled"`)
	picture(p, "billing-canceled")
	p.Press("g", "q")
	p.Shows("section", "audit Run/may")
}

// An operator's cancel of a running method is recorded before the method ends, so the story always has its note.
func TestNoteOfACancel(t *testing.T) {
	s := billing(t)
	billed := s.tell("Customer/c3", "Bill", 3)
	s.until("questions", `"paid"`)
	s.do("POST", "invocations/"+billed+"/cancel", "")
	s.open("invocations/"+billed).Shows(".notes", "cancel requested")
}

// A form has the fields of an earlier input, or of a schema as Python and Java send it.
func TestFormWithoutAGoType(t *testing.T) {
	s := billing(t)
	s.done(s.tell("Run/may", "Adjust", map[string]any{"reason": "storm", "cents": 5}))
	p := s.open("actors/Run/june")
	p.Click("button", "Call…")
	p.Fill(`[name="text:reason"]`, "flood")
	p.Click("dialog button", "Call")
	s.until("invocations?type=Run&id=june", `"value":{"cents":0,"reason":"flood"}`)

	p.Go(s.url + "/ui/actors/Run/july")
	p.Eval(`const send = fetch, input = {$ref: "#/$defs/t0", $defs: {t0: {type: "object", properties: {
			plan: {enum: ["basic", "pro"]}, note: {anyOf: [{type: "null"}, {type: "string"}]}, seats: {type: ["array", "null"], items: {type: "integer"}}}}}}
		fetch = (url, how) => url.endsWith("/types/Run") ? Response.json({methods: [{name: "Adjust", input}]}) : send(url, how)`, nil)
	p.Click("button", "Call…")
	p.Fill(`[name="text:note"]`, "trial")
	p.Click("dialog button", "Call")
	s.until("invocations?type=Run&id=july", `"value":{"note":"trial","plan":"basic","seats":[]}`)
}
