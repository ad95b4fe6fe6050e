package flow

import (
	"cmp"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// A cancel is one recorded mark on a tree (docs/internals/books.md, rule 4). The op stop puts the mark on one
// invocation (engine.Stop). Callees and delegates derive theirs from it (cancelAndDeadline), so the cancel holds for all at
// once. Engine.spread makes the records that follow from it. In case that is cut short, the op also books
// an entry in ledger.Due, for which the sweep spreads the cancel again. A deadline is such an entry
// without a mark.

const (
	// spreadAgainAfter is the time from an op stop to its entry.
	spreadAgainAfter = 500 * time.Millisecond
	UnwantedReason   = "the step that started it as a child no longer waits for it"
	// mostAbove bounds engine.Delegation.Above. The sweep reaches the delegates that are nested deeper.
	mostAbove = 16
)

// cancelMark is the mark on an invocation. It is never changed, since a checkpoint may have taken it.
type cancelMark struct {
	reason string
	place  uint64    // the newest place when it was made; callees with a higher one do begin
	due    time.Time // is the time of its entry in ledger.Due
	// withStart is true if the record of the request has the cancel. No attempt has begun then, whatever a failure has counted.
	withStart bool
	// nextOffer is one more than the number of the next offer at the last cancel of a run; 0 for a deadline.
	nextOffer uint64
	// lost is ledger.Chore.Lost for the mark of a join, until another cancel or the end of the join follows.
	lost bool
}

// applyCancel applies the op stop. p is nil if the invocation is not in memory.
func (f *Flow) applyCancel(p *Pending, x *record.ProgressOp) {
	due := x.When.Add(spreadAgainAfter)
	if p != nil {
		var nextOffer uint64
		if _, end := f.Ledger.Chores.Range(); p.Request.IsRun() && x.Name != engine.DeadlineReason {
			nextOffer = end + 1
		}
		if m := p.CancelMark; m != nil && p.Request.IsRun() {
			f.Rows.touch(p)
			again := *m
			if again.nextOffer = max(m.nextOffer, nextOffer); m.reason == engine.DeadlineReason { // a redo may follow a deadline, but no other cancel
				again.reason = x.Name
			}
			p.CancelMark = &again
		}
		if p.CancelMark != nil || p.Status == Failed {
			return
		}
		f.Rows.touch(p)
		p.CancelMark = &cancelMark{reason: x.Name, place: f.Places, due: due, withStart: x.Workflow == record.StopsStart, nextOffer: nextOffer}
		for _, join := range p.JoinsToCancel() {
			if !p.defersCancel() {
				f.cancelDelegates(join, x.Name, false)
			}
		}
	}
	f.Ledger.Due.AddCancel(due, x.Invocation, "", x.Name)
}

// cancelDelegates lets a cancel hold for the delegates of a join, before the sweep has reached each of them.
func (f *Flow) cancelDelegates(join engine.ID, reason string, lost bool) {
	if m := f.canceledJoins[join]; m == nil {
		f.canceledJoins[join] = &cancelMark{reason: reason, place: f.Places, lost: lost}
	} else if m.lost && !lost {
		f.canceledJoins[join] = &cancelMark{reason: m.reason, place: m.place}
	}
	f.endWatches(join)
}

// bookDeadline notes the deadline of a new request.
func (f *Flow) bookDeadline(r *engine.Request) {
	if r.Within != 0 {
		f.Ledger.Due.AddCancel(r.Deadline(), r.ID, r.Actor.Type, engine.DeadlineReason)
	}
}

// forgetCancels removes the entries of an invocation that ends.
func (f *Flow) forgetCancels(p *Pending) {
	if p.Request.Within != 0 {
		f.Ledger.Due.Remove(p.Request.Deadline(), p.Request.ID)
	}
	if p.CancelMark != nil {
		f.Ledger.Due.Remove(p.CancelMark.due, p.Request.ID)
	}
}

// recordedCancel returns the cancel that an op stop has put on p, or on the nearest caller with one. An undo inherits
// none. Ops may depend on it, unlike on cancelAndDeadline.
func (p *Pending) recordedCancel() *engine.Mark {
	for c := range p.cancelers {
		if s := c.CancelMark; s != nil {
			return &engine.Mark{Reason: s.reason, Early: s.withStart || p.unbegun() && (c == p || p.Place <= s.place)}
		}
	}
	return nil
}

// cancelers is lineage up to the first invocation that defers a cancel.
func (p *Pending) cancelers(yield func(*Pending) bool) {
	for c := range p.lineage {
		if c.defersCancel() || !yield(c) {
			return
		}
	}
}

// lineage yields p, and then the callers from which it inherits a cancel.
func (p *Pending) lineage(yield func(*Pending) bool) {
	for c := p; c != nil && yield(c) && c.InheritsCancel(); {
		c = c.Parent
	}
}

// InheritsCancel reports whether p is a callee that a cancel of its caller reaches.
func (p *Pending) InheritsCancel() bool {
	return p.Nested() && p.Request.Undo == nil && !p.Request.Shielded
}

// OwesCleanUp reports whether p is a canceled run whose code must run to its end, also if an operator has set the outcome.
func (p *Pending) OwesCleanUp() bool { return p.CancelMark != nil && p.Request.IsRun() && p.hasTrail() }

func (p *Pending) unbegun() bool { return p.Request.Step == 1 && p.Attempts == 0 }

// cancelAndDeadline returns the cancel that holds for p now, or nil, and the time until its first deadline, or 0. Beyond
// p.mark it knows of the cancels that the sweep has not brought to p yet: a deadline that has passed, and that of
// an invocation which has delegated p or a caller of it.
func (f *Flow) cancelAndDeadline(p *Pending) (_ *engine.Mark, within time.Duration) {
	for c := range p.cancelers {
		if c.CancelMark == nil && c.Request.Within == 0 && c.Request.Delegation == nil {
			continue
		}
		// A callee that is called after the cancel does begin: it is part of the clean-up.
		reason, before := "", true
		for _, s := range [...]*cancelMark{f.inheritedCancel(c.Request.Delegation), c.CancelMark} {
			if s != nil {
				reason, before = s.reason, before && p.Place <= s.place
			}
		}
		if deadline := deadlineOf(c.Request); !deadline.IsZero() && !mutant.Is(mutant.DeadlineBySweep) {
			if left := deadline.Sub(f.Now()); left > 0 {
				within = min(cmp.Or(within, left), left)
			} else {
				reason, before = cmp.Or(reason, engine.DeadlineReason), before && p.Request.Created.Before(deadline)
			}
		}
		if reason != "" || c.CancelMark != nil {
			return &engine.Mark{Reason: reason, Early: c.CancelMark != nil && c.CancelMark.withStart || p.unbegun() && (c == p || before)}, 0
		}
	}
	return nil, within
}

// CancelOf returns the cancel that holds for p now, or nil.
func (f *Flow) CancelOf(p *Pending) *engine.Mark {
	m, _ := f.cancelAndDeadline(p)
	return m
}

// inheritedCancel returns the cancel that a delegate inherits, or nil. g may be nil.
func (f *Flow) inheritedCancel(g *engine.Delegation) *cancelMark {
	if g == nil || mutant.Is(mutant.DelegatesBySweep) {
		return nil
	}
	if s := f.canceledJoins[g.Join]; s != nil {
		return s
	}
	for _, join := range g.Above {
		if s := f.canceledJoins[join]; s != nil {
			return s
		}
	}
	if by := f.Requests[g.For]; by != nil && by.Status == InFlow && !by.shieldsJoin(g.Join) { // the record that opens the join is being applied
		if m := by.recordedCancel(); m != nil {
			return &cancelMark{reason: m.Reason, place: f.Places}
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

// Above returns what the delegates of p inherit: see engine.Delegation.
func (p *Pending) Above() (joins []engine.ID, deadline time.Time) {
	for c := range p.cancelers {
		deadline = firstOf(deadline, deadlineOf(c.Request))
		if g := c.Request.Delegation; g != nil {
			joins = append([]engine.ID{g.Join}, g.Above[:min(len(g.Above), mostAbove-1)]...)
		}
	}
	return joins, deadline
}

// Interrupt tells the worker of p about the cancel that holds for it, if there is one.
func (f *Flow) Interrupt(p *Pending) {
	if m := f.CancelOf(p); m != nil && p.Hosted() {
		p.Worker.Handler.Interrupt(p.Request, *m)
	}
}

// CleansUp reports whether p is an undo or a deferred method, or a callee or delegate of one.
func (p *Pending) CleansUp() bool {
	if p.Request.CleansUp {
		return true
	}
	for p.Request.Undo == nil && p.Nested() && p.Parent != nil {
		p = p.Parent
	}
	return p.Request.Undo != nil
}

// Holder returns the id of the invocation that holds an actor or is about to. There is none while the
// actor cleans up. Stored is the actor's first tell in the backlog, or nil.
func (f *Flow) Holder(id engine.Actor, stored *Pending) (engine.ID, bool) {
	if a := f.Actors.Get(id); a != nil {
		for p := range a.Line.All {
			if p.CleansUp() && mutant.Is(mutant.CancelPassesOn) {
				continue
			}
			if stored == nil || p.Hosted() || p.Place < stored.Place {
				return p.Request.ID, p.Status != Ended && !p.CleansUp()
			}
		}
	}
	if stored != nil {
		return stored.Request.ID, true
	}
	return engine.ID{}, false
}

// encode writes the mark as a field of a row.
func (s *cancelMark) encode(w *record.Encoder) {
	at := w.Open(record.OpStop)
	w.Str(1, s.reason)
	w.Uint(2, s.place)
	w.Time(3, s.due)
	w.Flag(4, s.withStart)
	w.Uint(8, s.nextOffer)
	w.Flag(9, s.lost)
	w.Shut(at)
}

func decodeCancelMark(b []byte) (*cancelMark, error) {
	d, s := record.Decoder{Rest: b}, &cancelMark{}
	for d.Next() {
		switch d.Field {
		case 1:
			s.reason = string(d.Body)
		case 2:
			s.place = d.Num
		case 3:
			s.due = d.Time()
		case 4:
			s.withStart = d.Num != 0
		case 8:
			s.nextOffer = d.Num
		case 9:
			s.lost = d.Num != 0
		}
	}
	return s, d.Err
}

// CancelOp returns the op stop, which records a cancel.
func CancelOp(x engine.Stop, when time.Time) *record.ProgressOp {
	return &record.ProgressOp{Invocation: x.ID, Name: x.Reason, When: when}
}

// CanceledReply returns the op by which a cancel closes a question.
func (f *Flow) CanceledReply(a *engine.Ask, m *engine.Mark) *record.ProgressOp {
	return &record.ProgressOp{
		Invocation: a.Invocation, ID: a.ID, Name: a.Name, When: f.Now(), Actor: a.Actor, Method: a.Method,
		Out: engine.Outcome{Failure: engine.Fail(engine.ErrCanceled, m.Reason)},
	}
}
