package report

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/view"
)

// Step is one step of an invocation in a history.
type Step struct {
	Name
	Step     uint32        `json:"step"`
	Depth    int           `json:"depth"` // number of callers above it in a History
	Status   engine.Status `json:"status"`
	Sent     time.Time     `json:"sent,omitzero"`
	Began    time.Time     `json:"began,omitzero"` // of the first attempt
	Ended    time.Time     `json:"ended,omitzero"`
	Ran      time.Duration `json:"ran_ns,omitempty"`   // of the last attempt
	Question bool          `json:"question,omitempty"` // it begins when a question is answered
	Error    string        `json:"error,omitempty"`
	Attempts uint32        `json:"attempts"`
	// Notes are its other events, such as failed attempts and acts of operators: the first 10 and the last 40.
	Notes  []Note          `json:"notes,omitempty"`
	Person string          `json:"person,omitempty"` // the operator that has requested it
	Caller *Name           `json:"caller,omitempty"` // in an ActorHistory; in a story, the caller or sender of an outermost step
	Wrote  []string        `json:"wrote,omitempty"`  // names of durable fields
	Input  json.RawMessage `json:"input,omitempty"`  // only of the invocation that was asked for

	InputLarge *view.Large `json:"input_large,omitempty"`

	Why       string     `json:"why,omitempty"` // it has not ended
	Actions   []Action   `json:"actions,omitempty"`
	Answers   []Answer   `json:"answers,omitempty"` // to its questions: the first 50
	Sleeps    []Sleep    `json:"sleeps,omitempty"`  // of a workflow's run: the first 10 and the last 40
	OnDisk    []Span     `json:"on_disk,omitempty"` // the times for which that run was suspended; the 50th reaches to the end of the last
	Omitted   int        `json:"omitted_actions,omitempty"`
	Undo      *Undo      `json:"undo,omitempty"` // of a call made once
	Reminders []Reminder `json:"reminders,omitempty"`
	Link      Link       `json:"link,omitempty"`     // of a first step that is not a nested call
	Undoes    string     `json:"undoes,omitempty"`   // of an undo: the key of the action, or the id of the call
	Reminder  string     `json:"reminder,omitempty"` // of a firing
	Fold      *Fold      `json:"fold,omitempty"`     // it stands for many, and has neither an id nor an actor

	Invocation  engine.ID       `json:"-"`
	CallerID    engine.ID       `json:"-"`
	Asked       engine.Position `json:"-"` // the record with its request
	callees     []*Step
	next        *Step
	suspensions uint32
	hops        int               // number of links above it
	sent        map[foldKey]*sent // the invocations that it has sent
}

// Answer is the outcome of a question. It has an error if the question has expired or was withdrawn.
type Answer struct {
	Name   string          `json:"name"`
	Time   time.Time       `json:"time"`
	Value  json.RawMessage `json:"value,omitempty"` // absent if it is longer than 4 KiB
	Size   int             `json:"size,omitempty"`  // of such a value
	Head   string          `json:"head,omitempty"`  // its beginning
	Error  string          `json:"error,omitempty"`
	Person string          `json:"person,omitempty"`
}

// answered takes an answer. That of a wait for all has no name, and that of a wait for any may repeat an earlier one.
func (s *Step) answered(e *engine.Event, d *Detail) {
	if e.Name == "" || len(s.Answers) == mostNotes {
		return
	}
	if s.Method != engine.WorkflowMethod && slices.ContainsFunc(s.Answers, func(a Answer) bool { return a.Name == e.Name }) {
		return
	}
	a := Answer{Name: e.Name, Time: e.Time, Error: text(e.Failure), Person: e.Person}
	a.Value, a.Size, a.Head = ShortResult(d.Value, 0)
	s.Answers = append(s.Answers, a)
}

// Note is an event of a step.
type Note struct {
	Ran     time.Duration    `json:"ran_ns,omitempty"` // of an attempt or an action, until Time
	Undo    *Name            `json:"undo,omitempty"`   // of a send: the undo that the failure of the step has caused
	Time    time.Time        `json:"time"`
	Event   engine.EventKind `json:"event"`
	Attempt uint32           `json:"attempt,omitempty"`
	Name    string           `json:"name,omitempty"`
	Error   string           `json:"error,omitempty"`
	Person  string           `json:"person,omitempty"`
}

// stepOf returns the step that a send or a tail call requests.
func stepOf(e *engine.Event) *Step {
	s := &Step{
		Name: Name{e.ID.String(), e.Actor.Type, e.Actor.ID, e.Method}, Step: e.Step, Status: e.Status(), Sent: e.Time,
		Person: e.Person, Invocation: e.ID, CallerID: e.Caller, Asked: e.At,
	}
	if e.Kind == engine.EventTail {
		s.Type, s.Actor, s.Method, s.Step = e.To.Type, e.To.ID, e.ToMethod, e.Step+1
		s.Question = e.Name == engine.NameAnswer
	}
	return s
}

// begun notes that an attempt had begun by a time.
func (s *Step) begun(t time.Time) {
	if !t.IsZero() && (s.Began.IsZero() || t.Before(s.Began)) {
		s.Began = t
	}
}

func (s *Step) apply(e *engine.Event) {
	if s.Method == engine.WorkflowMethod && !s.waited(e) {
		return
	}
	if s.Status = cmp.Or(e.Status(), s.Status); e.Kind != engine.EventAction { // an action counts its own attempts
		s.Attempts = max(s.Attempts, e.Attempt)
	}
	if e.Ran > 0 || e.Attempt > 0 {
		s.begun(e.Time.Add(-e.Ran))
	}
	switch e.Kind {
	case engine.EventBegin:
		return
	case engine.EventWrite:
		for _, c := range e.Changes {
			if len(s.Wrote) < 20 && !slices.Contains(s.Wrote, c.Field) {
				s.Wrote = append(s.Wrote, c.Field)
			}
		}
		return
	case engine.EventTail:
		s.Status = engine.StatusDone
	case engine.EventDrop:
		s.Status = engine.StatusFailed
		return
	case engine.EventDue:
		s.Sent = e.Time
	case engine.EventResume, engine.EventRedo:
		s.Ended, s.Error = time.Time{}, ""
	}
	if s.Status.Over() || s.Status == engine.StatusParked {
		s.Ended, s.Ran, s.Error = e.Time, e.Ran, text(e.Failure)
	}
	if !s.Status.Over() || e.Person != "" {
		s.note(Note{Time: e.Time, Event: e.Kind, Ran: e.Ran, Attempt: e.Attempt, Name: e.Name, Error: text(e.Failure), Person: e.Person})
	}
}

func (s *Step) note(n Note) {
	if len(s.Notes) == mostNotes {
		s.Notes = slices.Delete(s.Notes, 10, 11)
	}
	s.Notes = append(s.Notes, n)
}

// History is an outermost invocation with all that were nested in it. As a story it also has the
// tells, undos and firings that those have caused, and may have several outermost invocations.
type History struct {
	ID string    `json:"id"` // of the invocation that was asked for
	At time.Time `json:"at"`
	// Steps is a tree in preorder: the callees of a step follow it, and then the next step.
	Steps []Step `json:"steps"`
	// Partial is true if steps may be missing: there are too many, or the journal no longer has them.
	Partial bool `json:"partial,omitempty"`
	// Older is true if the actor of a story has had earlier invocations.
	Older bool `json:"older,omitempty"`
}

const mostNotes = 50
