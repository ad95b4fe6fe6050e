package flow

import (
	"math"
	"time"
)

// A new run waits in the intake for the commit of its start, which is no lag. So the intake also has room for the runs that the
// workers begin in the time of some commits. That room stays small if commits are fast, or if the workers lag.

const (
	// A start waits for up to commitsPerStart commits: for the commit that is under way, and for its own.
	commitsPerStart = 2
	// roomPerBegun lets the intake grow although held starts fill only a quarter to a half of it.
	roomPerBegun = 8
	// fastCommit is the time of a commit for which intakePerHost has room.
	fastCommit = 5 * time.Millisecond
	// mostRoomForCommits bounds the further room, for each worker.
	mostRoomForCommits = 4096
)

// fading is a count that forgets its past.
type fading struct {
	count float64
	at    time.Time
}

// roomForCommits adds to the number of runs that have left the intake lately, and returns the further room for that number.
func (f *Flow) roomForCommits(typ string, left int) int {
	if f.CommitTime == nil {
		return 0
	}
	span := commitsPerStart * (f.CommitTime() - fastCommit)
	if span <= 0 {
		return 0
	}
	begun, now := &f.intakeOf(typ).begun, f.Now()
	begun.count, begun.at = begun.count*math.Exp(-float64(now.Sub(begun.at).Abs())/float64(span))+float64(left), now
	return int(begun.count * roomPerBegun)
}

func (f *Flow) intakeSize(typ string) int {
	hosts := max(1, len(f.Placement.Hosts[typ]))
	return min(f.Pages.Limit, hosts*intakePerHost+min(f.roomForCommits(typ, 0), hosts*mostRoomForCommits))
}
