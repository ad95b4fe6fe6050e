package v1

import (
	"encoding/json"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/view"
	"github.com/pawl-go/pawl/internal/report"
)

// The names of headers.
const (
	HeaderInvocation = "Pawl-Invocation" // the id of the invocation
	HeaderKey        = "Idempotency-Key"
	HeaderPosition   = "Pawl-Position" // opaque; the newest record that a read reflects

	HeaderPartial       = "Pawl-Partial"        // "true": a view may leave out the shards that do not answer, and a bulk command or an erasure does not wait for them
	HeaderMissingShards = "Pawl-Missing-Shards" // the shards that it has left out, such as "2, 3"

	HeaderVia  = "Pawl-Via"  // "command line" or "console": the sender is an operator, also with the application's token
	HeaderUser = "Pawl-User" // percent-encoded; the audit trail has this name, as unverified, if no login names the sender
)

// Invocation is one invocation as an operator sees it.
type Invocation struct {
	view.Invocation
	Path  string   `json:"path"`            // of the actor, encoded: right for every byte string
	Error *Problem `json:"error,omitempty"` // once it has failed, is parked or canceled

	Run     bool               `json:"run,omitempty"`     // it is the run of a workflow
	AtSince time.Time          `json:"at_since,omitzero"` // the beginning of the first step in at
	Differs bool               `json:"differs,omitempty"` // the run is parked since its replay differs from its record
	Accept  *engine.AcceptPlan `json:"accept,omitempty"`  // the plan of a resume with accept, for such a run
	Report  *report.Report     `json:"report,omitempty"`  // nil unless it is a report that waits for an operator
	Advice  *report.Advice     `json:"advice,omitempty"`  // for a run that has stopped, a held method, and a request that was passed
	Hold    *engine.Hold       `json:"hold,omitempty"`    // nil unless it is a parked method that holds its actor
	Passed  engine.Passed      `json:"passed,omitempty"`  // why the resume of a parked request may do harm
	Doubts  []engine.Doubt     `json:"doubts,omitempty"`  // the actions that an operator can settle; lists leave them out

	InputLarge *Large `json:"input_large,omitempty"`
	ValueLarge *Large `json:"value_large,omitempty"`

	ValuesOmitted bool `json:"values_omitted,omitempty"` // a list with an order has had no room for input and value
}

func invocationOf(in *engine.Info) Invocation { return invocationUpTo(in, view.MostShown) }

// invocationUpTo has the values of up to most bytes, and describes the others.
func invocationUpTo(in *engine.Info, most int) Invocation {
	out := bareInvocation(in)
	if out.Input, out.InputLarge = view.Show(in.Request.Payload, most); in.Outcome != nil {
		out.Value, out.ValueLarge = view.Show(in.Outcome.Value, most)
	}
	return out
}

// bareInvocation has no values.
func bareInvocation(in *engine.Info) Invocation {
	out := Invocation{Invocation: view.WithoutValues(in), Path: ActorPath(in.Request.Actor), Doubts: in.Doubts, Passed: in.Passed}
	if o := in.Outcome; o != nil && o.Failure != nil {
		out.Error = problemOfFailure(o.Failure)
		_, out.Differs = o.Failure.DiffersAt()
		out.Accept, out.Advice, out.Hold = o.Failure.AcceptPlan(), report.AdviseOn(in), report.HoldOf(in.Status, o.Failure)
	}
	if out.Run, out.AtSince = in.Request.IsRun(), in.AtSince; in.Status == engine.StatusParked {
		out.Report = report.AsReport(in.Request)
	}
	return out
}

// Page is a part of a list. Next, if not empty, is the cursor of the next one.
type Page[T any] struct {
	Items []T    `json:"items"`
	Next  string `json:"next,omitempty"`
}

// Actor names an actor in a list.
type Actor struct {
	Type   string          `json:"type"`
	ID     string          `json:"id"`
	Path   string          `json:"path"`
	Paused bool            `json:"paused,omitempty"`
	Value  json.RawMessage `json:"value,omitempty"` // of the durable field by which it was found

	Indexed []report.Indexed `json:"indexed,omitempty"` // in a list with indexed=true

	// Fields has those durable fields that a search names and the actor has, except for those in FieldsLarge.
	Fields      map[string]json.RawMessage `json:"fields,omitempty"`
	FieldsLarge map[string]*view.Large     `json:"fields_large,omitempty"`
}

// Field is a piece of an actor's state. Of a map, Entries counts the entries in the answer,
// and More says that there are others.
type Field struct {
	Key     string          `json:"key"`
	Value   json.RawMessage `json:"value,omitempty"`
	Entries []Field         `json:"entries,omitempty"`
	Map     bool            `json:"map,omitempty"`
	More    bool            `json:"more,omitempty"`
	Log     *LogBounds      `json:"log,omitempty"` // the map is a log; a listing has its last entries

	ValueLarge *Large `json:"value_large,omitempty"`
}

func fieldOf(key string, value []byte) Field {
	f := Field{Key: key}
	if f.Value, f.ValueLarge = view.Show(value, view.MostShown); f.ValueLarge == nil {
		f.Value = jsonOrNull(f.Value)
	}
	return f
}

