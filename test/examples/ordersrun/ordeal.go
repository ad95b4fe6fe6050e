// Package ordersrun runs the shop of package orders among customers, a manager and unreliable partners,
// kills its processes at random, and then checks stock, money and mails.
package ordersrun

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/examples/orders"
	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/testkit/servers"
	"github.com/pawl-go/pawl/internal/testkit/spawn"
)

// Ordeal describes a run.
type Ordeal struct {
	Orders int // 0: no customers and no kills; the shop runs until the context ends
	Kills  int
	Seed   uint64    // of the orders and the victims
	Out    io.Writer // for progress and the verdict
	Log    *os.File  // for the logs of all processes

	audited func(r *run, left map[string]int) // for tests: called after a successful audit
}

// run is an ordeal in progress.
type run struct {
	*Ordeal
	postgres *servers.Postgres
	db       *sql.DB
	replicas [3]service
	release  atomic.Int32
	owned    sync.WaitGroup
}

// Run starts PostgreSQL, the partners and three replicas. It sends the orders while it kills them,
// and returns an error unless the books are right in the end.
func (o *Ordeal) Run(ctx context.Context) (err error) {
	r := &run{Ordeal: o}
	if r.postgres, err = servers.StartPostgres(ctx, ""); err != nil {
		return err
	}
	defer r.postgres.Close()
	if r.db, err = open(r.postgres.URL()); err != nil {
		return err
	}
	ctx, stop := context.WithCancel(ctx)
	defer func() {
		stop()
		r.owned.Wait()
		_ = r.db.Close()
	}()
	if err := r.start(ctx); err != nil {
		return err
	}
	if o.Orders == 0 {
		return r.serve(ctx)
	}
	r.owned.Go(func() { r.readMails(ctx, r.decide) })
	if err := r.trade(ctx); err != nil {
		return err
	}
	return r.verdict(ctx)
}

func (r *run) engine() string { return r.postgres.URL() + "?schema=pawl" }

// start starts the processes, and fills the stock.
func (r *run) start(ctx context.Context) error {
	addrs, err := ports.Addresses(1 + len(r.replicas))
	if err != nil {
		return err
	}
	if _, err := r.db.ExecContext(ctx, orders.Schema+";"+partnersSchema+";"+inTimeSchema); err != nil {
		return err
	}
	bank, patience := &service{addr: addrs[0]}, 10*time.Second
	if r.release.Store(1); r.Orders == 0 {
		patience = 72 * time.Hour
	}
	r.owned.Go(func() {
		bank.keep(ctx, r.Log, func() *exec.Cmd { return spawn.Command(ctx, "partners", r.postgres.URL(), bank.addr) })
	})
	for i := range r.replicas {
		s := &r.replicas[i]
		s.addr = addrs[1+i]
		r.owned.Go(func() {
			s.keep(ctx, r.Log, func() *exec.Cmd {
				settings := fmt.Sprintf(`{"Partners": "http://%s", "Patience": %d, "Release": %d}`, bank.addr, patience, r.release.Load())
				return spawn.Command(ctx, "replica", r.postgres.URL(), s.addr, r.engine(), settings)
			})
		})
	}
	return insist(ctx, func() error {
		return r.operate(ctx, func(app *pawl.App) (err error) {
			for product, n := range r.supply() {
				err = errors.Join(err, pawl.Tell(app.Context(ctx), pawl.Actor[*orders.Stock](product), (*orders.Stock).Add, n, pawl.Key("supply")))
			}
			return err
		})
	})
}

// operate joins the application for one task, as the command line does.
func (r *run) operate(ctx context.Context, task func(*pawl.App) error) error {
	app, err := pawl.Open(ctx, r.engine()+"&keeper=no", pawl.Config{App: "orders", Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return err
	}
	if err = app.Start(ctx); err == nil {
		err = task(app)
	}
	return errors.Join(err, app.Close())
}

// supply returns the stock at the beginning. The pots do not last.
func (r *run) supply() map[string]int {
	n := cmp.Or(r.Orders, 100)
	return map[string]int{"tea": 3 * n, "cups": 3 * n, "pots": n / 3}
}

// serve leaves the shop to a person.
func (r *run) serve(ctx context.Context) error {
	fmt.Fprintf(r.Out, `The shop is open until Ctrl-C, and its mails appear here. Try:
  curl -X PUT -d '{"customer":"ann","items":{"tea":2},"amount":5000}' http://%s/orders/17
  curl -X DELETE http://%[1]s/orders/17
  pawl questions --engine '%s' --app orders
`, r.replicas[0].addr, r.engine())
	r.readMails(ctx, func(_ context.Context, m orders.Mail) error {
		_, err := fmt.Fprintf(r.Out, "mail to %s about order %s: %s\n", m.To, m.Order, m.Text)
		return err
	})
	return nil
}

// trade sends the orders in rounds, and withdraws one in four after 1 ms to 2 s. Each round ends with a
// kill, and the middle one with an upgrade.
func (r *run) trade(ctx context.Context) (err error) {
	var customers sync.WaitGroup
	failures := make([]error, r.Orders)
	defer func() {
		customers.Wait()
		err = cmp.Or(err, cmp.Or(failures...))
	}()
	luck, sent, rounds := rand.New(rand.NewPCG(r.Seed, 0)), 0, r.Kills+1
	for round := 0; round < rounds && err == nil; round++ {
		for ; sent < r.Orders*(round+1)/rounds && err == nil; sent++ {
			err = r.order(ctx, http.MethodPut, sent, purchase(luck))
			if n, after := sent, time.Millisecond<<luck.IntN(12); luck.IntN(4) == 0 && err == nil {
				customers.Go(func() { failures[n] = r.withdraw(ctx, n, after) })
			}
			pause(ctx, 10*time.Millisecond)
		}
		fmt.Fprintf(r.Out, "%5d orders: ", sent)
		switch victim := luck.IntN(len(r.replicas)); {
		case err != nil:
		case round == rounds/2:
			fmt.Fprintln(r.Out, "rolling upgrade to release 2")
			r.release.Store(2)
			for i := range r.replicas {
				err = errors.Join(err, r.replicas[i].replace(ctx, func(p *spawn.Child) error { return p.In.Close() }))
			}
		case round%6 == 1:
			fmt.Fprintln(r.Out, "PostgreSQL crashes")
			r.postgres.Kill()
			err = r.postgres.Start(ctx)
		default:
			fmt.Fprintln(r.Out, "kill -9 replica", victim+1)
			err = r.replicas[victim].replace(ctx, func(p *spawn.Child) error { return p.Signal(os.Kill) })
		}
	}
	return err
}

// pause waits, and reports whether ctx has not ended.
func pause(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return ctx.Err() == nil
}

// insist calls try until it succeeds, for five minutes at most.
func insist(ctx context.Context, try func() error) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	for {
		if err := try(); err == nil || !pause(ctx, 100*time.Millisecond) {
			return err
		}
	}
}
