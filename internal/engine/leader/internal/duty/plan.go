package duty

import "time"

const (
	// returnTime is the time in which most processes have found a new leader.
	returnTime = 500 * time.Millisecond
	// takeOverLeases is the time, in leases, that an heir which reads the log gets for a take-over.
	takeOverLeases = 4

	// A new leader waits a second for the sessions, so a process looks for it twice in that time. After sessionTime
	// the sessions have ended.
	lookEvery, lookRarely, sessionTime = 500 * time.Millisecond, 2 * time.Second, 15 * time.Second
	// lookAfter is the time in which the first visitor can say that it reads the log. The first looks are spread over lookSpread.
	lookAfter, lookSpread = 400 * time.Millisecond, 250 * time.Millisecond
	// The time between two visits that do not help grows from leastAbsence to mostAbsence.
	leastAbsence, mostAbsence = time.Second, 30 * time.Second
)

// Links is the state of the connections on which a process gets bulletins.
type Links struct {
	Broken bool // the one to the leader has failed, or no address is known
	Heirs  int  // number of the heirs, without this process
	Failed int  // heirs that were asked, and whose connection has failed
	Reader bool // an heir answers, and says that it is a [State.Reader]
}

// Plan is what a process is to do now.
type Plan struct {
	Ask  int  // get the bulletins of so many heirs, beside those of the leader
	Look bool // read the leader's address from the shelf
	Read bool // follow the log, and claim it if it is silent
	Turn bool // many processes may want to read now, so wait for a turn first
}

// Plan applies the rules.
func (s *State) Plan(now time.Time, l Links) Plan {
	if !s.visits {
		s.answered = now
	}
	if !l.Broken {
		s.linked = now
	}
	if s.rank < Standbys || s.leader.Newest.Tenure != 0 && !s.leader.Bulletins {
		s.visits = true // so that a standby which is dismissed leaves only a working leader
		return Plan{Read: true}
	}
	overdue := now.Sub(s.heard) - s.leader.Lease
	informed := s.told.Tenure != 0 && s.told.Tenure == s.leader.Newest.Tenure && overdue < 0
	patience := s.step() + lookAfter
	if l.Broken { // the leader may have resigned, and then a process that starts claims at once
		overdue, patience = max(overdue, min(now.Sub(s.heard), now.Sub(s.linked))), s.step()+lookAfter/2
	}
	switch {
	case informed && !l.Broken && !s.doubts && (!s.reads() || s.rankedBy == s.told.Tenure):
		s.visits, s.nextVisit = false, time.Time{}
	case !s.visits:
		s.visits = !s.reads() && !now.Before(s.nextVisit) && s.due(now, overdue, l)
	case s.logGrows, s.reads() && !s.mayClaim && s.rank >= reserves:
		s.visits, s.nextVisit = false, now.Add(min(max(overdue, leastAbsence), mostAbsence))
	}
	p := Plan{Read: s.visits, Turn: s.visits && s.rank >= reserves}
	if !s.reads() && (!informed || l.Broken) {
		p.Ask = min(Standbys+l.Failed+int(max(overdue, 0)/s.step()), l.Heirs)
		p.Look = !l.Reader && (l.Failed == l.Heirs || overdue > patience)
	}
	if soonest := now.Add(s.share(lookSpread)); !p.Look && soonest.After(s.nextLook) {
		s.nextLook = soonest
	}
	p.Look = p.Look && !now.Before(s.nextLook)
	return p
}

// step is the time between the visits of two ranks, in which the first can tell the second that it reads the log: 300 ms
// with the default lease.
func (s *State) step() time.Duration { return s.leader.Lease / 7 * 3 }

// Pause returns the time until the next use of a server that all processes may be trying: half to all of the usual time.
// It grows with the time that the last use took, so that a server under load has about a seventh of them at once.
func Pause(usual, took time.Duration, random uint64) time.Duration {
	half := min(usual+8*took, sessionTime) / 2
	return half + time.Duration(random%uint64(half))
}

// due reports whether it is time for a visit. Overdue is the time since the process should have heard of a new frame.
func (s *State) due(now time.Time, overdue time.Duration, l Links) bool {
	if s.leader.Newest.Tenure == 0 { // the process starts, and the shelf may name a leader that answers
		return !s.firstLook.IsZero() && (l.Broken || now.Sub(s.firstLook) > returnTime)
	}
	delay := time.Duration(s.rank-Standbys+1) * s.step()
	if s.rank == unranked {
		delay = Heirs*s.step() + s.share(Heirs*s.step())
	}
	if s.doubts {
		return now.Sub(s.moved) >= delay
	}
	if l.Reader || !s.mayClaim && s.rank >= reserves {
		delay += takeOverLeases * s.leader.Lease
	}
	return overdue >= delay
}
