// Package guides has the blocks of the guides that no other package has, with the
// declarations that they need. It is compiled, and never run.
package guides

import _ "github.com/pawl-go/pawl/engine/postgres"

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/outbox"
	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/replica"
	"github.com/pawl-go/pawl/queue/replica/config"
	"github.com/pawl-go/pawl/service"
)

var (
	ctx        context.Context
	app        *pawl.App
	use        func(...any)
	ErrRefused error
)

type (
	Order    struct{ Item string }
	Purchase struct{}
	Decision struct{ OK bool }
	Invoice  struct {
		Number int
		Item   string
	}
)

func _(bank struct {
	Charge func(context.Context, string, int) (string, error)
}, amount int) {
	receipt, err := pawl.ActOn(ctx, "charge", func(ctx context.Context, cents int) (string, error) {
		return bank.Charge(ctx, pawl.StepID(ctx), cents)
	}, amount)
	use(receipt, err)
}

func (o *Order) Place(ctx context.Context, purchase Purchase) (string, error) {
	approval := pawl.Ask[Decision](ctx, "approval", purchase, pawl.Within(72*time.Hour))
	return pawl.OnAnswer(ctx, approval, (*Order).Decided)
}

func (o *Order) Decided(ctx context.Context, d pawl.Result[Decision]) (string, error) {
	if !d.Value.OK {
		return "", cmp.Or(d.Err, ErrRefused) // d.Err is pawl.ErrExpired after three days
	}
	return "approved", nil
}

func _() {
	app, err := pawl.Open(ctx, "postgres://shop@db/shop", pawl.Config{App: "shop"})
	use(app, err)
}

func _(db *sql.DB) {
	relay := outbox.Register(app, db)
	app.Start(ctx)
	go relay.Run(ctx)
}

func _() {
	q, err := queue.Open("data/orders", queue.Config{Durability: queue.Disk})
	i, err := q.Append([]byte("hello")) // visible to every reader when it returns
	err = q.WaitDurable(ctx, i)         // on the disk when it returns
	err = q.Close()
	use(err)
}

func _() {
	q, err := queue.OpenReader("data/orders", queue.Config{}) // in another process
	t, err := q.NewNamedTailer("billing", queue.PositionOptions{HoldBack: true})
	for {
		i, p, err := t.Next(ctx) // p is valid until the next call
		use(i, p, err)
		err = t.Commit() // the next "billing" begins after this message
	}
	use(err)
}

func _(order []byte) {
	file, err := config.Load("file.yaml") // package queue/replica/config
	host, err := file.Open("one", config.Options{})
	defer host.Close()
	q := host.Queue("orders")
	_, err = q.Tenure(ctx)         // waits until this host is the source
	i, err := q.Append(ctx, order) // the strategy determines when it returns
	err = q.WaitReplicated(ctx, i) // returns once the entry counts
	use(err)
}

type Billing struct{ Last int }

// Order is called for each message of type Order, one at a time and in order.
func (b *Billing) Order(c *service.Context, o Order) error {
	b.Last++
	return c.Send(Invoice{Number: b.Last, Item: o.Item})
}

func _(orders, invoices *queue.Queue) {
	handler, err := service.Handle(&Billing{})
	billing, err := service.New(service.Config{
		Name:   "billing",
		Inputs: []service.Input{{ID: 1, Queue: orders, Acknowledged: orders.WaitDurable}},
		Output: service.Output{Queue: invoices},
	}, handler)
	err = billing.Run(ctx) // nil when ctx has ended
	use(err)
}

func _(orders, invoices *queue.Queue) {
	publisher := service.NewPublisher(orders, service.PublisherConfig{}) // from outside
	_, err := publisher.Publish(Order{Item: "book"})

	for m, err := range service.Messages(invoices, 0) { // to outside
		fmt.Println(m.History[0], m.Type, string(m.Payload))
		use(err)
	}
	use(err)
}

