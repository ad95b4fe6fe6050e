//go:build packages

package console_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/examples/orders"
	"github.com/pawl-go/pawl/internal/test/kit/browser"
	"github.com/pawl-go/pawl/internal/test/kit/login"
)

// partners plays the bank and the mail service of an orderActor.
type partners struct {
	down atomic.Bool
	keys sync.Map // of the requests, by path and order
}

func (o *partners) Post(_ context.Context, path, key string, body any) (string, error) {
	work(30)
	charge, ok := body.(orders.Charge)
	if !ok {
		return "sent", nil
	}
	if o.keys.Store(path+charge.Order, key); o.down.Load() && path == "/charges" && len(charge.Order) == 2 {
		return "", pawl.RetryAfter(errors.New(path+": 503 Service Unavailable"), time.Hour)
	}
	return "ch_" + charge.Order, nil
}

func (o *partners) key(request string) string {
	key, _ := o.keys.Load(request)
	return fmt.Sprint(key)
}

// badDayOfOrders ships orders for some time. Then order 17 waits for a manager, and the charges of the
// orders from 20 to 31 fail.
func badDayOfOrders(t *testing.T, traffic time.Duration) (*shop, *partners) {
	s, outside := &shop{T: t}, &partners{}
	app, err := pawl.Open(t.Context(), "local:"+t.TempDir()+"?durability=process", pawl.Config{App: "orders", Logger: slog.New(slog.DiscardHandler)})
	s.must(err)
	t.Cleanup(func() { app.Close() })
	pawl.RegisterFunc(app, func(id string) *orderActor { return &orderActor{id: id, outside: outside} })
	pawl.Register[orders.Stock](app)
	s.must(app.Start(t.Context()))
	server := httptest.NewServer(http.StripPrefix("/admin", app.Console(login.Anyone)))
	t.Cleanup(server.Close)
	s.url, s.ctx = server.URL+"/admin", app.Context(t.Context())

	place := func(order, amount int) string {
		return s.tell(fmt.Sprint("Order/", order), "Place", orders.Purchase{Customer: "ann", Items: map[string]int{"tea": 2}, Amount: amount})
	}
	s.done(s.tell("Stock/tea", "Add", 100_000))
	s.done(place(16, 30))
	for i := range int(traffic / (100 * time.Millisecond)) {
		place(1000+i, 30)
		work(20 + i*37%160)
	}
	place(17, 5000)
	s.until("questions", `"approval"`)
	outside.down.Store(true)
	for order := 20; order < 32; order++ {
		place(order, 30)
	}
	s.until("problems", `"retrying":12`)
	return s, outside
}

// operator answers questions from Overview, and counts the clicks. Typing into a field takes one.
type operator struct {
	*browser.Page
	s      *shop
	clicks int
}

func (o *operator) ask(question string, steps func()) {
	o.s.Helper()
	o.Go(o.s.url + "/ui/")
	o.clicks = 0
	if steps(); o.clicks > 3 {
		o.s.Errorf("%s: %d clicks", question, o.clicks)
	}
	for _, scheme := range []string{"dark", "light"} {
		if *pictures != "" {
			o.Scheme(scheme)
			work(200)
			picture(o.Page, "orders-"+strings.Fields(question)[0]+"-"+scheme)
		}
	}
}

func (o *operator) click(selector, text string) {
	o.s.Helper()
	o.clicks++
	o.Click(selector, text)
}

func (o *operator) search(text string) {
	o.s.Helper()
	o.clicks++
	o.Fill("#search", text)
	o.Press("Enter")
}

func TestQuestionsAboutOrders(t *testing.T) {
	s, outside := badDayOfOrders(t, 0)
	o, key := &operator{Page: browser.Open(t), s: s}, outside.key("/charges17")
	o.Size(1440, 900)
	o.ask("is all well", func() {
		o.Shows(".say", "12 calls keep failing.")
		o.Shows(".item", "12 retrying Order.Place, action charge /charges: 503 Service Unavailable 1 failed attempt, next in")
		o.Shows(".large", "12 failed attempts")
	})
	o.ask("why is order 17 not shipped", func() {
		o.search("17")
		o.Shows(".say", "Order/17 runs Decide")
		o.Shows(".question-card", "amount 5000")
	})
	o.ask("was it charged, and under which key", func() {
		o.search("order 17")
		o.Shows(".waterfall .entry", "action charge")
		o.Shows(".facts", "1 attempt key "+key+` result "ch_17" undo: Refund Order/17`)
		o.click(".waterfall a", "action charge")
		o.Shows(".side", "Status done Key "+key)
	})
	o.ask("what will a cancel refund", func() {
		o.search("17")
		o.click(".side button", "Cancel…")
		o.Shows("dialog", "Refund Order/17 undoes the action charge, key "+key+`, result "ch_17"`)
		o.Shows("dialog", "Add Stock/tea 2 undoes the call Take Stock/tea")
	})
	o.ask("which orders does the outage hold up", func() {
		o.click(".item a", "action charge")
		o.Shows(".say", "12 invocations match.")
		o.Shows("tbody tr", "attempt 2 in ")
		for order := 20; order < 32; order++ {
			o.Shows("tbody tr", fmt.Sprint("retrying Order/", order, ` Place action "charge"`))
		}
	})
	o.ask("whose charge has this key", func() {
		o.search(outside.key("/charges23"))
		o.Shows(".say", "Place for Order/23")
		o.Shows(".side", "503 Service Unavailable")
	})
	// A wait that the bank has asked for is no failure in a row.
	for _, line := range []string{"\npawl_retrying 12\n", "\npawl_retrying_tries 0\n", `pawl_failed_tries_total{type="Order",method="Place"} 12`} {
		if _, text := s.send("GET", "/metrics", ""); !strings.Contains(text, line) {
			t.Errorf("the metrics lack %s", line)
		}
	}
	s.until("events:latest?event=action&type=Order&id=23", `"why":"attempt 1 of the action failed: /charges`)

	outside.down.Store(false)
	o.ask("can they go on", func() {
		o.click(".item button", "Try now")
		o.click("dialog button", "Try now")
		s.until("actors:count?type=Order&by=status:shipped", `"count":13`)
		o.Shows(".say", "Nothing is failing, parked or held up.")
	})
	o.ask("does a cancel do as it says", func() {
		o.search("17")
		o.click(".side button", "Cancel…")
		o.click("dialog button", "Cancel 1 invocation")
		o.Shows(".facts", "undone by Refund Order/17")
		o.Shows(".waterfall .entry", "action refund")
		o.Shows(".facts", "undoes charge")
		o.Shows(".state", `"canceled"`)
	})
	o.ask("list the orders", func() {
		o.click("nav a", "Actors")
		o.click(".tabs a", "Order")
		o.Shows("tbody tr", "17 canceled")
	})
}
