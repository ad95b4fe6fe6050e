package views

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"iter"
	"math"
	"slices"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/chronicle"
	"github.com/pawl-go/pawl/internal/engine/local/internal/completed"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/queue"
)

// storyKeys calls mark with the keys by which stories and searches find an op, in the history and in the catalog.
func storyKeys(op protowire.Number, b []byte, mark func(chronicle.Key)) {
	switch op {
	case record.OpResult, record.OpUndo:
		mark(KeyOfID(idIn(b, 3)))
	case record.OpReminder, record.OpAdvanced:
		mark(reminderMark(actorIn(b, 1), string(fieldIn(b, 3))))
	case record.OpRequest, record.OpOutcome:
		if id := idIn(b, 1); id.Derived() {
			mark(requestKey(id))
		}
		if request := requestIn(op, b); request != nil {
			a := actorIn(request, 3)
			mark(actorKey(a))
			mark(KeyOfActorID(a.ID))
			if name := fieldIn(request, 25); name != nil {
				mark(reminderMark(a, string(name)))
			}
		}
	}
}

// KeyOfActorID returns the key that marks the blocks with requests to the actors with an id.
func KeyOfActorID(id string) chronicle.Key { return chronicle.KeyOf('a', id) }

func actorKey(a engine.Actor) chronicle.Key {
	return 31*chronicle.KeyOf('t', a.Type) + KeyOfActorID(a.ID)
}

func reminderMark(a engine.Actor, name string) chronicle.Key {
	return 31*actorKey(a) + chronicle.KeyOf('r', name)
}

// requestKey is the same for all ids of one idempotency key: see engine.Origin.KeyID.
func requestKey(id engine.ID) chronicle.Key { return KeyOfID(engine.ID{Hi: 'k', Lo: id.Lo << 32}) }

// fieldIn returns the bytes of a field of an op, or nil.
func fieldIn(op []byte, n protowire.Number) []byte {
	for d := (record.Decoder{Rest: op}); d.Next(); {
		if d.Field == n {
			return d.Body
		}
	}
	return nil
}

// timeIn returns the time in a field of an op, or the zero time.
func timeIn(op []byte, n protowire.Number) time.Time {
	for d := (record.Decoder{Rest: op}); d.Next(); {
		if d.Field == n {
			return d.Time()
		}
	}
	return time.Time{}
}

// actorIn returns the actor in the fields n and n+1 of an op.
func actorIn(op []byte, n protowire.Number) engine.Actor {
	return engine.Actor{Type: string(fieldIn(op, n)), ID: string(fieldIn(op, n+1))}
}

// requestIn returns the body of the request of a first step or of a tail call, or nil for other ops.
func requestIn(op protowire.Number, b []byte) []byte {
	switch op {
	case record.OpRequest:
		return b
	case record.OpOutcome:
		return fieldIn(b, 8)
	}
	return nil
}

// Marked returns the condition for the blocks that may have one of the keys.
func Marked(keys ...chronicle.Key) func(*chronicle.Block) bool {
	return func(b *chronicle.Block) bool { return slices.ContainsFunc(keys, b.MayHave) }
}

// scanRecords calls give with the records of those blocks of the history and of the journal that a
// scan selects, until it returns false.
func (v *Views) scanRecords(ctx context.Context, scan chronicle.Scan, give func([]byte, engine.Position) bool) (err error) {
	first, more := v.src.First(), true
	pass := func(records []chronicle.Record, scan *chronicle.Scan) {
		for _, r := range directed(records, scan.Backward) {
			if more && r.At >= scan.From && (scan.To == 0 || r.At <= scan.To) {
				more = give(r.Data, engine.Position(r.At))
			}
		}
	}
	past := func() {
		older := scan
		older.To = min(cmp.Or(scan.To, first), first-1)
		if !more || err != nil || first <= max(scan.From, 1) {
			return
		}
		for records := range v.pastBlocks(ctx, older) {
			pass(records, &older)
			if !more {
				return
			}
		}
	}
	journal := func() {
		for b, failed := range v.JournalBlocks(ctx, scan) {
			var records []chronicle.Record
			err = failed
			if err == nil {
				err = v.eachRecord(ctx, b.First, b.Last, func(at queue.Index, b []byte) {
					records = append(records, chronicle.Record{At: at, Data: bytes.Clone(b)})
				})
			}
			if err == nil && !scan.Backward && v.src.First() != first {
				err = errJournalMoved
			}
			if err != nil {
				return
			}
			pass(records, &scan)
			if !more {
				return
			}
		}
	}
	for _, part := range directed([]func(){past, journal}, scan.Backward) {
		if more {
			part()
		}
	}
	return cmp.Or(err, context.Cause(ctx))
}

// errJournalMoved ends a forward scan that may have missed records, since they have moved into the
// history meanwhile. A further scan continues behind the last record that was given.
var errJournalMoved = errors.New("a part of the journal has moved into the history")

// uncatalogued is the number of ended invocations that a list examines before it asks the catalog.
// Most lists have filled their page by then.
const uncatalogued = 300

// EndedInJournal yields the ended invocations of the journal that a query may select, the last ended first.
func (v *Views) EndedInJournal(ctx context.Context, q *engine.Query) iter.Seq2[completed.Listed, error] {
	selective := q.Type+q.ID+q.Method+q.Key+q.Error != "" || !q.HasStatus(engine.StatusDone) || !q.Since.IsZero() || !q.Until.IsZero()
	return func(yield func(completed.Listed, error) bool) {
		n := 0
		for x, err := range v.done.NewestFirst(q.Behind) {
			if !yield(x, err) || err != nil {
				return
			}
			n++
			if n == uncatalogued && selective {
				v.endedInBlocks(ctx, q, x.Cursor(), yield)
				return
			}
		}
	}
}

// endedInBlocks yields those behind a place in the list whose blocks the query may select.
func (v *Views) endedInBlocks(ctx context.Context, q *engine.Query, from engine.Cursor, yield func(completed.Listed, error) bool) {
	fits, key := blocksFor(q), requestKey(v.src.Origin().KeyID(engine.Actor{}, q.Key))
	scan := chronicle.Scan{To: queue.Index(from.At), Backward: true, Wants: func(b *chronicle.Block) bool {
		return fits(b) && (q.Key == "" || b.MayHave(key))
	}}
	for b, err := range v.JournalBlocks(ctx, scan) {
		if err != nil {
			yield(completed.Listed{}, err)
			return
		}
		behind := engine.Cursor{At: engine.Position(b.Last), N: math.MaxInt32}
		if behind.At == from.At {
			behind = from
		}
		for x, err := range v.done.NewestFirst(behind) {
			if err == nil && x.At < engine.Position(b.First) {
				break
			}
			if !yield(x, err) {
				return
			}
		}
	}
}
