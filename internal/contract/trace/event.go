package trace

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"
)

// Kind is the kind of an event; the package comment defines each.
type Kind string

// The kinds of records.
const (
	Epoch    Kind = "epoch"
	Join     Kind = "join"
	Continue Kind = "continue"
	Fail     Kind = "fail"
	Leave    Kind = "leave"
	Counted  Kind = "counted"
	Cancel   Kind = "cancel"
	Send     Kind = "send"
	Due      Kind = "due"
	Write    Kind = "write"
	Remind   Kind = "remind"
	Fire     Kind = "fire"
	Begun    Kind = "begun"
	Again    Kind = "again"
	Outcome  Kind = "outcome"
	Overrule Kind = "overrule"
	Park     Kind = "park"
	Resume   Kind = "resume"
	Drop     Kind = "drop"
	Postpone Kind = "postpone"
	Pause    Kind = "pause"
	Unpause  Kind = "unpause"
	Purge    Kind = "purge"
	Undo     Kind = "undo"
	Result   Kind = "result"
	Ask      Kind = "ask"
	Reply    Kind = "reply"
	Note     Kind = "note"
)

// The kinds that are not records.
const (
	Open    Kind = "open"
	Commit  Kind = "commit"
	Refuse  Kind = "refuse"
	Begin   Kind = "begin"
	Load    Kind = "load"
	Read    Kind = "read"
	Wait    Kind = "wait"
	Return  Kind = "return"
	GoOn    Kind = "goon"
	Retry   Kind = "retry"
	Rest    Kind = "rest"
	Gone    Kind = "gone"
	Release Kind = "release"
)

// need is the set of fields that an event of a kind must have.
type need uint8

const (
	needAt need = 1 << iota
	needID
	needStep
	needN
	needActor
	needSession
	needOp
	isRecord
)

const (
	ofInvocation = isRecord | needAt | needID
	ofActor      = isRecord | needAt | needActor
	ofAttempt    = needSession | needID | needStep | needN | needActor
)

var kinds = map[Kind]need{
	Epoch: isRecord | needAt, Join: isRecord | needAt | needSession, Continue: isRecord | needAt | needSession,
	Fail: isRecord | needAt | needSession, Leave: isRecord | needAt | needSession,
	Counted: ofInvocation, Cancel: ofInvocation,
	Send: ofInvocation | needStep | needActor, Due: ofInvocation,
	Write: isRecord | needAt, Remind: ofActor, Fire: ofActor,
	Begun: ofInvocation | needStep | needN, Again: ofInvocation | needN, Outcome: ofInvocation | needStep, Overrule: ofInvocation,
	Park: ofInvocation, Resume: ofInvocation, Drop: ofInvocation, Postpone: ofInvocation,
	Pause: ofActor, Unpause: ofActor, Purge: ofActor,
	Undo: ofInvocation, Result: ofInvocation, Ask: ofInvocation, Reply: ofInvocation, Note: isRecord | needAt,

	Open: 0, Commit: needAt, Refuse: needSession | needOp,
	Begin: ofAttempt, Load: ofAttempt, Read: ofAttempt, Wait: ofAttempt, Return: ofAttempt, GoOn: ofAttempt,
	Retry: ofAttempt, Rest: ofAttempt, Gone: ofAttempt, Release: needOp,
}

// Record reports whether an event of the kind is (part of) a record.
func (k Kind) Record() bool { return kinds[k]&isRecord != 0 }

// How a step ends: Event.End.
const (
	EndValue = "value"
	EndError = "error"
	EndTail  = "tail"
)

// How the result of an invocation is used: Event.Form.
const (
	FormTell   = "tell"   // no caller waits
	FormNested = "nested" // the invocation Event.Caller waits
	FormCall   = "call"   // a client waits, which may run beside the invocation Event.Waiter
)

// Attempt identifies one attempt of one step of an invocation. N counts from 1; it
// is 0 if the step as a whole is meant, or N is not known.
type Attempt struct {
	ID   string `json:"id,omitempty"`
	Step uint32 `json:"step,omitempty"`
	N    uint32 `json:"n,omitempty"`
}

// String returns "id.step#n", for messages.
func (a Attempt) String() string { return fmt.Sprintf("%s.%d#%d", a.ID, a.Step, a.N) }

// Field is a piece of an actor's state. Hash is the hash of its value, or "" for
// none: a deletion in a write, nothing found in a read.
type Field struct {
	Field string `json:"cell,omitempty"`
	Entry string `json:"entry,omitempty"`
	InMap bool   `json:"map,omitempty"`   // an entry of the map Field
	Clear bool   `json:"clear,omitempty"` // in a write: every entry of the map Field is removed
	Hash  string `json:"hash,omitempty"`
}

