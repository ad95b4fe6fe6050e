// Package places decides which run gets the next place under a limit on open runs, or in a schedule.
//
// The ledger has a ticket for each run that has a place or waits for a place. A [Table] is the index of these tickets in memory. Each limit
// is a line of package permits, so places follow the same priorities and shares as permits, and freeing a place costs constant time. The
// schedules are the shares of one further line, with one place each, which a resting run gives up (rests.go).
// A run can lend its place to a descendant (loans.go). See decision 210.
//
// The package is pure, and not safe for concurrent use.
package places

import (
	"container/list"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/permits"
)

// Table indexes the tickets of the ledger. It grants no place before [Table.EndLoad].
type Table struct {
	flow    Flow
	entries map[uint64]*Entry // by number
	lines   []*line           // in the order of their turns
	holders map[engine.ID][]*Entry
	watches map[engine.ID][]*Entry // has the ended tickets, by the undo or child for which they wait
	due     []*Entry               // see Next
	newest  time.Time              // keeps the lines in order if the clock is set back
	rests

	// LoadFrom is the number of the first ticket that is not loaded.
	LoadFrom uint64
	// changed has the changes of such tickets, which a page of the ledger may lack. It is nil once all tickets are loaded.
	changed map[uint64]ledger.Ticket
}

// Flow is the state of the engine, as far as a table needs it.
type Flow interface {
	// RunLimit returns a limit as the code declares it, and the operator's change of that limit.
	RunLimit(name string) (engine.Limit, engine.Override)
	// IsParked reports whether a run is in memory, and waits for an operator.
	IsParked(run engine.ID) bool
}

// Entry is a ticket in a table.
type Entry struct {
	ledger.Ticket
	// Outdated is true if the run waits under a limit that its workflow no longer has. The entry is then in no line.
	Outdated bool
	// Passed counts the first of the Aftermath that the sweep has seen ended. Quiet is true if that holds for all, and chores were waiting then.
	Passed int
	Quiet  bool
	Look

	permit         engine.Permit
	inLine         permits.Ticket
	inAll, inShare *list.Element // nil unless the entry has a place
	loans          *loans        // nil unless the entry has had a lender or a borrower
}

// line is a limit, with the entries that have its places.
type line struct {
	*permits.Line
	taken   list.List
	byShare map[string]*list.List
	waiting map[*permits.Ticket]*Entry
	offers  list.List // of the entries that could lend their places to waiting descendants
}

// New returns a table that has to be loaded.
func New(f Flow) *Table {
	return &Table{
		flow: f, entries: map[uint64]*Entry{}, holders: map[engine.ID][]*Entry{}, watches: map[engine.ID][]*Entry{},
		changed: map[uint64]ledger.Ticket{}, rests: rests{schedules: map[string]*schedule{}, observers: map[engine.ID][]*Entry{}},
	}
}

// IsLoaded reports whether the table, which may be nil, has all tickets.
func (t *Table) IsLoaded() bool { return t != nil && t.changed == nil }

// Load adds the next ticket of the ledger. Outdated says whether its limit is no longer that of its workflow.
func (t *Table) Load(x ledger.Ticket, outdated bool) {
	if newer, changed := t.changed[x.Number]; changed {
		x = newer
	}
	switch t.LoadFrom = x.Number + 1; {
	case x.State == ledger.TicketGone:
	case x.State == ledger.TicketWaits && outdated:
		e := &Entry{Ticket: x, Outdated: true}
		t.entries[x.Number], t.due = e, append(t.due, e)
	default:
		t.Add(x)
	}
}

// EndLoad follows the last Load.
func (t *Table) EndLoad() {
	t.changed = nil
	t.FollowLimits()
}

// FollowLimits is called when a limit has changed. The table may be nil.
func (t *Table) FollowLimits() {
	if t != nil {
		for _, l := range t.lines {
			t.configure(l)
		}
	}
}

func (t *Table) configure(l *line) {
	code, override := engine.Limit{Each: 1}, engine.Override{}
	if l.Name() != "" {
		code, override = t.flow.RunLimit(l.Name())
	}
	override.Rate, override.Per, override.Paused = 0, 0, override.Paused || !t.IsLoaded()
	before := l.Limit()
	l.Declare(code)
	if l.Override(override); l.Limit() != before {
		l.reviewOffers()
	}
}

