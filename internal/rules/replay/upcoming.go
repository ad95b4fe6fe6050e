package replay

import (
	"cmp"
	"slices"
)

// Code in another process would wait a round trip for each end. So the driver sends it the upcoming ends at once, and checks
// afterwards that Next would have handed over each end that the code has taken.

// Upcoming is something that unchanged code learns next: the end of a step, or the id of a sleep or a question that begins.
type Upcoming struct {
	Step   *Step
	Begins bool
	// Older counts the actions or calls with the same name that have begun earlier, and are open then.
	Older int
	// Now is the recorded clock from then on, in Unix milliseconds.
	Now int64

	event *event
}

// mostOpen bounds the open steps of a run that gets upcoming ends, since its code searches them for each end.
const mostOpen = 256

// Left returns the number of recorded events that the replay has before it, or a higher one.
func (r *Run) Left() int { return len(r.trail) - r.cursor }

// Upcoming yields what the code learns next if it follows the trail, and changes nothing. It is called when the code is
// about to get an end. It stops at an end that has no result, and before the last end, so that Replaying is true throughout.
func (r *Run) Upcoming(yield func(Upcoming) bool) {
	if !r.Replaying() || !r.followsTrail() {
		return
	}
	if head(&r.prompt) != nil || len(r.replayed)+len(r.held) > mostOpen {
		return
	}
	var unsure []Upcoming // until a later end is found
	open, now := r.openSteps(), r.clock
	for _, e := range r.trail[r.cursor:] {
		switch s := e.step; {
		case e.done:
		case s.marks != 0, len(open)+len(unsure) > mostOpen, e.end != nil && e.end.How > RefusedInDoubt:
			return
		case e.end != nil:
			for _, u := range unsure {
				if !yield(u) {
					return
				}
			}
			u := Upcoming{Step: s, Now: e.time, event: e}
			open, u.Older = without(open, s)
			now, unsure = e.time, append(unsure[:0], u)
		case s.Kind == Sleep || s.Kind == Question:
			unsure = append(unsure, Upcoming{Step: s, Begins: true, Now: now})
		case s.Kind <= ReadOnlyCall:
			open = append(open, s)
		}
	}
}

// followsTrail reports whether the recorded order alone decides which end comes next.
func (r *Run) followsTrail() bool { return r.inPlace == 0 && !r.Unordered() }

// openSteps returns the recorded actions and calls for which the code waits, in the order in which they began.
func (r *Run) openSteps() (open []*Step) {
	for _, w := range slices.Concat(r.replayed, r.held) {
		if w.stage != Over && w.step.Kind <= ReadOnlyCall {
			open = append(open, w.step)
		}
	}
	slices.SortFunc(open, func(x, y *Step) int { return cmp.Compare(x.begin.place, y.begin.place) })
	return open
}

// without removes a step from a list, if it is there, and counts the steps with its name that were before it.
func without(open []*Step, s *Step) (_ []*Step, older int) {
	for i, x := range open {
		if x == s {
			return slices.Delete(open, i, i+1), older
		}
		if x.name == s.name {
			older++
		}
	}
	return open, 0
}

// IsNext reports whether Next returns w before any other wait if the code is idle, and whether w then has the end of u. For
// the beginning of a step the driver must compare the ids.
func (r *Run) IsNext(w *Wait, u Upcoming) bool {
	if prompt := head(&r.prompt); prompt != nil || u.Begins {
		return prompt == w && u.Begins
	}
	return r.followsTrail() && head(&r.replayed) == w && w.recorded == u.event
}
