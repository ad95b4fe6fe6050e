package report

import (
	"maps"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Fold counts the invocations of one method that a step has sent, if they are more than ten. A
// story does not follow them further.
type Fold struct {
	Count int `json:"count"`
	// Ended counts those that are done, failed, canceled or parked.
	Ended   map[engine.Status]int `json:"ended"`
	First   []Name                `json:"first"`             // ten of them
	Trouble []Trouble             `json:"trouble,omitempty"` // up to ten that have ended with an error
	Until   time.Time             `json:"until"`             // when the last one was sent

	last time.Time // when one last ended
}

// Trouble is an invocation of a Fold that has failed, was canceled, or is parked.
type Trouble struct {
	Name
	Status engine.Status `json:"status"`
	Error  string        `json:"error"`
}

// Reminder is a reminder that a step has set.
type Reminder struct {
	Name
	Reminder string    `json:"reminder"`
	Set      time.Time `json:"set"`
	Due      time.Time `json:"due,omitzero"`   // of its next firing
	Ended    time.Time `json:"ended,omitzero"` // it has fired for the last time, was removed, or was set again
}

// ReminderKey identifies a reminder.
type ReminderKey struct {
	Actor engine.Actor
	Name  string
}

const (
	mostUnfolded  = 10
	mostReminders = 20 // of a step
)

type foldKey struct {
	link        Link
	typ, method string
}

// sent is the invocations of one foldKey: first each with its steps, and then all in a fold.
type sent struct {
	each []*Step
	fold *Step
}

// member is an invocation of a fold that may have further events.
type member struct {
	of     *Step
	actor  string
	parked bool
}

// branch adds an invocation that a step has sent. The step may be nil.
func (t *Tree) branch(from *Step, e *engine.Event, d *Detail) {
	if from == nil {
		return
	}
	key := foldKey{d.Link, e.Actor.Type, e.Method}
	if from.sent == nil {
		from.sent = map[foldKey]*sent{}
	}
	if from.sent[key] == nil {
		from.sent[key] = &sent{}
	}
	g := from.sent[key]
	if len(g.each) == mostUnfolded {
		t.fold(from, g)
	}
	if g.fold != nil {
		t.join(g.fold, e.ID, e.Actor.ID, e.Time)
	} else if s := t.grow(e, from.hops+1); s != nil {
		s.link(d)
		from.callees, g.each = append(from.callees, s), append(g.each, s)
	}
}

// fold replaces the steps of g by one.
func (t *Tree) fold(from *Step, g *sent) {
	first := g.each[0]
	g.fold = &Step{
		Name: Name{Type: first.Type, Method: first.Method}, Step: 1, Link: first.Link, Reminder: first.Reminder, Sent: first.Sent,
		Fold: &Fold{Ended: map[engine.Status]int{}},
	}
	from.callees[slices.Index(from.callees, first)] = g.fold
	from.callees = slices.DeleteFunc(from.callees, func(s *Step) bool { return slices.Contains(g.each, s) })
	for _, s := range g.each {
		last := t.newest[s.Invocation]
		t.forget(s)
		t.join(g.fold, s.Invocation, s.Actor, s.Sent)
		t.Count(s.Invocation, last.Status, last.Ended, &engine.Failure{Message: last.Error})
		g.fold.Fold.First = append(g.fold.Fold.First, s.Name)
	}
	g.each = nil
}

// forget removes a step with all that follow from it.
func (t *Tree) forget(s *Step) {
	for ; s != nil; s = s.next {
		t.steps--
		delete(t.newest, s.Invocation)
		maps.DeleteFunc(t.reminders, func(_ ReminderKey, by *Step) bool { return by == s })
		for _, c := range s.callees {
			t.forget(c)
		}
	}
}

func (t *Tree) join(fold *Step, id engine.ID, actor string, when time.Time) {
	t.folded[id] = member{of: fold, actor: actor}
	fold.Fold.Count++
	fold.Fold.Until = when
}

// Counts reports whether an invocation is in a fold, and has not ended. [Tree.Count] takes its events.
func (t *Tree) Counts(id engine.ID) bool { return t.folded[id].of != nil }

// Count takes a new status of an invocation in a fold. It ignores other invocations, and the empty status.
func (t *Tree) Count(id engine.ID, status engine.Status, when time.Time, why *engine.Failure) {
	m := t.folded[id]
	if m.of == nil || status == "" {
		return
	}
	f := m.of.Fold
	if m.parked {
		f.Ended[engine.StatusParked]--
		f.Trouble = slices.DeleteFunc(f.Trouble, func(x Trouble) bool { return x.ID == id.String() })
	}
	m.parked = status == engine.StatusParked
	if t.folded[id] = m; status.Over() {
		delete(t.folded, id)
	} else if !m.parked {
		return
	}
	if f.Ended[status]++; when.After(f.last) {
		f.last = when
	}
	if status != engine.StatusDone && len(f.Trouble) < mostUnfolded {
		f.Trouble = append(f.Trouble, Trouble{Name{id.String(), m.of.Type, m.actor, m.of.Method}, status, text(why)})
	}
}

// describe sets the status and the times of the step of a fold, and returns a copy of the fold.
func (f *Fold) describe(s *Step) *Fold {
	c, open := *f, f.Count
	c.Ended, c.Trouble = maps.Clone(f.Ended), slices.Clone(f.Trouble)
	s.Status, s.Began, s.Ended = engine.StatusDone, s.Sent, f.last
	for _, status := range []engine.Status{engine.StatusDone, engine.StatusCanceled, engine.StatusFailed, engine.StatusParked} {
		if open -= f.Ended[status]; f.Ended[status] > 0 {
			s.Status = status
		}
	}
	if open > 0 {
		s.Status, s.Ended = engine.StatusRunning, time.Time{}
	}
	return &c
}

// Awaits reports whether a step of the story has set a reminder that is still there.
func (t *Tree) Awaits(key ReminderKey) bool { return t.reminders[key] != nil }

// remind takes an event of a reminder. Its firings belong to the step that has set it last.
func (t *Tree) remind(e *engine.Event, d *Detail) {
	key := ReminderKey{e.Actor, e.Name}
	if s := t.reminders[key]; s != nil {
		r := &s.Reminders[slices.IndexFunc(s.Reminders, func(r Reminder) bool {
			return r.Ended.IsZero() && key == ReminderKey{engine.Actor{Type: r.Type, ID: r.Actor}, r.Reminder}
		})]
		r.Due = e.Due
		replaced := e.Kind == engine.EventRemind && !d.Sender.IsZero()
		if replaced || e.Kind == engine.EventUnremind || e.Kind == engine.EventFire && e.Due.IsZero() {
			r.Due, r.Ended = time.Time{}, e.Time
			delete(t.reminders, key)
		}
	}
	switch s := t.newest[d.Sender]; {
	case s == nil || e.Kind != engine.EventRemind || !t.Story:
	case len(s.Reminders) == mostReminders:
		t.partial = true
	default:
		t.reminders[key] = s
		s.Reminders = append(s.Reminders, Reminder{Name: Name{Type: e.Actor.Type, Actor: e.Actor.ID, Method: e.Method}, Reminder: e.Name, Set: e.Time, Due: e.Due})
	}
}

// Matches are the results of a search.
type Matches struct {
	Items []Match `json:"items"` // exact ones first
}

// Match is an actor or, with an id, an invocation.
type Match struct {
	Name
	// By is the part that fits: id or key of an invocation, action (its key), actor (its id), prefix
	// (of that id), or index (the value of the durable field Field).
	By     string        `json:"by"`
	Field  string        `json:"cell,omitempty"`
	Status engine.Status `json:"status,omitempty"`
}

// MostMatches bounds the matches of one kind, or of one type.
const MostMatches = 10

// Rank orders matches: the most exact has the lowest number.
func (m *Match) Rank() int {
	return slices.Index([]string{"id", "run", "key", "action", "actor", "label", "index", "prefix"}, m.By)
}
