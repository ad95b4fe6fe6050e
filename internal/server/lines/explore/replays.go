package explore

import (
	"sync"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/lines"
)

// replays has the replays after each step (dispatch.Config.OnTestReplay), which a timeline leaves out.
type replays struct {
	due  sync.Map      // has the ids, as texts, of the invocations whose next attempt is such a replay
	last *lines.Target // or nil
}

// onReplay returns the dispatch.Config.OnTestReplay of the next life. Only the first life replays, which saves most of the time. A schedule
// is still the same run as its predecessor up to its last fault.
func (w *world) onReplay() func(engine.ID) {
	if w.deaths > 0 {
		return nil
	}
	return func(run engine.ID) { w.story.replays.due.Store(run.String(), true) }
}

// restsForReplay reports whether the engine has ended an attempt only in order to replay it.
func (s *story) restsForReplay(run int64) bool {
	if s.attempts[run] == nil {
		return false
	}
	_, due := s.replays.due.Load(s.runs[run].Inv)
	return due
}

// beginReplay notes a run message, and reports whether it begins a replay after a step.
func (s *story) beginReplay(m *lines.Message) bool {
	_, due := s.replays.due.LoadAndDelete(m.Inv)
	if due {
		s.attempts[m.Run].isReplay, s.replays.last = true, &m.Target
	}
	return due
}