// Worker is a member of the application.
type Worker struct {
	Name    string    `json:"name"`
	Version string    `json:"version,omitempty"` // of its build
	Release string    `json:"release,omitempty"` // of Pawl, if its process can keep an engine on many hosts
	Session uint64    `json:"session"`
	Joined  time.Time `json:"joined,omitzero"`
	Live    int       `json:"live"` // actors placed there now
	Types   []string  `json:"types"`
	Relayed bool      `json:"relayed,omitempty"` // it reaches a leader through the database, and not directly
}

// Workers is the answer of GET /v1/components.
type Workers struct {
	App     string   `json:"app,omitempty"`
	Version string   `json:"version,omitempty"` // of Pawl, in the process that answers
	Owner   string   `json:"owner,omitempty"`   // of the application's rows in pawl_transactions
	Items   []Worker `json:"items"`
	Leaders []Leader `json:"keepers,omitempty"` // of an engine that another process can take over
	Engine  Stats    `json:"engine"`            // with several shards, the sums
	Shards  []Shard  `json:"shards,omitempty"`  // only with several, by number
}

// EngineFinding is a condition of the engine that needs an operator, such as an unfinished upgrade.
type EngineFinding struct {
	Check string `json:"check"`
	Says  string `json:"says"`
}

// Stats are the counts of the engine.
type Stats struct {
	Durability   string `json:"durability"`
	Epoch        uint64 `json:"epoch"`
	Last         uint64 `json:"last"` // the newest record
	Committed    uint64 `json:"committed"`
	InFlow       int    `json:"in_flow"` // queued, running, waiting or retrying
	Scheduled    int    `json:"scheduled"`
	Parked       int    `json:"parked"`
	Reminders    int    `json:"reminders"`
	Questions    int    `json:"questions"` // that are open
	Paused       int    `json:"paused"`
	JournalBytes int64  `json:"journal_bytes"`
	Records      int64  `json:"records"`             // in the journal
	Encrypted    bool   `json:"encrypted,omitempty"` // the data on PostgreSQL, or on Kafka and Redis

	Findings []EngineFinding `json:"findings,omitempty"`
}

// Type is an actor type that is hosted, stored or waited for.
type Type struct {
	Name     string   `json:"name"`
	Hosts    []string `json:"hosts"`              // workers; empty: nobody hosts it
	Versions []string `json:"versions,omitempty"` // of these workers, each once
	Methods  []Method `json:"methods,omitempty"`
}

// Method is a callable method.
type Method struct {
	Name     string `json:"name"`
	ReadOnly bool   `json:"read_only,omitempty"`
	// JSON Schemas. The list of types has only those of the types that this process hosts.
	Input  map[string]any `json:"input,omitempty"`
	Output map[string]any `json:"output,omitempty"`
}

// Request is the body of POST /v1/invocations.
type Request struct {
	Type   string          `json:"type"`
	ID     string          `json:"id"`
	Method string          `json:"method"`
	Input  json.RawMessage `json:"input,omitempty"`
	Verb   string          `json:"verb,omitempty"` // call (the default) or tell
	Key    string          `json:"key,omitempty"`  // as Idempotency-Key
	Delay  string          `json:"delay,omitempty"`
	At     string          `json:"at,omitempty"`
	Within string          `json:"within,omitempty"` // the time until its deadline
}

// Accepted is the body of an answer with status 202 to a call or a tell.
type Accepted struct {
	ID     string        `json:"id"`
	Status engine.Status `json:"status,omitempty"`
	// Began says whether the start of a workflow has begun a run. It is absent if that is unknown.
	Began *bool `json:"began,omitempty"`
	// RunToken names the run that a start has begun or found, among the runs with its id, and stands for the input of the start. It is absent if that is unknown.
	RunToken string `json:"run_token,omitempty"`
}

// Cancel is the body of POST /v1/invocations/{inv}/cancel.
type Cancel struct {
	Reason string `json:"reason,omitempty"`
	Force  bool   `json:"force,omitempty"`
	// Soft cancels as the application does: a method that catches the error decides the outcome.
	Soft bool `json:"soft,omitempty"`
}

// Answer is the body of POST /v1/invocations/{inv}/answer. With neither it
// answers with no value.
type Answer struct {
	Value json.RawMessage `json:"value,omitempty"`
	Error *AnswerError    `json:"error,omitempty"`
}

// AnswerError is an application's error.
type AnswerError struct {
	Code    string          `json:"code,omitempty"`
	Message string          `json:"message"`
	Detail  json.RawMessage `json:"detail,omitempty"`
}

// Segment encodes s as one segment of a path: every byte string arrives
// intact, "." and ".." included.
func Segment(s string) string {
	const hex = "0123456789ABCDEF"
	var b strings.Builder
	dots := strings.Trim(s, ".") == ""
	for i := range len(s) {
		c := s[i]
		switch {
		case 'a' <= c && c <= 'z', 'A' <= c && c <= 'Z', '0' <= c && c <= '9',
			c == '-', c == '_', c == '~', c == '.' && !dots:
			b.WriteByte(c)
		default:
			b.Write([]byte{'%', hex[c>>4], hex[c&15]})
		}
	}
	return b.String()
}

// ActorPath is the path of an actor.
func ActorPath(a engine.Actor) string {
	return "/v1/actors/" + Segment(a.Type) + "/" + Segment(a.ID)
}
