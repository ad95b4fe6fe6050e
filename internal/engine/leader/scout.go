package leader

import (
	"cmp"
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/engine/leader/internal/duty"
	"github.com/pawl-go/pawl/internal/engine/tape"
)

// scout has what a process knows of the leader, from the log or from bulletins, and carries out the plans of package
// duty (steer.go). It is safe for concurrent use.
type scout struct {
	e     *Engine
	wake  chan struct{} // asks for a new plan
	owned sync.WaitGroup

	leaderWorks atomic.Bool // see notePulse, as for lastSilence
	lastSilence atomic.Pointer[time.Time]

	mu      sync.Mutex
	duty    *duty.State
	plan    duty.Plan
	changed chan struct{}      // closed and replaced when the leader or the plan to read changes
	dismiss context.CancelFunc // ends the use of the log; nil before the first

	pulse  duty.Frame // the newest frame as of the last plan
	pulsed time.Time  // when that has changed

	newest   duty.Frame
	leader   home
	seen     tape.Seen // the log must have this frame
	seenHome home      // of its leader
	kept     *tape.Log // nil while this process is not the leader

	door    *home // nil: this process does not listen
	since   int64 // see duty.Applicant
	heirs   []home
	shelved home             // found on the shelf, and not heard from yet
	looks   bool             // at the shelf now
	links   map[string]*link // by token
}

func newScout(e *Engine) *scout {
	s := &scout{
		e: e, wake: make(chan struct{}, 1), changed: make(chan struct{}), links: map[string]*link{}, pulsed: time.Now(),
		duty: duty.New(time.Now(), e.cfg.Role != No, home{}.lease(), e.opts.Random),
	}
	s.duty.SessionsLast = e.cfg.siblings != nil
	return s
}

// silentLeases is the time without a new frame, in leases, after which a log counts as away. A take-over lasts less than half of it.
const silentLeases = 4

// notePulse sets leaderWorks. mu is held.
func (s *scout) notePulse() {
	newest := s.newest
	if s.kept != nil {
		newest = newestOf(s.kept.Leader())
	}
	if newest != s.pulse {
		s.pulse, s.pulsed = newest, time.Now()
	}
	works := time.Since(s.pulsed) < silentLeases*s.leader.lease()
	if s.leaderWorks.Store(works); !works {
		s.lastSilence.Store(new(time.Now()))
	}
}

// recoveryTime is the time after an outage of the log in which the other processes may not be back at the servers.
const recoveryTime = 10 * time.Second

// isRecovering reports whether the log was away within recoveryTime.
func (s *scout) isRecovering() bool {
	last := s.lastSilence.Load()
	return last != nil && time.Since(*last) < recoveryTime
}

// update calls f with mu held, and then asks for a new plan.
func (s *scout) update(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
	s.replan()
}

func (s *scout) replan() {
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

// announce wakes the goroutines that wait for a change. mu is held.
func (s *scout) announce() {
	close(s.changed)
	s.changed = make(chan struct{})
}

// learn notes the newest frame and its leader. mu is held.
func (s *scout) learn(newest duty.Frame, h home) {
	if newest.Tenure != s.newest.Tenure {
		s.announce()
		s.replan()
	}
	s.newest, s.leader, s.shelved = newest, h, home{}
}

func newestOf(k tape.Leader) duty.Frame { return duty.Frame{Tenure: k.Tenure, Number: k.Frames} }

// read takes what the log says of its leader, whose home is h.
func (s *scout) read(k tape.Leader, h home, mayClaim bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.duty.Read(time.Now(), h.leaderAt(newestOf(k)), k.Silent, mayClaim)
	s.learn(newestOf(k), h)
	s.seen, s.seenHome = cmp.Or(k.Seen, s.seen), h
}

// answered notes that the log has answered, unless there is an error.
func (s *scout) answered(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err == nil {
		s.duty.Answered(time.Now())
	}
}

// claimed notes that this process keeps a log.
func (s *scout) claimed(log *tape.Log) {
	s.update(func() {
		s.duty.Claimed()
		s.kept = log
	})
}

// closed notes that this process has closed the log, or has failed to open it.
func (s *scout) closed() {
	s.update(func() {
		s.duty.Closed(time.Now())
		s.kept = nil
	})
}

// hear takes a bulletin. mu is held.
func (s *scout) hear(b bulletin) {
	now := time.Now()
	connect, remember := s.duty.Hear(now, b.Home.leaderAt(b.Newest))
	if connect {
		s.learn(b.Newest, *b.Home)
		s.e.moved(b.Newest.Tenure, *b.Home)
	}
	if remember {
		s.seen, s.seenHome = cmp.Or(b.Seen, s.seen), *b.Home
	}
	if b.Rank != nil && s.duty.Ranked(now, b.Newest.Tenure, *b.Rank) {
		s.heirs = b.Heirs
	}
}

// bulletin returns what this process knows, whether it is the leader, and a channel that the next change closes.
func (s *scout) bulletin() (b bulletin, keeps bool, changed <-chan struct{}) {
	s.mu.Lock()
	defer s.mu.Unlock()
	b = bulletin{Newest: s.newest, Home: new(s.leader), Reads: s.duty.Reader(time.Now())}
	if s.seenHome.Token == s.leader.Token {
		b.Seen = s.seen
	}
	if s.kept != nil {
		k := s.kept.Leader()
		if keeps = k.Tenure == s.newest.Tenure; keeps {
			b.Newest, b.Seen = newestOf(k), k.Seen
		}
	}
	return b, keeps, s.changed
}

// remembered returns the frame that the log must have, and the number of losses that were recorded before it.
func (s *scout) remembered() (seen tape.Seen, losses int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.seen, len(s.seenHome.Losses)
}

// present returns the plan, the leader's home, and a channel that is closed when either changes.
func (s *scout) present() (duty.Plan, home, <-chan struct{}) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.plan, s.leader, s.changed
}

// awaitDuty waits until this process is to read the log. It returns a context that ends with that duty, or nil once
// the process closes.
func (s *scout) awaitDuty() (ctx context.Context) {
	for s.e.life.Err() == nil {
		s.mu.Lock()
		changed := s.changed
		if s.plan.Read {
			ctx, s.dismiss = context.WithCancel(s.e.life)
		}
		s.mu.Unlock()
		if ctx != nil {
			return ctx
		}
		select {
		case <-changed:
		case <-s.e.life.Done():
		}
	}
	return nil
}
