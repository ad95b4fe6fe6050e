package duty

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/engine/tape/core"
)

// Frame names a frame of the log that counts. A claim has the number 0.
type Frame struct {
	Tenure core.Tenure `json:"tenure"`
	Number uint64      `json:"number"`
}

// includes reports whether a log with f has g in the same tenure.
func (f Frame) includes(g Frame) bool { return f.Tenure == g.Tenure && f.Number >= g.Number }

// Leader is what the log or a bulletin says of the leader.
type Leader struct {
	Newest    Frame
	Before    []Frame // the last frames of the tenures before, as the claims found them
	Lease     time.Duration
	Bulletins bool // this process can read them
}

// State is that of one process. It is not safe for concurrent use.
type State struct {
	// SessionsLast says that the sessions of the process wait for a leader without a limit, as those with a shard do.
	SessionsLast bool

	random func() uint64
	lot    uint64 // spreads the processes over a time

	leader   Leader
	moved    time.Time // when the tenure changed
	told     Frame     // the newest one of a bulletin
	toldAt   time.Time // when told changed
	heard    time.Time // when bulletins last showed that the leader works
	linked   time.Time // when the link to the leader was last not broken
	witness  Frame     // the newest one that the log must have
	doubts   bool      // the leader's claim does not include witness
	rank     int
	rankedBy core.Tenure

	mayClaim  bool
	visits    bool
	opened    time.Time // when the process began to read the log; zero: it does not read it
	answered  time.Time // when the log last answered, or the process set out to open it
	logGrows  bool      // it has read new frames for longer than a lease
	firstLook time.Time // when its first look at the shelf ended
	nextLook  time.Time
	nextVisit time.Time
}

// New returns the state of a process that starts. The lease holds until a leader is known.
func New(now time.Time, mayClaim bool, lease time.Duration, random func() uint64) *State {
	return &State{random: random, lot: random(), leader: Leader{Lease: lease}, heard: now, rank: unranked, mayClaim: mayClaim}
}

// share returns the same part of d at each call.
func (s *State) share(d time.Duration) time.Duration { return time.Duration(s.lot % uint64(d)) }

func (s *State) reads() bool { return !s.opened.IsZero() }

func (s *State) learn(now time.Time, k Leader) {
	if k.Newest.Tenure != s.leader.Newest.Tenure {
		s.moved = now
	}
	s.leader = k
}

// Hear takes a bulletin. It reports whether the process is to connect to that leader, and whether it is to remember
// that frame in the place of the last one. A process that reads the log takes both from there.
func (s *State) Hear(now time.Time, k Leader) (connect, remember bool) {
	known := s.leader.Newest.Tenure
	if k.Newest.Tenure != known && (s.reads() || k.Newest.Tenure.Number() <= known.Number()) || s.told.includes(k.Newest) {
		return false, false
	}
	// After a silence one frame shows no life: an heir may pass on the last frame of a dead leader.
	if k.Newest.Tenure != s.told.Tenure || now.Sub(s.toldAt) < k.Lease {
		s.heard = now
	}
	if s.told, s.toldAt = k.Newest, now; s.reads() || s.witness.includes(k.Newest) {
		return false, false
	}
	s.learn(now, k)
	s.doubts = s.witness.Tenure != 0 && !k.Newest.includes(s.witness) &&
		!slices.ContainsFunc(k.Before, func(last Frame) bool { return last.includes(s.witness) })
	if !s.doubts {
		s.witness = k.Newest
	}
	return true, !s.doubts
}

// Ranked takes the rank in a bulletin of the leader of a tenure, and reports whether that leader's heirs count. Ranks are
// too low while the processes leave a leader that is cut off from the log, and while they arrive at a new one.
func (s *State) Ranked(now time.Time, by core.Tenure, rank int) bool {
	if by != s.leader.Newest.Tenure || now.Sub(s.heard) >= s.leader.Lease {
		return false
	}
	if rank >= Standbys || s.rank < Standbys || s.rank == unranked || now.Sub(s.moved) >= returnTime {
		s.rank, s.rankedBy = rank, by
	}
	return true
}

// Read takes what the log says, after the process has looked for its remembered frame there. Silent is the time since
// it read the newest frame.
func (s *State) Read(now time.Time, k Leader, silent time.Duration, mayClaim bool) {
	if !s.reads() {
		s.opened = now
	}
	s.learn(now, k)
	s.witness, s.doubts, s.mayClaim = k.Newest, false, mayClaim
	s.logGrows = silent < k.Lease && now.Sub(s.opened)-silent > k.Lease && now.Sub(s.moved)-silent > k.Lease
}

// Answered notes that the log has answered.
func (s *State) Answered(now time.Time) { s.answered = now }

// Reader reports whether others can rely on this process to notice the next leader.
func (s *State) Reader(now time.Time) bool { return s.visits && now.Sub(s.answered) < s.leader.Lease }

// Claimed notes that the process is the leader. After its tenure it is a standby, until the next leader ranks it.
func (s *State) Claimed() { s.rank = 0 }

// Closed notes that the process has closed the log, or has failed to open it.
func (s *State) Closed(now time.Time) {
	s.opened, s.logGrows = time.Time{}, false
	if s.visits && s.rank >= reserves {
		s.visits, s.nextVisit = false, now.Add(leastAbsence)
	}
}

// Looked notes the end of a look at the shelf.
func (s *State) Looked(now time.Time, took time.Duration) {
	if s.firstLook.IsZero() {
		s.firstLook = now
	}
	pause := lookEvery
	if now.Sub(s.heard) > sessionTime && !s.SessionsLast {
		pause = lookRarely
	}
	s.nextLook = now.Add(Pause(pause, took, s.random()))
}
