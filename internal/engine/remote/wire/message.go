package wire

import (
	"errors"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/trace"
)

// Hello is a worker's first message. With Resume it comes back as the
// session Session, whose Secret it knows; with Probe it only asks whether it
// would be taken; else it joins.
type Hello struct {
	App      string        `cbor:"1,keyasint"`
	Probe    bool          `cbor:"2,keyasint,omitempty"`
	Export   bool          `cbor:"20,keyasint,omitempty"` // with Probe: a copy of the engine follows the Welcome (internal/engine/backup)
	Resume   bool          `cbor:"3,keyasint,omitempty"`
	Session  uint64        `cbor:"4,keyasint,omitempty"`
	Secret   []byte        `cbor:"5,keyasint,omitempty"`
	Received uint64        `cbor:"6,keyasint,omitempty"` // the newest numbered frame taken
	Member   engine.Worker `cbor:"7,keyasint,omitzero"`
	// Process is a number that the worker's process has drawn. It is 0 if the session is not
	// to outlive its server.
	Process uint64 `cbor:"8,keyasint,omitempty"`

	// With Resume: Server and Opening of the last Welcome, and the fields of engine.Claim.
	Server   uint64          `cbor:"9,keyasint,omitempty"`
	Opening  uint64          `cbor:"10,keyasint,omitempty"`
	Heard    engine.Position `cbor:"11,keyasint,omitempty"`
	Recorded uint64          `cbor:"12,keyasint,omitempty"`
	Joined   time.Time       `cbor:"13,keyasint,omitzero"`

	// Known is the Origin of the first Welcome of the worker's process. A server with other data refuses it.
	Known *engine.Origin `cbor:"21,keyasint,omitempty"`
	// Survey, with Probe, asks one of several hosts for a Refusal with Last, whatever App is.
	Survey bool `cbor:"22,keyasint,omitempty"`

	// Shard and Shards name the log that the sender means, as engine.Shard does.
	Shard  int `cbor:"23,keyasint,omitempty"`
	Shards int `cbor:"24,keyasint,omitempty"`
	// Line, with Probe, asks for a connection between the leaders of shards, which follows the Welcome.
	Line bool `cbor:"25,keyasint,omitempty"`
}

// Welcome answers a Hello.
type Welcome struct {
	Session   uint64 `cbor:"1,keyasint,omitempty"`
	Secret    []byte `cbor:"2,keyasint,omitempty"`
	Received  uint64 `cbor:"3,keyasint,omitempty"`
	Heartbeat int64  `cbor:"4,keyasint"`            // nanoseconds of silence after which a side is given up
	Epoch     uint64 `cbor:"20,keyasint,omitempty"` // higher than that of every earlier leader among several hosts
	Traced    bool   `cbor:"5,keyasint,omitempty"`
	Server    uint64 `cbor:"6,keyasint,omitempty"` // a number drawn at the server's start

	Origin engine.Origin `cbor:"7,keyasint,omitempty"`

	Members []engine.Member `cbor:"9,keyasint,omitempty"`  // all that live; EventMembers tells of changes
	Opening uint64          `cbor:"10,keyasint,omitempty"` // engine.Lasting.Epoch

	Shards   int      `cbor:"24,keyasint,omitempty"` // engine.Shard.Count; if it is set, the answer to a probe has Origin too
	ShardIDs []uint64 `cbor:"40,keyasint,omitempty"` // engine.Shard.IDs, in the answer to a probe
}

// Refusal says why a Hello is refused.
type Refusal struct {
	Error  Error  `cbor:"1,keyasint"`
	Server uint64 `cbor:"2,keyasint,omitempty"` // as in Welcome
	Later  bool   `cbor:"3,keyasint,omitempty"` // the same Hello may be taken later

	OtherData bool             `cbor:"4,keyasint,omitempty"` // Hello.Known is not the origin of the server's data
	Last      *engine.Position `cbor:"5,keyasint,omitempty"` // answers Hello.Survey: the last record on the host's disk
}

// Fenced says why a session has ended. An empty body is a zero Fenced.
type Fenced struct {
	// Away: the server ends. Else it has declared the worker failed.
	Away bool `cbor:"1,keyasint,omitempty"`
	// Call is the number of a call during which a panic has ended the engine, and Bug describes that end. Away is false then.
	Call uint64 `cbor:"2,keyasint,omitempty"`
	Bug  string `cbor:"3,keyasint,omitempty"`
}

// Op is the operation of a Call.
type Op uint8