func _(r, ro *replica.Queue) {
	use(service.Config{
		Snapshots: service.Snapshots{Dir: "data/billing", Every: 100_000, Keep: 2},
		Inputs:    []service.Input{{ID: 1, Queue: r.Local(), Acknowledged: r.WaitReplicated}},
		Output:    service.Output{Queue: ro.Local(), Append: ro.AppendBatch, Committed: ro.WaitReplicated},
	})
}

func _() {
	app.Around(func(ctx context.Context, op pawl.Op, next func(context.Context) error) {
		if err := next(ctx); err != nil {
			slog.Warn("failed", "form", op.Form, "actor", op.Actor, "name", op.Name, "error", err)
		}
	})
}

type Greeter struct {
	count pawl.Value[int]
}

func (g *Greeter) Greet(ctx context.Context, _ pawl.None) (int, error) {
	return g.count.Update(ctx, func(n int) int { return n + 1 }), nil
}

func _(name string) {
	app, err := pawl.Open(ctx, "local:./data/hello", pawl.Config{App: "hello"})
	pawl.Edition(app, 2)
	pawl.Register[Greeter](app)
	app.Start(ctx)
	n, err := pawl.Call(app.Context(ctx), pawl.Actor[*Greeter](name), (*Greeter).Greet, pawl.None{})
	use(n, err)
}

type Depot struct{}

func (*Depot) Count(context.Context, pawl.None) (_ int, _ error) { return }

func _() {
	var bank = pawl.Limit{Name: "bank", AtOnce: 10}

	receipt, err := pawl.ActOn(ctx, "charge", chargeCard, cart, bank) // for an action
	pawl.Register[Depot](app, pawl.Limited((*Depot).Count, bank))     // for a method
	ctx = pawl.WithLabel(ctx, "tenant", "acme")                       // travels with all that the call causes
	ctx = pawl.WithLabel(ctx, "priority", "high")                     // or low
	use(receipt, err)
}

func _() {
	type Order struct {
		status pawl.Value[string]    `pawl:"status,index"`
		due    pawl.Value[time.Time] `pawl:"due,index"`
	}

	for order, err := range pawl.Find[*Order](ctx, "status", "waiting") {
		use(order.Ref, order.Value, err)
	} // order.Ref, order.Value
	for order, err := range pawl.Find[*Order](ctx, "due", pawl.Range{To: time.Now()}) {
		use(order.Ref, order.Value, err)
	}
	counts, err := pawl.Count[*Order](ctx, "status") // map[shipped:390 waiting:12]
	use(counts, err)
}

func _() {
	const Report pawl.Workflow[string, pawl.None] = "report"
	err := pawl.Schedule(ctx, Report.Ref("sales"), "nightly", Report.Run, "EUR",
		pawl.Cron("0 2 * * *", "Europe/Vienna"))
	use(err)
}

type Account struct{ balance pawl.Value[int] }

func (a *Account) Deposit(ctx context.Context, cents int) (int, error) {
	return a.balance.Update(ctx, func(n int) int { return n + cents }), nil
}

func (*Invoice) Collect(context.Context, pawl.None) (_ int, _ error) { return }

func _(ask func(context.Context, string) (string, error), isBusy func(error) bool, prompt string) {
	var patient = pawl.Backoff{Attempts: 8, First: time.Second, Timeout: 10 * time.Second}.On(isBusy)

	receipt, err := pawl.ActOn(ctx, "charge", chargeCard, cart, patient)
	pawl.RegisterWorkflow(app, Checkout, checkout, pawl.Backoff{Attempts: 3})
	pawl.Register[Invoice](app, pawl.Retried((*Invoice).Collect, patient))
	pawl.Register[Account](app, pawl.ActionsOnly())

	var model = pawl.Limit{Name: "model", AtOnce: 50, Rate: 500, Per: time.Minute}
	var tokens = pawl.Limit{Name: "tokens", Share: "tenant", RateEach: 90_000, Per: time.Minute}

	reply, err := pawl.ActOn(ctx, "reply", ask, prompt, model, tokens.Cost(len(prompt)/4))
	use(receipt, reply, err)
}

