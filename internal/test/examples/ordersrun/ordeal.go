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
	"math/rand/v2"
	"net/http"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/examples/orders"
	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/crash"
	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

// Ordeal describes a run.
type Ordeal struct {
	Orders int // 0: no customers and no kills; the shop runs until the context ends
	Kills  int
	Shards string    // "postgres" or "kafka": see shards.go; "" for one log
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
	bank     string   // address of the partners
	fronts   []string // addresses of the replicas

	moving  sync.RWMutex // keeps operators away while the data move
	at      string       // the URL of the engine
	release int
	staying atomic.Bool // the data have yet to move, and the manager leaves the orders open for that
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
	defer r.db.Close()
	if _, err := r.db.ExecContext(ctx, orders.Schema+";"+partnersSchema+";"+inTimeSchema); err != nil {
		return err
	}
	addrs, err := ports.Addresses(4)
	if err != nil {
		return err
	}
	r.bank, r.fronts, r.at, r.release = addrs[0], addrs[1:], r.postgres.URL()+"?schema=pawl", 1
	var shards *shardServers
	if o.Shards != "" {
		if shards, err = r.startShardServers(ctx); err != nil {
			return err
		}
		defer shards.close()
		r.staying.Store(true)
	}
	cast := r.cast(shards)
	if o.Orders == 0 {
		cast.Kills, cast.Work = 0, r.serve
		if _, err := cast.Run(ctx); ctx.Err() == nil { // Ctrl-C is the normal end
			return err
		}
		return nil
	}
	var manager sync.WaitGroup
	defer manager.Wait()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	manager.Go(func() { r.readMails(ctx, r.decide) })
	cast.Work, cast.Audit = func(ctx context.Context) error { return r.trade(ctx, cast) }, r.verdict
	_, err = cast.Run(ctx)
	return err
}

// cast returns the processes and their kills. Every sixth kill hits PostgreSQL, and an additional one in
// the middle is the upgrade. All members may end by themselves: the partners die on purpose, and a
// replica may lose its place in the application while PostgreSQL is away. The servers of the shards may be nil.
func (r *run) cast(shards *shardServers) *crash.Cast {
	cast := &crash.Cast{
		Kills: r.Kills + 1, Fixed: map[int]crash.Victim{}, Seed: r.Seed, Unit: "orders", Units: r.Orders,
		Patience: persistence + time.Minute, Out: r.Out, Log: r.Log,
		Describe: func(_ context.Context, _ int, kill crash.Kill) string {
			return fmt.Sprintf("%5d orders: %s", kill.Answered, kill.Host)
		},
	}
	var replicas []*crash.Member
	for i, addr := range r.fronts {
		m := &crash.Member{Name: fmt.Sprint("replica ", i+1), Command: r.replica(addr), MayEnd: true}
		m.Ready = func(ctx context.Context, _ *spawn.Process) (spawn.App, error) {
			return spawn.App{}, insist(ctx, func() error { return request(ctx, http.MethodGet, "http://"+addr+"/orders/none", nil) })
		}
		replicas = append(replicas, m)
		cast.Victims = append(cast.Victims, crash.Victim{Name: "kill -9 " + m.Name, Kill: func(ctx context.Context) error {
			if err := m.Kill(ctx); err != nil {
				return err
			}
			_, err := m.Wait(ctx)
			return err
		}})
	}
	cast.Members = append(cast.Members, replicas...)
	cast.Members = append(cast.Members, &crash.Member{
		Name: "the partners", Command: crash.Self("partners", r.postgres.URL(), r.bank), MayEnd: true,
		Ready: func(ctx context.Context, p *spawn.Process) (spawn.App, error) {
			return spawn.App{}, p.Listening(ctx, r.bank)
		},
	})
	for number := 2; number <= cast.Kills; number += 6 {
		cast.Fixed[number] = crash.Victim{Name: "PostgreSQL crashes", Kill: func(ctx context.Context) error {
			r.postgres.Kill()
			return r.postgres.Start(ctx)
		}}
	}
	cast.Fixed[cast.Kills/2+1] = crash.Victim{Name: "rolling upgrade to release 2", Kill: func(ctx context.Context) error {
		r.release = 2
		return r.replace(ctx, replicas, r.replica)
	}}
	if shards != nil {
		r.planMove(cast, replicas, shards)
	}
	return cast
}