// line finds or makes the line of a limit.
func (t *Table) line(name string) *line {
	if i := slices.IndexFunc(t.lines, func(l *line) bool { return l.Name() == name }); i >= 0 {
		return t.lines[i]
	}
	l := &line{Line: permits.NewLine(name, time.Time{}), byShare: map[string]*list.List{}, waiting: map[*permits.Ticket]*Entry{}}
	t.configure(l)
	t.lines = append(t.lines, l)
	return l
}

// Add adds a ticket, and reports whether the ticket has a place. A ticket that does not wait gets a place even if none is free.
func (t *Table) Add(x ledger.Ticket) (hasPlace bool) {
	e, l := &Entry{Ticket: x}, t.line(x.Limit)
	t.findLenders(e)
	if x.Limit == "" && x.State == ledger.TicketWaits && !x.Passes {
		t.stirAll(x.Share)
	}
	e.permit = engine.Permit{For: x.Run, Share: x.Share, Priority: x.Priority, Held: x.State != ledger.TicketWaits || l.mayBorrow(e)}
	if e.inLine.Permit, t.entries[x.Number] = &e.permit, e; !e.permit.Held && x.Since.After(t.newest) {
		t.newest = x.Since
	}
	if l.Add(&e.inLine, t.newest) == engine.GrantLater {
		l.waiting[&e.inLine] = e
		l.askLenders(e)
		t.countPasser(e, 1)
		return false
	}
	if t.take(l, e); x.State == ledger.TicketEnded {
		t.due = append(t.due, e)
	}
	return true
}

func (t *Table) take(l *line, e *Entry) {
	t.endWait(l, e)
	l.list(e)
	t.holders[e.Run] = append(t.holders[e.Run], e)
	l.stopAsking(e)
	l.countBorrower(e, 1)
	t.review(e)
}

func (t *Table) endWait(l *line, e *Entry) {
	if l.waiting[&e.inLine] != nil {
		delete(l.waiting, &e.inLine)
		t.countPasser(e, -1)
	}
}

// list adds an entry to those that have the places of the line, and unlist removes it.
func (l *line) list(e *Entry) {
	if l.byShare[e.Share] == nil {
		l.byShare[e.Share] = list.New()
	}
	e.inAll, e.inShare = l.taken.PushBack(e), l.byShare[e.Share].PushBack(e)
}

func (l *line) unlist(e *Entry) {
	l.taken.Remove(e.inAll)
	if l.byShare[e.Share].Remove(e.inShare); l.byShare[e.Share].Len() == 0 {
		delete(l.byShare, e.Share)
	}
	e.inAll, e.inShare = nil, nil
}

// Change follows a recorded change of a ticket. The table may be nil.
func (t *Table) Change(x ledger.Ticket) {
	if t == nil {
		return
	}
	e := t.entries[x.Number]
	if e == nil {
		if !t.IsLoaded() {
			t.changed[x.Number] = x
		}
		return
	}
	countsSkip := x.Skipped > e.Skipped
	if e.Skipped = x.Skipped; countsSkip {
		return
	}
	t.stir(e)
	switch e.State, e.Since, e.Aftermath = x.State, x.Since, x.Aftermath; x.State {
	case ledger.TicketGone:
		t.remove(e)
	case ledger.TicketEnded:
		e.Passed, e.Quiet, t.due = 0, false, append(t.due, e)
	}
}

func (t *Table) remove(e *Entry) {
	if delete(t.entries, e.Number); e.Outdated {
		return
	}
	l := t.line(e.Limit)
	l.endLoans(e)
	l.Remove(&e.inLine)
	if t.endWait(l, e); e.inAll == nil {
		return
	}
	l.unlist(e)
	if t.holders[e.Run] = slices.DeleteFunc(t.holders[e.Run], func(x *Entry) bool { return x == e }); len(t.holders[e.Run]) == 0 {
		delete(t.holders, e.Run)
	}
}

// HasNext reports whether Next or NextLook may return an entry.
func (t *Table) HasNext() bool {
	return len(t.due)+len(t.looks) > 0 || slices.ContainsFunc(t.lines, func(l *line) bool {
		_, mayGrant := l.Due(t.newest)
		return mayGrant || l.nextBorrower() != nil
	})
}