type Cart struct{}

const Checkout pawl.Workflow[Cart, string] = "checkout"

var (
	cart             Cart
	chargeCard, ship func(context.Context, Cart) (string, error)
)

func checkout(ctx context.Context, cart Cart) (string, error) {
	if _, err := pawl.ActOn(ctx, "charge", chargeCard, cart); err != nil {
		return "", err
	}
	return pawl.ActOn(ctx, "ship", ship, cart)
}

func _() {
	run := Checkout.Start(ctx, "17", cart)

	err := run.Cancel(ctx, "the customer has withdrawn the order")
	result, err := run.Wait(ctx) // pawl.ErrCanceled, unless the cancel came too late
	use(result, err)
}

func _() {
	run := Checkout.Start(ctx, "17", cart, pawl.Within(5*time.Minute))
	use(run)
}

type (
	Customer struct{}
	Run      struct{}
)

func (*Customer) Bill(context.Context, string) (_ int, _ error) { return }

func _(event struct{ ID string }, payment Payment) {
	err := pawl.Offer(ctx, Trial.Ref("ann"), "paid", payment, pawl.Key(event.ID))
	use(err)
}

func (r *Run) Begin(ctx context.Context, customers []string) ([]string, error) {
	var bills []*pawl.Question[int]
	for _, id := range customers {
		bills = append(bills, pawl.Delegate(ctx, id, pawl.Actor[*Customer](id), (*Customer).Bill, "may"))
	}
	return pawl.OnAll(ctx, bills, (*Run).Billed)
}

func (r *Run) Billed(_ context.Context, bills []pawl.Result[int]) (unpaid []string, _ error) {
	for _, b := range bills {
		if b.Err != nil {
			unpaid = append(unpaid, b.Name)
		}
	}
	return unpaid, nil
}

var model struct {
	Stream func(context.Context, string, func(string)) (string, error)
}

type Chat struct{ messages pawl.Log[string] }

func (c *Chat) Send(ctx context.Context, prompt string) (pawl.None, error) {
	reply, err := pawl.Act(ctx, "reply", func(ctx context.Context) (string, error) {
		return model.Stream(ctx, prompt, func(word string) { c.messages.Preview(ctx, word) })
	})
	c.messages.Append(ctx, reply) // an error discards it
	return pawl.None{}, err
}

func (*Chat) Count(context.Context, pawl.None) (_ int, _ error) { return }

func _(chat pawl.Ref[*Chat], cursor string, show func(any, error)) {
	for update, err := range pawl.Follow[string](ctx, chat, "messages", cursor) {
		show(update, err)
	}
	for count, err := range pawl.Watch(ctx, chat, (*Chat).Count, pawl.None{}) {
		show(count, err)
	}
}

var agency struct {
	Book   func(ctx context.Context, item string) (string, error)
	Cancel func(ctx context.Context, key string) error
}

const Refund pawl.UndoFunc[string, string] = "refund"

// trip books one item after the other. After an error, the earlier ones are refunded.
func trip(ctx context.Context, items []string) (string, error) {
	for _, item := range items {
		if _, err := pawl.ActOn(ctx, "book", agency.Book, item, Refund.Undo()); err != nil {
			return "", err
		}
	}
	return "booked", nil
}

// refund cancels one booking, by its key.
func refund(ctx context.Context, item, key string, ticket *string) error {
	return agency.Cancel(ctx, key)
}

type Payment struct{ Plan string }

const day = 24 * time.Hour

var remind func(ctx context.Context, email string) (string, error)

func (*Account) Upgrade(context.Context, string) (_ string, _ error) { return }

const Trial pawl.Workflow[string, string] = "trial"

