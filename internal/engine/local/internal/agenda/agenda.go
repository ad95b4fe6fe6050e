// Package agenda decides in which order the sweep does the entries of ledger.Due.
//
// The sweep works in turns, so that nothing waits for all of many entries that are due together. A *pass* reads the due entries
// in the order of their times, and does them. A lane that has used up its share of a turn, or has no room for its runs,
// *lags*: the pass skips its entries, and each turn does a share of them. See decision 170.
package agenda

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

const (
	// TurnShare is the number of entries of one lane that a turn does.
	TurnShare = 64
	// skippedPerShare entries of other lanes are read in about the time in which one entry is done.
	skippedPerShare = 64
	// lapsesTogether is the time by which the lapse of a run may be late while runs lapse all the time. A pass costs more than a lapse.
	lapsesTogether = 20 * time.Millisecond
)

// Lane names the entries of ledger.Due that keep their order.
type Lane struct {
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

// LaneOf returns the lane of an entry.
func LaneOf(due *ledger.DueEntry) Lane {
	switch due.Kind {
	case ledger.RunWakes:
		if due.Held {
			return Lane{starts, due.Type}
		}
		return Lane{wakes, due.Type}
	case ledger.QuestionExpires, ledger.CancelIsDue, ledger.BatchIsDue:
		return Lane{timeLimits, due.Type}
	}
	return Lane{work: lapses}
}

// hasRoom reports whether the workers can take up another run of the lane. The mutex is held.
func (l Lane) hasRoom(f *flow.Flow) bool {
	switch l.work {
	case wakes:
		return f.HasRoomToWake(l.typ)
	case starts:
		return f.HasRoomToBegin(l.typ)
	}
	return true
}

// review frees the room of the runs that do not wait for their workers. The mutex is held.
func (l Lane) review(f *flow.Flow, now time.Time) {
	if l.work == starts {
		f.ReviewIntake(l.typ, now)
	} else {
		f.ReviewWindow(l.typ, now)
	}
}

// lag is the range of keys in which a lane has entries that a pass has skipped.
type lag struct {
	Lane
	first, last ledger.DueKey
}

// Sweep is the engine as the agenda sees it.
type Sweep interface {
	Hold(func(*flow.Flow)) // calls the function with the engine's mutex
	Ledger() ledger.Reader
	Do(*ledger.DueEntry) error
	// Postpone has a later pass come to an entry again, whose work needs unreadable data.
	Postpone(due *ledger.DueEntry, why error)
	// Read returns a copy of the stored run of an entry, or nil.
	Read(*ledger.DueEntry) (*flow.Pending, error)
}

// Agenda is the progress of the sweep in ledger.Due. Only the sweep uses it, or the clock while no sweep runs.
type Agenda struct {
	sweep     Sweep         // of the present turn
	passAt    ledger.DueKey // is empty between passes
	passUntil time.Time
	lags      []*lag
	restUntil int64 // only runs lapse before this time, in Unix nanoseconds; 0 if that is not known
}

// NextPass returns the time of the next pass in Unix nanoseconds, or 0 for none. The mutex is held.
func (a *Agenda) NextPass(due *ledger.Due) int64 {
	if a.restUntil == 0 {
		return due.NextPass()
	}
	return ledger.Sooner(a.restUntil, due.EarliestAdded())
}

// BeginPass begins a pass over the entries that are due, and reports false if one is under way. The mutex is held.
func (a *Agenda) BeginPass(due *ledger.Due, now time.Time) bool {
	if a.passAt != "" {
		return false
	}
	a.passAt, a.passUntil, a.restUntil = due.BeginPass(), now, 0
	return true
}

// NoteSkipped tells the flow the times of the earliest skipped entry and of the oldest held starts. The mutex is held.
func (a *Agenda) NoteSkipped(f *flow.Flow) {
	var first int64
	clear(f.Intake.OldestHeld)
	for _, x := range a.lags {
		if first = ledger.Sooner(first, x.first.Time()); x.work == starts {
			f.Intake.OldestHeld[x.typ] = x.first.Time()
		}
	}
	f.Ledger.Due.SetSkipped(first)
}

func (a *Agenda) lagOf(l Lane) *lag {
	if i := slices.IndexFunc(a.lags, func(x *lag) bool { return x.Lane == l }); i >= 0 {
		return a.lags[i]
	}
	return nil
}

// skip leaves an entry to the turns of its lane.
func (a *Agenda) skip(due *ledger.DueEntry) {
	if x := a.lagOf(LaneOf(due)); x != nil {
		x.first, x.last = min(x.first, due.Key), max(x.last, due.Key)
	} else {
		a.lags = append(a.lags, &lag{LaneOf(due), due.Key, due.Key})
	}
}

// UntilNextTurn returns the time until a pass or a lane that lags can continue. The mutex is held.
func (a *Agenda) UntilNextTurn(f *flow.Flow, now time.Time) time.Duration {
	wait := time.Duration(math.MaxInt64)
	if a.passAt != "" {
		wait = 0
	}
	for _, x := range a.lags {
		if !x.hasRoom(f) {
			x.review(f, now)
		}
		if x.hasRoom(f) || x.work == starts && !f.HeldOrderOf(x.typ).IsListed {
			wait = 0
		} else if len(f.Placement.Hosts[x.typ]) > 0 {
			wait = min(wait, flow.StartingFor/10)
		}
	}
	return wait
}

// TakeTurn does a share of the due entries of each lane.
func (a *Agenda) TakeTurn(s Sweep, share int) error {
	a.sweep = s
	for _, x := range a.lags {
		if err := a.catchUp(x, share); err != nil {
			return err
		}
	}
	a.lags = slices.DeleteFunc(a.lags, func(x *lag) bool { return x.first > x.last })
	if a.passAt == "" {
		return nil
	}
	return a.continuePass(share)
}

// do does an entry. If its data are unreadable, the entry stays, and the lane continues behind it.
func (a *Agenda) do(due *ledger.DueEntry) (isPostponed bool, _ error) {
	err := a.sweep.Do(due)
	if ledger.IsUnreadable(err) {
		a.sweep.Postpone(due, err)
		return true, nil
	}
	return false, err
}

// mayDo reports whether an entry of a lane may be done now. A run does not wake before an earlier time limit of it is recorded.
func (a *Agenda) mayDo(l Lane, key ledger.DueKey) bool {
	if l.work != wakes && l.work != starts {
		return true
	}
	if x := a.lagOf(Lane{timeLimits, l.typ}); x != nil && x.first <= min(key, x.last) {
		return false
	}
	var hasRoom bool
	a.sweep.Hold(func(f *flow.Flow) { hasRoom = l.hasRoom(f) })
	return hasRoom
}

// catchUp does a share of the skipped entries of a lane.
func (a *Agenda) catchUp(x *lag, share int) error {
	if x.work == starts { // starts cause chores, so their share does not grow with the chores
		return a.beginStarts(x, min(share, TurnShare))
	}
	if !a.mayDo(x.Lane, x.first) {
		return nil
	}
	left := share * skippedPerShare
	for due, err := range a.sweep.Ledger().DueFrom(x.first) {
		if err != nil {
			return err
		}
		switch x.first = due.Key; {
		case x.first > x.last || left <= 0:
			return nil
		case LaneOf(due) != x.Lane:
			left--
		case !a.mayDo(x.Lane, due.Key):
			return nil
		default:
			if _, err := a.do(due); err != nil {
				return err
			}
			left -= skippedPerShare
		}
	}
	x.last = ""
	return nil
}

// continuePass does or skips the next entries of the pass.
func (a *Agenda) continuePass(share int) error {
	done, skipped, ahead := map[Lane]int{}, 0, 0
	var next, rest int64 // the times of the first entry that is not due, and of the last one that may wait
	for due, err := range a.sweep.Ledger().DueFrom(a.passAt) {
		if err != nil {
			return err
		}
		if at := due.Key.Time(); at > record.Nanos(a.passUntil) {
			next, rest = cmp.Or(next, at), min(at, record.Nanos(a.passUntil.Add(lapsesTogether)))
			if ahead++; due.Kind != ledger.RunLapses || done[Lane{work: lapses}] == 0 || rest < at || ahead == TurnShare {
				break
			}
			continue
		}
		a.passAt = due.Key
		switch l := LaneOf(due); {
		case skipped == share*skippedPerShare:
			return nil
		case l.work == starts || a.lagOf(l) != nil || done[l] == share || !a.mayDo(l, due.Key):
			a.skip(due)
			skipped++
		default:
			if _, err := a.do(due); err != nil {
				return err
			}
			done[l]++
		}
	}
	a.sweep.Hold(func(f *flow.Flow) {
		a.passAt, a.restUntil = "", max(next, rest)
		a.NoteSkipped(f)
		f.Ledger.Due.EndPass(next)
	})
	return nil
}
