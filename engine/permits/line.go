// Package permits decides which methods and actions may run under a limit, and which is next.
// This package is part of Pawl's machinery, and not meant for applications.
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

	"github.com/pawl-go/pawl/engine"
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
	share          *share
	inLane, inLine *list.Element // nil unless it waits
}

// Waits reports whether the ticket is in a line, and not granted.
func (t *Ticket) Waits() bool { return t.inLine != nil }

func (t *Ticket) priority() engine.Priority { return min(t.Priority, engine.PriorityLow) }

// share holds the tickets with one value of the limit's label.
type share struct {
	running, waiting int
	lanes            *[priorities]lane // nil until a ticket waits
}

type lane struct {
	tickets list.List
	turn    *list.Element // in Line.turns
}

// Line is a limit with its permits. After any change but Add, call Next until it returns nil.
//
// Invariants:
//
//	L1 A share is in shares if and only if it has tickets.
//	L2 A lane is in turns if and only if it has tickets, and its share has room.
type Line struct {
	code     engine.Limit
	override engine.Override
	limit    engine.Limit // in force
	pace     pace

	running         int
	shares          map[string]*share
	waiting         list.List             // of tickets, the oldest first
	turns           [priorities]list.List // of lanes, the next first
	arrived, served uint64                // numbers of tickets that have had to wait
}

// NewLine returns a line that limits nothing. Until unknown, permits may have been granted
// elsewhere; it is zero if none were.
func NewLine(name string, unknown time.Time) *Line {
	l := &Line{shares: map[string]*share{}}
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
	l.code = code
	l.Override(l.override)
	return true
}

// Override sets the operator's change of the limit.
func (l *Line) Override(o engine.Override) {
	each := l.limit.Each
	l.override, l.limit = o, o.Apply(l.code)
	if l.limit.Rate > 0 {
		l.limit.Per = cmp.Or(l.limit.Per, time.Second)
	}
	l.pace.set(l.limit.Rate, l.limit.Per)
	for e := l.waiting.Front(); e != nil && each != l.limit.Each; e = e.Next() {
		l.enlist(e.Value.(*Ticket).share)
	}
}

// Add grants a ticket, or makes it wait.
func (l *Line) Add(t *Ticket, now time.Time) engine.Grant {
	s := l.shares[t.Share]
	if s == nil {
		s = &share{}
		l.shares[t.Share] = s
	}
	t.share = s
	if t.Held || l.room(s) && (t.Priority == engine.PriorityBegun || l.open(now) && l.candidate() == nil) {
		l.grant(t, now)
		return l.Terms(t)
	}
	if s.lanes == nil {
		s.lanes = new([priorities]lane)
	}
	l.arrived++
	s.waiting++
	t.since, t.number, t.inLine, t.inLane = now, l.arrived, l.waiting.PushBack(t), s.lanes[t.priority()].tickets.PushBack(t)
	l.enlist(s)
	return engine.GrantLater
}

// Terms returns the terms of a ticket that was granted just now.
func (l *Line) Terms(t *Ticket) engine.Grant {
	switch {
	case l.limit.Rate > 0 || l.override.Paused:
		return engine.GrantOnce
	case l.room(t.share) && l.Waiting() == 0:
		return engine.GrantAmple
	}
	return engine.GrantRelay
}

// Remove ends a ticket, granted or not.
func (l *Line) Remove(t *Ticket) {
	s := t.share
	if t.Waits() {
		l.dequeue(t)
	} else {
		l.running--
		s.running--
	}
	if l.enlist(s); s.running+s.waiting == 0 {
		delete(l.shares, t.Share)
	}
}

// Next grants the next ticket that may run, or returns nil.
func (l *Line) Next(now time.Time) *Ticket {
	if !below(l.running, l.limit.AtOnce) {
		return nil
	}
	t := l.first(engine.PriorityBegun)
	if t == nil {
		if t = l.candidate(); t == nil || !l.open(now) {
			return nil
		}
		l.served++
	}
	turns := &l.turns[t.priority()]
	turns.MoveToBack(turns.Front())
	l.dequeue(t)
	l.grant(t, now)
	return t
}

// Due returns the time until Next grants a ticket; ok is false if time alone does not suffice.
func (l *Line) Due(now time.Time) (wait time.Duration, ok bool) {
	return l.pace.wait(now), below(l.running, l.limit.AtOnce) && !l.override.Paused && l.candidate() != nil
}

// Waiting returns the number of tickets that wait.
func (l *Line) Waiting() int { return l.waiting.Len() }

// Idle reports whether a new line could replace this one.
func (l *Line) Idle(now time.Time) bool {
	return len(l.shares) == 0 && l.override == engine.Override{} && l.pace.rested(now)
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
		l.pace.take(now)
	}
	l.enlist(t.share)
}

func (l *Line) dequeue(t *Ticket) {
	t.share.waiting--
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
		switch due := n.tickets.Len() > 0 && below(s.running, l.limit.Each); {
		case due && n.turn == nil:
			n.turn = l.turns[p].PushBack(n)
		case !due && n.turn != nil:
			l.turns[p].Remove(n.turn)
			n.turn = nil
		}
	}
}