// Event is one event. Which fields are set, and what they mean, depends on its
// kind; see the package comment. An Event and its slices are not changed once
// recorded.
type Event struct {
	Kind     Kind   `json:"kind"`
	At       uint64 `json:"at,omitempty"`       // position of the record, or of the record that the event depends on
	More     bool   `json:"more,omitempty"`     // further events of the same record follow
	Replayed bool   `json:"replayed,omitempty"` // traced when the journal was replayed at the next opening
	Session  uint64 `json:"session,omitempty"`
	// Seq numbers the events of a session that can resume. An event may be repeated then.
	Seq uint64 `json:"seq,omitempty"`

	// Attempt is the subject of the event.
	Attempt
	Actor  string `json:"actor,omitempty"`  // actor of ID, see ActorName
	Method string `json:"method,omitempty"` // method of ID's step

	// By is the attempt that sends (zero: a client of Session, or the engine) or
	// writes. Under is the attempt that a begin re-enters.
	By     Attempt `json:"by,omitzero"`
	Under  Attempt `json:"under,omitzero"`
	Callee string  `json:"callee,omitempty"` // the call, action or question that the event is about

	// Fields of send. Caller is the return address.
	Form      string `json:"form,omitempty"`
	Caller    string `json:"caller,omitempty"`
	Waiter    string `json:"waiter,omitempty"`
	Once      bool   `json:"once,omitempty"`
	Keyed     bool   `json:"keyed,omitempty"`
	Scheduled bool   `json:"scheduled,omitempty"`

	// Fields of outcome. With a tail, To, ToMethod and InPlace belong to the next step.
	End      string `json:"end,omitempty"`
	To       string `json:"to,omitempty"`
	ToMethod string `json:"to_method,omitempty"`
	InPlace  bool   `json:"in_place,omitempty"`
	Forced   bool   `json:"forced,omitempty"`   // its code may still run
	Operator bool   `json:"operator,omitempty"` // given by an operator, not by its code
	Kept     bool   `json:"kept,omitempty"`     // a tell that failed, and is kept for an operator; of open and epoch: sessions stay

	// Hash is the hash of a value, an error, or an argument (send, tail). Code is
	// the code of an error, if it has one.
	Hash string `json:"hash,omitempty"`
	Code string `json:"code,omitempty"`

	Fields    []Field `json:"cells,omitempty"`
	Fresh     bool    `json:"fresh,omitempty"`
	Elsewhere bool    `json:"elsewhere,omitempty"` // of begin: in another process than the engine

	Op      string   `json:"op,omitempty"`
	Name    string   `json:"name,omitempty"`
	Types   []string `json:"types,omitempty"`
	Epoch   uint64   `json:"epoch,omitempty"`
	Lost    uint32   `json:"lost,omitempty"`
	Removed bool     `json:"removed,omitempty"`
	AtOnce  bool     `json:"at_once,omitempty"`
}

// String returns the event as its line.
func (e *Event) String() string { return string(e.Append(nil)) }

// valid returns an error if a required field is missing or invalid.
func (e *Event) valid() error {
	n, known := kinds[e.Kind]
	if !known {
		return fmt.Errorf("unknown kind %q", e.Kind)
	}
	for _, f := range [...]struct {
		bit  need
		ok   bool
		name string
	}{
		{needAt, e.At != 0, "at"},
		{needID, e.ID != "", "id"},
		{needStep, e.Step != 0, "step"},
		{needN, e.N != 0, "n"},
		{needActor, e.Actor != "", "actor"},
		{needSession, e.Session != 0, "session"},
		{needOp, e.Op != "", "op"},
	} {
		if n&f.bit != 0 && !f.ok {
			return fmt.Errorf("an event of kind %q without %q", e.Kind, f.name)
		}
	}
	if e.More && n&isRecord == 0 {
		return fmt.Errorf("an event of kind %q, which is not a record, with %q", e.Kind, "more")
	}
	if e.Kind == Outcome && !slices.Contains([]string{EndValue, EndError, EndTail}, e.End) {
		return fmt.Errorf("an outcome that ends with %q", e.End)
	}
	if e.Kind == Send && !slices.Contains([]string{FormTell, FormNested, FormCall}, e.Form) {
		return fmt.Errorf("a request of form %q", e.Form)
	}
	return nil
}

// ActorName returns "Type/id", which is unique: "%" and bytes that are not UTF-8
// are written as %XX, and so is "/" in the type.
func ActorName(kind, id string) string { return escape(kind, "%/") + "/" + Text(id) }

// Text returns a unique UTF-8 form of any string: "%" and bytes that are not UTF-8
// are written as %XX.
func Text(s string) string { return escape(s, "%") }

func escape(s, special string) string {
	if !strings.ContainsAny(s, special) && utf8.ValidString(s) {
		return s
	}
	var b strings.Builder
	for len(s) > 0 {
		r, n := utf8.DecodeRuneInString(s)
		if n == 1 && (r == utf8.RuneError || strings.ContainsRune(special, r)) {
			fmt.Fprintf(&b, "%%%02X", s[0])
		} else {
			b.WriteString(s[:n])
		}
		s = s[n:]
	}
	return b.String()
}

// The values of Event.Op that belong to cancels.
const (
	OpAlways   = "always"   // of an undo: its action is abandoned, so every end sends it
	OpDeferred = "deferred" // of an undo: it is a deferred method
	OpFinally  = "finally"  // of an undo: every end sends it, and so does the tail call of a run
	OpStopped  = "stopped"  // of an outcome: an error, for which a cancel holds
	// OpUnnamed marks the send of a call made once that is canceled as an orphan.
	OpUnnamed = "unnamed"
	// OpHeld marks a park after which the method keeps its actor and its caller.
	OpHeld = "held"
	// OpOutlasts marks the note after which no cancel holds for the step.
	OpOutlasts = "outlasts"
	// OpAccepted marks an error whose writes an operator has kept.
	OpAccepted = "accepted"
	OpUnused   = "unused" // of an undo, or its send: it is sent at once, since its effect is not used
	OpReport   = "report" // of a send: it is the report of such an effect
)

// The values of Event.Op in a note about the run of a workflow.
const (
	OpSuspends = "suspends" // the run leaves the line of its actor
	OpReopens  = "reopens"  // an invocation that has ended with an error is resumed
	OpFinal    = "final"    // the run drops the undo of Callee
	OpRedoes   = "redoes"   // an operator drops steps of the run
	OpWakes    = "wakes"    // the run enters that line again, at the end
)

// AdoptedLast is the Name of an undo that a replay has adopted, and that replaces the undo of its step or follows all others. If a new
// undo stands before another one, its Name is the step of that one. Other undos have no Name.
const AdoptedLast = "last"