func trial(ctx context.Context, email string) (string, error) {
	if err := pawl.Sleep(ctx, "trial", 3*day); err != nil {
		return "", err
	}
	for range 3 {
		if _, err := pawl.ActOn(ctx, "remind", remind, email); err != nil {
			return "", err
		}
		payment, err := pawl.Receive[Payment](ctx, "paid", pawl.Within(7*day))
		if errors.Is(err, pawl.ErrExpired) {
			continue
		}
		if err != nil {
			return "", err
		}
		return pawl.Call(ctx, pawl.Actor[*Account](email), (*Account).Upgrade, payment.Plan)
	}
	return "lapsed", nil
}

type (
	Receipt struct{}
	Parcel  struct{ ID string }
	Bill    struct {
		Account pawl.Ref[*Account]
	}
)

const (
	Ship    pawl.Workflow[Parcel, Receipt] = "ship"
	Monthly pawl.Workflow[Bill, pawl.None] = "monthly"
)

var bank struct {
	Charge func(context.Context, Bill) (string, error)
}

func (b Bill) Next() Bill { return b }

const Credit pawl.UndoFunc[Bill, string] = "credit"

func _(orders []Parcel, server string, cloud struct {
	Delete func(context.Context, string) (pawl.None, error)
}) {
	g := pawl.Branches[Receipt](ctx, 0)
	for _, order := range orders {
		g.Go(Ship.Delegate(ctx, order.ID, order).Wait)
	}
	for receipt, err := range g.Results() {
		use(receipt, err)
	}
	defer pawl.CleanUp(ctx, func(ctx context.Context) error {
		_, err := pawl.ActOn(ctx, "delete", cloud.Delete, server)
		return err
	})
}

func monthly(ctx context.Context, bill Bill) (out pawl.None, err error) {
	if _, err := pawl.ActOn(ctx, "charge", bank.Charge, bill, Credit.Undo()); err != nil {
		return out, err
	}
	if err := pawl.Sleep(ctx, "month", 30*day); err != nil {
		return out, err // a cancel refunds this month only
	}
	if err := pawl.DropUndos(ctx); err != nil {
		return out, err
	}
	return pawl.TailSelf(ctx, Monthly.Run, bill.Next())
}

func _(door string, locks struct {
	Take func(context.Context, string) (pawl.None, error)
}) {
	const Unlock pawl.UndoFunc[string, pawl.None] = "unlock"

	_, err := pawl.ActOn(ctx, "lock", locks.Take, door, Unlock.Finally())
	use(err)
}

func _(door string, locks struct {
	Take func(context.Context, string) (pawl.None, error)
}) {
	_, err := pawl.ActOn(ctx, "lock", locks.Take, door, pawl.RepeatStep)
	use(err)
}

func copyBatch(context.Context, string, int) (next int, more bool, err error) { return 0, false, nil }

func copyRows(ctx context.Context, file string) (int, error) {
	row, err := pawl.SavedProgress[int](ctx) // 0 in the first try
	for more := true; more && err == nil; {
		if row, more, err = copyBatch(ctx, file, row); err == nil {
			err = pawl.SaveProgress(ctx, row)
		}
	}
	return row, err
}

var ErrDeclined = errors.New("the card is declined")

func init() { pawl.RegisterError("bank.declined", ErrDeclined) }

func _(charge func(context.Context, string) (string, error), visa, amex string) {
	receipt, err := pawl.ActOn(ctx, "charge", charge, visa, Refund.Undo())
	if errors.Is(err, ErrDeclined) {
		receipt, err = pawl.ActOn(ctx, "charge", charge, amex, Refund.Undo())
	}
	use(receipt, err)
}

func _(screen func(context.Context, string) (bool, error), customer string) (string, error) {
	if pawl.Patched(ctx, "screening") {
		if ok, err := pawl.ActOn(ctx, "screen", screen, customer); !ok {
			return "", cmp.Or(err, ErrRefused)
		}
	}
	return "", nil
}

func register(app *pawl.App) {
	pawl.Edition(app, 2)
	pawl.RegisterWorkflow(app, Trial, trial)
}
