package lines

import "time"

// reportingTime is the time that an application gets to report an attempt whose time-out is over.
const reportingTime = time.Second

// finishingTime returns the longest time for which an attempt that has ended holds back its cancel: a run that is about to be parked, or has timed out,
// first lets its action attempts finish. It returns 0 without such an action attempt.
func (r *run) finishingTime() (longest time.Duration) {
	if !r.attempt.LetsAttemptsFinish() || !r.l.isFull {
		return 0
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, a := range r.mu.actions {
		if a.Finishes() {
			longest = max(longest, a.TimeToFinish()+reportingTime)
		}
	}
	return longest
}

// sendCancel tells the application that the run no longer counts.
func (r *run) sendCancel() {
	r.l.send(&Message{Op: "cancel", Run: r.number, Body: Body{CancelOp: CancelOp{Suspended: r.workflow != nil && r.attempt.Resting()}}})
}
