package divide

import (
	"context"
	"iter"

	"github.com/pawl-go/pawl/internal/contract/audit"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

// TallyGroups counts the records of a copy that have the state of an actor or an invocation, by their groups.
func TallyGroups(ctx context.Context, records iter.Seq2[[]byte, error]) (*engine.GroupTally, error) {
	tally := &engine.GroupTally{}
	addRow := func(row []byte) error {
		p, err := flow.DecodeCopied(row)
		if err == nil {
			tally.Add(p.Request.Actor)
		}
		return err
	}
	return tally, (&copied{records: records}).each(ctx, func(_ int, _ []byte, x *flow.CopyRecord) error {
		switch {
		case x.Step == flow.ImportRow:
			return addRow(x.Row)
		case x.Actor == ledger.Actor:
			entries, _, err := x.Entries()
			for i := 0; i < len(entries) && err == nil; i++ {
				if row := ledger.RowIn(entries[i]); len(row) > 0 {
					err = addRow(row)
				}
			}
			return err
		case x.Actor != engine.Actor{} && x.Actor.Type != audit.Type:
			tally.Add(x.Actor)
		}
		return nil
	})
}
