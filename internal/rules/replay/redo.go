package replay

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// A redo takes the trail back to the beginning of a step. That step and the later ones are dropped, so their successors
// get new names, and with these new keys. A step whose effect is unknown, or whose answer must not be lost, is loose
// instead: its record leaves the order, and waits for the step that takes its place.

// The entries of a redo, which continue the list in trail.go.
const (
	tagRedoes      = iota + 20 // step, marks: the events of the step so far do not count
	tagBeginsAgain             // step, digest, excerpt: a loose step has a new beginning
	tagAwaitsUndo              // id: this undo must end before the code runs; zero empties the list
	tagStartsRun               // step, id: the delegate is the run with this id
	tagRedoneAt                // time: of the redo, for the timeline
)

// The marks of a redo.
const (
	dropped  mark = 1 << (iota + 8) // it has left the trail, so its successor gets a new key
	loose                           // it waits for a successor, which takes its record
	replaced                        // a successor of the dropped step has begun
)

// Redo takes the trail back to the beginning of a step, and drops the steps from there on, unless keeps is true for them.
// It is called in place of a replay: afterwards the run is good only for CutPage.
func (r *Run) Redo(from *Step, keeps func(*Step) bool) {
	r.keepUnwound(from)
	for _, e := range r.trail[:from.begin.place] { // a renewed step has kept its place, but the code may come to it behind from
		endedBefore := slices.ContainsFunc(e.step.ends, func(end *event) bool { return end.place < from.begin.place })
		s := e.step
		ranBehind := s.Kind <= Call && s.beganAgainAfter >= from.begin.number && !endedBefore
		if e.end == nil && ranBehind && s.stands() {
			r.write(tagRedoes, uint64(s.number), uint64(loose))
		}
	}
	for _, e := range slices.Backward(r.trail[from.begin.place:]) {
		switch s := e.step; {
		case e.end != nil:
			if !e.done && s.begin.place < from.begin.place {
				r.renew(e)
			}
		case keeps(s):
			r.write(tagRedoes, uint64(s.number), uint64(loose))
		case s.Kind == Question && s != from: // a later answer to its name need not wait for another expiry
			r.write(tagRedoes, uint64(s.number), uint64(dropped|replaced))
		case kinds[s.Kind].effect && !s.stands():
			r.write(tagRedoes, uint64(s.number), uint64(dropped|spent))
		default:
			r.write(tagRedoes, uint64(s.number), uint64(dropped))
		}
	}
}

// RedoneAt follows Redo with its arguments. The code gets the time of the redo from the last end before it on, unless the input of a
// step that keeps its record may depend on the old time.
func (r *Run) RedoneAt(t time.Time, from *Step, keeps func(*Step) bool) {
	now := uint64(t.UnixMilli())
	r.write(tagRedoneAt, now)
	for _, e := range r.trail[from.begin.place:] {
		if e.end != nil {
			break
		}
		if keeps(e.step) && e.step.Input.Digest != 0 {
			return
		}
	}
	for _, e := range slices.Backward(r.trail[:from.begin.place]) {
		switch {
		case e.done:
			continue
		case e.end != nil && e.end.How == Ended: // the new end takes its place
			r.insertsBefore = 0
			r.write(tagInserts, 0)
			r.write(tagEnds, uint64(e.step.number), uint64(e.wait), now, uint64(Ended))
		}
		return
	}
	r.write(tagStarts, now)
}

// DropChanged drops a question that has kept its record in a redo and now has another subject, and reports whether it has. The replay
// must then begin again, and asks anew.
func (r *Run) DropChanged(s *Step, subject Input) bool {
	changed := s.begin == nil && !s.SameSubject(subject)
	if changed {
		r.Drop(s)
	}
	return changed
}

// OpenQuestion returns the last recorded question with a name if the code has not come to it and no wait for it has ended, and otherwise nil.
func (r *Run) OpenQuestion(text string) *Step {
	n := r.names[nameKey{Question.String(), text}]
	if n == nil || len(n.records) == 0 || r.Unordered() {
		return nil
	}
	if s := n.records[len(n.records)-1]; !s.begin.done && len(s.ends) == 0 {
		return s
	}
	return nil
}

// Drop takes a step without an effect out of the trail, so that the step is new to code which comes to it. The replay must then begin again.
func (r *Run) Drop(s *Step) { r.write(tagRedoes, uint64(s.number), uint64(dropped|replaced)) }

// WasRedone reports whether a redo has taken the step from its first place in the trail.
func (s *Step) WasRedone() bool { return s.voidUpTo > 0 }

// IsLoose reports whether the step is among Run.Loose.
func (s *Step) IsLoose() bool { return s.marks&(loose|dropped|replaced) == loose }

// Release lets the successor of a loose step be a new step.
func (r *Run) Release(s *Step) { r.mark(s, dropped) }

// AwaitedUndos returns the invocations that must end before the code runs, since they take back what it will repeat.
func (r *Run) AwaitedUndos() []engine.ID { return r.undos }

// AwaitUndo adds an invocation to those of the next attempts. The zero id says that all have ended.
func (r *Run) AwaitUndo(id engine.ID) { r.write(tagAwaitsUndo, id.Hi, id.Lo) }

