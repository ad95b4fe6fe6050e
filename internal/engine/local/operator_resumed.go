package local

import (
	"context"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
)

// A script deploys a correction, and then resumes the parked runs. The release may have resumed them first (retryDiffering), and
// they may have ended by then. The script's resume succeeds all the same. So does its act on a run or a callee that the act on the other
// has covered (parkedcalls.go).

// recentActs has the invocations on which the engine has acted in this way lately, and no operator since. It is not recorded.
type recentActs struct {
	ids  map[engine.ID]bool
	last time.Time
}

const (
	// resumedCountsFor is the time after which recentActs forgets its runs.
	resumedCountsFor = time.Hour
	// replayTakes bounds the wait of a resume with a decision for the verdict of a replay.
	replayTakes = 5 * time.Second
)

func (r *recentActs) add(id engine.ID, now time.Time) {
	if r.expire(now); r.ids == nil {
		r.ids = map[engine.ID]bool{}
	}
	r.ids[id], r.last = true, now
}

// take reports whether the run is one of them, and removes it.
func (r *recentActs) take(id engine.ID, now time.Time) bool {
	r.expire(now)
	has := r.ids[id]
	delete(r.ids, id)
	return has
}

func (r *recentActs) expire(now time.Time) {
	if now.Sub(r.last) > resumedCountsFor {
		r.ids = nil
	}
}

// awaitVerdict waits while a run that a release has resumed may be parked again, so that an operator's decision is not lost.
func (e *Engine) awaitVerdict(ctx context.Context, id engine.ID) {
	const lookEvery = 10 * time.Millisecond
	for i := 0; i < int(replayTakes/lookEvery) && e.replaysAfterRelease(id); i++ {
		select {
		case <-time.After(lookEvery):
		case <-ctx.Done():
			return
		}
	}
}

func (e *Engine) replaysAfterRelease(id engine.ID) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	p := e.mu.flow.Requests[id]
	return e.mu.resumed.ids[id] && p != nil && p.Status == flow.InFlow && !p.WaitsInMemory(e.set.Now())
}
