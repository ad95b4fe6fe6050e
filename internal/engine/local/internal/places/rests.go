package places

import (
	"container/list"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// A firing whose ticket Passes waits only for the runs that are at work. While such a firing waits, the sweep *looks* at each run that has
// the place of the schedule, and *observes* the invocations that it has judged. A run that rests leaves the line, and keeps its ticket. Any
// change of an observed invocation *stirs* the entry: it is in the line again at once, beside other runs if need be, until the next look.
// None of this is recorded, so after an opening all runs count as at work. See decision 255.

// rests is the part of a table for that.
type rests struct {
	schedules map[string]*schedule   // by share; has only those with passers or resting entries
	observers map[engine.ID][]*Entry // by the invocation that they observe
	looks     []*Entry               // see NextLook
	alarms    []alarm                // the earliest first
}

type schedule struct {
	passers int // counts the waiting tickets that pass
	resting list.List
}

// alarm stirs an entry at a time.
type alarm struct {
	when time.Time
	of   *Entry
}

// Look is the state of the sweep's looks at an entry.
type Look struct {
	// AtWork is the invocation that the last look has found at work, or zero.
	AtWork engine.ID
	// Calm counts the looks in a row that have found a rest. Until is the first time at which that rest ends without a record, or zero.
	Calm  int
	Until time.Time
	// Stirred is set by each change. The sweep clears it when a look begins.
	Stirred bool

	observed  []engine.ID
	isQueued  bool          // it is in rests.looks
	inResting *list.Element // nil unless the entry has left the line
}

func (t *Table) hasPassers(e *Entry) bool {
	s := t.schedules[e.Share]
	return e.Limit == "" && s != nil && s.passers > 0
}

// countPasser is called when a ticket begins to wait (by = 1), and when that wait ends (by = -1).
func (t *Table) countPasser(e *Entry, by int) {
	if !e.Passes {
		return
	}
	if t.schedules[e.Share] == nil {
		t.schedules[e.Share] = &schedule{}
	}
	s := t.schedules[e.Share]
	if s.passers += by; s.passers == 1 && by > 0 {
		for _, holder := range first(t.line("").byShare[e.Share], len(t.entries)) {
			t.review(holder)
		}
	}
	t.tidy(e.Share)
}

func (t *Table) tidy(share string) {
	if s := t.schedules[share]; s.passers+s.resting.Len() == 0 {
		delete(t.schedules, share)
	}
}

// review asks for a look at an entry that holds up a passer, unless a change of an observed invocation will do so.
func (t *Table) review(e *Entry) {
	if e.inAll != nil && len(e.observed) == 0 && t.hasPassers(e) {
		t.LookAgain(e)
	}
}

// LookAgain lets NextLook return an entry.
func (t *Table) LookAgain(e *Entry) {
	if !e.isQueued {
		e.isQueued, t.looks = true, append(t.looks, e)
	}
}

// Looks returns the number of the entries that wait for a look.
func (t *Table) Looks() int { return len(t.looks) }

// NextLook takes the first of these entries, and returns it if it still holds up a passer; otherwise nil.
func (t *Table) NextLook() (e *Entry) {
	e, t.looks[0], t.looks = t.looks[0], nil, t.looks[1:]
	if e.isQueued = false; e.inAll != nil && t.hasPassers(e) {
		return e
	}
	if e.inResting == nil {
		t.Forget(e)
	}
	return nil
}

// Observe lets each change of an invocation stir an entry.
func (t *Table) Observe(id engine.ID, e *Entry) {
	if e.inAll != nil { // the run may have ended during the look
		t.observers[id], e.observed = append(t.observers[id], e), append(e.observed, id)
	}
}

// Forget drops all that the looks at an entry observe, and the rest that they have found.
func (t *Table) Forget(e *Entry) {
	for _, id := range e.observed {
		if t.observers[id] = slices.DeleteFunc(t.observers[id], func(x *Entry) bool { return x == e }); len(t.observers[id]) == 0 {
			delete(t.observers, id)
		}
	}
	e.observed, e.Calm, e.Until = nil, 0, time.Time{}
}

// Rest takes an entry out of its line until it is stirred.
func (t *Table) Rest(e *Entry) {
	l := t.line("")
	l.Remove(&e.inLine)
	l.unlist(e)
	if t.schedules[e.Share] == nil {
		t.schedules[e.Share] = &schedule{}
	}
	if e.inResting = t.schedules[e.Share].resting.PushBack(e); !e.Until.IsZero() {
		i, _ := slices.BinarySearchFunc(t.alarms, e.Until, func(a alarm, when time.Time) int { return a.when.Compare(when) })
		t.alarms = slices.Insert(t.alarms, i, alarm{e.Until, e})
	}
}

// IsObserving reports whether Stir can have an effect. The table may be nil.
func (t *Table) IsObserving() bool { return t != nil && len(t.observers) > 0 }

// Stir notes a change of an invocation, and reports whether an entry has observed it.
func (t *Table) Stir(id engine.ID) (wasObserved bool) {
	for len(t.observers[id]) > 0 {
		t.stir(t.observers[id][0])
		wasObserved = true
	}
	return wasObserved
}

// StirDue stirs the entries whose rests are over at a time. It precedes each decision about a place.
func (t *Table) StirDue(now time.Time) {
	for len(t.alarms) > 0 && !t.alarms[0].when.After(now) {
		t.stir(t.alarms[0].of)
		t.alarms[0], t.alarms = alarm{}, t.alarms[1:]
	}
}

// stirAll lets the resting runs of a schedule hold up a firing that does not pass.
func (t *Table) stirAll(share string) {
	for s := t.schedules[share]; s != nil && s.resting.Len() > 0; {
		t.stir(s.resting.Front().Value.(*Entry))
	}
}

func (t *Table) stir(e *Entry) {
	if t.Forget(e); e.inResting != nil {
		t.schedules[e.Share].resting.Remove(e.inResting)
		t.tidy(e.Share)
		l := t.line("")
		e.inResting, e.permit.Held = nil, true
		l.Add(&e.inLine, t.newest)
		l.list(e)
	}
	e.Stirred = true
	t.review(e)
}
