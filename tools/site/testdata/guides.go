// Package guides has the blocks of the guides that no other package has, with the
// declarations that they need. It is compiled, and never run.
package guides

import _ "github.com/pawl-go/pawl/engine/postgres"

import (
	"context"
	"database/sql"
	"fmt"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/outbox"
	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/replica"
	"github.com/pawl-go/pawl/queue/replica/config"
	"github.com/pawl-go/pawl/service"
)

var (
	ctx context.Context
	app *pawl.App
	use func(...any)
)

type (
	Order   struct{ Item string }
	Invoice struct {
		Number int
		Item   string
	}
)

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
	q, err := queue.Open("data/orders", queue.Config{})
	i, err := q.Append([]byte("hello")) // on the disk, and visible to every reader, when it returns
	err = q.Close()
	use(i, err)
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
	i, err := q.Append(ctx, order) // returns once the entry counts
	use(i, err)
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
		Inputs: []service.Input{{ID: 1, Queue: orders}},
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

type Greeter struct {
	count pawl.Value[int]
}

func (g *Greeter) Greet(ctx context.Context, _ pawl.None) (int, error) {
	return g.count.Update(ctx, func(n int) int { return n + 1 }), nil
}

func _(name string) {
	app, err := pawl.Open(ctx, "local:./data/hello", pawl.Config{App: "hello"})
	pawl.Register[Greeter](app)
	app.Start(ctx)
	n, err := pawl.Call(app.Context(ctx), pawl.Actor[*Greeter](name), (*Greeter).Greet, pawl.None{})
	use(n, err)
}

func _(door string, locks struct {
	Take func(context.Context, string) (pawl.None, error)
}) {
	_, err := pawl.ActOn(ctx, "lock", locks.Take, door, pawl.RepeatStep)
	use(err)
}