// Next returns an entry that needs the sweep, or nil: a ticket that waits and has received a place or is outdated, or an ended ticket whose aftermath
// may be over. The ticket may be gone.
func (t *Table) Next() (e *Entry) {
	if len(t.due) > 0 {
		e, t.due[0], t.due = t.due[0], nil, t.due[1:]
		return e
	}
	for i, l := range t.lines {
		if granted := l.grantNext(t.newest); granted != nil {
			e, t.lines = l.waiting[granted], append(slices.Delete(t.lines, i, i+1), l)
			t.take(l, e)
			return e
		}
	}
	return nil
}

// Again lets Next return some entries once more.
func (t *Table) Again(entries []*Entry) { t.due = append(t.due, entries...) }

// Watch lets Next return an ended ticket again when an invocation has ended.
func (t *Table) Watch(id engine.ID, e *Entry) { t.watches[id] = append(t.watches[id], e) }

// NoteEnd reports whether a ticket has watched an invocation, which has ended. The table may be nil.
func (t *Table) NoteEnd(id engine.ID) bool {
	if t == nil || t.watches[id] == nil {
		return false
	}
	t.Again(t.watches[id])
	delete(t.watches, id)
	return true
}

// HasPlace reports whether a ticket has received a place, which may not be recorded yet.
func (t *Table) HasPlace(number uint64) bool {
	e := t.entries[number]
	return e != nil && e.inAll != nil
}

// EndedTicket returns the ticket with which an ended run still has a place in a pool.
func (t *Table) EndedTicket(run engine.ID, p ledger.Pool) (_ ledger.Ticket, found bool) {
	for _, e := range t.holders[run] {
		if e.Pool == p && e.State == ledger.TicketEnded {
			return e.Ticket, true
		}
	}
	return ledger.Ticket{}, false
}

// PlaceOf returns the newest ticket with which a run, which may have ended, has a place under a limit; or nil. The table may be nil.
func (t *Table) PlaceOf(run engine.ID, limit string) *ledger.Ticket {
	if t == nil {
		return nil
	}
	for _, e := range slices.Backward(t.holders[run]) {
		if e.Limit == limit {
			return &e.Ticket
		}
	}
	return nil
}

// Waiting returns the number of the tickets that wait in a pool.
func (t *Table) Waiting(p ledger.Pool) int { return t.line(p.Limit).WaitingFor(p.Share) }

// EndsOfSchedule returns the run that has the place of a schedule, and the last run that waits for that place. Each is zero if there is none.
func (t *Table) EndsOfSchedule(p ledger.Pool) (holder, last engine.ID) {
	l := t.line("")
	if taken := first(l.byShare[p.Share], 1); taken != nil {
		holder = taken[0].Run
	}
	if x := l.LastWaitingFor(p.Share, engine.PriorityNormal); x != nil {
		last = x.For
	}
	return holder, last
}

// AllWaiting returns the number of all tickets that wait. The table may be nil.
func (t *Table) AllWaiting() (n int) {
	for i := 0; t != nil && i < len(t.lines); i++ {
		n += t.lines[i].Waiting()
	}
	return n
}

// Blockers returns the first few of the entries whose places fill a pool, or else its whole limit. It returns nil if a place is free.
func (t *Table) Blockers(p ledger.Pool, most int) []*Entry {
	full, _, _ := t.line(p.Limit).full(p.Share)
	return first(full, most)
}

// full returns the entries that leave no room for a share, or nil, with the number of their places and its bound.
func (l *line) full(share string) (_ *list.List, taken, bound int) {
	inAll, inShare := l.Running(share)
	switch limit := l.Limit(); {
	case !hasRoom(inShare, limit.Each):
		return l.byShare[share], inShare, limit.Each
	case !hasRoom(inAll, limit.AtOnce):
		return &l.taken, inAll, limit.AtOnce
	}
	return nil, 0, 0
}

func hasRoom(taken, bound int) bool { return bound == 0 || taken < bound }

// first returns up to n entries of a list, which may be nil.
func first(of *list.List, n int) (entries []*Entry) {
	if of == nil {
		return nil
	}
	for x := of.Front(); x != nil && len(entries) < n; x = x.Next() {
		entries = append(entries, x.Value.(*Entry))
	}
	return entries
}
