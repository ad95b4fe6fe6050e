package replay

import "time"

// Code may start threads of its own, which do not take turns. Nothing then shows whether the code is idle, or only has no processor.

// Patience is the time after which the driver looks at an unordered replay that has not changed. Nothing else shows that a release has
// removed a recorded step.
const Patience = time.Second

// looksBeforePark bounds those looks if giving up would park the run. A count outlasts a pause of the whole process, which a time would not.
const looksBeforePark = 20

// Unordered reports whether code of the run has used threads that do not take turns, in any attempt. The driver then
// cannot know when the code is idle. So the code gets each recorded end when it has begun the steps that preceded that end.
func (r *Run) Unordered() bool { return r.flags&unordered != 0 }

// SetUnordered makes Unordered true.
func (r *Run) SetUnordered() { r.setFlag(unordered) }

// Expects reports whether an unordered run holds an end back for a step that the code has not begun.
func (r *Run) Expects() bool {
	waitsForThreads := r.Unordered() && !r.impatient
	if !waitsForThreads || r.inPlace > 0 || r.ahead() == nil {
		return false
	}
	if w := head(&r.replayed); w != nil {
		return w.stage == Held || w.recorded.place > r.cursor
	}
	return r.Count(Held, Ready) > 0
}

// StopWaiting lets an unordered run pass over the steps that its code has not begun, since a release may have removed them.
func (r *Run) StopWaiting() { r.impatient = true }

// Looks returns the number of looks without a change after which the driver gives up. Waiting is safe, and parking a correct run is not
// free, so that number is high if the code has yet to reach a record, or a result that the trail lacks.
func (r *Run) Looks(lacksResult bool) int {
	wouldPark := lacksResult || r.lacksRecord() || r.skippedRecord(len(r.trail)) != nil
	if wouldPark && !r.Hurries {
		return looksBeforePark
	}
	return 1
}
