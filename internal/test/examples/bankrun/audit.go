package bankrun

import (
	"context"
	"errors"
	"fmt"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/examples/bank"
)

// Verdict is the result of an audit.
type Verdict struct {
	Total       int64    `json:"total"` // over all accounts
	Made        int      `json:"made"`  // transfers
	Refused     int      `json:"refused"`
	Volume      int64    `json:"volume"` // of those made
	Differences []string `json:"differences"`
}

// OK reports whether no money was lost or created, and no transfer doubled.
func (v *Verdict) OK() bool { return len(v.Differences) == 0 }

// Audit opens the data of a crash run in this process, reads every account, and checks
// that no money was lost or created.
func Audit(ctx context.Context, engine string, transfers int) (v *Verdict, err error) {
	app, err := bank.Open(ctx, engine)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, app.Close()) }()
	return audit(app.Context(ctx), transfers)
}

func audit(ctx context.Context, transfers int) (_ *Verdict, err error) {
	statements := make([]bank.Statement, accounts)
	for n := range statements {
		statements[n], err = pawl.Call(ctx, account(n), (*bank.Account).Statement, pawl.None{})
		if err != nil {
			return nil, fmt.Errorf("read account %d: %w", n, err)
		}
	}
	totals, err := pawl.Call(ctx, bank.TheLedger, (*bank.Ledger).Totals, pawl.None{})
	if err != nil {
		return nil, fmt.Errorf("read ledger: %w", err)
	}
	return judge(statements, totals, transfers), nil
}

// judge compares the statements, the ledger and the orders. A transfer must be in both
// accounts, or in none.
func judge(statements []bank.Statement, totals bank.Totals, transfers int) *Verdict {
	v := &Verdict{}
	lines := 0
	for n, s := range statements {
		sum := int64(first)
		for _, amount := range s.Moves {
			sum += amount
		}
		if s.Balance != sum {
			v.differ("account %d has %d, but its statement adds up to %d", n, s.Balance, sum)
		}
		if s.Balance < 0 {
			v.differ("account %d has a negative balance of %d", n, s.Balance)
		}
		v.Total += s.Balance
		lines += len(s.Moves)
	}
	if want := int64(first * len(statements)); v.Total != want {
		v.differ("the total is %d, but was %d at the beginning", v.Total, want)
	}
	for unit := range transfers {
		v.transfer(unit, statements)
	}
	if lines != 2*v.Made {
		v.differ("%d lines in the statements for %d transfers", lines, v.Made)
	}
	if want := (bank.Totals{Deposits: v.Made, Volume: v.Volume}); totals != want {
		v.differ("the ledger has %+v, want %+v", totals, want)
	}
	return v
}

func (v *Verdict) transfer(unit int, statements []bank.Statement) {
	m, id := moveOf(unit), transfer(unit).ID
	out, in := statements[m.from].Moves[id], statements[m.to].Moves[id]
	switch {
	case out == 0 && in == 0:
		v.Refused++
	case out == -m.amount && in == m.amount:
		v.Made++
		v.Volume += m.amount
	default:
		v.differ("transfer %d of %d subtracted %d from account %d and added %d to account %d", unit, m.amount, -out, m.from, in, m.to)
	}
}

func (v *Verdict) differ(format string, args ...any) {
	v.Differences = append(v.Differences, fmt.Sprintf(format, args...))
}
