package local

import (
	"context"
	"fmt"
	"iter"
	"strings"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// sweeper does the chores of one sweep (flow_chores.go). It reads the ledger without the mutex. Only one runs at a
// time, and nothing else removes offers, results and tallies, so those stay as it has read them.
type sweeper struct{ operator }

// bookedAtOnce bounds the chores, and the other entries of the ledger, that one record removes.
const bookedAtOnce = perHold / 4

// doChores does the chores that are in the queue now, and then looks for offers to the nudged slots.
func (e *Engine) doChores() (err error) {
	e.mu.Lock()
	q := &e.mu.f.questions
	next, end, nudged := q.done, q.chores, q.nudged
	q.nudged = nil
	e.mu.Unlock()
	s := sweeper{operator{e: e}}
	if next < end {
		err = e.countOffers(next)
	}
	for next < end && err == nil {
		var page []engine.Cell
		if page, err = e.scan(ledger, mapChores, numberKey(next), int(min(end-next, bookedAtOnce))); err == nil {
			err = s.doPage(next, page)
		}
		next += uint64(len(page))
	}
	for len(nudged) > 0 && err == nil {
		if err = s.match(nudged[0], end, &record.BookedOp{}); err == nil {
			nudged = nudged[1:]
		}
	}
	if err != nil {
		e.offerBytes.known = false // a removal may be counted, and not recorded
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	q.nudged = append(q.nudged, nudged...)
	return err
}

// doPage does the chores of a page, of which the first has the number n.
func (s sweeper) doPage(n uint64, page []engine.Cell) (err error) {
	chores := make([]chore, len(page))
	for i, c := range page {
		if chores[i], err = decodeChore(c.Value); err != nil {
			return err
		}
	}
	if len(page) == 0 || page[0].Entry != numberKey(n) {
		return fmt.Errorf("read chore %d: %w", n, record.ErrBad)
	}
	for len(chores) > 0 {
		last := &record.BookedOp{Done: 1}
		if err := s.do(n, chores, last); err != nil {
			return err
		}
		if err := s.book(last); err != nil {
			return err
		}
		n, chores = n+last.Done, chores[last.Done:]
	}
	return nil
}

// do does the first of some chores, which has the number n, and may do following ones. Last is the op that
// takes them from the queue; changes that must be made exactly once go into it.
func (s sweeper) do(n uint64, chores []chore, last *record.BookedOp) error {
	switch c := &chores[0]; c.kind {
	case offerMade:
		return s.admit(c.slot, n, last)
	case questionWaits:
		return s.match(c.slot, n, last)
	case actorPurged:
		return s.dropOffers(c.slot, n)
	case delegateEnded, joinChanged:
		return s.count(chores, last)
	case joinStopped:
		return s.passOnStop(c.join, c.text)
	case joinClosed:
		return s.dropJoin(c.join, last)
	}
	return fmt.Errorf("read chore %d: %w", n, record.ErrBad)
}

// book records changes of the ledger.
func (s sweeper) book(x *record.BookedOp) error {
	w := record.NewEncoder()
	defer w.Free()
	w.Booked(x)
	_, err := s.locked(func(f *flow) (engine.Position, error) {
		return s.e.recordOp(w, func(engine.Position) { f.booked(x) })
	})
	return err
}

// bookIfFull records and empties x if it has enough changes for one hold.
func (s sweeper) bookIfFull(x *record.BookedOp) error {
	if len(x.Entries) < bookedAtOnce {
		return nil
	}
	defer func() { x.Entries = nil }()
	return s.book(&record.BookedOp{Entries: x.Entries})
}

// reply records the outcome of an open question of p, in one record with changes of the ledger. mu is held.
func (s sweeper) reply(p *pending, a *engine.Ask, answer engine.Answered, changes []record.Entry) (engine.Position, error) {
	w := record.NewEncoder()
	defer w.Free()
	return s.recordReply(w, p, s.replyOp(a, answer), &record.BookedOp{Entries: changes})
}

func (s sweeper) replyOp(a *engine.Ask, answer engine.Answered) *record.ProgressOp {
	return &record.ProgressOp{Invocation: a.Invocation, ID: a.ID, Name: answer.Name, Out: answer.Outcome, When: s.e.set.Now(), Actor: a.Actor, Method: a.Method}
}

// recordReply ends the record in w with a reply and changes of the ledger. mu is held.
func (s sweeper) recordReply(w *record.Encoder, p *pending, reply *record.ProgressOp, changes *record.BookedOp) (engine.Position, error) {
	e := s.e
	w.Progress(record.OpReply, reply)
	if changes.Entries != nil {
		w.Booked(changes)
	}
	at, err := e.recordOp(w, func(at engine.Position) {
		e.mu.f.applyProgress(w, at)
		e.mu.f.booked(changes)
	})
	e.searchDeadlock(p)
	return at, err
}

// under yields the entries of a map of the ledger that begin with a prefix, from a key on. An error ends them.
func (e *Engine) under(ctx context.Context, cell, prefix, from string) iter.Seq2[engine.Cell, error] {
	return func(yield func(engine.Cell, error) bool) {
		for c, err := range e.entries(ctx, cell, max(prefix, from)) {
			if err == nil && !strings.HasPrefix(c.Entry, prefix) || !yield(c, err) {
				return
			}
		}
	}
}