// replace gives the replicas another command, one after the other.
func (r *run) replace(ctx context.Context, replicas []*crash.Member, command func(addr string) []string) (err error) {
	for i, m := range replicas {
		err = errors.Join(err, m.Replace(ctx, command(r.fronts[i])))
	}
	return err
}

// replica returns the command of a replica with the present release and engine.
func (r *run) replica(addr string) []string {
	patience := 10 * time.Second
	if r.Orders == 0 {
		patience = 72 * time.Hour
	} else if r.staying.Load() {
		patience *= 3
	}
	settings := fmt.Sprintf(`{"Partners": "http://%s", "Patience": %d, "Release": %d}`, r.bank, patience, r.release)
	return crash.Self("replica", r.postgres.URL(), addr, r.at, settings)
}

// operate joins the application for one task, as the command line does.
func (r *run) operate(ctx context.Context, task func(context.Context, *pawl.App) error) error {
	r.moving.RLock()
	defer r.moving.RUnlock()
	return crash.Join(ctx, r.at+"&keeper=no", "orders", task)
}

// fill fills the stock.
func (r *run) fill(ctx context.Context) error {
	return insist(ctx, func() error {
		return r.operate(ctx, func(ctx context.Context, _ *pawl.App) (err error) {
			for product, n := range r.supply() {
				err = errors.Join(err, pawl.Tell(ctx, pawl.Actor[*orders.Stock](product), (*orders.Stock).Add, n, pawl.Key("supply")))
			}
			return err
		})
	})
}

// supply returns the stock at the beginning, by the ids of its actors. The pots do not last.
func (r *run) supply() map[string]int {
	n, all := cmp.Or(r.Orders, 100), map[string]int{}
	for tenant := range r.tenants() {
		for product, pieces := range map[string]int{"tea": 3 * n, "cups": 3 * n, "pots": n / 3 / r.tenants()} {
			all[orders.StockOf(r.orderID(tenant), product).ID] = pieces
		}
	}
	return all
}

// serve leaves the shop to a person.
func (r *run) serve(ctx context.Context) error {
	if err := r.fill(ctx); err != nil {
		return err
	}
	fmt.Fprintf(r.Out, `The shop is open until Ctrl-C, and its mails appear here. Try:
  curl -X PUT -d '{"customer":"ann","items":{"tea":2},"amount":5000}' http://%s/orders/17
  curl -X DELETE http://%[1]s/orders/17
  pawl questions --engine '%s' --app orders
`, r.fronts[0], r.at)
	r.readMails(ctx, func(_ context.Context, m orders.Mail) error {
		_, err := fmt.Fprintf(r.Out, "mail to %s about order %s: %s\n", m.To, m.Order, m.Text)
		return err
	})
	return nil
}

// trade sends the orders, and withdraws one in four after 1 ms to 2 s.
func (r *run) trade(ctx context.Context, cast *crash.Cast) error {
	if err := r.fill(ctx); err != nil {
		return err
	}
	var customers sync.WaitGroup
	failures, luck := make([]error, r.Orders), rand.New(rand.NewPCG(r.Seed, 1))
	err := cast.Submit(ctx, 1, func(_ context.Context, n int) error { // a withdrawal outlasts the context of Submit
		if err := r.order(ctx, http.MethodPut, n, purchase(luck)); err != nil {
			return err
		}
		after := time.Millisecond << luck.IntN(12)
		if luck.IntN(4) == 0 {
			customers.Go(func() { failures[n] = r.withdraw(ctx, n, after) })
		}
		crash.Pause(ctx, 10*time.Millisecond)
		return nil
	})
	customers.Wait()
	return cmp.Or(err, cmp.Or(failures...))
}

// persistence is the maximum time for which insist tries.
const persistence = 5 * time.Minute

// insist calls try until it succeeds.
func insist(ctx context.Context, try func() error) error {
	ctx, cancel := context.WithTimeout(ctx, persistence)
	defer cancel()
	for {
		if err := try(); err == nil || !crash.Pause(ctx, 100*time.Millisecond) {
			return err
		}
	}
}
