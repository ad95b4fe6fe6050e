package spec

import (
	"maps"
	"slices"
)

// ID identifies an invocation. The sender chooses a new one for each request. Ids are
// only compared.
type ID string

// Actor identifies an actor.
type Actor string

// Value is an argument, a result or a piece of state.
type Value string

// Attempt identifies one attempt of one step of an invocation. Steps and attempts count
// from 1; the zero Attempt is a client outside.
type Attempt struct {
	ID   ID
	Step int
	N    int
}

// Kind determines which caller waits for an invocation.
type Kind uint8

// The kinds of requests. A chain of tail calls keeps the kind it began with.
const (
	Tell   Kind = iota // no caller waits
	Nested             // the invocation Message.Return waits
	Call               // the client Message.Return waits, outside of all methods
)

// Message is an element of the flow: a request (i, r, a.m(v)), or a response
// (i, r, v). The fields below Response belong to requests only.
type Message struct {
	ID     ID
	Kind   Kind
	Return ID      // the return address r; empty for a tell
	Sender Attempt // the attempt that made the call; zero for a client
	Once   bool    // the call was made once, by a name: its outcome is kept for a retry

	Unnamed  bool // with Once: the name is derived from the call, which a retry makes anew if it was canceled as an orphan
	Response bool
	Value    Value // of a response: the outcome
	Failed   bool  // the outcome is an error
	GivenUp  bool  // of a kept response: an error after which the code has asked for another attempt
	Doubt    bool  // of an action: an attempt that has no answer may have happened

	Actor    Actor
	Method   string
	Arg      Value
	Step     int
	Attempts int  // the highest attempt of this step that has begun
	InPlace  bool // entered by tail-self: this step holds its actor before it begins

	Key        ID  // the idempotency key of a request from outside
	Generation int // the number of earlier runs with that key

	Decided bool  // an operator has set the outcome, which replaces that of the code
	Verdict Value // that outcome
	Rested  bool  // its last attempt has rested, so one more may begin although the outcome is set
	Void    bool  // ended by force: the message only locks its actor until its code has returned

	Stopped  bool // it has the mark of a cancel
	Unwanted bool // a cancel ends it, unless it begins first
	Always   bool // of an undo: it is sent with a value too
	Deferred bool // of an undo: it has no action, and is sent behind the others

	Label  Value // inherited by all requests that the invocation causes
	Undoes ID    // of an undo: the action or call that it takes back
	After  ID    // the question for which the step waits, on no actor
	Home   Actor // the actor on which it then begins

	awaited ID // for the mutant WaitForOneCallee: the one callee for which a retry waits
}

// begun reports whether an attempt of the message's step has begun, or the step holds
// its actor since the previous step.
func (m *Message) begun() bool { return m.Attempts > 0 || m.InPlace }

// neverBegun reports whether no code of the invocation has ever run.
func (m *Message) neverBegun() bool { return m.Step == 1 && m.Attempts == 0 }

// TombOf reports whether the message keeps the actor locked for the code of an attempt
// that was ended by force.
func (m *Message) TombOf(a Attempt) bool { return m.Void && m.Step == a.Step && m.Attempts == a.N }

// Field identifies a piece of an actor's durable state. Programs use one durable field, named "".
type Field struct {
	Actor Actor
	Name  string
}

// Write sets the value of a durable field; the empty value deletes it.
type Write struct {
	Field Field
	Value Value
}

// Point is the position of an attempt in its code, which the paper calls a sequel. It
// belongs to the program; no rule uses it.
type Point struct {
	PC   int
	V    Value // the argument
	X, Y Value // local variables
	Sent int   // number of requests sent so far, for the id of the next
}

