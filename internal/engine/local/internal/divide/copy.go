package divide

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"

	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// copied is a copy that is divided.
type copied struct {
	records iter.Seq2[[]byte, error]
	parts   []*copiedShard
}

// copiedShard is the part of a copy that one shard has made.
type copiedShard struct {
	number int
	counts flow.Counts
	trees  *trees // nil if the part is not divided

	// The first records of the ledger have the entries of a checkpoint: those of runs in the order of time, and then the others in the
	// order of the store. The later changes are few.
	saved   int
	changes []record.Entry // in the order of the store, once the outline is complete
	// isMarked is true if the records say which of them are of the checkpoint. Release 0.9 has no such mark, and no order of time.
	isMarked bool
}

var (
	errNoEnd     = errors.New("the copy has no end")
	errOutOfTurn = errors.New("the shards of the copy are not in their order, or one is missing")
)

// each calls visit with each record, and the number of its part.
func (c *copied) each(ctx context.Context, visit func(part int, b []byte, x *flow.CopyRecord) error) error {
	part, open := -1, false
	for b, err := range c.records {
		if err = cmp.Or(err, context.Cause(ctx)); err != nil {
			return err
		}
		x, err := flow.DecodeCopyRecord(b)
		switch {
		case err != nil:
			return fmt.Errorf("read the copy: %w", err)
		case open == (x.Step == flow.ImportBegin):
			return errOutOfTurn
		case !open:
			part++
		}
		if open = x.Step != flow.ImportEnd; c.parts != nil && part >= len(c.parts) {
			return errOutOfTurn
		}
		if err := visit(part, b, x); err != nil {
			return err
		}
	}
	if open || part < 0 || part < len(c.parts)-1 {
		return errNoEnd
	}
	return nil
}

// outline finds the parts.
func (c *copied) outline(ctx context.Context) error {
	var parts []*copiedShard
	var last record.Entry
	all := 0
	err := c.each(ctx, func(part int, _ []byte, x *flow.CopyRecord) error {
		if x.Step == flow.ImportBegin {
			shard, shards, err := x.Shard()
			if all = cmp.Or(all, shards); err == nil && (shard != part || shards != all) {
				err = errOutOfTurn
			}
			parts, last = append(parts, &copiedShard{number: part, counts: flow.NewCounts()}), record.Entry{}
			return err
		}
		if x.Actor == ledger.Actor {
			return parts[part].noteEntries(x, &last)
		}
		return parts[part].counts.Read(x)
	})
	if err == nil && len(parts) != all {
		return fmt.Errorf("%w: it has %d of %d shards", errNoEnd, len(parts), all)
	}
	for _, p := range parts {
		slices.Reverse(p.changes) // so that the newest change of an entry stays
		slices.SortStableFunc(p.changes, compareEntries)
		p.changes = slices.CompactFunc(p.changes, func(x, y record.Entry) bool { return compareEntries(x, y) == 0 })
	}
	c.parts = parts
	return err
}

func compareEntries(x, y record.Entry) int {
	return cmp.Or(cmp.Compare(x.Map, y.Map), cmp.Compare(x.Key, y.Key))
}

// noteEntries keeps the entries of a record of the ledger, unless they are those of the checkpoint. Last is the greatest entry so far.
func (p *copiedShard) noteEntries(x *flow.CopyRecord, last *record.Entry) error {
	entries, areSaved, err := x.Entries()
	if areSaved {
		p.saved, p.isMarked = p.saved+1, true
		return err
	}
	continues := p.changes == nil && !p.isMarked
	for _, e := range entries {
		continues = continues && e.Value != nil && compareEntries(*last, e) < 0
		*last = e
	}
	if continues {
		p.saved++
	} else {
		p.changes = append(p.changes, entries...)
	}
	return err
}

// partVisitor gets one part of a copy.
type partVisitor interface {
	// record gets each record but those of the ledger.
	record(b []byte, x *flow.CopyRecord) error
	// entry gets each entry of the ledger once, before the last record. The order is that of the store, but for the maps of
	// ledger.TimeOrders: there the parts of a run follow each other, behind its row.
	entry(record.Entry) error
}

// visit passes each part to a visitor of its own.
func (c *copied) visit(ctx context.Context, visitorOf func(*copiedShard) partVisitor) error {
	var m entryMerger
	return c.each(ctx, func(part int, b []byte, x *flow.CopyRecord) error {
		switch {
		case x.Step == flow.ImportBegin:
			m = newEntryMerger(c.parts[part], visitorOf(c.parts[part]))
		case x.Actor == ledger.Actor:
			return m.add(x)
		case x.Step == flow.ImportEnd:
			if err := m.finish(); err != nil {
				return err
			}
		}
		return m.to.record(b, x)
	})
}
