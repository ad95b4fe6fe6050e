package report

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Link says how an invocation was sent that is not a nested call.
type Link string

// The links.
const (
	LinkTell     Link = "tell"
	LinkDetached Link = "detached" // a call that does not end with its caller
	LinkUndo     Link = "undo"
	LinkDeferred Link = "deferred"
	LinkDelegate Link = "delegate"
	LinkReminder Link = "reminder"
)

// Detail holds the facts of a record that its events leave out.
type Detail struct {
	Link     Link
	Sender   engine.ID // of a send with a link, or of a change of a reminder; zero if it is not known
	Key      engine.ID // of an action; of an undo, the action or call that it takes back
	Reminder string    // of a firing
	Value    []byte    // as it is recorded
	Omitted  int       // is the size of a value that the history lacks
	Doubt    bool
}

const (
	mostSteps = 5000
	mostHops  = 20 // an actor may tell itself for ever
)

// Tree collects the events of a History.
type Tree struct {
	Root  engine.ID
	Story bool // it also follows links

	first     *Step
	newest    map[engine.ID]*Step // of each invocation
	folded    map[engine.ID]member
	undos     map[engine.ID]*Undo // by the action or call that they take back
	reminders map[ReminderKey]*Step
	steps     int
	partial   bool
}

// NewTree returns the empty tree of an invocation.
func NewTree(root engine.ID, story bool) *Tree {
	return &Tree{
		Root: root, Story: story, newest: map[engine.ID]*Step{}, folded: map[engine.ID]member{},
		undos: map[engine.ID]*Undo{}, reminders: map[ReminderKey]*Step{},
	}
}

// Follows reports whether an invocation has steps in the tree.
func (t *Tree) Follows(id engine.ID) bool { return id == t.Root || t.newest[id] != nil }

// Open returns the invocations and the reminders that may have further events. If there are more
// invocations than the limit, it returns some more than that.
func (t *Tree) Open(limit int) (ids []engine.ID, reminders []ReminderKey) {
	if t.first == nil {
		ids = append(ids, t.Root)
	}
	for id, s := range t.newest {
		if !s.Status.Over() {
			ids = append(ids, id)
		}
	}
	for id := range t.folded {
		if ids = append(ids, id); len(ids) > limit {
			break
		}
	}
	for key := range t.reminders {
		reminders = append(reminders, key)
	}
	return ids, reminders
}

// Add takes the next event. It ignores those of other invocations.
func (t *Tree) Add(e *engine.Event, d *Detail) {
	s := t.newest[e.ID]
	switch {
	case e.Kind == engine.EventRemind, e.Kind == engine.EventUnremind, e.Kind == engine.EventFire:
		t.remind(e, d)
	case e.Kind == engine.EventSend && s == nil:
		t.send(e, d)
	case e.Kind == engine.EventSend:
	case s == nil:
		t.Count(e.ID, e.Status(), e.Time, e.Failure)
	case s.Status.Over(): // a later run of its key
	case e.Step == 0 || e.Step == s.Step:
		switch s.apply(e); e.Kind {
		case engine.EventAction:
			s.acted(e, d)
		case engine.EventAnswer:
			s.answered(e, d)
		case engine.EventTail:
			s.next = t.grow(e, s.hops)
		}
	}
}

func (t *Tree) send(e *engine.Event, d *Detail) {
	if d.Link == LinkUndo {
		t.undone(e, d)
	}
	switch caller := t.newest[e.Caller]; {
	case e.ID == t.Root:
		t.first = t.grow(e, 0)
		t.first.link(d)
	case caller != nil:
		caller.begun(e.Time)
		if s := t.grow(e, caller.hops); s != nil {
			s.link(d)
			caller.callees = append(caller.callees, s)
		}
	case !t.Story:
	case d.Link == LinkReminder:
		t.branch(t.reminders[ReminderKey{e.Actor, d.Reminder}], e, d)
	case d.Link != "":
		t.branch(t.newest[d.Sender], e, d)
	}
}

func (s *Step) link(d *Detail) {
	if s.Link, s.Reminder = d.Link, d.Reminder; !d.Key.IsZero() {
		s.Undoes = d.Key.String()
	}
}

func (t *Tree) grow(e *engine.Event, hops int) *Step {
	if t.steps++; t.steps > mostSteps || hops > mostHops {
		t.partial = true
		return nil
	}
	s := stepOf(e)
	s.hops, t.newest[e.ID] = hops, s
	return s
}

// Seed adds a step whose request is not among the events, unless its invocation is known.
func (t *Tree) Seed(r *engine.Request, asked engine.Position) {
	if t.newest[r.ID] != nil {
		return
	}
	e := engine.Event{At: asked, Kind: engine.EventSend, Time: r.Created, ID: r.ID, Step: r.Step, Actor: r.Actor, Method: r.Method}
	if r.Nested() {
		e.Caller = r.Caller.ID
	}
	t.partial = true
	t.Add(&e, &Detail{})
}

// History returns a copy of the steps. It calls present for each that has not ended, since the
// journal does not record that a first attempt has begun. That function may call Seed.
func (t *Tree) History(now time.Time, present func(engine.ID) (engine.Info, bool)) *History {
	h := &History{At: now, Steps: []Step{}}
	var walk func(*Step, int)
	walk = func(s *Step, depth int) {
		for ; s != nil; s = s.next {
			x := t.copyOf(s)
			if x.Depth = depth; x.Ended.IsZero() && x.Fold == nil {
				if in, ok := present(s.Invocation); ok && in.Request.Step == s.Step {
					x.Status, x.Attempts, x.Ran, x.Ended, x.Error = in.Status, in.Attempts, in.Ran, in.Ended, text(in.LastError)
					x.Why = in.Why
					x.begun(in.Began)
				}
			}
			h.Steps = append(h.Steps, x)
			for _, c := range s.callees {
				walk(c, depth+1)
			}
		}
	}
	walk(t.first, 0)
	h.Partial = t.partial
	return h
}

func (t *Tree) copyOf(s *Step) Step {
	x := *s
	x.Answers, x.Sleeps, x.OnDisk = slices.Clone(s.Answers), slices.Clone(s.Sleeps), slices.Clone(s.OnDisk)
	x.Notes, x.Actions, x.Reminders, x.Undo = slices.Clone(s.Notes), slices.Clone(s.Actions), slices.Clone(s.Reminders), t.undoOf(s.Invocation)
	for i := range x.Actions {
		a := &x.Actions[i]
		if a.Failures = slices.Clone(a.Failures); a.Status != engine.StatusFailed || a.Doubt {
			a.Undo = t.undoOf(a.id)
		}
	}
	if s.Status == engine.StatusFailed && x.Undo != nil && x.Undo.ID == "" { // a call that has failed drops its undo
		x.Undo = nil
	}
	if s.Fold != nil {
		x.Fold = s.Fold.describe(&x)
	}
	return x
}
