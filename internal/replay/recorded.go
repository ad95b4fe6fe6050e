package replay

import "time"

// Recorded is a step as the trail has it.
type Recorded struct {
	*Step
	// Began is the run's clock at the beginning of the step, or the time of the redo before the step if that is later.
	// It is zero before the first end, unless the trail has the start.
	Began time.Time
	// End is the step's last end, or nil, and Ended is the run's clock then.
	End   *End
	Ended time.Time
}

// Steps returns the steps of the trail in the order of their beginnings, without those that a redo has taken out of that
// order. It is called before any replay.
func (r *Run) Steps() []Recorded {
	var clock time.Time
	if r.clock != 0 {
		clock = r.Now()
	}
	list, index := make([]Recorded, 0, len(r.steps)), make([]int, len(r.steps))
	var last *event
	for _, e := range r.trail {
		before := last
		switch last = e; {
		case e.end == nil:
			list = append(list, Recorded{Step: e.step, Began: clock})
			if redo := time.UnixMilli(e.time); e.time != 0 && redo.After(clock) {
				list[len(list)-1].Began = redo
			}
			index[e.step.number] = len(list)
		case !e.done && index[e.step.number] > 0:
			clock = time.UnixMilli(e.time)
			x := &list[index[e.step.number]-1]
			if x.End, x.Ended = e.end, clock; before.step == e.step && before.wait == e.wait && before.end != nil && before.end.How == Ended {
				x.Ended = time.UnixMilli(before.time) // see Run.RedoneAt
			}
		}
	}
	return list
}

// Loose returns the steps that keep their records after a redo, and to which the code has not come again.
func (r *Run) Loose() (list []*Step) {
	for _, s := range r.steps {
		if s.marks&(loose|dropped|replaced) == loose {
			list = append(list, s)
		}
	}
	return list
}
