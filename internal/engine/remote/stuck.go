package remote

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Heartbeats keep a session alive while its frames wait, so no time-out notices a connection that carries nothing else.

// stuckAfter is the least time without an acknowledged frame after which a connection is reported.
const stuckAfter = 10 * time.Second

// Examined is a Host that shows the findings of its server to operators.
type Examined interface {
	// ExamineWith sets a function whose findings engine.Stats includes.
	ExamineWith(func() []engine.Finding)
}

// examineConnections reports the workers whose frames do not arrive.
func (s *Server) examineConnections() (found []engine.Finding) {
	s.mu.Lock()
	agents := slices.Collect(maps.Values(s.mu.agents))
	s.mu.Unlock()
	slices.SortFunc(agents, func(x, y *agent) int { return cmp.Compare(x.name, y.name) })
	for _, a := range agents {
		frames, stalled, after := a.stream.backlog()
		if stalled < max(stuckAfter, s.cfg.Heartbeat) { // an idle worker acknowledges with its heartbeats
			continue
		}
		cause := "the worker does not read them: read its log, and restart it"
		if !a.stream.committed(after) {
			cause = "the first one waits for a commit: check the disks of the engine, and restart its server if other workers work"
		}
		found = append(found, engine.Found("connection", engine.Warning, "the connection of %s has been stuck for %v with %d messages; %s",
			a.name, stalled.Round(time.Second), frames, cause))
	}
	return found
}

// backlog returns the number of unacknowledged frames, the time for which the oldest has been the oldest, and its record.
func (s *stream) backlog() (frames int, stalled time.Duration, after engine.Position) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.queue) == 0 || s.closed {
		return 0, 0, 0
	}
	return len(s.queue), time.Since(s.moved), s.queue[0].after
}
