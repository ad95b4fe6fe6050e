package local

import (
	"slices"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
)

// While the engine itself lags, the clients that start runs take turns. See decision 200.

const (
	// longQueue is the number of goroutines that wait for the mutex above which starts take turns.
	longQueue = 64
	// In its turn, a start waits for the sweep at most sweepPauses times. So a sweep that stands still does not stop the starts.
	sweepPauses = 10
	sweepPause  = time.Millisecond
)

// startTurns lets the starts of each workflow continue one at a time, so that a burst delays no start of another workflow.
type startTurns struct {
	mu         sync.Mutex
	byWorkflow map[string]*startTurn
}

type startTurn struct {
	taken  chan struct{} // has an element during a turn
	starts int           // that have the turn, or wait for it
}

// await waits for a turn, and returns the function that ends the turn.
func (s *startTurns) await(workflow string) (end func()) {
	s.mu.Lock()
	t := s.byWorkflow[workflow]
	if t == nil {
		if t = (&startTurn{taken: make(chan struct{}, 1)}); s.byWorkflow == nil {
			s.byWorkflow = map[string]*startTurn{}
		}
		s.byWorkflow[workflow] = t
	}
	t.starts++
	s.mu.Unlock()
	t.taken <- struct{}{}
	return func() {
		<-t.taken
		s.mu.Lock()
		defer s.mu.Unlock()
		if t.starts--; t.starts == 0 {
			delete(s.byWorkflow, workflow)
		}
	}
}

// sharesConnection reports whether the session stands for another shard or a worker behind a server. Its starts take no turns,
// since messages for open runs queue behind them.
func (s *session) sharesConnection() bool {
	if s.arrival != nil {
		return true
	}
	_, isDistant := s.m.Handler.(engine.Distant)
	return isDistant
}

// lockFor is guarded.lockFor for the record of a session. While many goroutines wait for the mutex, the clients that start runs join
// them one at a time. Otherwise each record of an open run, and each step of the sweep, would wait behind all those clients.
func (s *session) lockFor(by engine.Attempt, ef *flow.Effects, o *engine.Outcome) {
	e, start := s.e, slices.IndexFunc(ef.Requests, (*engine.Request).IsRun)
	if !by.ID.IsZero() || start < 0 || s.sharesConnection() {
		e.mu.lockFor(ef, o)
		return
	}
	typ := ef.Requests[start].Actor.Type
	if e.mu.Waiting.Load() <= longQueue && s.lockBehindSweep(typ, ef, o) {
		return
	}
	defer e.startTurns.await(typ)()
	for range sweepPauses {
		if s.lockBehindSweep(typ, ef, o) {
			return
		}
		time.Sleep(sweepPause)
	}
	e.mu.lockFor(ef, o)
}

// lockBehindSweep begins the hold for the start of a workflow, and reports whether it has. It does not if the start outruns the sweep:
// holding such starts would take the processor from the sweep, so that ever more starts would be held.
func (s *session) lockBehindSweep(typ string, ef *flow.Effects, o *engine.Outcome) (isLocked bool) {
	s.e.mu.lockFor(ef, o)
	defer func() {
		if !isLocked {
			s.e.mu.endRead()
		}
	}()
	return s.alive() != nil || !s.e.mu.flow.OutrunsSweep(typ)
}
