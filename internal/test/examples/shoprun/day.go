package shoprun

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/examples/shop"
	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/crash"
)

const appName = "shop"

// Day is a run of the example. All fields are required, except Kills.
type Day struct {
	Dir       string // a new directory for the data, with a short path, since it contains a socket
	Pawl      string // path of the command pawl
	Order     string // path of the command order
	Orders    int    // total number of orders
	Customers int
	Kills     int
	Seed      uint64
	Out       io.Writer // receives a line for each kill
}

// Report holds the counts of a day with a correct result.
type Report struct {
	Orders  int // acknowledged orders; each is paid and shipped once
	Kills   int
	Again   int           // number of repeated requests of customers
	Longest time.Duration // longest time that a customer waited for an answer
}

func (d *Day) validate() error {
	if d.Orders < 2 || d.Customers < 1 || d.Kills < 0 || d.Kills >= d.Orders {
		return errors.New("there must be at least two orders and one customer, and fewer kills than orders")
	}
	return nil
}

// Run opens the shop, kills processes while the customers order, and checks the books.
// It returns an error that describes what was wrong. All processes have ended when it
// returns.
func (d *Day) Run(ctx context.Context) (Report, error) {
	if err := d.validate(); err != nil {
		return Report{}, err
	}
	members, front, err := d.staff(ctx)
	if err != nil {
		return Report{}, err
	}
	c, orders := newCounter(front), make([]sold, d.Orders)
	cast := &crash.Cast{Members: members, Kills: d.Kills, Seed: d.Seed, Unit: "orders", Units: d.Orders - 1, Out: d.Out}
	cast.Work = func(ctx context.Context) error {
		return cast.Submit(ctx, d.Customers, func(ctx context.Context, n int) (err error) {
			orders[n], err = d.buy(ctx, c, n, fmt.Sprintf("customer %d", n%d.Customers+1))
			return err
		})
	}
	cast.Describe = func(ctx context.Context, number int, kill crash.Kill) string {
		// If ctx ends during these waits, Run returns the reason.
		begun := time.Now()
		before, _ := cast.Await(ctx, 0)
		after, _ := cast.Await(ctx, before+d.Customers)
		return fmt.Sprintf("kill %d of %d, after %d orders: %s; the next %d orders took %v",
			number, d.Kills, before, kill.Host, min(after-before, d.Customers), time.Since(begun).Round(time.Millisecond))
	}
	cast.Audit = func(ctx context.Context) (err error) {
		// The last order uses every process that was killed: all are running again.
		if orders[d.Orders-1], err = d.buy(ctx, c, d.Orders-1, "customer 1"); err != nil {
			return err
		}
		return crash.Join(ctx, "pawl:"+d.data(), appName, func(ctx context.Context, _ *pawl.App) error {
			b, err := readBooks(ctx, orders)
			if err != nil {
				return err
			}
			return b.check(orders)
		})
	}
	result, err := cast.Run(ctx)
	return Report{Orders: result.Answered + 1, Kills: len(result.Kills), Again: c.again, Longest: c.longest}, err
}

func (d *Day) data() string { return filepath.Join(d.Dir, "data") }

// staff compiles the programs of the shop, and returns them as members of a cast.
func (d *Day) staff(ctx context.Context) (members []*crash.Member, front *crash.Member, err error) {
	root, err := spawn.Root()
	if err != nil {
		return nil, nil, err
	}
	python, err := spawn.Python()
	if err != nil {
		return nil, nil, err
	}
	files := filepath.Join(root, "examples", "shop")
	if _, err := spawn.TypeScript(ctx, files); err != nil {
		return nil, nil, err
	}
	java, err := spawn.JavaCommand(ctx, files)
	if err != nil {
		return nil, nil, err
	}
	env := []string{"PAWL_ENGINE=unix:" + filepath.Join(d.data(), "pawl.sock"), "PORT=0", spawn.PythonPath(root)}
	server := crash.Server(d.Pawl, appName, d.data())
	front = &crash.Member{Name: "node, the front", Command: []string{"node", filepath.Join(files, "front.mjs")}, Env: env, Needs: server}
	return []*crash.Member{
		server,
		front,
		{Name: "the orders", Command: []string{d.Order, "pawl:" + d.data()}, Needs: server},
		{Name: "java, the stock", Command: append(java, "Stock"), Env: env, Needs: server},
		{Name: "python, the payments", Command: []string{python, filepath.Join(files, "payment.py")}, Env: env, Needs: server},
	}, front, nil
}

// cities are the destinations of parcels.
var cities = []string{"Oslo", "Lima", "Accra"}

// sold is an order with the answer to its customer.
type sold struct {
	order string
	due   shop.Purchase
	told  shop.Receipt
}

// buy makes the order with number n. Before every tenth, it tries one that the payments decline.
func (d *Day) buy(ctx context.Context, c *counter, n int, customer string) (sold, error) {
	o := sold{
		order: fmt.Sprintf("order %d", n+1),
		due:   shop.Purchase{Customer: customer, City: cities[n%len(cities)], Amount: 1 + n%9},
	}
	if n%10 == 0 {
		_, err := c.order(ctx, o.order+" in gold", shop.Purchase{Customer: customer, City: o.due.City, Amount: 5000})
		if !errors.Is(err, errDeclined) || !strings.HasSuffix(err.Error(), ": 4000 too much") { // from the fields of two errors
			return o, errors.Join(fmt.Errorf("%s in gold was not declined", o.order), err)
		}
	}
	var err error
	o.told, err = c.order(ctx, o.order, o.due)
	return o, err
}
