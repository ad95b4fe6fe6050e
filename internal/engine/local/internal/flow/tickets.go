package flow

import (
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/rules/replay"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// A run that needs a place is not delivered: it *applies* for a ticket, and the sweep records that ticket. If no place is free, the
// ticket suspends the run, like a held start without a time. A firing first needs the place of its schedule, and then that of its limit.
// The row of a run has its tickets, and the ledger has a copy that outlasts the run while its undos are open. See decision 210.

// The fields of a row.
const (
	fieldTicket   = 71
	fieldReopened = 72
)

func (p *Pending) tickets() []ledger.Ticket {
	if p.owed == nil {
		return nil
	}
	return p.owed.tickets
}

// ticketLike returns the ticket of p for its schedule if the pool is that of a schedule, and otherwise the ticket for its limit; or nil.
func (p *Pending) ticketLike(pool ledger.Pool) *ledger.Ticket {
	if i := slices.IndexFunc(p.tickets(), func(t ledger.Ticket) bool { return (t.Limit == "") == (pool.Limit == "") }); i >= 0 {
		return &p.owed.tickets[i]
	}
	return nil
}

// WaitingTicket returns the ticket with which p waits for a place, or nil.
func (p *Pending) WaitingTicket() *ledger.Ticket {
	if i := slices.IndexFunc(p.tickets(), func(t ledger.Ticket) bool { return t.State == ledger.TicketWaits }); i >= 0 {
		return &p.owed.tickets[i]
	}
	return nil
}

// PlaceUnder returns the ticket with which p has a place under the limit of a pool, or nil.
func (p *Pending) PlaceUnder(pool ledger.Pool) *ledger.Ticket {
	if t := p.ticketLike(pool); t != nil && t.Limit == pool.Limit && t.State == ledger.TicketTaken {
		return t
	}
	return nil
}

// IsReopened reports whether p is a run that has ended before, and has not got its places again.
func (p *Pending) IsReopened() bool { return p.owed != nil && p.owed.reopened }

// MissingPlace returns the pool in which p needs its next place. An undo or a clean-up needs none, since it belongs to the place of its own run.
func (f *Flow) MissingPlace(p *Pending) (_ ledger.Pool, misses bool) {
	r := p.Request
	if len(f.runLimits) == 0 && r.Overlap == engine.OverlapUnset || !r.IsRun() || p.CleansUp() {
		return ledger.Pool{}, false
	}
	lacks := func(pool ledger.Pool) bool {
		t := p.ticketLike(pool)
		return t == nil || t.Pool != pool || t.State != ledger.TicketTaken
	}
	if end := strings.LastIndexByte(r.Actor.ID, '@'); r.Overlap != engine.OverlapUnset && end >= 0 { // the time of the firing follows
		if pool := (ledger.Pool{Share: r.Actor.Type + "/" + r.Actor.ID[:end]}); lacks(pool) {
			return pool, true
		}
	}
	l, limited := f.runLimits[r.Actor.Type]
	pool := ledger.Pool{Limit: l.Name, Label: l.Share, Share: l.Permit(r.ID, r.Labels).Share}
	if t := p.ticketLike(pool); t != nil && t.Label == pool.Label { // a tail call may have other labels
		pool.Share = t.Share
	}
	return pool, limited && lacks(pool)
}

// hasBegunWithoutPlace reports whether p, which misses a place, has begun before its workflow got the present limit. Such a run never waits.
func (p *Pending) hasBegunWithoutPlace() bool {
	return !p.IsReopened() && p.WaitingTicket() == nil && (p.Request.Step > 1 || len(p.Keeps) > 0 || p.rests > 0 || p.Child != nil)
}

// HasNeverHadPlace reports whether p is a run that cannot have begun, since it has needed a place from its start on.
func (f *Flow) HasNeverHadPlace(p *Pending) bool {
	pool, misses := f.MissingPlace(p)
	if !misses || !p.isUnbegunRun() {
		return false
	}
	t := p.ticketLike(pool)
	return (t == nil || t.State == ledger.TicketWaits) && (pool.Limit == "" || p.Place > f.runLimits[p.Request.Actor.Type].since)
}

// NewTicket returns a ticket with which p waits in a pool.
func (f *Flow) NewTicket(p *Pending, pool ledger.Pool) ledger.Ticket {
	r := p.Request
	t := ledger.Ticket{Number: f.Places + 1, Run: r.ID, Actor: r.Actor, Pool: pool, Priority: engine.PriorityNormal, State: ledger.TicketWaits, Since: f.Now()}
	if pool.Limit != "" {
		t.Priority, t.Share = priorityOf(r), strings.Clone(t.Share) // else the ticket keeps all labels in memory
	} else {
		t.Passes = r.Overlap == engine.OverlapInOrder
	}
	return t
}

// IsOutdated reports whether a ticket is for a limit that its workflow no longer has.
func (f *Flow) IsOutdated(t *ledger.Ticket) bool {
	l := f.runLimits[t.Actor.Type]
	return t.Limit != "" && (t.Limit != l.Name || t.Label != l.Share)
}

// TicketOp returns the op that changes a ticket. Run is its open run, which is in memory, or nil.
func (f *Flow) TicketOp(run *Pending, t ledger.Ticket) *record.ProgressOp {
	x := &record.ProgressOp{Body: t.Encode(), When: f.Now(), Workflow: record.SetsTicket}
	if run != nil {
		x.Invocation, x.Shielded = t.Run, run.Worker != nil || run.hasBegunWithoutPlace()
	}
	return x
}

// applyTicket applies that op. p may be nil.
func (f *Flow) applyTicket(p *Pending, x *record.ProgressOp, at engine.Position) error {
	t, err := ledger.DecodeTicket(x.Body, &f.Names)
	if err != nil {
		return err
	}
	f.Places = max(f.Places, t.Number)
	if f.setTicket(t); p == nil {
		return nil
	}
	f.Rows.touch(p)
	f.replaceTicket(p, t)
	switch {
	case x.Shielded:
	case p.Status == InFlow && t.State == ledger.TicketWaits:
		f.leaveLine(p, at)
		f.sleepIn(p, &suspension{})
	case p.Suspended():
		p.Timing.Entered = record.Nanos(x.When)
		f.rouse(p, at)
		f.deliverStart(p)
	case p.Status == InFlow:
		f.list.stand(p, at) // so the run begins only when its ticket is committed
		f.deliverStart(p)
	}
	return nil
}

// replaceTicket puts a ticket into the row of p, which is touched already, in place of a ticket for the same purpose.
func (f *Flow) replaceTicket(p *Pending, t ledger.Ticket) {
	tickets := slices.Clone(p.tickets())
	if old := p.ticketLike(t.Pool); old != nil && t.Number != 0 {
		if tickets = slices.DeleteFunc(tickets, func(x ledger.Ticket) bool { return x.Number == old.Number }); old.Number != t.Number {
			f.setTicket(ledger.Ticket{Number: old.Number})
		}
	}
	if t.State != ledger.TicketGone {
		tickets = append(tickets, t)
	}
	p.owing().tickets = tickets
	if _, misses := f.MissingPlace(p); !misses {
		p.owed.reopened = false
	}
}

func (f *Flow) setTicket(t ledger.Ticket) {
	f.Ledger.Tickets.Set(&t)
	if t.State == ledger.TicketWaits {
		f.Pages.Unsaved++
	}
	f.Limits.OpenRuns.Change(t)
	f.callSweep()
}

// endTickets is called when p has ended for good. A run keeps its places while its aftermath may be open. The outcome may be nil.
func (f *Flow) endTickets(p *Pending, o *engine.Outcome) {
	if f.Limits.OpenRuns.NoteEnd(p.Request.ID) {
		f.callSweep()
	}
	var aftermath []engine.ID
	if len(p.tickets()) > 0 && o != nil {
		aftermath = f.aftermath(p, o)
		listed := engine.SetOf(aftermath)
		for _, u := range p.Undos() {
			if f.Requests[u.ID] != nil && !listed[u.ID] { // the run has not used the effect
				aftermath = append(aftermath, replay.UndoInvocations(u, f.Origin)...)
			}
		}
	}
	for _, t := range p.tickets() {
		t.Aftermath = slices.Concat(aftermath, t.Aftermath) // a redone run may have ended before with this ticket
		if t.State == ledger.TicketTaken && len(t.Aftermath) > 0 && !mutant.Is(mutant.FreedBeforeUndos) {
			t.State = ledger.TicketEnded
		} else {
			t.State = ledger.TicketGone
		}
		f.setTicket(t)
	}
}

// mostCarried bounds the aftermath that a ticket keeps from the steps before the last tail call, since a loop may be endless.
const mostCarried = 256

// carryAftermath is called before a tail call, after which p no longer knows its delegates. Their undos may outlast p, so its tickets
// remember them. The row is touched already.
func (f *Flow) carryAftermath(p *Pending) {
	if len(p.tickets()) == 0 || !slices.ContainsFunc(p.Keeps, func(k Kept) bool { return k.kind == keptDelegates }) {
		return
	}
	below, tickets := f.openBelow(p, p.Steps(f.Origin, p.Trail()), true), slices.Clone(p.tickets())
	for i, t := range tickets {
		tickets[i].Aftermath = slices.Concat(below, t.Aftermath[:min(len(t.Aftermath), mostCarried)])
	}
	p.owed.tickets = tickets
}

// renewTickets lets a run whose last row is reopened wait for its places again.
func (f *Flow) renewTickets(p *Pending) {
	if p.tickets() != nil && !mutant.Is(mutant.RedoneWithoutPlace) {
		p.owing().tickets = nil
	}
	if _, misses := f.MissingPlace(p); misses {
		p.owing().reopened = true
	}
}

// ExplainPlace says why p, which may be a copy of a stored run, has no place.
func (f *Flow) ExplainPlace(p *Pending, in *engine.Info) {
	pool, misses := f.MissingPlace(p)
	table := f.Limits.OpenRuns
	if !misses || in.Status != engine.StatusQueued || !table.IsLoaded() || p.hasBegunWithoutPlace() {
		return
	}
	if in.Limit = pool.Limit + ": " + table.Why(pool); pool.Limit == "" {
		in.Limit = "of its schedule" + in.Limit
	}
	if t := p.WaitingTicket(); t != nil && table.HasPlace(t.Number) {
		return
	}
	for _, e := range table.Blockers(pool, MostRelated) {
		in.WaitsFor = append(in.WaitsFor, e.Run)
	}
}
