package program

import (
	"context"
	"fmt"
)

// checkDeaths checks that no death counts against an invocation whose running attempt has recorded the success of an action.
func (w *world) checkDeaths() error {
	w.mu.Lock()
	var progressed []*run
	for r := range w.running {
		if r.hasRecordedSuccess && r.stamp.Attempt > 1 {
			progressed = append(progressed, r)
		}
	}
	w.mu.Unlock()
	for _, r := range progressed {
		if in, err := w.life.checker.Operator().Invocation(context.Background(), r.attempt.ID()); err == nil && in.Lost > 0 && r.counts() {
			return fmt.Errorf("%s has made progress, and %d deaths count against it", r.text(), in.Lost)
		}
	}
	return nil
}