// Process is a running attempt: an element of the ensemble. Its slices are never
// modified, only replaced, so that copies of a state may share them.
type Process struct {
	Attempt
	Actor  Actor
	Method string
	Point  Point

	Calls  []ID // nested calls whose response was not read, in order
	Waits  []ID // those of Calls for which it waits now; it runs no code until all have returned
	Zombie bool // its worker has failed, or it was ended by force: its actions have no effect

	Yielded bool   // it has given up the permit of its method
	Action  string // the action whose code runs, as in Limit.Uses

	Writes []Write   // not yet recorded
	Held   []Message // tells that leave with the outcome
	Unset  []ID      // firings whose reminders the outcome removes
}

// Waiting reports whether the process has given up its turn.
func (p *Process) Waiting() bool { return len(p.Waits) > 0 }

// State is a runtime state F, E, S. The zero State is empty and ready to use. Rules
// change it in place, or return a refusal and leave it unchanged. Not safe for
// concurrent use.
type State struct {
	F []Message       // the flow, oldest first
	E []Process       // the ensemble, including zombies
	S map[Field]Value // the recorded state

	Kept    []Message // outcomes of calls made once, actions and questions, while their caller is at the step that made them
	Parked  []Message // parked requests, for which no caller waits any more
	Undos   []Message // on record; Return is the invocation whose error sends them
	Open    []Message // questions without an answer; Return is the invocation that has asked
	Tried   []Message // actions that have begun; Return is their invocation, which is at that step
	Cut     []ID      // invocations that have lost an attempt of their present step
	Runs    []ID      // the idempotency key of each run so far
	Unset   []ID      // firings whose reminders are removed
	Limits  []Limit   // of the program; never changed
	Mutants Mutants   // rules to break on purpose, for tests

	record Record // the changes made by the last rule
	shared bool   // S is shared with a clone
	index  index
	leaked int // permits, by the mutant PermitOfDead
}

// Record holds the changes of one rule to F and S. Its slices belong to the state, and
// are valid until the next rule.
type Record struct {
	Writes  []Write
	Sent    []Message // appended to F, or put in place of another message, in this order
	Removed []Message // removed from F
}

// Empty reports whether nothing was recorded.
func (r *Record) Empty() bool { return len(r.Writes)+len(r.Sent)+len(r.Removed) == 0 }

// Record returns the changes of the last rule that was not refused.
func (s *State) Record() *Record { return &s.record }

// Clone returns a copy of the state.
func (s *State) Clone() *State {
	s.shared = true
	c := &State{
		F: slices.Clone(s.F), E: slices.Clone(s.E), S: s.S,
		Kept: slices.Clone(s.Kept), Parked: slices.Clone(s.Parked), Undos: slices.Clone(s.Undos), Open: slices.Clone(s.Open),
		Tried: slices.Clone(s.Tried), Cut: slices.Clone(s.Cut), Runs: slices.Clip(s.Runs), Unset: slices.Clip(s.Unset),
		Limits: s.Limits, leaked: s.leaked, Mutants: s.Mutants, shared: true,
	}
	return c
}

// Read returns the value that an attempt sees in a durable field of its own actor: its own last
// write, or else the recorded value.
func (s *State) Read(a Attempt, name string) Value {
	p := s.Process(a)
	if p == nil {
		return ""
	}
	field := Field{p.Actor, name}
	for _, w := range slices.Backward(p.Writes) {
		if w.Field == field {
			return w.Value
		}
	}
	return s.S[field]
}

// write records writes.
func (s *State) write(ws []Write) {
	if len(ws) == 0 {
		return
	}
	if s.S == nil || s.shared {
		s.S, s.shared = maps.Clone(s.S), false
		if s.S == nil {
			s.S = map[Field]Value{}
		}
	}
	for _, w := range ws {
		if w.Value == "" {
			delete(s.S, w.Field)
		} else {
			s.S[w.Field] = w.Value
		}
	}
	s.record.Writes = append(s.record.Writes, ws...)
}

// flushWrites records the writes of a process.
func (s *State) flushWrites(p *Process) {
	s.write(p.Writes)
	p.Writes = nil
}

// leave removes a process from the ensemble.
func (s *State) leave(a Attempt) {
	s.E = slices.DeleteFunc(s.E, func(p Process) bool { return p.Attempt == a })
}
