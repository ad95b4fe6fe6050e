package dispatch

import (
	"context"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// any waits for the first part, withdraws the joins that are still open, and waits for their answers. Those
// come when the delegates have ended. The winner is chosen last: a delegate that has succeeded before its withdrawal wins, since nothing else
// would use its effect, and the answer of a join that has waited for its losers has the time of its winner.
func (w *Awaiting) any(ctx context.Context) (int, error) {
	parts := w.join.Parts
	first, _, err := w.firstOf(ctx, parts)
	if err != nil {
		return 0, err
	}
	attempt, losers := w.run.attempt, w.openDelegates()
	for _, q := range losers {
		if err == nil && !q.cancelHolds() {
			err = attempt.note(engine.Progress{Withdraw: q.join, AwaitsLosers: true})
		}
	}
	for i := 0; i < len(losers) && err == nil; i++ {
		err = w.endOf(ctx, losers[i:i+1])
	}
	if err != nil {
		return 0, err
	}
	attempt.c.mu.Lock()
	if best, rank := readiest(parts); rank < withdrawn {
		first = best
	}
	attempt.c.mu.Unlock()
	w.end = replay.End{Happened: w.end.Happened, Order: w.end.Order, Timer: w.end.Timer} // only the winner can be a refusal
	return first, w.endOf(ctx, parts[first:first+1])
}

// openDelegates returns one part for each join that has no answer.
func (w *Awaiting) openDelegates() (parts []*Question) {
	w.run.c.mu.Lock()
	defer w.run.c.mu.Unlock()
	seen := map[engine.ID]bool{}
	for _, q := range w.join.Parts {
		if o, _ := q.outcome(); o == nil && !q.join.IsZero() && !seen[q.join] {
			parts, seen[q.join] = append(parts, q), true
		}
	}
	return parts
}
