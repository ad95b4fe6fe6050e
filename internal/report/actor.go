package report

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/view"
)

// ActorHistory describes the work of one actor.
type ActorHistory struct {
	At      time.Time `json:"at"`
	Paused  bool      `json:"paused,omitempty"`
	Parked  int       `json:"parked"`
	Pending int       `json:"pending"`        // number of requests in its line, with the running one
	Line    []Waiter  `json:"line,omitempty"` // the first ten of them
	Steps   []*Step   `json:"steps"`          // the 50 that ended last, the newest first
	Writers []Writer  `json:"writers"`        // the last write of each value, the newest first
	// Partial is true if the journal has older records than those that were read.
	Partial bool `json:"partial,omitempty"`
}

// Writer names the origin of a value: an invocation, or without an id an operator.
type Writer struct {
	Key    string    `json:"key"`
	Entry  *string   `json:"entry,omitempty"` // of a map
	Time   time.Time `json:"time"`
	ID     string    `json:"id,omitempty"`
	Method string    `json:"method,omitempty"`
	Person string    `json:"person,omitempty"`
}

// Diary collects the events of an ActorHistory.
type Diary struct {
	actor   engine.Actor
	open    map[engine.ID]*Step
	ended   []*Step
	writers map[engine.Key]Writer
}

// NewDiary returns the empty diary of an actor.
func NewDiary(a engine.Actor) *Diary {
	return &Diary{actor: a, open: map[engine.ID]*Step{}, writers: map[engine.Key]Writer{}}
}

// Follows reports whether an invocation is at a step on the actor.
func (d *Diary) Follows(id engine.ID) bool { return d.open[id] != nil }

// Add takes the next event. It ignores those of other actors.
func (d *Diary) Add(e *engine.Event) {
	s := d.open[e.ID]
	if s == nil && e.Actor == d.actor && !e.ID.IsZero() && e.Kind != engine.EventSend { // requested before the first event
		s = stepOf(&engine.Event{Kind: engine.EventSend, ID: e.ID, Actor: e.Actor, Method: e.Method, Step: e.Step})
		d.open[e.ID] = s
	}
	if s != nil {
		s.apply(e)
		d.ended = slices.DeleteFunc(d.ended, func(x *Step) bool { return x == s }) // it was parked
		if !s.Ended.IsZero() {
			d.ended = append(d.ended[max(0, len(d.ended)-49):], s)
		}
		if s.Status.Over() {
			delete(d.open, e.ID)
		}
	}
	switch {
	case e.Kind == engine.EventSend && e.Actor == d.actor, e.Kind == engine.EventTail && e.To == d.actor:
		d.open[e.ID] = stepOf(e)
	case e.Kind == engine.EventPurge && e.Actor == d.actor:
		clear(d.writers)
	case e.Kind == engine.EventWrite && e.Actor == d.actor:
		d.wrote(e, s)
	}
}

func (d *Diary) wrote(e *engine.Event, by *Step) {
	if e.Writes > len(e.Changes) { // any value may be among the writes that the event does not list
		clear(d.writers)
	}
	for _, c := range e.Changes {
		w := Writer{Key: c.Field, Time: e.Time, Method: e.Method, Person: e.Person}
		if by != nil {
			w.ID = by.ID
		}
		if c.InMap {
			w.Entry = &c.Entry
		}
		if delete(d.writers, c.Key); c.Op == engine.Put && (!c.InMap || len(d.writers) < 1000) {
			d.writers[c.Key] = w
		}
	}
}

// History returns the ended steps, which remain the diary's, and the writers.
func (d *Diary) History(now time.Time) *ActorHistory {
	h := &ActorHistory{At: now, Steps: append([]*Step{}, d.ended...), Writers: slices.AppendSeq([]Writer{}, maps.Values(d.writers))}
	slices.Reverse(h.Steps)
	slices.SortFunc(h.Writers, func(a, b Writer) int { return cmp.Or(b.Time.Compare(a.Time), cmp.Compare(a.Key, b.Key)) })
	return h
}

// Schedules are the reminders and the delayed tells.
type Schedules struct {
	Reminders int        `json:"reminders"`
	Tells     int        `json:"tells"`
	Items     []Schedule `json:"items"` // the next first, the paused last
}

// Schedule is a reminder or, with an id, a delayed tell.
type Schedule struct {
	Name
	Reminder string          `json:"reminder,omitempty"`
	Due      time.Time       `json:"due,omitzero"` // zero while it is paused
	Every    string          `json:"every,omitempty"`
	Cron     string          `json:"cron,omitempty"`
	Zone     string          `json:"zone,omitempty"`
	Misfire  string          `json:"misfire,omitempty"`
	Overlap  string          `json:"overlap,omitempty"`
	Within   string          `json:"within,omitempty"` // from each firing to its deadline
	Last     time.Time       `json:"last,omitzero"`    // when the last firing was due
	Paused   bool            `json:"paused,omitempty"`
	Edited   bool            `json:"edited,omitempty"` // by an operator
	Input    json.RawMessage `json:"input,omitempty"`

	InputLarge *view.Large `json:"input_large,omitempty"` // in place of an input above MostValue
}
