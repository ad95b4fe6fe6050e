package dispatch

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// This file lets the code of a Host run ahead of the engine's side of a replay (decision 161).

// Upcoming is replay.Upcoming with the recorded result.
type Upcoming struct {
	replay.Upcoming
	ID     engine.ID       // of the step; for a wait for any, of its winner
	Result *engine.Outcome // nil for a beginning
}

const (
	// aheadFrom is the number of recorded events from which it pays to send their ends ahead.
	aheadFrom = 24
	// largestAhead is the size of a result beside which a round trip does not count.
	largestAhead = 16 << 10
	// mostBytesAhead bounds the results of one list.
	mostBytesAhead = 1 << 20
)

// Upcoming lists up to most things that the code learns behind the end that it is about to get, if it follows its record.
func (r *Run) Upcoming(most int) (list []Upcoming) {
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	if r.replay.Left() < aheadFrom || r.attempt.e.tookWrongEnd || r.c.rehearsal != nil {
		return nil
	}
	size := 0
	for next := range r.replay.Upcoming {
		u, known := r.withResult(next)
		n := sizeOfResult(u.Result)
		if size += n; !known || len(list) == most || n > largestAhead || size > mostBytesAhead {
			break
		}
		list = append(list, u)
	}
	return list
}

func sizeOfResult(o *engine.Outcome) int {
	switch {
	case o == nil:
		return 0
	case o.Failure != nil:
		return len(o.Failure.Message) + len(o.Failure.Detail)
	}
	if large.Is(o.Value) { // the code waits for its fetch
		return largestAhead + 1
	}
	return len(o.Value)
}

// withResult returns false unless the history has the result. Worker.mu is held.
func (r *Run) withResult(next replay.Upcoming) (u Upcoming, known bool) {
	h := r.attempt.e.history
	u = Upcoming{Upcoming: next, ID: next.Step.FirstID(r.c.session.Origin(), r.attempt.req)}
	m := h.find(u.ID)
	if next.Step.Kind == replay.Any && m != nil && m.Result != nil {
		winner, _ := engine.ParseID(string(m.Result.Value)) // the history has no zero id
		m = h.find(winner)
	}
	if m == nil {
		return u, next.Begins
	}
	if u.ID = m.ID; !next.Begins && h.findingOf(&m.Made) == nil && !m.Doubt { // the code must not test a doubt before Attempt.watch has it
		u.Result = ofStep(m.ID, m.Result)
	}
	return u, next.Begins || u.Result != nil
}

// Replayed reports whether the wait has a recorded end.
func (h *Handover) Replayed() bool {
	h.run.c.mu.Lock()
	defer h.run.c.mu.Unlock()
	return h.wait.Recorded() != nil
}

// TookAhead is Idle for code that has then ended the wait h with u. It returns false if that was not the turn of h. Otherwise
// the host gets the end of h as usual, and compares it with u.
func (r *Run) TookAhead(h *Handover, u Upcoming) bool {
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	if !r.asking || r.outdated || r.check() != nil || !r.replay.IsNext(&h.wait, u.Upcoming) {
		return false
	}
	r.hostCode, r.asking = replay.Idle, false
	r.advance()
	return true
}

// TookWrongEnd ends an attempt whose code has continued with an end that it would not have received. The replay begins again,
// without Upcoming.
func (r *Run) TookWrongEnd() {
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	r.attempt.e.tookWrongEnd = true
	r.halt(replay.ErrAgain)
}
