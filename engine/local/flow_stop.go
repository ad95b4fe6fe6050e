package local

import (
	"cmp"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/testkit/mutant"
)

// A cancel is one recorded mark on a tree (docs/internals/books.md, rule 4). The op stop puts the mark on one
// invocation (engine.Stop). Callees and delegates derive theirs from it (cancelOf), so the cancel holds for all at
// once. Engine.spread makes the records that follow from it. In case that is cut short, the op also books
// an entry in mapDue, for which the sweep spreads the cancel again. A deadline is such an entry
// without a mark.

const (
	// dueStop begins the value of such an entry. The reason follows.
	dueStop = "x"
	// spreadAgainAfter is the time from an op stop to its entry.
	spreadAgainAfter = 500 * time.Millisecond
	unwantedReason   = "the step that has delegated it waits no longer"
	// mostAbove bounds engine.Delegation.Above. The sweep reaches the delegates that are nested deeper.
	mostAbove = 16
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
		if p.join() != nil {
			f.stopDelegates(p.req.After.Question, x.Name)
		}
	}
	f.bookDue(due, x.Invocation, dueStop+x.Name)
}

// stopDelegates lets a cancel hold for the delegates of a join, before the sweep has reached each of them.
func (f *flow) stopDelegates(join engine.ID, reason string) {
	if q := &f.questions; q.stopped[join] == nil {
		q.stopped[join] = &stop{reason: reason, place: f.places}
	}
}

// bookDeadline notes the deadline of a new request.
func (f *flow) bookDeadline(r *engine.Request) {
	if r.Within != 0 {
		f.bookDue(r.Deadline(), r.ID, dueStop+engine.DeadlineReason)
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

// mark returns the cancel that an op stop has put on p, or on the nearest caller with one. An undo inherits
// none. Ops may depend on it, unlike on cancelOf.
func (p *pending) mark() *engine.Mark {
	for c := range p.lineage {
		if s := c.stop; s != nil {
			return &engine.Mark{Reason: s.reason, Early: p.unbegun() && (c == p || p.place <= s.place)}
		}
	}
	return nil
}

// lineage yields p, and then the callers from which it inherits a cancel.
func (p *pending) lineage(yield func(*pending) bool) {
	for c := p; c != nil && yield(c) && c.nested() && c.req.Undo == nil; {
		c = c.parent
	}
}

func (p *pending) unbegun() bool { return p.req.Step == 1 && p.attempts == 0 }

// cancelOf returns the cancel that holds for p now, or nil, and the time until its first deadline, or 0. Beyond
// p.mark it knows of the cancels that the sweep has not brought to p yet: a deadline that has passed, and that of
// an invocation which has delegated p or a caller of it.
func (f *flow) cancelOf(p *pending) (_ *engine.Mark, within time.Duration) {
	for c := range p.lineage {
		if c.stop == nil && c.req.Within == 0 && c.req.Delegation == nil {
			continue
		}
		// A callee that is called after the cancel does begin: it is part of the clean-up.
		reason, before := "", true
		for _, s := range [...]*stop{f.delegatorsStop(c.req.Delegation), c.stop} {
			if s != nil {
				reason, before = s.reason, before && p.place <= s.place
			}
		}
		if deadline := deadlineOf(c.req); !deadline.IsZero() && !mutant.Is(mutant.DeadlineBySweep) {
			if left := deadline.Sub(f.now()); left > 0 {
				within = min(cmp.Or(within, left), left)
			} else {
				reason, before = cmp.Or(reason, engine.DeadlineReason), before && p.req.Created.Before(deadline)
			}
		}
		if reason != "" || c.stop != nil {
			return &engine.Mark{Reason: reason, Early: p.unbegun() && (c == p || before)}, 0
		}
	}
	return nil, within
}

// canceled returns the cancel that holds for p now, or nil.
func (f *flow) canceled(p *pending) *engine.Mark {
	m, _ := f.cancelOf(p)
	return m
}

// delegatorsStop returns the cancel that a delegate inherits, or nil. g may be nil.
func (f *flow) delegatorsStop(g *engine.Delegation) *stop {
	if g == nil || mutant.Is(mutant.DelegatesBySweep) {
		return nil
	}
	if s := f.questions.stopped[g.Join]; s != nil {
		return s
	}
	for _, join := range g.Above {
		if s := f.questions.stopped[join]; s != nil {
			return s
		}
	}
	if by := f.reqs[g.For]; by != nil && by.status == inFlow { // the record that opens the join is being applied
		if m := by.mark(); m != nil {
			return &stop{reason: m.Reason, place: f.places}
		}
	}
	return nil
}

// deadlineOf returns the first of the deadlines of a request and of those that have delegated it; zero for none.
func deadlineOf(r *engine.Request) time.Time {
	if r.Delegation == nil {
		return r.Deadline()
	}
	return firstOf(r.Deadline(), r.Delegation.Deadline)
}

// firstOf returns the earlier of two times, of which zero is never.
func firstOf(x, y time.Time) time.Time {
	if x.IsZero() || !y.IsZero() && y.Before(x) {
		return y
	}
	return x
}

// above returns what the delegates of p inherit: see engine.Delegation.
func (p *pending) above() (joins []engine.ID, deadline time.Time) {
	for c := range p.lineage {
		deadline = firstOf(deadline, deadlineOf(c.req))
		if g := c.req.Delegation; g != nil {
			joins = append([]engine.ID{g.Join}, g.Above[:min(len(g.Above), mostAbove-1)]...)
		}
	}
	return joins, deadline
}

// interrupt tells the component of p about the cancel that holds for it, if there is one.
func (f *flow) interrupt(p *pending) {
	if m := f.canceled(p); m != nil && p.hosted() {
		p.component.handler.Interrupt(p.req, *m)
	}
}

// cleansUp reports whether p is an undo or a deferred method, or a callee or delegate of one.
func (p *pending) cleansUp() bool {
	if p.req.CleansUp {
		return true
	}
	for p.req.Undo == nil && p.nested() && p.parent != nil {
		p = p.parent
	}
	return p.req.Undo != nil
}

// holder returns the id of the invocation that holds an actor or is about to. There is none while the
// actor cleans up. Stored is the actor's first tell in the backlog, or nil.
func (f *flow) holder(id engine.Actor, stored *pending) (engine.ID, bool) {
	if a := f.actors.Get(id); a != nil {
		for p := range a.line.All {
			if p.cleansUp() && mutant.Is(mutant.CancelPassesOn) {
				continue
			}
			if stored == nil || p.hosted() || p.place < stored.place {
				return p.req.ID, p.status != ended && !p.cleansUp()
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
