package replay

import (
	"cmp"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// How says how a wait has ended. The numbers are stored.
type How uint8

// The ways in which a wait ends.
const (
	Ended          How = iota // with something that each attempt finds again, such as a value
	Refused                   // with a recorded error, which a retry or a resume may renew
	RefusedInDoubt            // likewise, and the step may have happened
	Failed                    // with an error of Pawl that only the trail has
	Abandoned                 // the code has stopped waiting
	Canceled                  // with the cancel of the run, which each attempt finds again
	Unrecorded                // with nothing that another attempt could use, as after a panic
)

// End is the end of a wait.
type End struct {
	How How
	// TimedOut is true for Abandoned if the deadline of a context has ended the wait, and not its cancel.
	TimedOut bool
	// Timer is true for the end of a sleep, which an answer that has come earlier must precede.
	Timer bool

	Refusal engine.ID       // of the refused action, call or question, or of a join with a failed delegate
	Also    []engine.ID     // the further such joins of the wait
	Failure *engine.Failure // for Failed
	// Result is the outcome of an action, a call or a read, or nil. It is not recorded.
	Result *engine.Outcome
	// Happened and then Order sort the new ends that are ready together.
	Happened time.Time
	Order    int
}

func (e *End) isRefusal() bool { return e.How == Refused || e.How == RefusedInDoubt }

func (e *End) refusals() []engine.ID { return append(slices.Clip(e.Also), e.Refusal) }

// Wait is the wait of a piece of code for an end. The driver owns the memory, and sets the exported fields before Open.
type Wait struct {
	// Owner is for the driver.
	Owner any
	// Foreign is true for code on a thread that does not take turns. Such code gets its end without being idle.
	Foreign bool
	// Abandons is true for code that calls Abandon instead of taking a turn for the end Abandoned.
	Abandons bool

	step     *Step // nil for a wait that is not recorded
	nth      int
	recorded *event
	end      End
	stage    Stage
	inPlace  bool
}

// Stage says how far a wait has come.
type Stage uint8

// The stages of a wait.
const (
	_       Stage = iota
	Held          // its step must not continue before the frontier, since the code may have abandoned it by then
	Looking       // the driver looks whether the step has ended, so no new end is handed over
	Polling       // the engine looks for an offer that is there, so no new timer is handed over
	Working       // the step has not ended
	Ready         // it has its end, and waits for its turn
	Over
	stages
)

// Stage returns the stage of the wait.
func (w *Wait) Stage() Stage { return w.stage }

// InPlace reports whether the wait is open, and is for a step that a release has added before the frontier.
func (w *Wait) InPlace() bool { return w.inPlace }

// Recorded returns the end that the wait has had in an earlier attempt, or nil.
func (w *Wait) Recorded() *End {
	if w.recorded == nil {
		return nil
	}
	return w.recorded.end
}

// Open begins a wait for a step, in the stage Held or Looking. Without a step the wait is Working, and is not recorded: the
// driver must then call End at a point that is the same in each attempt.
func (r *Run) Open(w *Wait, s *Step) {
	if s == nil {
		r.Move(w, Working)
		return
	}
	w.step, w.nth, w.recorded = s, s.waits, s.recordedEnd(s.waits)
	if s.waits++; s.Kind == Call {
		r.Await(s)
	}
	r.Move(w, Looking)
	if r.Mutant == EndsInAnyOrder && w.recorded != nil {
		w.recorded.done, w.recorded = true, nil
	}
	switch {
	case w.recorded != nil:
		r.replayed = insert(r.replayed, w, func(x, y *Wait) int { return cmp.Compare(x.recorded.place, y.recorded.place) })
		if w.Abandons && w.recorded.end.How == Abandoned && r.Mutant != OpenStepsRunAtOnce {
			r.Move(w, Held)
		}
	case r.repeatsLater(s):
		r.Move(w, Held)
		r.repeating = insert(r.repeating, w, func(x, y *Wait) int { return cmp.Compare(x.step.formerEnd.place, y.step.formerEnd.place) })
	case r.endsInPlace(s) && !r.mayPark(s) && r.Mutant != AddedStepsEndLate:
		w.inPlace = true
		r.inPlace++
	case r.waitsForFrontier(s) && r.Mutant != OpenStepsRunAtOnce:
		r.Move(w, Held)
		r.held = append(r.held, w)
	}
}

// endsInPlace reports whether the replay must wait for the end of an added step.
func (r *Run) endsInPlace(s *Step) bool { return s.isAdded && (s.hasPlaceholder || r.catchingUp()) }

// waitsForFrontier reports whether a step without a recorded end must not continue yet.
func (r *Run) waitsForFrontier(s *Step) bool { return (s.begin != nil || s.isEarly) && !r.atFrontier }

// Move sets the stage of a wait that is not over. The driver moves a wait among Looking, Polling and Working.
func (r *Run) Move(w *Wait, to Stage) {
	if w.stage != Over {
		r.count[w.stage]--
		r.count[to]++
		w.stage = to
	}
}

// Count returns the number of waits in some stages.
func (r *Run) Count(of ...Stage) (n int) {
	for _, s := range of {
		n += r.count[s]
	}
	return n
}

// End gives a wait its end, which Next hands over in its turn.
func (r *Run) End(w *Wait, end End) {
	if w.stage >= Ready {
		return
	}
	r.Move(w, Ready)
	switch w.end = end; {
	case w.step == nil:
		r.prompt = append(r.prompt, w)
	case w.recorded != nil:
	case w.Foreign:
		r.foreign = append(r.foreign, w)
	default:
		r.fresh = insert(r.fresh, w, func(x, y *Wait) int {
			return cmp.Or(x.end.Happened.Compare(y.end.Happened), cmp.Compare(x.end.Order, y.end.Order))
		})
	}
}

// Taken ends a wait whose code has continued by itself, as it may when the run has no other wait.
func (r *Run) Taken(w *Wait, now time.Time) {
	if w.stage != Over {
		r.handOver(w, now)
	}
}

// Abandon ends a wait that its code has given up. The end may have been handed over, if the two have crossed.
func (r *Run) Abandon(w *Wait) error {
	if r.close(w); w.step != nil {
		w.step.hasValue, w.step.result = false, nil
	}
	switch e := w.recorded; {
	case w.step == nil:
	case e == nil:
		w.end = End{How: Abandoned}
		r.writeEnd(w)
	case e.end.How != Abandoned && r.acceptsChanged(w.step) == 0:
		return &Conflict{Step: w.step, Reason: GivenUp}
	default:
		e.done = true
	}
	return nil
}

func (r *Run) close(w *Wait) {
	if r.Move(w, Over); w.inPlace {
		w.inPlace = false
		r.inPlace--
	}
	if w.step != nil {
		w.step.Close()
	}
}

// insert adds a wait to a sorted queue, behind those that are equal.
func insert(queue []*Wait, w *Wait, compare func(x, y *Wait) int) []*Wait {
	i, _ := slices.BinarySearchFunc(queue, w, func(x, w *Wait) int { return cmp.Or(compare(x, w), -1) })
	return slices.Insert(queue, i, w)
}

// head returns the first wait of a queue that is not over, or nil.
func head(queue *[]*Wait) *Wait {
	for i, w := range *queue {
		if w.stage != Over {
			*queue = (*queue)[i:]
			return w
		}
	}
	*queue = (*queue)[:0]
	return nil
}

// AwaitsAbandon reports whether the replay can only continue when the code abandons a wait, as it has in an earlier attempt.
func (r *Run) AwaitsAbandon() bool {
	next, w := r.ahead(), head(&r.replayed)
	isAbandonedNext := w != nil && w.stage == Held && w.recorded == next
	return r.inPlace == 0 && head(&r.prompt) == nil && isAbandonedNext
}
