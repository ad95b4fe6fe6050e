package bankrun

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strconv"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/examples/bank"
	"github.com/pawl-go/pawl/internal/test/crash"
)

// The bank of a crash run has this number of accounts, each with this initial balance.
// It is so low that some transfers are refused.
const (
	accounts = 50
	first    = 100
)

// The ids of accounts and transfers are numbers.
func account(n int) pawl.Ref[*bank.Account] { return pawl.Actor[*bank.Account](strconv.Itoa(n)) }

func transfer(unit int) pawl.Ref[*bank.Transfer] {
	return pawl.Actor[*bank.Transfer](strconv.Itoa(unit))
}

// move is the transfer of a unit. It is the same each time that the unit is submitted.
type move struct {
	from, to int
	amount   int64
}

func moveOf(unit int) move {
	from := unit * 7 % accounts
	to := (from + 1 + unit*13%(accounts-1)) % accounts
	return move{from: from, to: to, amount: int64(1 + unit*31%60)}
}

func (m move) order() bank.Order {
	return bank.Order{From: account(m.from), To: account(m.to), Amount: m.amount}
}

// Child is the bank as a child of a crash run. A unit is a transfer.
func Child(ctx context.Context, job crash.Job, report *crash.Reporter) error {
	app, err := pawl.Open(ctx, job.Engine(), pawl.Config{App: "bank"})
	if err != nil {
		return err
	}
	register(app, job.Options()...)
	if err := app.Start(ctx); err != nil {
		return errors.Join(err, app.Close())
	}
	report.Ready()
	err = serve(app.Context(ctx), job, report)
	return errors.Join(err, app.Close())
}

// register is bank.Register with options for all types.
func register(app *pawl.App, opts ...pawl.TypeOption) {
	pawl.Register[bank.Account](app, append([]pawl.TypeOption{pawl.ReadOnly((*bank.Account).Statement)}, opts...)...)
	pawl.Register[bank.Transfer](app, opts...)
	pawl.Register[bank.Ledger](app, opts...)
}

func serve(ctx context.Context, job crash.Job, report *crash.Reporter) error {
	if err := openAccounts(ctx); err != nil {
		return err
	}
	return job.Dispatch(ctx, report, func(ctx context.Context, unit int) error {
		return submit(ctx, unit, pawl.Key("transfer-"+transfer(unit).ID))
	})
}

func openAccounts(ctx context.Context) error {
	for n := range accounts {
		if _, err := pawl.Call(ctx, account(n), (*bank.Account).Open, first); err != nil {
			return fmt.Errorf("open account %d: %w", n, err)
		}
	}
	return nil
}

func submit(ctx context.Context, unit int, opts ...pawl.CallOption) error {
	_, err := pawl.Call(ctx, transfer(unit), (*bank.Transfer).Begin, moveOf(unit).order(), opts...)
	if errors.Is(err, bank.ErrNoFunds) {
		return nil // also an answer
	}
	return err
}

// Workload is the bank for callers that survive.
var Workload = crash.Workload{
	Unit: "transfers", Units: math.MaxInt, Register: register, Prepare: openAccounts,
	Do: func(ctx context.Context, unit int) error { return submit(ctx, unit) },
	Audit: func(ctx context.Context, transfers int) ([]string, error) {
		v, err := audit(ctx, transfers)
		if err != nil {
			return nil, err
		}
		return v.Differences, nil
	},
}

// Run makes transfers in a child process that is killed as r defines. It sets the job's
// App, Units and Window.
func Run(ctx context.Context, r crash.Run, transfers int) (*crash.Result, error) {
	r.Job.App, r.Job.Units, r.Job.Window = "bank", transfers, 32
	return r.Do(ctx)
}