// The ops of calls: the methods of engine.Session and engine.Operator.
const (
	OpSend Op = iota + 1
	OpBegin
	OpFinish
	OpPark
	OpPostpone
	OpAttach
	OpDetach // no reply
	OpRead
	OpLoad
	OpLookup
	OpScan
	OpReminders
	OpRelease // no reply
	OpLeave
	OpStarting // no reply: an attempt begins
	OpAnswered // no reply: answers EventRead and EventAsk
	OpSynced   // no reply: answers EventSync
	OpInvocations
	OpInvocation
	OpCancel
	OpAnswer
	OpResume
	OpSkip
	OpPause
	OpUnpause
	OpPurge
	OpWrite
	OpActors
	OpTypes
	OpStats
	OpTail
	OpMaps
	OpReady
	OpGiveBack
	OpRecalled // no reply: later messages about the actor depend on no rejected outcome
	OpRetry    // no reply: an attempt has failed
	OpAsk
	OpNote // no reply: OpSend of lazy progress
	OpQuestions
	OpReply
	OpReport
	OpFind
	OpSetLimit
	OpPauseReminder
	OpAcquire // no reply: EventGrant follows
	OpFree    // no reply
	OpTryNow
	OpCommit // its reply says that all earlier records are committed; only after an early delivery
	OpHolders
)

// The ops for live readers.
const (
	OpPreview Op = iota + 64 // no reply
	OpChanges
)

// The ops of a redo. From has the step, and Name the digest. The Value of the reply to OpPlanRedo is JSON.
const (
	OpPlanRedo Op = iota + 70
	OpRedo
)

// OpBar is engine.Operator.Bar. Name has the version.
const OpBar Op = 80

// OpSettle is engine.Operator.Settle. From has the step, and Name what the operator has seen.
const OpSettle Op = 81

// OpUseRelease is engine.Operator.UseRelease. Name has the version.
const OpUseRelease Op = 85

// OpEndList says that the reader of the list Token wants no further page. It has no reply.
const OpEndList Op = 87

// OpDrain is engine.Session.Drain. It has no reply.
const OpDrain Op = 88

// The ops of large.Place.
const (
	OpPutChunk Op = iota + 90
	OpChunk       // the Value of its reply is the frame
	OpKeepChunks
)

// OfOperator reports whether the op is a method of engine.Operator.
func (op Op) OfOperator() bool {
	return op >= OpInvocations && op <= OpReady || op >= OpQuestions && op <= OpPauseReminder || op == OpTryNow || op == OpHolders ||
		op == OpPlanRedo || op == OpRedo || op == OpBar || op == OpSettle || op == OpUseRelease
}

// Unanswered reports whether a call of the op makes a record, and has no reply.
func (op Op) Unanswered() bool { return op == OpRetry || op == OpNote }

// Records reports whether a call of the op may make a record, which must not be made twice.
func (op Op) Records() bool {
	return op >= OpSend && op <= OpPostpone || op.Unanswered() || op >= OpCancel && op <= OpWrite || op == OpReply ||
		op == OpSetLimit || op == OpPauseReminder || op == OpTryNow || op == OpRedo || op == OpBar || op == OpSettle || op == OpUseRelease
}

// Call is a request of a worker to the server. N is the number of the event that it
// answers. The call itself has the number of its frame: the frames of a session are counted
// over all its servers, without listings.
type Call struct {
	N       uint64
	Op      Op
	By      engine.Attempt
	Under   engine.Attempt
	Effects *engine.Effects
	Outcome *engine.Outcome
	Failure *engine.Failure
	Writes  []engine.Write
	ID      engine.ID
	Actor   engine.Actor
	Key     engine.Key
	From    string
	Limit   int
	Request *engine.Request
	Query   *engine.Query
	Reason  ReasonOrRedoOptions
	Force   bool
	Error   *Error

	// Of OpTail: the record from which to read, the filter, and how long the first is waited
	// for, in nanoseconds. Of OpRetry: how long the next attempt waits.
	At     engine.Position
	Events *engine.EventFilter
	Wait   int64

	Ran int64 // of OpFinish: how long the attempt took, in nanoseconds

	Question *engine.Question

	Settled uint64 // no call with a lower number is sent again to be recorded
	Token   uint64 // of OpGiveBack; of OpAcquire and OpFree, the number of the permit; of OpInvocations, that of the list
	Asks    *engine.AskQuery

	Actors []engine.Actor // of OpRelease

	Inquiry *engine.Inquiry
	Person  string // of an act: see engine.WithPerson
	Search  *engine.Search

	Condition *engine.Condition // of an act
	Clears    []string          // of an act or a plan: see engine.WithClearProgress

	Permit   *engine.Permit
	Name     string // of a limit or a reminder; of OpResume, the engine.Acceptance
	Override engine.Override
	On       bool // of OpPauseReminder; of OpSettle, engine.Settlement.StaysParked

	Preview *engine.Preview
	Seen    *engine.Seen

	More []engine.Settlement // of OpSettle

	// OpRetry has these fields of engine.Setback.
	KeepsRefusals, NamedWait, CleansUp bool
	Unseen                             []engine.ID

	Chunks []byte // the ids for an op of large.Place: see large.Pack
	Frame  []byte // of OpPutChunk

	Frames []ResultFrame
}

