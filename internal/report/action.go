package report

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/view"
)

// Action is an action of a step, of which at least one attempt has ended.
type Action struct {
	Name     string          `json:"name"`
	Key      string          `json:"key"`    // its idempotency key
	Status   engine.Status   `json:"status"` // retrying, done or failed
	Attempts int             `json:"tries"`  // that have ended
	Began    time.Time       `json:"began"`  // the first attempt
	Ended    time.Time       `json:"ended"`  // the newest attempt
	Ran      time.Duration   `json:"ran_ns"` // the newest attempt
	Next     time.Time       `json:"next,omitzero"`
	Doubt    bool            `json:"doubt,omitempty"` // it has failed, but an earlier attempt may have happened
	Value    json.RawMessage `json:"value,omitempty"` // absent if it is longer than 4 KiB
	Size     int             `json:"size,omitempty"`  // of such a value
	Head     string          `json:"head,omitempty"`  // its beginning, unless the history lacks that
	Failures []Attempt       `json:"failures,omitempty"`
	Undo     *Undo           `json:"undo,omitempty"`

	id engine.ID
}

// Attempt is a failed attempt of an action. A history has the first 5 and the last 15.
type Attempt struct {
	Attempt int           `json:"try"`
	Time    time.Time     `json:"time"` // of its end
	Ran     time.Duration `json:"ran_ns"`
	Error   string        `json:"error"`
}

// Undo is the tell that takes back an action or a call. It has an id once it is sent.
type Undo struct {
	Name
	Input      json.RawMessage `json:"input,omitempty"`
	InputLarge *view.Large     `json:"input_large,omitempty"`

	owner engine.ID
}

// Owed is an undo that an invocation, or one of its callees, sends if it fails.
type Owed struct {
	Undo
	Of       string  `json:"of"`                 // the key of the action, or the id of the call
	Deferred bool    `json:"deferred,omitempty"` // it takes nothing back, and is sent at every end
	Action   *Action `json:"action,omitempty"`   // this and Call are set for the first invocations of a list
	Call     *Name   `json:"call,omitempty"`
}

const (
	mostActions  = 200 // of a step: the first 100 and the last 100
	mostAttempts = 20
)

// acted takes the end of an attempt.
func (s *Step) acted(e *engine.Event, d *Detail) {
	i := slices.IndexFunc(s.Actions, func(a Action) bool { return a.id == d.Key })
	if i < 0 {
		if len(s.Actions) == mostActions {
			s.Actions, s.Omitted = slices.Delete(s.Actions, mostActions/2, mostActions/2+1), s.Omitted+1
		}
		i, s.Actions = len(s.Actions), append(s.Actions, Action{id: d.Key, Name: e.Name, Key: d.Key.String(), Began: e.Time.Add(-e.Ran)})
	}
	a := &s.Actions[i]
	a.Attempts = max(a.Attempts+1, int(e.Attempt))
	a.Status, a.Ended, a.Ran, a.Next, a.Doubt = engine.StatusDone, e.Time, e.Ran, e.Due, d.Doubt
	if e.Failure == nil {
		a.Value, a.Size, a.Head = ShortResult(d.Value, d.Omitted)
		return
	}
	if a.Status = engine.StatusRetrying; e.Due.IsZero() {
		a.Status = engine.StatusFailed
	}
	if len(a.Failures) == mostAttempts {
		a.Failures = slices.Delete(a.Failures, 5, 6)
	}
	a.Failures = append(a.Failures, Attempt{a.Attempts, e.Time, e.Ran, text(e.Failure)})
}

// UndoOf describes an undo that is not sent yet.
func UndoOf(r *engine.Request) Undo {
	u := Undo{Name: Name{Type: r.Actor.Type, Actor: r.Actor.ID, Method: r.Method}}
	u.Input, u.InputLarge = Short(r.Payload)
	return u
}

// Owe takes an undo that an invocation has recorded.
func (t *Tree) Owe(by engine.ID, r *engine.Request) {
	u := UndoOf(r)
	u.owner, t.undos[r.Undo.Of] = by, &u
}

// undone takes the request of an undo.
func (t *Tree) undone(e *engine.Event, d *Detail) {
	if s := t.newest[d.Sender]; s != nil {
		name := stepOf(e).Name
		if s.note(Note{Time: e.Time, Event: engine.EventSend, Undo: &name}); t.undos[d.Key] != nil {
			t.undos[d.Key].Name = name
		}
	}
}

// undoOf returns a copy of the undo of an action or call, if that is sent or may still be.
func (t *Tree) undoOf(id engine.ID) *Undo {
	u := t.undos[id]
	if u == nil || u.ID == "" && (t.newest[u.owner] == nil || t.newest[u.owner].Status.Over()) {
		return nil
	}
	return new(*u)
}

// Explain sets the actions and calls that the undos take back, as far as the history has them.
func (h *History) Explain(undos []Owed) {
	at := map[string]*Owed{}
	for i := range undos {
		at[undos[i].Of] = &undos[i]
	}
	for i := range h.Steps {
		s := &h.Steps[i]
		if o := at[s.ID]; o != nil && o.Call == nil {
			o.Call = &s.Name
		}
		for k := range s.Actions {
			if o := at[s.Actions[k].Key]; o != nil {
				o.Action = &s.Actions[k]
			}
		}
	}
}
