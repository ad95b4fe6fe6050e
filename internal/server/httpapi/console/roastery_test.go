//go:build packages

package console_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/pawl-go/pawl"
)

// The tests look at a shop for coffee. A checkout places an order, which reserves stock, charges a
// wallet at a bank, and continues as a shipment.

type Purchase struct {
	Bean  string `json:"bean"`
	Grams int64  `json:"grams"`
	Bank  string `json:"bank"`
	Gift  bool   `json:"gift"`
}

// work stands for the time of a request to another system.
func work(ms int) { <-time.After(time.Duration(ms/2+rand.IntN(ms)) * time.Millisecond) }

type Cart struct {
	orders pawl.Value[int] `pawl:",index"`
}

func (c *Cart) Checkout(ctx context.Context, in Purchase) (string, error) {
	id := fmt.Sprint(pawl.Self(ctx, c).ID, "-", 1000+c.orders.Update(ctx, func(n int) int { return n + 1 }))
	return pawl.Call(ctx, pawl.Actor[*Order](id), (*Order).Place, in)
}

type Order struct{ bought pawl.Value[Purchase] }

func (o *Order) Place(ctx context.Context, in Purchase) (string, error) {
	if in.Bean != "" {
		if _, err := pawl.Call(ctx, pawl.Actor[*Stock](in.Bean), (*Stock).Reserve, in.Grams); err != nil {
			return "", err
		}
	}
	customer, _, _ := strings.Cut(pawl.Self(ctx, o).ID, "-")
	if _, err := pawl.Call(ctx, pawl.Actor[*Wallet](customer), (*Wallet).Charge, in); err != nil {
		return "", err
	}
	o.bought.Set(ctx, in)
	return pawl.TailCall(ctx, pawl.Actor[*Shipment](customer), (*Shipment).Send, customer)
}

type Decision struct {
	Approved bool   `json:"approved"`
	Note     string `json:"note"`
}

// Return waits for a refund.
func (*Cart) Return(ctx context.Context, order string) (string, error) {
	return pawl.Call(ctx, pawl.Actor[*Order](order), (*Order).Refund, "stale beans")
}

func (*Order) Refund(ctx context.Context, reason string) (string, error) {
	_, err := pawl.Act(ctx, "label", func(context.Context) (int, error) { return 1, nil }, pawl.Undo(pawl.Actor[*Mailbox]("desk"), (*Mailbox).Send, "void the label"))
	if err != nil {
		return "", err
	}
	d, err := pawl.Ask[Decision](ctx, "approval", map[string]any{"reason": reason, "cents": 1500}, pawl.Within(72*time.Hour)).Wait(ctx)
	if err == nil && !d.Approved {
		err = errors.New("no refund")
	}
	return d.Note, err
}

type Stock struct{ grams pawl.Value[int64] }

func (s *Stock) Reserve(ctx context.Context, grams int64) (int64, error) {
	work(40)
	return s.grams.Update(ctx, func(n int64) int64 { return n - grams }), nil
}

// Recount makes many calls at once.
func (s *Stock) Recount(ctx context.Context, n int) (_ pawl.None, err error) {
	var calls []*pawl.Future[int64]
	for i := range n {
		calls = append(calls, pawl.Go(ctx, pawl.Actor[*Stock](fmt.Sprint("sack", i)), (*Stock).Reserve, 0))
	}
	for _, c := range calls {
		_, failed := c.Wait(ctx)
		err = errors.Join(err, failed)
	}
	return pawl.None{}, err
}

type Wallet struct{ ledger pawl.Map[string, int64] }

func (w *Wallet) Charge(ctx context.Context, in Purchase) (int, error) {
	n, err := pawl.Call(ctx, pawl.Actor[*Bank](in.Bank), (*Bank).Transfer, 3*in.Grams)
	w.ledger.Set(ctx, fmt.Sprint("transfer-", n), 3*in.Grams)
	return n, err
}

type Bank struct {
	outage    pawl.Value[string] // if set, the error of each attempt
	transfers pawl.Value[int]
}

func (b *Bank) Transfer(ctx context.Context, _ int64) (int, error) {
	if work(60); b.outage.Get(ctx) != "" {
		return 0, pawl.RetryAfter(errors.New(b.outage.Get(ctx)), time.Duration(min(pawl.Attempt(ctx), 20))*50*time.Millisecond)
	}
	return b.transfers.Update(ctx, func(n int) int { return n + 1 }), nil
}

type Shipment struct{}

func (*Shipment) Send(ctx context.Context, to string) (string, error) {
	work(30)
	return pawl.Call(ctx, pawl.Actor[*Carrier]("northwind"), (*Carrier).Book, to)
}

type Carrier struct{ parcels pawl.Value[int] }

func (c *Carrier) Book(ctx context.Context, _ string) (string, error) {
	work(90)
	return fmt.Sprintf("NW-%05d", c.parcels.Update(ctx, func(n int) int { return n + 1 })), nil
}

type Mailbox struct {
	bounce pawl.Value[string]
	last   pawl.Value[string] `pawl:",index"`
}

func (m *Mailbox) Send(ctx context.Context, text string) (string, error) {
	if why := m.bounce.Get(ctx); why != "" {
		return "", errors.New(why)
	}
	m.last.Set(ctx, text)
	return text, nil
}

func register(app *pawl.App) {
	pawl.Register[Cart](app)
	pawl.Register[Order](app)
	pawl.Register[Stock](app)
	pawl.Register[Wallet](app)
	pawl.Register[Bank](app)
	pawl.Register[Shipment](app)
	pawl.Register[Carrier](app, pawl.Limited((*Carrier).Book, pawl.Limit{Name: "carriers", AtOnce: 4, Share: "country", Each: 2}))
	pawl.Register[Mailbox](app)
}
