package local

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine/local/internal/flow"
	"github.com/pawl-go/pawl/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// The sweep works in turns, so that nothing waits for all of many entries that are due together. A *pass* reads the due entries
// in the order of their times, and does them. A lane that has used up its share of a turn, or has no room for its runs,
// *lags*: the pass skips its entries, and each turn does a share of them. See decision 170.

const (
	// turnShare is the number of entries of one lane that a turn does.
	turnShare = 64
	// skippedPerShare entries of other lanes are read in about the time in which one entry is done.
	skippedPerShare = 64
)

// lane names the entries of ledger.Due that keep their order.
type lane struct {
	work laneWork
	typ  string // is empty for lapses, and for the entries of earlier releases
}

type laneWork uint8

const (
	lapses     laneWork = iota // of answers, offers and ended runs
	timeLimits                 // of questions and invocations
	wakes
)

func laneOf(due *ledger.DueEntry) lane {
	switch due.Kind {
	case ledger.RunWakes:
		return lane{wakes, due.Type}
	case ledger.QuestionExpires, ledger.CancelIsDue, ledger.BatchIsDue:
		return lane{timeLimits, due.Type}
	}
	return lane{work: lapses}
}

// lag is the range of keys in which a lane has entries that a pass has skipped.
type lag struct {
	lane
	first, last ledger.DueKey
}

// agenda is the progress of the sweep in ledger.Due. Only the sweep uses it, or the clock while no sweep runs.
type agenda struct {
	passAt    ledger.DueKey // is empty between passes
	passUntil time.Time
	lags      []*lag

	hasSwept bool
	ownFrom  uint64 // the chores with lower numbers may be those of another process
}

func (a *agenda) lagOf(l lane) *lag {
	if i := slices.IndexFunc(a.lags, func(x *lag) bool { return x.lane == l }); i >= 0 {
		return a.lags[i]
	}
	return nil
}

// skip leaves an entry to the turns of its lane.
func (a *agenda) skip(due *ledger.DueEntry) {
	if x := a.lagOf(laneOf(due)); x != nil {
		x.first, x.last = min(x.first, due.Key), max(x.last, due.Key)
	} else {
		a.lags = append(a.lags, &lag{laneOf(due), due.Key, due.Key})
	}
}

// firstSkipped returns the time of the earliest skipped entry, or 0.
func (a *agenda) firstSkipped() (first int64) {
	for _, x := range a.lags {
		first = ledger.Sooner(first, x.first.Time())
	}
	return first
}

// untilNextTurn returns the time until a pass or a lane that lags can go on. mu is held.
func (a *agenda) untilNextTurn(f *flow.Flow, now time.Time) time.Duration {
	wait := never
	if a.passAt != "" {
		wait = 0
	}
	for _, x := range a.lags {
		if x.work == wakes && !f.HasRoomToWake(x.typ) {
			f.ReviewWindow(x.typ, now)
		}
		if x.work != wakes || f.HasRoomToWake(x.typ) {
			wait = 0
		} else if len(f.Placement.Hosts[x.typ]) > 0 {
			wait = min(wait, flow.StartingFor/10)
		}
	}
	return wait
}

// takeTurn does a share of the due entries of each lane.
func (s sweeper) takeTurn(share int) error {
	a := &s.e.agenda
	for _, x := range a.lags {
		if err := s.catchUp(x, share); err != nil {
			return err
		}
	}
	a.lags = slices.DeleteFunc(a.lags, func(x *lag) bool { return x.first > x.last })
	if a.passAt == "" {
		return nil
	}
	return s.continuePass(share)
}

// mayDo reports whether an entry of a lane may be done now. A run does not wake before an earlier time limit of it is recorded.
func (s sweeper) mayDo(l lane, key ledger.DueKey) bool {
	if l.work != wakes {
		return true
	}
	if x := s.e.agenda.lagOf(lane{timeLimits, l.typ}); x != nil && x.first <= min(key, x.last) {
		return false
	}
	s.e.mu.Lock()
	defer s.e.mu.Unlock()
	return s.e.mu.flow.HasRoomToWake(l.typ)
}

// catchUp does a share of the skipped entries of a lane.
func (s sweeper) catchUp(x *lag, share int) error {
	if !s.mayDo(x.lane, x.first) {
		return nil
	}
	left := share * skippedPerShare
	for due, err := range s.e.ledger.DueFrom(x.first) {
		if err != nil {
			return err
		}
		switch x.first = due.Key; {
		case x.first > x.last || left <= 0:
			return nil
		case laneOf(due) != x.lane:
			left--
		case !s.mayDo(x.lane, due.Key):
			return nil
		default:
			if err := s.doDue(due); err != nil {
				return err
			}
			left -= skippedPerShare
		}
	}
	x.last = ""
	return nil
}

// continuePass does or skips the next entries of the pass.
func (s sweeper) continuePass(share int) error {
	a, done, skipped, next := &s.e.agenda, map[lane]int{}, 0, int64(0)
	for due, err := range s.e.ledger.DueFrom(a.passAt) {
		if err != nil {
			return err
		}
		if a.passAt = due.Key; due.Key.Time() > record.Nanos(a.passUntil) {
			next = due.Key.Time()
			break
		}
		switch l := laneOf(due); {
		case skipped == share*skippedPerShare:
			return nil
		case a.lagOf(l) != nil || done[l] == share || !s.mayDo(l, due.Key):
			a.skip(due)
			skipped++
		default:
			if err := s.doDue(due); err != nil {
				return err
			}
			done[l]++
		}
	}
	s.e.mu.Lock()
	defer s.e.mu.Unlock()
	a.passAt = ""
	s.e.mu.flow.Ledger.Due.SetSkipped(a.firstSkipped())
	s.e.mu.flow.Ledger.Due.EndPass(next)
	return nil
}
