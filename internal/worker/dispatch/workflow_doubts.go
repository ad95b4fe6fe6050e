package dispatch

import (
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
	"github.com/pawl-go/pawl/internal/rules/rewind"
)

// This file has the parts of doubts.go and doubtsatend.go that belong to runs.

// watchDoubt is called when the code of a run gets the outcome of a question. Worker.mu is held.
func (q *Question) watchDoubt(o *engine.Outcome) {
	if q.IsDelegate() && leavesDoubt(o.Failure) && !q.isMarked {
		q.attempt.watch(&doubt{what: fmt.Sprintf("the child %q", q.Name()), failure: o.Failure, acceptance: q.attempt.acceptanceOf(q.step.Unique)})
	}
}

// beforeWait is BeforeEffect for a sleep or a question of a run, which may be nil. The end of a wait makes an error final too.
func (r *Run) beforeWait(cleansUp bool) error {
	if r == nil || cleansUp {
		return nil
	}
	return r.attempt.stopForDoubt(false)
}

// replaysForTest begins the replay of a run, which may be nil, again, and returns true, if its code may be about to test a doubt.
// In another process a branch can overtake the error of another, whereas a replay gives the code one end at a time. Worker.mu is held.
func (r *Run) replaysForTest(d *doubt) bool {
	if r == nil || r.host == nil || !d.isFresh {
		return false
	}
	r.halt(replay.ErrAgain)
	return true
}

// eachActionWithoutValue visits the actions whose values the code has not got, apart from reads. Worker.mu is held.
func (r *Run) eachActionWithoutValue(visit func(first engine.ID, isUnwanted bool)) {
	for s := range r.replay.WithoutResult {
		if declared := s.Entry().Declared; s.Kind <= replay.ActionWithInput && declared != rewind.Read {
			visit(s.FirstID(0, r.attempt.req), declared != rewind.Keep)
		}
	}
}
