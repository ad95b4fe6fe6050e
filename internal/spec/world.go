package spec

import (
	"fmt"
	"slices"
)

// World is a state with its history. It checks every event against all properties. An
// explorer clones worlds; the checker of traces applies the recorded events to one. Not
// safe for concurrent use.
type World struct {
	State   *State
	History *History
	// Properties are the properties that Do checks; NewWorld sets all.
	Properties []Property
}

// NewWorld returns an empty world.
func NewWorld(mutants Mutants) *World {
	return &World{State: &State{Mutants: mutants}, History: &History{}, Properties: Properties()}
}

// Clone returns a copy of the world.
func (w *World) Clone() *World {
	return &World{w.State.Clone(), w.History.Clone(), w.Properties}
}

// Violation is the error for a property that does not hold.
type Violation struct {
	Property Property
	Detail   string
}

// Error returns "property NUMBER (NAME): DETAIL".
func (v *Violation) Error() string {
	return fmt.Sprintf("property %d (%s): %s", v.Property.Number, v.Property.Name, v.Detail)
}

// Moment is an event with its circumstances and effects. State and History are those
// after the event; the other fields describe the situation before it.
type Moment struct {
	Event   *Event
	State   *State
	History *History
	Record  *Record // the changes of the event to F and S

	Was      Process // the process that acted
	Acts     bool    // Was is set
	Asked    Message // the request in F that the event is about
	Answered Value   // the response in F that the event is about
	Under    []Write // the unrecorded writes of the attempts that a begin re-enters
	Undos    int     // the undos of the invocation
	Always   int     // those of them that are sent at every end
	Stage    Stage   // of the action or question

	Life  Life // the invocation that the event is about
	Lived bool // Life is set: the invocation had not ended
	Final Final
	Ended bool // Final is set: the invocation had ended
}

// Do applies an event and checks its effects. It returns a *Refusal, and changes
// nothing, if the rule's condition does not hold; and a *Violation if the rules allow
// what a property forbids.
func (w *World) Do(e *Event) error {
	m := w.before(e)
	if err := w.State.Apply(e); err != nil {
		return err
	}
	m.Record = w.State.Record()
	w.History.observe(&m)
	for _, p := range w.Properties {
		if detail := p.Check(&m); detail != "" {
			return &Violation{p, detail}
		}
	}
	return nil
}

// before returns the situation before an event.
func (w *World) before(e *Event) Moment {
	m := Moment{Event: e, State: w.State, History: w.History}
	i := e.Of()
	if p := w.State.Process(e.By); p != nil {
		m.Was, m.Acts = *p, true
	}
	if q := w.State.Request(i); q != nil {
		m.Asked = *q
	}
	if r := w.State.Response(e.ID); r != nil {
		m.Answered = r.Value
	}
	if l := w.History.Life(i); l != nil {
		m.Life, m.Lived = *l, true
	}
	m.Undos, m.Stage = len(w.State.undosOf(i)), w.History.Outside[e.ID]
	for _, u := range w.State.Undos {
		m.Always += int(flag(u.Return == i && u.Always))
	}
	m.Final, m.Ended = w.History.Ended[i]
	if e.Rule == RuleBegin {
		for at := range w.State.E {
			if p := &w.State.E[at]; p.Actor == m.Asked.Actor && !p.Zombie {
				m.Under = append(m.Under, p.Writes...)
			}
		}
	}
	return m
}

// outcome returns the outcome of an invocation that this event has ended.
func (m *Moment) outcome() Value {
	if m.Asked.Decided {
		return m.Asked.Verdict
	}
	return m.Event.Value
}

// sent returns the request of an invocation that this event has put into F.
func (m *Moment) sent(i ID) *Message {
	for at := range m.Record.Sent {
		if q := &m.Record.Sent[at]; q.ID == i && !q.Response {
			return q
		}
	}
	return nil
}

// touches reports whether the event has changed the requests in F for an actor, or may
// have changed its holder.
func (m *Moment) touches(a Actor) bool {
	on := func(q Message) bool { return q.Actor == a }
	return m.Asked.Actor == a || slices.ContainsFunc(m.Record.Removed, on) || slices.ContainsFunc(m.Record.Sent, on)
}
