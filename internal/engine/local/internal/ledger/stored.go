package ledger

import (
	"bytes"
	"context"
	"encoding/binary"
	"iter"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
)

// Stored owns the rows of the invocations that are not in memory: those that wait for an answer, old failed tells, and
// the tells of the backlog. The flow encodes the rows.
type Stored struct {
	set   setter
	count int
	moves map[uint16]uint32 // counts the moves into and out of the ledger, by stripe; it is not saved
}

// Len returns the number of stored invocations.
func (s *Stored) Len() int { return s.count }

// Moves returns a number that changes whenever an invocation enters or leaves the ledger. Other invocations may change it
// too. A reader compares the numbers before and after its read, to learn whether its result still holds.
func (s *Stored) Moves(id engine.ID) uint32 { return s.moves[stripe(id)] }

// Add stores the row of an invocation that stands at a place in lists.
func (s *Stored) Add(id engine.ID, listed engine.Cursor, row []byte) {
	s.set(mapStored, idKey(id), row)
	s.set(mapRecent, recentKey(listed)+idKey(id), []byte(idKey(id)))
	s.count++
	s.moves[stripe(id)]++
}

// Remove undoes Add.
func (s *Stored) Remove(id engine.ID, listed engine.Cursor) {
	s.set(mapStored, idKey(id), nil)
	s.set(mapRecent, recentKey(listed)+idKey(id), nil)
	s.count--
	s.moves[stripe(id)]++
}

// recentKey sorts the newest invocation first.
func recentKey(c engine.Cursor) string { return numberKey(^uint64(c.At)) + numberKey(^uint64(c.N)) }

func stripe(id engine.ID) uint16 { return uint16((id.Hi ^ id.Lo) * 0x9e3779b97f4a7c15 >> 52) }

// Row returns the row of a stored invocation, or nil.
func (r Reader) Row(id engine.ID) ([]byte, error) { return r.row(id, r.withParts) }

// RowToView is Row for an invocation that is only listed or counted. The row lacks the steps if those are unreadable.
func (r Reader) RowToView(id engine.ID) ([]byte, error) { return r.row(id, r.toView) }

func (r Reader) row(id engine.ID, complete func(row []byte) ([]byte, error)) ([]byte, error) {
	row, err := r.state.Lookup(mapStored, idKey(id))
	if key, queued := bytes.CutPrefix(row, []byte(queuedMark)); queued {
		return r.state.Lookup(mapQueued, string(key))
	}
	if err != nil {
		return nil, err
	}
	return complete(row)
}

// ListedMaps are the maps that Row, Rows, Recent, EndedRun and EndedRow read.
var ListedMaps = []string{mapStored, mapParts, mapRecent, mapQueued, mapEndedRuns, mapEndedRows}

// Rows yields the rows of all stored invocations, in no order, as RowToView returns them.
func (r Reader) Rows(ctx context.Context) iter.Seq2[[]byte, error] {
	return func(yield func([]byte, error) bool) {
		for _, field := range []string{mapStored, mapQueued} {
			for row, err := range each(ctx, r, field, "", "", largePage, valueBytes) {
				if err == nil {
					row, err = r.toView(row)
				}
				if (row != nil || err != nil) && !bytes.HasPrefix(row, []byte(queuedMark)) && !yield(row, err) || err != nil {
					return
				}
			}
		}
	}
}

// VisitRows visits a page of the rows from a key on, without the tells of the backlog. It returns the key of the next page, or "" at the end.
func (r Reader) VisitRows(from string, visit func(row []byte) error) (next string, _ error) {
	page, err := r.scan(mapStored, "", from, largePage)
	for i := 0; i < len(page) && err == nil; i++ {
		var row []byte
		if row, err = r.toView(page[i].Value); row != nil && err == nil && !bytes.HasPrefix(row, []byte(queuedMark)) {
			err = visit(row)
		}
	}
	if len(page) == largePage {
		next = page[largePage-1].Entry + "\x00"
	}
	return next, err
}

// Listed is a stored invocation with its place in lists.
type Listed struct {
	ID     engine.ID
	Cursor engine.Cursor
}

// Recent yields the stored invocations behind a place in a list, the newest first.
func (r Reader) Recent(ctx context.Context, behind engine.Cursor) iter.Seq2[Listed, error] {
	from := ""
	if !behind.IsZero() {
		from = string(keys.After([]byte(recentKey(behind))))
	}
	return each(ctx, r, mapRecent, "", from, smallPage, func(c engine.Field) (Listed, error) {
		at, n := ^firstNumber(c.Entry), ^firstNumber(c.Entry[numberSize:])
		return Listed{firstID(string(c.Value)), engine.Cursor{At: engine.Position(at), N: uint32(n)}}, nil
	})
}

// Failed lists the stored failed tells by actor, so that a purge finds them. Stored has their rows.
type Failed struct {
	set   setter
	count int
}

// Len returns the number of stored failed tells.
func (s *Failed) Len() int { return s.count }

// Add lists a failed tell.
func (s *Failed) Add(r *engine.Request) {
	s.count++
	s.set(mapFailed, actorKey(r.Actor)+idKey(r.ID), []byte(idKey(r.ID)))
}

// Remove undoes Add.
func (s *Failed) Remove(r *engine.Request) {
	s.count--
	s.set(mapFailed, actorKey(r.Actor)+idKey(r.ID), nil)
}

// FirstFailed returns one of the stored failed tells of an actor, or the zero id.
func (r Reader) FirstFailed(a engine.Actor) (engine.ID, error) {
	next, err := r.scan(mapFailed, actorKey(a), "", 1)
	if len(next) == 0 {
		return engine.ID{}, err
	}
	return valueID(next[0])
}

// Runs counts the runs of each idempotency key that has had actions. A key that comes again after its
// retention begins a new run with the same id, and the actions of that run need new keys. See also Eras.
type Runs struct {
	set setter
	any bool
}

// Any reports whether a run was ever counted.
func (s *Runs) Any() bool { return s.any }

// SetNext stores the generation of the next run of an invocation.
func (s *Runs) SetNext(r *engine.Request) {
	s.any = true
	s.set(mapRuns, idKey(r.ID), binary.AppendUvarint(nil, r.Generation+1))
}

// Generation returns the generation of the next run of an invocation. That of the first run is 0.
func (r Reader) Generation(id engine.ID) (uint64, error) {
	b, err := r.state.Lookup(mapRuns, idKey(id))
	next, _ := binary.Uvarint(b) // in format 43 the name of a workflow follows
	return next, err
}