// ResultFrame is the compressed form of the result with an index in a call's progress. The result may then lack its value.
type ResultFrame struct {
	Index int
	Frame []byte // of Zstandard; nil if it would save too little
}

// Reply answers the Call of number N. It is sent when the records on which it depends are
// committed.
type Reply struct {
	N         uint64
	Error     *Error
	At        engine.Position
	Fields    []engine.Field `json:"Cells"`
	Value     []byte
	OK        bool
	Reminders []engine.Reminder
	Outcome   *engine.Outcome
	Infos     []engine.Info
	Actors    []engine.Actor
	Types     []string
	Stats     *engine.Stats
	Events    []engine.Event // of OpTail; At is how far it has read
	Maps      []string
	Asks      []engine.Ask // of OpQuestions; Value is the cursor
	Hits      *engine.Hits
	Present   *engine.Present // nil if the server has waited long enough
	IDs       []engine.ID

	Started    engine.StartAnswer // of OpSend
	FoundToken uint64             // of OpSend

	// A call of OpInvocations with a Token asks for the next page of that list. Continues is false if the server has begun the list with this
	// page, and GoesOn is false with the last page.
	Continues, GoesOn bool
}

// EventOp is the operation of an Event: a method of engine.Handler.
type EventOp uint8

// The ops of events.
const (
	EventDeliver EventOp = iota + 1 // with On: early, before the request is committed
	EventRespond
	EventCancel
	EventCallerGone
	EventPause
	EventForget
	EventRead // answered by OpAnswered
	EventSync // answered by OpSynced
	EventRevoke
	EventMissing
	EventMembers
	EventAsk       // answered by OpAnswered
	EventGrant     // of the permit N
	EventInterrupt // with the mark in What and On
	EventTryNow
	EventMove
)

// Event is a message of the engine to a worker.
type Event struct {
	Op       EventOp
	N        uint64
	Delivery *engine.Delivery
	Response *engine.Response
	Request  *engine.Request
	Outcome  *engine.Outcome
	Actor    engine.Actor
	On       bool
	What     string          // of EventMissing
	Joined   []engine.Member // of EventMembers (with On: all members),
	Ended    []uint64        // with the sessions of those that have ended
	Question *engine.Question
	Grant    engine.Grant
	Waits    []engine.ID // of EventTryNow
}

// Trace holds events of a worker's dispatcher for the server's trace.
type Trace struct {
	Events []trace.Event `cbor:"1,keyasint"`
}

// Error is an error as it crosses the connection.
type Error struct {
	Code       engine.Code `cbor:"1,keyasint,omitempty"`
	Invocation string      `cbor:"2,keyasint,omitempty"`
	Actor      string      `cbor:"3,keyasint,omitempty"`
	Method     string      `cbor:"4,keyasint,omitempty"`
	Message    string      `cbor:"5,keyasint,omitempty"` // of the cause
}

// ErrorOf makes err one that can cross; nil for nil.
func ErrorOf(err error) *Error {
	if err == nil {
		return nil
	}
	if e, ok := errors.AsType[*engine.Error](err); ok {
		x := &Error{Code: e.Code, Invocation: e.Invocation, Actor: e.Actor, Method: e.Method}
		if e.Err != nil {
			x.Message = e.Err.Error()
		}
		return x
	}
	return &Error{Code: engine.CodeOf(err), Message: err.Error()}
}

// Err is the error again; nil for nil.
func (e *Error) Err() error {
	if e == nil {
		return nil
	}
	cause := errors.New(e.Message)
	if e.Code == "" {
		return cause
	}
	x := &engine.Error{Code: e.Code, Invocation: e.Invocation, Actor: e.Actor, Method: e.Method}
	if e.Message != "" {
		x.Err = cause
	}
	return x
}
