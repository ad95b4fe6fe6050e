package replay

import (
	"slices"
	"time"
)

// Recorded is a step as the trail has it.
type Recorded struct {
	*Step
	// Began is the time at which the step has begun, within a second. It is zero before the first end, unless the trail has the start.
	Began time.Time
	// End is the step's last end, or nil, and Ended is the time of that end.
	End   *End
	Ended time.Time
}

// Steps returns the steps of the trail in the order of their beginnings, without those that a redo has taken out of that
// order. It is called before any replay.
func (r *Run) Steps() []Recorded {
	var start time.Time
	if r.clock != 0 {
		start = r.Now()
	}
	list, index := make([]Recorded, 0, len(r.steps)), make([]int, len(r.steps))
	var last *event
	var ends []*event // so far
	for _, e := range r.trail {
		before := last
		switch last = e; {
		case e.end == nil:
			x := Recorded{Step: e.step, Began: start}
			for _, end := range slices.Backward(ends) {
				if end.number < e.number { // else a release has added that step later
					x.Began = time.UnixMilli(end.time)
					break
				}
			}
			if t := max(e.time, e.step.beganAt); t != 0 && time.UnixMilli(t).After(x.Began) {
				x.Began = time.UnixMilli(t)
			}
			list = append(list, x)
			index[e.step.number] = len(list)
		case !e.done && index[e.step.number] > 0:
			ends = append(ends, e)
			x := &list[index[e.step.number]-1]
			if x.End, x.Ended = e.end, time.UnixMilli(max(e.time, e.step.endedAt)); e.movesTimeOf(before) {
				x.Ended = time.UnixMilli(before.time)
			}
		}
	}
	return list
}

// movesTimeOf reports whether an end only repeats the event before it, by which Run.RedoneAt gives the code the time of a redo.
func (e *event) movesTimeOf(before *event) bool {
	isSameWait := before.step == e.step && before.wait == e.wait
	return isSameWait && before.end != nil && before.end.How == Ended
}

// Loose returns the steps that keep their records after a redo, and to which the code has not come again.
func (r *Run) Loose() (list []*Step) {
	for _, s := range r.steps {
		if s.IsLoose() {
			list = append(list, s)
		}
	}
	return list
}
