package local

import (
	"testing"
	"time"
)

func TestIntakeHasRoomForSlowCommits(t *testing.T) {
	for name, c := range map[string]struct {
		commit, sinceLastRun time.Duration
		holds                bool
	}{
		"slow commit":       {commit: 250 * time.Millisecond},
		"fast commit":       {commit: time.Millisecond, holds: true},
		"lagging component": {commit: 250 * time.Millisecond, sinceLastRun: time.Minute, holds: true},
	} {
		t.Run(name, func(t *testing.T) {
			w := newTimed(t)
			w.e.mu.Lock()
			w.e.mu.flow.CommitTime = func() time.Duration { return c.commit }
			w.e.mu.Unlock()
			s, p := w.join("worker", "B")
			w.startRuns("earlier", burst)
			w.finishRuns(s, p, burst)
			w.now.Add(int64(c.sinceLastRun))
			w.startRuns("", burst)
			if n := w.awake(); c.holds && n > mostUnbegun || !c.holds && n != burst {
				t.Errorf("%d runs are in memory", n)
			}
		})
	}
}
