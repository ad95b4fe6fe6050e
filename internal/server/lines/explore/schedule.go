package explore

import "slices"

// fault is a kind of event that a schedule causes at a point.
type fault int

const (
	death   fault = iota // of the process
	loss                 // of the answer to an attempt of an action
	refusal              // a loss, after which the next attempt is refused
	cancel               // of an invocation that the scenario has started
	drop                 // of each actor after each method; it has the point 0
)

// schedule lists the faults of a run in their order. Users pass it back, so each is a plain number: the
// point plus stride times the fault, or the negated point for a cancel.
type schedule []int

// stride is above every point, since a step has at most two.
const stride = 5 * maxSteps

func (f fault) at(point int) int {
	if f == cancel {
		return -point
	}
	return int(f)*stride + point
}

func (s schedule) has(f fault, point int) bool { return slices.Contains(s, f.at(point)) }

func (s schedule) dropsActors() bool { return s.has(drop, 0) }

// tally returns the number of faults of some kinds, and the point of the last of them.
func (s schedule) tally(kinds ...fault) (n, last int) {
	for _, number := range s {
		f, point := fault(number/stride), number%stride
		if number < 0 {
			f, point = cancel, -number
		}
		if slices.Contains(kinds, f) {
			n, last = n+1, point
		}
	}
	return n, last
}

// successors returns the schedules with one fault more, after those of this run. Another fault may
// follow a cancel at the same point. A run that drops its actors has at most one further fault.
func (w *world) successors(o Options) (next []schedule) {
	with := func(f fault, point int) { next = append(next, append(slices.Clone(w.schedule), f.at(point))) }
	deaths, lastDeath := w.schedule.tally(death)
	losses, lastLoss := w.schedule.tally(loss, refusal)
	cancels, lastCancel := w.schedule.tally(cancel)
	if w.schedule.dropsActors() && len(w.schedule) > 1 {
		return nil
	}
	if w.schedule.dropsActors() { // a death drops the actors anyway
		deaths = o.Failures
	} else if len(w.schedule) == 0 && o.Failures > 0 && w.story.instances.reused {
		with(drop, 0)
	}
	first := max(lastDeath+1, lastLoss+1, lastCancel)
	for _, p := range w.cancelPoints {
		if cancels < o.Cancels && p >= first && p > lastCancel {
			with(cancel, p)
		}
	}
	for _, p := range w.answers.points {
		if losses < o.LostAnswers && p >= first {
			with(loss, p)
			if slices.Contains(w.answers.refusable, p) {
				with(refusal, p)
			}
		}
	}
	for p := first; p <= w.points && deaths < o.Failures; p++ {
		with(death, p)
	}
	return next
}
