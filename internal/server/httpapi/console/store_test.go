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
	"github.com/pawl-go/pawl/internal/test/kit/login"
)

// The store has three releases. v42 is bad: its carrier refuses parcels for abroad, it panics for gifts, it charges
// bookings another price, and it has lost the insurance of rentals. v43 corrects all but the last.

const (
	order   pawl.Workflow[Basket, string] = "order"
	invoice pawl.Workflow[int, string]    = "invoice"
	booking pawl.Workflow[int, string]    = "booking"
	rental  pawl.Workflow[int, string]    = "rental"

	refund  pawl.UndoFunc[Payment, string] = "refund"
	restock pawl.UndoFunc[string, string]  = "restock"

	carrierRefuses = `the carrier answers 422: "postal_code" is missing`
)

type Basket struct {
	Customer string `json:"customer"`
	Item     string `json:"item"`
	Cents    int    `json:"cents"`
	Country  string `json:"country"`
	Gift     bool   `json:"gift,omitempty"`
}

type Payment struct {
	Customer string `json:"customer"`
	Cents    int    `json:"cents"`
	Currency string `json:"currency"`
}

// store is an application with workflows, and the world outside it.
type store struct {
	*shop
	dir     string
	app     *pawl.App
	console atomic.Value
	pace    time.Duration // of an action

	mu      sync.Mutex
	effects map[string]int // as "charge ann"
}

func newStore(t *testing.T) *store {
	s := &store{shop: &shop{T: t}, dir: t.TempDir(), effects: map[string]int{}}
	s.deploy("v41")
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { (*s.console.Load().(*http.Handler)).ServeHTTP(w, r) }))
	t.Cleanup(func() { server.Close(); _ = s.app.Close() })
	s.url = server.URL
	return s
}

func (s *store) effect(name, customer string, by int) {
	<-time.After(s.pace)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.effects[name+" "+customer] += by
}

func (s *store) count(name, customer string) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.effects[name+" "+customer]
}

// deploy replaces the process.
func (s *store) deploy(version string) {
	if s.app != nil {
		s.must(s.app.Close())
	}
	app, err := pawl.Open(s.Context(), "local:"+s.dir+"?durability=process", pawl.Config{App: "store", Version: version, Logger: slog.New(slog.DiscardHandler)})
	s.must(err)
	r := release{s, version}
	pawl.RegisterWorkflow(app, order, r.order)
	pawl.RegisterWorkflow(app, invoice, r.invoice)
	pawl.RegisterWorkflow(app, booking, r.booking)
	pawl.RegisterWorkflow(app, rental, r.rental)
	pawl.RegisterUndo(app, refund, func(_ context.Context, p Payment, _ string, _ *string) error {
		s.effect("charge", p.Customer, -1)
		return nil
	})
	pawl.RegisterUndo(app, restock, func(context.Context, string, string, *string) error { s.effect("restock", "", 1); return nil })
	s.must(app.Start(s.Context()))
	s.app, s.ctx = app, app.Context(s.Context())
	s.console.Store(new(app.Console(login.Anyone)))
}

type release struct {
	*store
	version string
}

func (r release) charge(_ context.Context, p Payment) (string, error) {
	r.effect("charge", p.Customer, 1)
	return fmt.Sprint("ch_", p.Cents), nil
}

func (r release) act(name, result string) func(context.Context, string) (string, error) {
	return func(_ context.Context, customer string) (string, error) {
		r.effect(name, customer, 1)
		return result, nil
	}
}

func (r release) ship(_ context.Context, b Basket) (string, error) {
	switch {
	case r.version == "v42" && b.Country != "DE":
		return "", pawl.Final(errors.New(carrierRefuses))
	case b.Country == "AQ":
		return "", pawl.RetryAfter(errors.New("the carrier answers 503"), time.Hour)
	}
	r.effect("ship", b.Customer, 1)
	return "1Z999AA1", nil
}

func (r release) order(ctx context.Context, b Basket) (string, error) {
	_ = pawl.SetLabel(ctx, "customer", b.Customer)
	_, err := pawl.ActOn(ctx, "reserve", r.act("reserve", "shelf 12"), b.Item, restock.Undo())
	_, err2 := pawl.ActOn(ctx, "charge", r.charge, Payment{b.Customer, b.Cents, "EUR"}, refund.Undo())
	_, err3 := pawl.ActOn(ctx, "confirm", r.act("mail", "sent"), b.Customer)
	if err = errors.Join(err, err2, err3); err != nil {
		return "", err
	}
	if b.Gift && r.version == "v42" {
		panic("no wrapping paper is configured")
	}
	parcel, err := pawl.ActOn(ctx, "ship", r.ship, b)
	if err == nil {
		_, err = pawl.Delegate(ctx, "bill", invoice.Ref(b.Customer), invoice.Run, b.Cents).Wait(ctx)
	}
	if err == nil {
		_, err = pawl.Receive[bool](ctx, "delivered")
	}
	if err == nil && b.Cents > 5000 {
		err = pawl.Sleep(ctx, "returns", 14*24*time.Hour)
	}
	return parcel, err
}

