package divide

import (
	"context"
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// deal gives each feed its copy, but for the last record, which it leaves in feed.last.
func (c *copied) deal(ctx context.Context, feeds []*feed) error {
	if len(feeds) == len(c.parts) {
		return c.each(ctx, func(part int, b []byte, x *flow.CopyRecord) error {
			switch x.Step {
			case flow.ImportBegin:
				b = firstRecord(x)
			case flow.ImportEnd:
				feeds[part].last = append([]byte{}, b...)
				return nil
			}
			return feeds[part].give(b)
		})
	}
	return c.visit(ctx, func(p *copiedShard) partVisitor {
		d := &dealer{copiedShard: p, from: len(c.parts), into: len(feeds)}
		for n := p.number; n < len(feeds); n += len(c.parts) {
			d.shares = append(d.shares, &share{feed: feeds[n], counts: p.counts.Share(func(join engine.ID) bool {
				a, known := p.trees.actorOf(ledger.Owner{ID: join})
				return !known || a.Shard(len(feeds)) == n
			})})
		}
		return d
	})
}

// firstRecord returns the first record of a part without the numbers of its shard.
func firstRecord(x *flow.CopyRecord) []byte {
	var w record.Encoder
	w.Imported(flow.ImportBegin, flow.ThisWriter.Encode())
	return append(w.Buf, x.Shared...)
}

// dealer divides one part of a copy among the shards whose numbers have its number as their remainder.
type dealer struct {
	*copiedShard
	from, into int
	shares     []*share
}

// mostWrites is the size in bytes at which a record of the ledger ends.
const mostWrites = 64 << 10

// share is the copy for one shard.
type share struct {
	*feed
	counts flow.Counts
	writes []engine.Write // to the ledger, which are not given yet
	size   int
}

func (d *dealer) shareOf(a engine.Actor) (*share, error) {
	if a.Shard(d.from) != d.number {
		return nil, fmt.Errorf("import: shard %d of the copy has %v, which belongs to shard %d", d.number, a, a.Shard(d.from))
	}
	return d.shares[a.Shard(d.into)/d.from], nil
}

func (d *dealer) giveTo(a engine.Actor, b []byte) error {
	s, err := d.shareOf(a)
	if err != nil {
		return err
	}
	return s.give(b)
}

func (d *dealer) toAll(do func(*share) error) error {
	for _, s := range d.shares {
		if err := do(s); err != nil {
			return err
		}
	}
	return nil
}

func (d *dealer) record(b []byte, x *flow.CopyRecord) error {
	switch {
	case x.Step == flow.ImportBegin:
		b = firstRecord(x)
	case x.Step == flow.ImportEnd:
		return d.toAll(func(s *share) error { return s.finish(x) })
	case x.Step == flow.ImportQuestions, x.Step == flow.ImportBacklog:
		return nil
	case x.Step == flow.ImportRow:
		s, _, err := d.placeRow(x.Row)
		if err != nil {
			return err
		}
		return s.give(b)
	case x.Step == flow.ImportReminder:
		a, err := x.ReminderActor()
		if err != nil {
			return err
		}
		return d.giveTo(a, b)
	case x.Ended != nil:
		return d.ended(b, x)
	case x.Actor != engine.Actor{}:
		return d.giveTo(x.Actor, b)
	}
	return d.toAll(func(s *share) error { return s.give(b) })
}

// ended deals an ended invocation. The first shard gets one whose request the journal has not kept.
func (d *dealer) ended(b []byte, x *flow.CopyRecord) (err error) {
	s, a, known := d.shares[0], x.Actor, x.Actor != engine.Actor{}
	_, hasHome := d.trees.homes[x.Ended.ID] // it is a run, or is open again
	if !known {
		a, known = d.trees.actorOf(ledger.Owner{ID: x.Ended.ID})
	}
	if known {
		if s, err = d.shareOf(a); err != nil {
			return err
		}
	}
	if err := s.give(b); err != nil || hasHome || !flow.MayHaveMoved(x.Ended) {
		return err
	}
	end, err := x.Ending()
	if err != nil {
		return err
	}
	return d.depart(s, &ledger.Departure{Ending: *end, Actor: x.Actor})
}

// placeRow returns the share of an open invocation.
func (d *dealer) placeRow(row []byte) (*share, *flow.Pending, error) {
	p, err := flow.DecodeCopied(row)
	if err != nil {
		return nil, nil, err
	}
	s, err := d.shareOf(p.Request.Actor)
	if err == nil && flow.MayHaveMoved(p.Request) {
		err = d.depart(s, p.Departure())
	}
	return s, p, err
}

// depart gives a departure to all shares but that of the invocation.
func (d *dealer) depart(to *share, x *ledger.Departure) error {
	var changes ledger.Changes
	changes.SetDeparture(x)
	return d.toAll(func(s *share) (err error) {
		for i := 0; i < len(changes.Entries) && s != to && err == nil; i++ {
			err = s.add(changes.Entries[i])
		}
		return err
	})
}

func (d *dealer) entry(e record.Entry) error {
	o, err := ledger.OwnerOf(e)
	if err != nil || d.counts.Ledger().IsStale(e) || ledger.IsKeyPointer(e) || ledger.IsLastRow(e) && d.trees.noLastRow[o.ID] {
		return err
	}
	if row := ledger.RowIn(e); row != nil {
		s, p, err := d.placeRow(row)
		if err != nil {
			return err
		}
		s.counts.CountStored(p)
	}
	var owner *share
	if a, known := d.trees.actorOf(o); known {
		if owner, err = d.shareOf(a); err != nil {
			return err
		}
	}
	return d.toAll(func(s *share) error {
		if owner == nil || s == owner {
			return s.add(e)
		}
		if other, needed := s.counts.Ledger().StandIn(e); needed {
			return s.add(other)
		}
		return nil
	})
}

// add gives the shard an entry of the ledger.
func (s *share) add(e record.Entry) error {
	if pointer, isKey := ledger.PointerTo(e); isKey {
		if err := s.add(pointer); err != nil {
			return err
		}
	}
	s.writes = append(s.writes, engine.Write{Op: engine.Put, Key: e.Field().Key, Value: e.Value})
	s.size += len(e.Map) + len(e.Key) + len(e.Value)
	if err := s.counts.Ledger().Count(e); err != nil || s.size < mostWrites {
		return err
	}
	return s.flush()
}

func (s *share) flush() error {
	var w record.Encoder
	if w.Writes(engine.ID{}, ledger.Actor, s.writes); w.Empty() {
		return nil
	}
	s.writes, s.size = nil, 0
	return s.give(w.Buf)
}

// finish gives the shard all but its last record, which it makes from that of the part.
func (s *share) finish(end *flow.CopyRecord) error {
	s.last = s.counts.LastRecord(end)
	err := s.flush()
	for _, b := range s.counts.Records() {
		if err == nil {
			err = s.give(b)
		}
	}
	return err
}
