package local

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/flow"
)

// While the engine itself lags, the clients that start runs take turns. See decision 200.

const (
	// longQueue is the number of goroutines that wait for the mutex above which starts take turns.
	longQueue = 64
	// In its turn, a start waits for the sweep at most sweepPauses times. So a sweep that stands still does not stop the starts.
	sweepPauses = 10
	sweepPause  = time.Millisecond
)

// lockFor is guarded.lockFor for the record of a session. While many goroutines wait for the mutex, the clients that start runs join
// them one at a time. Otherwise each record of an open run, and each step of the sweep, would wait behind all those clients.
func (s *session) lockFor(by engine.Attempt, ef *flow.Effects, o *engine.Outcome) {
	e, start := s.e, slices.IndexFunc(ef.Requests, (*engine.Request).IsRun)
	if !by.ID.IsZero() || start < 0 {
		e.mu.lockFor(ef, o)
		return
	}
	typ := ef.Requests[start].Actor.Type
	if e.mu.Waiting.Load() <= longQueue && s.lockBehindSweep(typ, ef, o) {
		return
	}
	e.startTurn <- struct{}{}
	defer func() { <-e.startTurn }()
	for range sweepPauses {
		if s.lockBehindSweep(typ, ef, o) {
			return
		}
		time.Sleep(sweepPause)
	}
	e.mu.lockFor(ef, o)
}

// lockBehindSweep begins the hold for the start of a workflow, and reports whether it has. It does not if the start outruns the sweep:
// holding such starts would take the processor from the sweep, so that ever more starts would be held. A start from another shard
// never waits, since messages for open runs queue behind it.
func (s *session) lockBehindSweep(typ string, ef *flow.Effects, o *engine.Outcome) bool {
	s.e.mu.lockFor(ef, o)
	if s.arrival != nil || s.alive() != nil || !s.e.mu.flow.OutrunsSweep(s.m, typ) {
		return true
	}
	s.e.mu.Unlock()
	return false
}
