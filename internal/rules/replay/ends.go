package replay

import "time"

// Code says what the code of a run does, apart from the code of its actions.
type Code uint8

// The states of the code.
const (
	Busy       Code = iota // it may run, or the driver does not know
	Idle                   // it can only continue with an end
	IdleForNow             // it has a timer of its language, and may continue by itself
)

// ends has the open waits. Its queues may also have waits that are over.
type ends struct {
	prompt    []*Wait // ready, and not recorded
	replayed  []*Wait // with a recorded end, in its order
	held      []*Wait
	repeating []*Wait // of repeated steps, which are held until the replay comes to their former ends
	fresh     []*Wait // ready with a new end, in the order in which those happened
	foreign   []*Wait // likewise, of foreign threads
	count     [stages]int
	inPlace   int // counts the waits for added steps, which the replay waits for

	atFrontier bool
	impatient  bool // an unordered run has waited long enough for the steps that its code has not begun
	lastWasNew bool // the last end was not a recorded one

	refusedEarly *Step // the last step whose refusal the code has received before the frontier, or nil
}

// Next returns the next wait that may continue, or nil. If its stage is Over, its code gets the end, and is busy from then
// on. Otherwise it is no longer held. The driver calls Next after each change until it returns nil. An error is a Conflict.
func (r *Run) Next(code Code, now func() time.Time) (*Wait, error) {
	if w := head(&r.prompt); w != nil && w.mayGoOn(code) {
		r.close(w)
		return w, nil
	}
	if r.inPlace == 0 {
		if w := r.nextRepeated(); w != nil {
			return r.beginRepeated(w, code), nil
		}
		if w := r.nextRecorded(code); w != nil {
			awaitsEarlierSteps := w.recorded.place > r.cursor && !r.asksNoMore(code)
			if w.stage != Ready || !w.mayGoOn(code) || awaitsEarlierSteps {
				return nil, nil
			}
			r.handOver(w, time.Time{})
			return w, nil
		}
		if err := r.tryFrontier(code); err != nil || !r.atFrontier {
			return nil, err
		}
		if w := head(&r.held); w != nil {
			r.held = r.held[1:]
			r.Move(w, Looking)
			return w, nil
		}
	}
	w := head(&r.foreign)
	if w == nil {
		w = head(&r.fresh)
		if w == nil || code == Busy || r.mayFindEarlierEnd(w) {
			return nil, nil
		}
	}
	r.handOver(w, now())
	return w, nil
}

// mayFindEarlierEnd reports whether the driver still looks for an end that may have come before that of w.
func (r *Run) mayFindEarlierEnd(w *Wait) bool {
	return r.count[Looking] > 0 || w.end.Timer && r.count[Polling] > 0
}

func (w *Wait) mayGoOn(code Code) bool { return w.Foreign || code != Busy }

// nextRecorded returns the open wait whose recorded end is first, or nil. A wait that the code does not abandon
// again loses its recorded end.
func (r *Run) nextRecorded(code Code) *Wait {
	for {
		r.ahead()
		w := head(&r.replayed)
		if w == nil || w.stage != Held || !r.asksNoMore(code) {
			return w
		}
		r.renew(w.recorded)
		w.recorded, r.replayed, r.held = nil, r.replayed[1:], append(r.held, w)
	}
}

// asksNoMore reports whether the code will begin no step before its next end, so that the replay may pass over events.
func (r *Run) asksNoMore(code Code) bool {
	if r.Unordered() {
		return r.impatient
	}
	return code == Idle
}

func (r *Run) handOver(w *Wait, now time.Time) {
	inPlace, isWait := w.inPlace, kinds[w.step.Kind].wait
	r.close(w)
	w.step.hasValue, w.step.result = w.end.How == Ended, w.end.Result
	if isEarly := inPlace || w.step.refusedInPlace; isEarly && !isWait && w.end.isRefusal() {
		r.refusedEarly = w.step
	}
	e := w.recorded
	if r.lastWasNew = e == nil; e != nil {
		e.done, r.cursor, r.clock = true, max(r.cursor, e.place), e.time
		return
	}
	if w.end.How == Unrecorded {
		return
	}
	if !inPlace || isWait { // an added action must not change the times in the inputs of the recorded steps behind it
		r.clock = max(r.clock, now.UnixMilli())
	}
	r.noteWorldTime(annotationEnded, w.step, now)
	r.writeEnd(w)
}

// isPassed reports whether the replay has reached the event, or passes over it.
func (e *event) isPassed() bool { return e.done || e.step.marks&(spent|waived) != 0 }

// nextPlace returns the place of the first event that is not passed, or the length of the trail.
func (r *Run) nextPlace() int {
	place := r.cursor
	for place < len(r.trail) && r.trail[place].isPassed() {
		place++
	}
	return place
}

// nextEvent returns that event, or nil.
func (r *Run) nextEvent() *event {
	if place := r.nextPlace(); place < len(r.trail) {
		return r.trail[place]
	}
	return nil
}

// ahead is nextEvent, and moves the cursor there.
func (r *Run) ahead() *event {
	if r.cursor = r.nextPlace(); r.cursor < len(r.trail) {
		return r.trail[r.cursor]
	}
	return nil
}

// dueUpTo returns the place behind the last recorded end or effect that lies ahead of a place. Without one it returns at most that place.
func (r *Run) dueUpTo(from int) int {
	end := r.lastDue
	for ; end > from; end-- {
		e := r.trail[end-1]
		if isOpen := !e.done && e.step.marks&waived == 0; isOpen && (e.end != nil || e.step.stands()) {
			break
		}
	}
	return end
}

func (r *Run) skipPassedEvents() {
	r.cursor = r.nextPlace()
	r.lastDue = r.dueUpTo(r.cursor)
}

// isCatchingUp reports whether the replay still has a recorded end or effect before it. An accepted step must also end in its
// place if only a due wait follows, or the frontier would come before that wait.
func (r *Run) isCatchingUp() bool {
	next := r.nextPlace()
	return r.dueUpTo(next) > next || r.Accepts() && r.lacksRecord()
}

// catchingUp is isCatchingUp, and moves the cursors.
func (r *Run) catchingUp() bool {
	r.skipPassedEvents()
	return r.lastDue > r.cursor || r.Accepts() && r.LacksRecord()
}

// NeedsIdle reports whether Next may depend on the code being idle.
func (r *Run) NeedsIdle() bool { return !r.atFrontier || r.Count(Held, Ready) > 0 }