// HasAwaitedUndo reports whether an invocation is or was among the AwaitedUndos. It is safe for concurrent use.
func (r *Run) HasAwaitedUndo(id engine.ID) bool { return r.allUndos[id] }

// HasAwaitedUndos reports whether there are or were AwaitedUndos. The run may then have slept before its first step.
func (r *Run) HasAwaitedUndos() bool { return r.allUndos != nil }

func (l *loader) readAwaitedUndo() {
	id := l.id()
	if id.IsZero() {
		l.undos = nil
		return
	}
	if l.allUndos == nil {
		l.allUndos = map[engine.ID]bool{}
	}
	l.undos, l.allUndos[id] = append(l.undos, id), true
}

// Unrecognizable returns the actions whose records might go to other work after a redo from a step. They have no input, and
// follow an end that may then come in another order, or an action with their name that may then be tried more or less often.
func (r *Run) Unrecognizable(from *Step) map[*Step]bool { return r.unrecognizable(from, true) }

// Raced is Unrecognizable for actions of which none is tried again.
func (r *Run) Raced(from *Step) map[*Step]bool { return r.unrecognizable(from, false) }

func (r *Run) unrecognizable(from *Step, triedAgain bool) map[*Step]bool {
	found, open, raced := map[*Step]bool{}, map[*Step]bool{}, false
	repeated := map[*name]bool{}
	for _, e := range r.trail {
		switch s := e.step; {
		case e.done:
		case e.end != nil:
			delete(open, s)
			raced = raced || e.place > from.begin.place && len(open) > 0
		case s.Kind.takesTime() || len(s.ends) > 0:
			open[s], found[s] = true, s.Kind == Action && (raced || repeated[s.name])
			repeated[s.name] = triedAgain && e.place >= from.begin.place
		}
	}
	return found
}

func (l *loader) readRedo() {
	s := l.step()
	if s.marks = mark(l.number()); !l.bad {
		s.keepsEffect, s.cleanUpBefore = s.isKeptEffect(), redone{}
		l.withdraw(s.begin)
		l.noteIfPassable(s)
		for _, p := range l.patches {
			p.isRecent = false
		}
		s.voidUpTo, s.ends, s.beganAgainAfter, s.refusedInPlace, s.asksAgain = len(l.events), nil, 0, false, false
		s.name.redone = append(s.name.redone, redone{s, s.voidUpTo})
		if s.traits&cleansUp != 0 && s.marks&replaced == 0 {
			l.placeKeptBehind(s)
		}
		if s.marks&loose != 0 {
			l.kept = append(l.kept, s)
		}
		if s.traits &^= unwound | precedesError | asked | freed; s.marks&dropped != 0 {
			l.retired = append(l.retired, *s)
		}
	}
}

func (l *loader) readBeginAgain() {
	s := l.step()
	s.marks, s.Input, s.begin = 0, l.input(), &event{step: s, time: l.redoneAt}
	l.add(s.begin)
}

// redone is a step that a redo has dropped or made loose.
type redone struct {
	*Step
	by int // Step.voidUpTo after that redo
}

func (x redone) hasSuccessor() bool {
	return x.by != x.voidUpTo || x.marks&(dropped|loose) == 0 || x.marks&replaced != 0
}

// lackingSuccessors returns name.redone from the first step without a successor on.
func (n *name) lackingSuccessors() []redone {
	list := n.redone
	for len(list) > 0 && list[len(list)-1].hasSuccessor() {
		list = list[:len(list)-1]
	}
	return list
}

// skipSucceeded shortens that list. The name may be nil, as for predecessor.
func (n *name) skipSucceeded() {
	if n != nil {
		n.redone = n.lackingSuccessors()
	}
}

// predecessor returns the redone step whose place a new step takes, or nil: the first with the input, or else the first.
// A refused step yields to a later attempt with its input, which may have paid that debt.
func (n *name) predecessor(digest uint64) *Step {
	if n == nil {
		return nil
	}
	var refused *Step
	list := n.lackingSuccessors()
	for _, x := range slices.Backward(list) {
		switch {
		case x.Input.Digest != digest || x.hasSuccessor():
		case x.marks&(dropped|spent) != dropped|spent:
			return x.Step
		case refused == nil:
			refused = x.Step
		}
	}
	if refused != nil || len(list) == 0 {
		return refused
	}
	return list[len(list)-1].Step
}

// keepsRecordFor reports whether a redo has kept a record with an input, and with it the key of that step.
func (n *name) keepsRecordFor(in Input) bool {
	s := n.predecessor(in.Digest)
	isKept := s != nil && s.marks&(loose|dropped) == loose
	return isKept && in.Digest != 0 && s.Input.Digest == in.Digest
}

// beginAgain puts the beginning of a loose step before an event, or at the end of the trail if that event is nil.
func (r *Run) beginAgain(s *Step, before *event) {
	s.marks, s.begin, s.sightings = 0, nil, sightings{}
	r.writePlace(before)
	r.write(tagBeginsAgain, uint64(s.number))
	r.writeInput(s)
}