func (r release) invoice(ctx context.Context, _ int) (string, error) {
	if _, err := pawl.ActOn(ctx, "render", r.act("render", "invoice.pdf"), ""); err != nil {
		return "", err
	}
	return pawl.ActOn(ctx, "archive", r.act("archive", "2026/0417"), "")
}

func (r release) booking(ctx context.Context, cents int) (string, error) {
	if r.version == "v42" {
		cents *= 100
	}
	receipt, err := pawl.ActOn(ctx, "deposit", r.charge, Payment{"guest", cents, "EUR"}, refund.Undo())
	if err == nil {
		_, err = pawl.Receive[bool](ctx, "checked-in")
	}
	return receipt, err
}

func (r release) rental(ctx context.Context, cents int) (_ string, err error) {
	if r.version == "v41" {
		_, err = pawl.ActOn(ctx, "insure", r.charge, Payment{"driver", cents, "EUR"}, refund.Undo())
	}
	if err == nil {
		_, err = pawl.Receive[bool](ctx, "returned")
	}
	return "returned", err
}

func (s *store) order(customer string, b Basket) {
	b.Customer, b.Item = customer, "sidamo-500g"
	order.Start(s.ctx, customer, b)
}

// settle waits until the runs of a filter are counted.
func (s *store) settle(filter string, n int) {
	s.Helper()
	s.until("invocations:count?only=runs&"+filter, fmt.Sprintf(`{"total":%d,`, n))
}

// badRelease starts runs under v41 and v42. The orders of abroad fail, those of gifts are parked, and so are a booking and a rental.
func (s *store) badRelease(abroad, gifts []string) {
	s.order("ann", Basket{Cents: 4900, Country: "DE"})
	booking.Start(s.ctx, "room-12", 120)
	rental.Start(s.ctx, "van-3", 900)
	for _, at := range []string{"delivered&id=ann", "checked-in", "returned"} {
		s.settle("status=waiting&at="+at, 1)
	}
	s.deploy("v42")
	for i, customer := range abroad {
		s.order(customer, Basket{Cents: 2400 + 100*(i%50), Country: "FR"})
	}
	for _, customer := range gifts {
		s.order(customer, Basket{Cents: 1800, Country: "DE", Gift: true})
	}
	s.must(pawl.Offer(s.ctx, booking.Ref("room-12"), "checked-in", true))
	s.must(pawl.Offer(s.ctx, rental.Ref("van-3"), "returned", true))
	s.settle("status=failed", len(abroad))
	s.settle("status=parked", len(gifts)+2)
	s.until("invocations:count?status=queued,running,scheduled&method=@undo", `{"total":0,`)
}

// screens are the pages of workflows after badRelease with the orders of bob and gil.
func (s *store) screens() []screen {
	s.do("POST", "invocations/rental%2Fvan-3/resume", `{"accept": "recorded"}`)
	s.must(pawl.Offer(s.ctx, order.Ref("bob"), "delivered", true))
	s.until("problems", `"reports":2`)
	return []screen{
		{"workflows", "", "parked.", carrierRefuses},
		{"workflow", "workflows/order", "failed.", "Where the runs are"},
		{"runs", "runs?type=order", "of order.", "order/"},
		{"runs-failed", "runs?type=order&status=failed&at=ship", "failed at ship.", carrierRefuses},
		{"run-failed", "runs/order/bob", "order/bob has failed at ship. reserve and charge are undone.", "undoes charge"},
		{"run-waiting", "runs/order/ann", "order/ann waits for delivered.", "archive"},
		{"run-differs", "runs/booking/room-12", "booking/room-12 is parked at deposit.", "cents differs"},
		{"run-parked", "runs/order/gil", "order/gil is parked", "no wrapping paper"},
		{"reports", "reports", "2 reports wait for your decision.", "Send the refund"},
	}
}

func customers(prefix string, n int) (names []string) {
	for i := range n {
		names = append(names, fmt.Sprint(prefix, 1000+i))
	}
	return names
}

func (s *store) mustNotSay(page, text string) {
	s.Helper()
	if i := strings.Index(text, "@workflow"); i >= 0 || strings.Contains(text, "@undo") {
		s.Errorf("%s shows a reserved method: %.300s", page, text[max(0, i-100):])
	}
}
