package local

import (
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/flow"
)

// longQueue is the number of goroutines that wait for the mutex above which starts take turns.
const longQueue = 64

// lockFor is guarded.lockFor for the record of a session. While many goroutines wait for the mutex, the clients that start runs join
// them one at a time. Otherwise each record of an open run, and each step of the sweep, would wait behind all those clients.
func (s *session) lockFor(by engine.Attempt, ef *flow.Effects, o *engine.Outcome) {
	if e := s.e; e.mu.Waiting.Load() > longQueue && by.ID.IsZero() && slices.ContainsFunc(ef.Requests, (*engine.Request).IsRun) {
		e.starting.Lock()
		defer e.starting.Unlock()
	}
	s.e.mu.lockFor(ef, o)
}
