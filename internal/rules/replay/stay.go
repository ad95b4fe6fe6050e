package replay

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/rules/fate"
)

// Pause is something for which an attempt waits, and for which it could wait outside of memory.
type Pause struct {
	Until  time.Time // the end of a sleep, or the next attempt of an action; zero for none
	Answer bool      // an answer may end it at any time
	Permit bool      // it is an action's wait for a permit
	Stays  bool      // it keeps the attempt in memory
}

// Idleness describes an attempt that does nothing but wait, and that another attempt could continue.
type Idleness struct {
	Pauses []Pause
	Now    time.Time
	// Crowded is true if many attempts of the process wait in memory.
	Crowded bool
	// Paused is true if an operator has paused or is purging the actor of a run, which then stays for no wait.
	Paused bool
	// Moves is true if the attempt is to continue in another release, so that it leaves for the shortest wait.
	Moves bool
	// Repeatable is true if the type has declared that its methods may run again at any time.
	Repeatable bool
	// SuspendAfter is the longest wait for which a workflow's run stays in memory; 0 for a method.
	SuspendAfter time.Duration
	// For is the time for which a run has been idle.
	For time.Duration
}

// Whereabouts says where an attempt waits.
type Whereabouts uint8

// The whereabouts.
const (
	Stay    Whereabouts = iota
	Rest                // its code ends, and it keeps its actor and its place under a limit
	Suspend             // its code ends, and the run goes to disk
)

// Grace returns the time for which a run is idle before it may leave memory.
func Grace(suspendAfter time.Duration) time.Duration { return min(suspendAfter, time.Second) }

// Where decides where an attempt waits. With Stay it returns the time after which to ask again, or 0 for never.
//
// A method rests only in a crowded process, and then only if it is repeatable or waits for longer than Pawl itself would
// choose. A run stays for a short wait, since a replay costs more than the memory.
func (s *Idleness) Where() (Whereabouts, time.Duration) {
	isRun, short := s.SuspendAfter > 0, s.SuspendAfter
	switch {
	case len(s.Pauses) == 0, !isRun && !s.Crowded:
		return Stay, 0
	case s.Moves:
		return s.whereToMove(), 0
	case !isRun:
		short = fate.LongestWait
	case s.Paused:
		short = 0
	case s.Crowded:
		short = Grace(short)
	}
	mayEndSoon := false
	for _, p := range s.Pauses {
		endsSoon := !p.Until.IsZero() && p.Until.Sub(s.Now) <= short
		staysForPermit := p.Permit && (len(s.Pauses) > 1 || !s.Repeatable)
		staysForTime := endsSoon && (isRun || !s.Repeatable)
		if p.Stays || staysForPermit || staysForTime {
			return Stay, 0
		}
		mayEndSoon = mayEndSoon || p.Answer || p.Permit
	}
	switch {
	case isRun && mayEndSoon && s.For < short:
		return Stay, short - s.For
	case isRun && !s.Pauses[0].Permit:
		return Suspend, 0
	}
	return Rest, 0
}

func (s *Idleness) whereToMove() Whereabouts {
	switch {
	case slices.ContainsFunc(s.Pauses, func(p Pause) bool { return p.Stays }):
		return Stay
	case s.SuspendAfter > 0:
		return Suspend
	}
	return Rest
}
