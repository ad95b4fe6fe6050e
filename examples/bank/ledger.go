package bank

import (
	"context"

	"github.com/pawl-go/pawl"
)

// Ledger counts all deposits. Each deposit sends it a tell, which the depositing step
// commits with its outcome: no tell is lost, a failed attempt sends none, and no
// account waits for the ledger.
type Ledger struct {
	totals pawl.Value[Totals]
}

// Totals holds the counts of the ledger.
type Totals struct {
	Deposits int   `json:"deposits"`
	Volume   int64 `json:"volume"`
}

// TheLedger is the only ledger.
var TheLedger = pawl.Actor[*Ledger]("main")

// Note counts a deposit.
func (l *Ledger) Note(ctx context.Context, amount int64) (pawl.None, error) {
	l.totals.Edit(ctx, func(t *Totals) {
		t.Deposits++
		t.Volume += amount
	})
	return pawl.None{}, nil
}

// Totals returns the counts. It is not read-only, so it runs after all deposits that
// were sent before it.
func (l *Ledger) Totals(ctx context.Context, _ pawl.None) (Totals, error) {
	return l.totals.Get(ctx), nil
}
