package billingrun

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/crash"
)

// Ordeal is a run in which the sources of the queues are killed.
type Ordeal struct {
	Dir    string // directory of the hosts
	Orders int    // number of orders to place
	Kills  int
	Seed   uint64
	Out    io.Writer // receives a line for each kill
}

// Roles must be passed to spawn.Main by a program that runs an ordeal.
var Roles = spawn.Roles{"serve": crash.Role(func(ctx context.Context, args []string) error {
	shop, err := Open(args[0])
	if err != nil {
		return err
	}
	for shop.isKeptDown(args[1]) && crash.Pause(ctx, askAgainAfter) {
	}
	fmt.Printf("ready {\"pid\":%d}\n", os.Getpid())
	return shop.Serve(ctx, args[1])
})}

// downFile keeps a killed host from returning before another has taken over.
func (s *Shop) downFile(host string) string { return filepath.Join(s.dir, host+".down") }

func (s *Shop) isKeptDown(host string) bool {
	_, err := os.Stat(s.downFile(host))
	return err == nil
}

// Run places the orders, kills hosts at times that depend on the seed, lets the services complete their work, and checks the result.
func (o *Ordeal) Run(ctx context.Context) (r Report, err error) {
	if err := Init(o.Dir); err != nil {
		return r, err
	}
	shop, err := Open(o.Dir)
	if err != nil {
		return r, err
	}
	cast := &crash.Cast{Kills: o.Kills, Seed: o.Seed, Unit: "orders", Units: o.Orders, Out: o.Out}
	for _, h := range shop.file.Hosts {
		cast.Members = append(cast.Members, &crash.Member{Name: h.Name, Command: crash.Self("serve", o.Dir, h.Name)})
	}
	for _, q := range shop.file.Queues {
		cast.Victims = append(cast.Victims, crash.Victim{
			Name: "the source of " + q.Name, Kill: func(ctx context.Context) error { return shop.failOver(ctx, q.Name, cast.Members) },
		})
	}
	cast.Work = func(ctx context.Context) error {
		for id := 1; id <= o.Orders; id++ {
			err := cast.Admit(ctx, id-1)
			if isEndOfBatch := id%20 == 0 || id == o.Orders; err == nil && isEndOfBatch {
				err = shop.orderThrough(ctx, id)
			}
			if err != nil {
				return err
			}
			cast.Advance()
		}
		return shop.awaitMails(ctx, o.Orders)
	}
	cast.Audit = func(ctx context.Context) error {
		if r, err = shop.Check(ctx); err != nil {
			return err
		}
		return cast.Members[0].Replace(ctx, cast.Members[0].Command) // a host must also end without an error when it is asked to
	}
	_, failure := cast.Run(ctx)
	return r, failure
}

// failOver kills the source of a queue, and lets it return when each queue has a source again.
func (s *Shop) failOver(ctx context.Context, name string, hosts []*crash.Member) error {
	if err := s.awaitVoters(ctx); err != nil {
		return err
	}
	source, err := s.source(ctx, name)
	if err != nil {
		return err
	}
	victim := hosts[slices.IndexFunc(hosts, func(m *crash.Member) bool { return m.Name == source.Name })]
	if err := errors.Join(os.WriteFile(s.downFile(source.Name), nil, 0o600), victim.Kill(ctx)); err != nil {
		return err
	}
	for _, q := range s.file.Queues {
		for next := source; next == source; { // the victim may answer once more
			if next, err = s.source(ctx, q.Name); err != nil {
				return err
			}
		}
	}
	if err := os.Remove(s.downFile(source.Name)); err != nil {
		return err
	}
	_, err = victim.Wait(ctx)
	return err
}

func (s *Shop) awaitMails(ctx context.Context, orders int) error {
	for want := len(filled(orders)); crash.Pause(ctx, askAgainAfter); {
		if r, err := s.mailed(orders); err != nil || r.Invoices == want {
			return err
		}
	}
	return context.Cause(ctx)
}
