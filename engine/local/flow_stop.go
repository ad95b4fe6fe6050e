package local

import (
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// The op stop only puts a mark on one invocation (engine.Stop). Callees derive theirs from it, and
// Engine.spread makes the records that follow from it. In case that is cut short, the op also books
// an entry in mapDue, for which the sweep spreads the cancel again. A deadline is such an entry
// without a mark.

const (
	// dueStop begins the value of such an entry. The reason follows.
	dueStop = "x"
	// spreadAgainAfter is the time from an op stop to its entry.
	spreadAgainAfter = 500 * time.Millisecond
	deadlineReason   = "its deadline has passed"
)

// stop is the mark on an invocation. It is never changed, since a checkpoint may have taken it.
type stop struct {
	reason string
	place  uint64    // the newest place when it was made; callees with a higher one do begin
	due    time.Time // of its entry
}

// stop applies the op stop. p is nil if the invocation is not in memory.
func (f *flow) stop(p *pending, x *record.ProgressOp) {
	due := x.When.Add(spreadAgainAfter)
	if p != nil {
		if p.stop != nil || p.status == failed {
			return
		}
		f.rows.touch(p)
		p.stop = &stop{x.Name, f.places, due}
	}
	f.bookDue(due, x.Invocation, dueStop+x.Name)
}

// bookDeadline notes the deadline of a new request.
func (f *flow) bookDeadline(r *engine.Request) {
	if r.Within != 0 {
		f.bookDue(r.Deadline(), r.ID, dueStop+deadlineReason)
	}
}

// forgetStops removes the entries of an invocation that ends.
func (f *flow) forgetStops(p *pending) {
	if p.req.Within != 0 {
		f.book(mapDue, dueKey(p.req.Deadline(), p.req.ID), nil)
	}
	if p.stop != nil {
		f.book(mapDue, dueKey(p.stop.due, p.req.ID), nil)
	}
}

// mark returns the cancel that holds for p: its own, or that of the nearest caller with one. An undo
// inherits none.
func (p *pending) mark() *engine.Mark {
	for c := p; c != nil; c = c.parent {
		if s := c.stop; s != nil {
			return &engine.Mark{Reason: s.reason, Early: p.req.Step == 1 && p.attempts == 0 && (c == p || p.place <= s.place)}
		}
		if !c.nested() || c.req.Undo != nil {
			break
		}
	}
	return nil
}

// interrupt tells the component of p about the cancel that holds for it, if there is one.
func (p *pending) interrupt() {
	if m := p.mark(); m != nil && p.hosted() {
		p.component.handler.Interrupt(p.req, *m)
	}
}

// cleansUp reports whether p is an undo, or nested in one.
func (p *pending) cleansUp() bool {
	for p.req.Undo == nil && p.nested() && p.parent != nil {
		p = p.parent
	}
	return p.req.Undo != nil
}

// holder returns the id of the invocation that holds an actor or is about to, but for undos.
// Stored is the actor's first tell in the backlog, or nil.
func (f *flow) holder(id engine.Actor, stored *pending) (engine.ID, bool) {
	if a := f.actors.Get(id); a != nil {
		for p := range a.line.All {
			if p.status != ended && !p.cleansUp() && (stored == nil || p.hosted() || p.place < stored.place) {
				return p.req.ID, true
			}
		}
	}
	if stored != nil {
		return stored.req.ID, true
	}
	return engine.ID{}, false
}

// encode writes the mark as a field of a row.
func (s *stop) encode(w *record.Encoder) {
	at := w.Open(record.OpStop)
	w.Str(1, s.reason)
	w.Uint(2, s.place)
	w.Time(3, s.due)
	w.Shut(at)
}

func decodeStop(b []byte) (*stop, error) {
	d, s := record.Decoder{Rest: b}, &stop{}
	for d.Next() {
		switch d.Field {
		case 1:
			s.reason = string(d.Body)
		case 2:
			s.place = d.Num
		case 3:
			s.due = d.Time()
		}
	}
	return s, d.Err
}
