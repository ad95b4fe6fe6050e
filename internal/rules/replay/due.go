package replay

import "math"

// This file says which records a replay must reach: they are due. A step is due from its beginning. The wait for a question, a
// sleep, a delegate or a call is due as well, since code can begin such a step and then not wait for it.
//
// A retry, a resume, a redo and going back withdraw an event. Unchanged code may then take another way, so the records behind that event
// are no longer due. Those that a fitting replay reaches become due again, by an annotation. Hence the trail needs no mark for a step
// that the code has rightly left behind.

// sighting is an entry of the trail which shows that code has come to a step or to its wait. The zero value stands for none.
type sighting struct {
	entry  int    // entries are numbered from 1
	behind *event // the code had passed at most the events up to this event
}

// withdrawals has the fields of an event that say which sightings count.
type withdrawals struct {
	withdrawnAt int // the entry that has withdrawn the event, or 0
	doubtfulTo  int // the highest withdrawnAt of this event and of the events before it
	keptBefore  int // counts the events of the trail before it; unlike its place, also if a redo has dropped the event
}

// sightings has the fields of a Step for that purpose.
type sightings struct {
	seen, seenWaiting sighting
	awaited           bool // the code of this attempt has begun to wait for the step
}

// landmark is a step, or the wait for a step.
type landmark struct {
	step   *Step
	isWait bool
}

func (m landmark) isReached() bool {
	if m.isWait {
		return m.step.awaited
	}
	return m.step.begin == nil || m.step.begin.done
}

// IsReached reports whether the code has come to the step.
func (s *Step) IsReached() bool { return landmark{step: s}.isReached() }

func (m landmark) sighting() sighting {
	if m.isWait {
		return m.step.seenWaiting
	}
	return m.step.seen
}

// isSighted reports whether no withdrawal has followed the newest sighting of a landmark.
func (r *Run) isSighted(m landmark) bool {
	x := m.sighting()
	return x.behind != nil && x.entry > x.behind.doubtfulTo && x.behind.keptBefore < r.withdrawnFrom
}

// isDue reports whether the code must reach a landmark. Foreign threads may begin a wait at any time after its step.
func (r *Run) isDue(m landmark) bool {
	s := m.step
	hasNotHappened := s.marks&spent != 0 || s.isUnbegun || s.PassedOver()
	isExempt := hasNotHappened || m.isWait && r.Unordered()
	return !isExempt && r.isSighted(m)
}

// listLandmarks is called before the replay. A wait for several has no landmark, since the waits for its parts stand for it.
// The clean-ups of an error are left to goback.go.
func (r *Run) listLandmarks() {
	for _, s := range r.unwoundSteps() {
		s.sightings = sightings{}
	}
	r.landmarks = make([]landmark, 0, len(r.steps))
	for _, e := range r.trail {
		if s := e.step; e.end == nil && s.isLandmark() {
			if r.landmarks = append(r.landmarks, landmark{step: s}); s.seenWaiting.entry > 0 {
				r.landmarks = append(r.landmarks, landmark{s, true})
			}
		}
	}
}

func (s *Step) isLandmark() bool { return s.IsNamed() || s.Kind == Read && !isHidden(s.Kind, s.Name) }

// Await is called when the code begins to wait for a step, alone or with others.
func (r *Run) Await(s *Step) {
	if !s.awaited {
		if s.awaited = true; r.atFrontier || s.IsNew() {
			r.recordSighting(landmark{s, true})
		}
	}
}

// recordSighting makes a landmark due that the code has reached. A replay that may still differ must not call it for a recorded step.
func (r *Run) recordSighting(m landmark) {
	switch {
	case !m.step.isLandmark():
	case !m.isReached() || r.isSighted(m):
	case m.isWait:
		r.annotate(annotationAwaited, "", m.step.number)
	default:
		r.annotate(annotationReached, "", m.step.number)
	}
}

// recordSightings is called at the frontier.
func (r *Run) recordSightings() {
	for _, e := range r.trail {
		if e.end == nil {
			r.recordSighting(landmark{e.step, false})
			r.recordSighting(landmark{e.step, true})
		}
	}
}

// withdrawnWith returns the event from which the code may take another way if an end no longer counts, or nil. A step before the frontier
// runs again as soon as it begins, and a step that Pawl has refused may be corrected. Code that abandons a wait learns nothing from it.
func withdrawnWith(end *event) *event {
	switch {
	case end == nil || end.end.How == Abandoned:
		return nil
	case end.step.refusedInPlace || end.end.How == Failed:
		return end.step.begin
	}
	return end
}

// withdraw notes that the present entry withdraws an event, which may be nil.
func (l *loader) withdraw(e *event) {
	if e != nil {
		e.withdrawnAt = l.entries
	}
}

// sighting returns the sighting for the present annotation.
func (l *loader) sighting() sighting { return sighting{l.entries, l.appended[len(l.appended)-1]} }

// nowhere is Run.withdrawnFrom for an attempt that has withdrawn nothing.
const nowhere = math.MaxInt
