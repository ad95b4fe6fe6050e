// Package permits decides which methods and actions may run under a limit, and which is next.
//
// A [Line] counts the permits of one limit. Those that wait stand in a lane for their priority
// and share, and the lanes of a priority take turns:
//
//	begun    acme ▪
//	high
//	normal   acme ▪▪▪▪▪▪▪ → bolt ▪▪ → cork ▪ ↺
//	low      bolt ▪▪▪
//
// The highest priority is first. Every tenth permit goes to the priority whose next one has
// waited longest, so that none starves. A permit costs constant time, however many wait.
//
// The package is pure, and not safe for concurrent use.
package permits

import (
	"cmp"
	"container/list"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

const (
	priorities = engine.PriorityLow + 1
	// oldestEvery is the number of permits of which one is granted by age.
	oldestEvery = 10
)

// Ticket is a permit in a line.
type Ticket struct {
	*engine.Permit
	Granted func(engine.Grant) // for the user of the line

	since          time.Time
	number         uint64 // in the order of arrival
	line           *Line
	share          *share
	bundle         *bundle       // nil for a permit of one limit
	weight         int           // the permits for which it waits: see Bundles
	inLane, inLine *list.Element // nil unless it waits
}

// Waits reports whether the ticket is added, and not granted.
func (t *Ticket) Waits() bool { return t.inLine != nil || t.bundle != nil && t.bundle.queue != nil }

func (t *Ticket) priority() engine.Priority { return min(t.Priority, engine.PriorityLow) }

type lane struct {
	tickets list.List
	turn    *list.Element // in Line.turns
}

// Line is a limit with its permits. After any change but Add, call Next until it returns nil.
//
// Invariants:
//
//	L1 A share is in shares if and only if it has tickets or an alarm.
//	L2 A lane is in turns if and only if it has tickets, and its share has room and is not slowed.
type Line struct {
	name     string
	code     engine.Limit
	override engine.Override
	limit    engine.Limit // in force
	pace     pace

	running, size   int // permits that are granted, and that wait
	enrolled        int // tickets of bundles
	alarms          alarms
	rang            time.Time // when the alarms were last looked at; zero if all are to be
	shares          map[string]*share
	waiting         list.List             // of tickets, the oldest first
	turns           [priorities]list.List // of lanes, the next first
	arrived, served uint64                // numbers of tickets that have had to wait
}

// NewLine returns a line that limits nothing. Until unknown, permits may have been granted
// elsewhere; it is zero if none were.
func NewLine(name string, unknown time.Time) *Line {
	l := &Line{name: name, shares: map[string]*share{}}
	if !unknown.IsZero() {
		l.pace.last = unknown.Add(mostSlack)
	}
	l.Declare(engine.Limit{Name: name})
	return l
}

// Declare sets the limit of the code, and reports whether it has changed.
func (l *Line) Declare(code engine.Limit) bool {
	if l.code == code {
		return false
	}
	l.code, l.rang = code, time.Time{}
	l.Override(l.override)
	return true
}

// Override sets the operator's change of the limit.
func (l *Line) Override(o engine.Override) {
	each := l.limit.Each
	l.override, l.limit = o, o.Apply(l.code)
	if l.limit.Rate > 0 || l.limit.RateEach > 0 {
		l.limit.Per = cmp.Or(l.limit.Per, time.Second)
	}
	l.pace.set(l.limit.Rate, l.limit.Per)
	for e := l.waiting.Front(); e != nil && each != l.limit.Each; e = e.Next() {
		l.enlist(e.Value.(*Ticket).share)
	}
}

// Add grants a ticket, or makes it wait.
func (l *Line) Add(t *Ticket, now time.Time) engine.Grant {
	admitted := l.admits(t, now) && l.candidate() == nil
	t.line, t.share, t.since = l, l.shareOf(t), now
	if t.Held || admitted || t.Priority == engine.PriorityBegun && l.room(t.share) {
		l.grant(t, now)
		return l.Terms(t)
	}
	l.enqueue(t)
	return engine.GrantLater
}

// admits reports whether a ticket could begin if none waited before it.
func (l *Line) admits(t *Ticket, now time.Time) bool {
	l.ring(now)
	s := l.shares[t.Share]
	return below(l.running, l.limit.AtOnce) && l.open(now) && (s == nil || l.room(s) && !s.slowed)
}

func (l *Line) enqueue(t *Ticket) {
	s := t.share
	if s.lanes == nil {
		s.lanes = new([priorities]lane)
	}
	l.arrived++
	t.weigh(1)
	t.number, t.inLine, t.inLane = l.arrived, byAge(&l.waiting, t), byAge(&s.lanes[t.priority()].tickets, t)
	l.enlist(s)
}

// Terms returns the terms of a ticket that was granted just now.
func (l *Line) Terms(t *Ticket) engine.Grant {
	switch {
	case l.limit.Rate > 0 || l.limit.RateEach > 0 || l.override.Paused || t.bundle != nil:
		return engine.GrantOnce
	case l.room(t.share) && l.Waiting() == 0:
		return engine.GrantAmple
	}
	return engine.GrantRelay
}

// Remove ends a ticket, granted or not.
func (l *Line) Remove(t *Ticket) {
	s := t.share
	if t.inLine != nil {
		l.dequeue(t)
	} else {
		l.running--
		s.running--
	}
	l.tidy(s)
}

// Count changes the number of permits as which a granted ticket counts, in all and in its share. The changes must add up to zero before Remove,
// and another ticket must count in the share while this ticket does not.
func (l *Line) Count(t *Ticket, inAll, inShare int) {
	l.running += inAll
	t.share.running += inShare
	l.enlist(t.share)
}

// Next grants the next ticket that may run, or returns nil.
func (l *Line) Next(now time.Time) *Ticket {
	for l.ring(now); below(l.running, l.limit.AtOnce); {
		t := l.first(engine.PriorityBegun)
		if t == nil {
			if t = l.candidate(); t == nil || !l.open(now) {
				return nil
			}
			l.served++
		}
		turns := &l.turns[t.priority()]
		if turns.MoveToBack(turns.Front()); t.bundle == nil {
			l.dequeue(t)
			l.grant(t, now)
			return t
		}
		if t.bundle.serve(now) {
			return t
		}
	}
	return nil
}

// Due returns the time until Next may grant a ticket; ok is false if time alone does not suffice.
func (l *Line) Due(now time.Time) (wait time.Duration, ok bool) {
	if !below(l.running, l.limit.AtOnce) || l.override.Paused {
		return 0, false
	}
	if wait, ok = l.pace.wait(now), l.candidate() != nil; !ok && len(l.alarms) > 0 {
		return max(wait, l.alarms[0].alarm.Sub(now)), true
	}
	return wait, ok
}

// Name returns the name of the limit.
func (l *Line) Name() string { return l.name }

// Waiting returns the number of tickets that wait.
func (l *Line) Waiting() int { return l.size }

// Idle reports whether a new line could replace this one.
func (l *Line) Idle(now time.Time) bool {
	l.ring(now)
	return len(l.shares)+l.enrolled == 0 && l.override == engine.Override{} && l.pace.rested(now)
}

func (l *Line) room(s *share) bool {
	return below(l.running, l.limit.AtOnce) && below(s.running, l.limit.Each)
}

func below(n, limit int) bool { return limit == 0 || n < limit }

// open reports whether the rate and the operator let a ticket begin.
func (l *Line) open(now time.Time) bool { return !l.override.Paused && l.pace.wait(now) == 0 }

// candidate returns the next ticket to begin, or nil.
func (l *Line) candidate() (next *Ticket) {
	byAge := l.served%oldestEvery == oldestEvery-1
	for p := engine.PriorityHigh; p < priorities; p++ {
		if t := l.first(p); t != nil && (next == nil || byAge && t.number < next.number) {
			next = t
		}
	}
	return next
}

func (l *Line) first(p engine.Priority) *Ticket {
	if turn := l.turns[p].Front(); turn != nil {
		return turn.Value.(*lane).tickets.Front().Value.(*Ticket)
	}
	return nil
}

func (l *Line) grant(t *Ticket, now time.Time) {
	l.running++
	t.share.running++
	if !t.Held && t.Priority != engine.PriorityBegun {
		if l.pace.take(now, t.Cost); l.limit.RateEach > 0 {
			t.share.pace.take(now, t.Cost)
			l.review(t.share, now)
		}
	}
	l.enlist(t.share)
}

func (l *Line) dequeue(t *Ticket) {
	t.weigh(0)
	t.share.lanes[t.priority()].tickets.Remove(t.inLane)
	l.waiting.Remove(t.inLine)
	t.inLane, t.inLine = nil, nil
}

// enlist restores L2 for a share.
func (l *Line) enlist(s *share) {
	if s.lanes == nil {
		return
	}
	for p := range s.lanes {
		n := &s.lanes[p]
		switch due := n.tickets.Len() > 0 && below(s.running, l.limit.Each) && (!s.slowed || p == int(engine.PriorityBegun)); {
		case due && n.turn == nil:
			n.turn = l.turns[p].PushBack(n)
		case !due && n.turn != nil:
			l.turns[p].Remove(n.turn)
			n.turn = nil
		}
	}
}
