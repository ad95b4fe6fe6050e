package permits

import (
	"cmp"
	"container/heap"
	"time"
)

// share holds the tickets with one value of the limit's label.
type share struct {
	value            string
	running, waiting int
	lanes            *[priorities]lane // nil until a ticket waits

	pace   pace      // of Limit.RateEach
	slowed bool      // its pace lets no ticket begin
	alarm  time.Time // when its pace is looked at again; zero unless it is in Line.alarms
}

// shareOf finds or makes the share of a ticket.
func (l *Line) shareOf(t *Ticket) *share {
	s := l.shares[t.Share]
	if s == nil {
		s = &share{value: t.Share}
		l.shares[t.Share] = s
	}
	return s
}

// review sets whether the pace of a share holds it back, and an alarm for the next change of that.
// The period is that of the code, since an override changes the period only with the common rate.
func (l *Line) review(s *share, now time.Time) {
	s.pace.set(l.limit.RateEach, cmp.Or(l.code.Per, time.Second))
	wait := s.pace.wait(now)
	if s.slowed = wait > 0; s.alarm.IsZero() && !s.pace.rested(now) {
		if s.alarm = now.Add(wait); wait == 0 {
			s.alarm = s.pace.end()
		}
		heap.Push(&l.alarms, s)
	}
	l.tidy(s)
}

// tidy restores L1 and L2 for a share.
func (l *Line) tidy(s *share) {
	if l.enlist(s); s.running+s.waiting == 0 && s.alarm.IsZero() {
		delete(l.shares, s.value)
	}
}

// ring reviews the shares whose alarms are due, and all after a change of the rate or the clock.
func (l *Line) ring(now time.Time) {
	if len(l.alarms) > 0 && (l.rang.IsZero() || now.Before(l.rang)) {
		for _, s := range l.alarms {
			s.alarm = now
		}
	}
	for l.rang = now; len(l.alarms) > 0 && !l.alarms[0].alarm.After(now); {
		s := heap.Pop(&l.alarms).(*share)
		s.alarm = time.Time{}
		l.review(s, now)
	}
}

// alarms is a heap of shares, the next alarm first.
type alarms []*share

func (h *alarms) Len() int           { return len(*h) }
func (h *alarms) Less(i, j int) bool { return (*h)[i].alarm.Before((*h)[j].alarm) }
func (h *alarms) Swap(i, j int)      { (*h)[i], (*h)[j] = (*h)[j], (*h)[i] }
func (h *alarms) Push(x any)         { *h = append(*h, x.(*share)) }

func (h *alarms) Pop() any {
	n := len(*h) - 1
	s := (*h)[n]
	(*h)[n], *h = nil, (*h)[:n]
	return s
}
