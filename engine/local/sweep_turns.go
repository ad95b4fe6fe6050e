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
	// leastStarts is the number of held starts that a turn wakes while chores wait for the next turn.
	leastStarts = 4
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
	starts // that are held
)

func laneOf(due *ledger.DueEntry) lane {
	switch due.Kind {
	case ledger.RunWakes:
		if due.Held {
			return lane{starts, due.Type}
		}
		return lane{wakes, due.Type}
	case ledger.QuestionExpires, ledger.CancelIsDue, ledger.BatchIsDue:
		return lane{timeLimits, due.Type}
	}
	return lane{work: lapses}
}

// hasRoom reports whether the components can take up another run of the lane. mu is held.
func (l lane) hasRoom(f *flow.Flow) bool {
	switch l.work {
	case wakes:
		return f.HasRoomToWake(l.typ)
	case starts:
		return f.HasRoomToBegin(l.typ)
	}
	return true
}

// review frees the room of the runs that do not wait for their components. mu is held.
func (l lane) review(f *flow.Flow, now time.Time) {
	if l.work == starts {
		f.ReviewIntake(l.typ, now)
	} else {
		f.ReviewWindow(l.typ, now)
	}
}

// shareOf returns the lane's part of a turn. Starts cause chores, so their part does not grow with the chores.
func (l lane) shareOf(share int) int {
	if l.work == starts {
		return min(share, turnShare)
	}
	return share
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

// firstHeld is firstSkipped for the held starts.
func (a *agenda) firstHeld() (first int64) {
	for _, x := range a.lags {
		if x.work == starts {
			first = ledger.Sooner(first, x.first.Time())
		}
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
		if !x.hasRoom(f) {
			x.review(f, now)
		}
		if x.hasRoom(f) {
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
		if err := s.catchUp(x, x.shareOf(share)); err != nil {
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
	if l.work != wakes && l.work != starts {
		return true
	}
	if x := s.e.agenda.lagOf(lane{timeLimits, l.typ}); x != nil && x.first <= min(key, x.last) {
		return false
	}
	s.e.mu.Lock()
	defer s.e.mu.Unlock()
	return l.hasRoom(s.e.mu.flow)
}

func (s sweeper) choresWait() bool {
	s.e.mu.Lock()
	defer s.e.mu.Unlock()
	return s.e.mu.flow.HasChores()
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
			if left -= skippedPerShare; x.work == starts && s.choresWait() {
				left -= (turnShare/leastStarts - 1) * skippedPerShare
			}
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
		case a.lagOf(l) != nil || done[l] == l.shareOf(share) || !s.mayDo(l, due.Key):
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
