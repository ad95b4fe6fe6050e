package engine

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/large"
)

// Position is the number of a record. Positions increase over the life of an engine's
// data, also over restarts. 0 is before the first record. A position belongs to the log of the
// session that returned it: do not compare those of two sessions, and show it to users only as
// opaque text.
type Position uint64

// Engine keeps the flow and the state of one application.
type Engine interface {
	// Join makes a worker a member and begins to deliver requests to its handler:
	// first those that already wait for its types, in flow order. Deliveries may begin
	// before Join returns. Join returns ErrUnavailable if the engine cannot be reached
	// or has failed. It is safe for concurrent use.
	Join(ctx context.Context, c Worker, h Handler) (Session, error)

	// Close closes the engine for this process. Sessions that have not left are fenced.
	Close() error
}

// Worker describes a worker that joins. A client joins as a worker that hosts no types.
type Worker struct {
	Name  string // unique among the living members
	Types []Type // types that it hosts
	// Version names its build, and may be empty. An actor that has run on a version is not placed
	// on one that first joined earlier, while the former has a living worker with the method.
	Version string
}

// Type describes an actor type that a worker hosts.
type Type struct {
	Name    string
	Methods []Method // sorted by name; if empty, the methods are not known, and calls of any are accepted
	// Open is true if the type may have methods that are not in Methods.
	Open bool
	// Identity identifies the implementation of the type, in a form that the host
	// defines. Join returns ErrBadMethod while a living member hosts another
	// implementation under the same name. An empty Identity matches any.
	Identity string
	Indexes  []Index
	// ActionsOnly is true if the methods touch the outside world only in actions. The first attempt of a
	// fresh request then begins early: before the request is committed.
	ActionsOnly bool `cbor:",omitempty"`
	// Keep is the time for which an ended run of a workflow keeps its id and its outcome; 0 for DefaultKeep.
	Keep time.Duration `cbor:",omitempty"`
	// Opaque is true if the methods have effects that Pawl does not see, as behind the sidecar. Pawl then does not record the calls of a method
	// by itself, holds no method, does not give a failed firing to each release, and does not move a method that waits for a retry.
	Opaque bool `cbor:",omitempty"`
	// OpenRuns bounds the open runs of a workflow, together with those of the other workflows whose limits have its name. It is nil for no bound.
	OpenRuns *Limit `cbor:",omitempty"`
	// StatesFields is true if Fields has all durable fields of the type, sorted. Session.Load then returns ForeignKey where that is due.
	StatesFields bool        `cbor:",omitempty"`
	Fields       []FieldName `cbor:",omitempty"`
	// OtherNames has the further names under which the code reads a field, by the name in Fields.
	OtherNames map[string][]string `cbor:",omitempty"`
}

// Closed reports whether the type has no methods but those in Methods.
func (t *Type) Closed() bool { return !t.Open && len(t.Methods) > 0 }

// Method describes a callable method.
type Method struct {
	Name     string
	ReadOnly bool
	// Runs is the present name of the method, if Name is a former one.
	Runs string `cbor:",omitempty"`
}

// Present returns the name that the code has for the method.
func (m Method) Present() string { return cmp.Or(m.Runs, m.Name) }

// Internal reports whether the method belongs to the dispatcher and cannot be called by
// users: its name begins with a zero byte, or it is a [ConvertMethod].
func (m Method) Internal() bool {
	return strings.HasPrefix(m.Name, "\x00") || strings.HasPrefix(m.Name, convertPrefix)
}

// Session is a worker's membership. All methods are safe for concurrent
// use. After the session is fenced they fail with ErrFenced and record
// nothing.
type Session interface {
	// Place has the chunks of the large values. Any opaque value of a record may be a reference to such a value. Send, Begin and Finish
	// return ErrNotFound for a reference whose chunks are gone.
	large.Place

	// Number returns the session's number. Numbers increase, and are unique among the
	// sessions on these data. A copy of the data continues the same numbers.
	Number() uint64

	// NewID returns a new invocation id, from the session's [Series].
	NewID() ID

	// Origin returns the origin of the data, for ids that are derived.
	Origin() Origin

	// Send records e in one record: the rules call, tell, act and ask. By is the
	// sending attempt, or the zero Attempt for a client outside of methods.
	//
	// A request whose id is in the flow is not recorded again: its sender waits for the
	// outcome of the existing one. If the outcome of its id is still kept, the engine
	// answers with Handler.Respond, possibly before Send returns. The sender of a
	// request of KindNested or KindCall waits for it without a call of Attach.
	//
	// Send returns ErrOverloaded for requests of an outside client if too many requests
	// wait, and ErrKeyReused if a keyed request differs from the first one with its
	// key. On an error nothing was recorded. Send returns when the record is written,
	// not when it is committed. The engine then owns the requests of e, and may keep
	// its slices. The caller may use e itself again, and a slice with a single request.
	Send(by Attempt, e *Effects) (Position, error)

	// Begin records that an attempt begins. It must be called for every attempt after
	// the first, and for a first attempt that re-enters an actor on which an invocation
	// above has unrecorded writes (the flush at re-entry, which the SDKs do not use). Under is the attempt of that
	// invocation, and writes are its writes so far; they are recorded in one record
	// with the beginning.
	Begin(by, under Attempt, writes []Write) (Position, error)

	// Finish records e and the outcome o in one record: the rules end, tail-other and
	// tail-self. Before it returns, it delivers the requests of e and the tail call,
	// and answers the workers that wait. It returns ErrFenced if the attempt is no
	// longer the current one (another step, an attempt that has ended, an actor that
	// has moved). If an operator has ended the invocation meanwhile, Finish records the
	// operator's outcome and nothing of e, and returns ErrCanceled. It may keep the same
	// parts of e as Send.
	Finish(by Attempt, e *Effects, o *Outcome) (Position, error)

	// Park is called instead of Begin. It removes by's request from the flow, answers
	// those who wait with ErrParked and f as its cause, and keeps the request, without
	// return address, until an operator resumes, answers, skips or cancels it. If an
	// operator has ended the invocation meanwhile, it ends with the operator's outcome
	// instead. A run whose replay differs (Failure.DiffersAt) goes to another release if
	// one is up that has not tried it, and else is resumed when such a release joins. A run
	// whose code has stopped before its cancel arrived gets another attempt, to clean up.
	//
	// If f [Failure.Holds], the request keeps its actor and its caller, and only clients are answered, with ErrOutcomeUnknown.
	// Each other release then gets the request once.
	Park(by Attempt, f *Failure) (Position, error)

	// Retry records the failure of an attempt, and when the next one is due. By's
	// request stays where it is. The record may be written after Retry returns; if it
	// is lost, so is the attempt.
	Retry(by Attempt, s Setback)

	// Postpone moves by's request to the end of the flow (PassWhileRetrying), and
	// delivers it again. It returns an error for a step that was entered in place.
	Postpone(by Attempt) (Position, error)

	// Committed reports whether the record at p, and all before it, are committed.
	Committed(p Position) bool

	// Wait returns when the record at p is committed. It returns ErrUnavailable if the
	// engine can no longer commit it, or the cause of ctx.
	Wait(ctx context.Context, p Position) error

	// Last returns the position of the newest record, which a read now reflects.
	Last() Position

	// Attach makes this session wait for id: the engine calls Handler.Respond with the
	// outcome, possibly before Attach returns. It returns ErrNotFound if no such
	// invocation is pending, parked or kept.
	Attach(id ID) error

	// Detach ends a wait for id that Attach or Send began, from outside of methods.
	Detach(id ID)

	// Read runs a read-only method on recorded state, at a worker that has the
	// method as read-only. It returns the outcome and the position that it reflects.
	// While no worker hosts the type, it waits for up to MissingTimeout; if no host
	// has the method, it returns ErrNoMethod.
	Read(ctx context.Context, r *Request) (*Outcome, Position, error)

	// Load returns the recorded durable fields of an actor, without the entries of maps, in byte
	// order.
	Load(ctx context.Context, a Actor) ([]Field, error)
	// Lookup returns one recorded value; ok is false if there is none.
	Lookup(ctx context.Context, a Actor, k Key) (value []byte, ok bool, err error)
	// Scan returns up to limit recorded entries of a map whose names are >= from, in
	// byte order.
	Scan(ctx context.Context, a Actor, field, from string, limit int) ([]Field, error)
	// Reminders returns the recorded reminders of an actor, by name.
	Reminders(ctx context.Context, a Actor) ([]Reminder, error)

	// Release ends the placement of actors of which the worker has no instances any
	// more, so that they can be placed elsewhere. A call from a worker on which the
	// actor is not placed has no effect.
	Release(as ...Actor)

	// GiveBack ends the placement of an actor here, although requests wait for it: the
	// worker lacks the method of the next one, or follows Handler.Move. The actor must have no running code
	// and no instance here. The engine places it again, under a higher token, and
	// delivers all its requests there, also those that were delivered here. Deliveries
	// under the old token are void.
	//
	// Token is that of the placement; if the actor has another one, nothing happens.
	GiveBack(a Actor, token uint64)

	// Acquire asks for a permit, and does not block. If the answer is GrantLater, the engine calls
	// granted as it calls a Handler, once the permit counts. A permit is identified by its address,
	// and counts until Free or the end of the session. Nothing is recorded.
	Acquire(p *Permit, granted func(Grant)) Grant
	// Free ends a permit, or the wait for it, unless that has ended. A call of granted may still be
	// under way.
	Free(p *Permit)

	// Preview changes the preview of a log of an actor that is placed here. Nothing is recorded. It does
	// not block, and may be called from a Handler. A session that continues at another engine shows its
	// previews there again.
	Preview(p *Preview)
	// Changes returns when the state of an actor, or the preview of its log, differs from what a reader
	// has seen. It may also return without a difference. Nothing is queued for a reader between two calls.
	Changes(ctx context.Context, seen *Seen) (*Present, error)

	// Members returns the living workers, from memory: the engine updates its
	// sessions when they change. In another process than the engine's, a change is
	// visible as soon as its message has arrived; changes after the end of the session
	// are not.
	Members() *Members

	// Ask puts a question to a living worker, which may be this one, and returns the
	// answer. Nothing is recorded. It fails with ErrNotFound if there is no worker of
	// that name, and with ErrNoMethod if the worker does not answer the question.
	Ask(ctx context.Context, q *Question) ([]byte, error)

	// Operator returns the operator's interface to the engine.
	Operator() Operator

	// Fenced is closed when this worker was declared failed. Its later actions have
	// no effect.
	Fenced() <-chan struct{}

	// Drain says that the worker begins no further work, and will leave. The engine then places an actor here only if no other
	// worker can host it, and asks for the others with Handler.Move. Nothing is recorded. A session that continues at
	// another engine says it there again.
	Drain()

	// Leave ends the membership: its actors may be placed elsewhere at once. The
	// dispatcher must have drained. Pending requests go to other workers.
	Leave(ctx context.Context) error
}

// Question is a question of one worker to another.
type Question struct {
	Worker string `json:"Component"` // the name of the worker that answers
	Name   string // of the question: the workers agree on them
	Body   []byte
}

// Distant is implemented by a [Handler] whose worker is in another process than the engine.
type Distant interface {
	// Sync returns a channel that can be received from when Begun reports every attempt that
	// had begun when Sync was called, or when the session has ended. An engine waits for it
	// before it does what an operator asks for.
	Sync() <-chan struct{}

	// Missing reports that r, for whose outcome the worker waits, cannot begin,
	// since no living worker has an actor type ("Order") or a method
	// ("Order.GiveUp").
	Missing(r *Request, what string)
}

// Delivery is a request that an engine hands to the worker on which its
// actor is placed.
type Delivery struct {
	Request *Request
	// At is the record that put the request into the flow. An attempt begins only when
	// it is committed, unless StartsAtOnce.
	At Position
	// Attempts is the number of attempts that have begun before, as recorded or
	// presumed. The next one is Attempts+1.
	Attempts uint32
	// Lost is the number of those attempts that ended by the death of their worker, since the step has last made progress.
	Lost uint32
	// Await holds the callees of earlier attempts that are still in the flow: the next
	// attempt begins when Respond was called for each.
	Await []ID
	// Made holds the calls made once, actions and questions whose outcome the step has, and the
	// calls made once for which it waits. For a repetition of such a call it also holds the present
	// keys of the actions of the earlier repetitions. If the last of these has failed in doubt, that
	// outcome is here under the request's own id, for the keys that format 40 has listed in it.
	Made []Made
	// Cut is true if an earlier attempt was cut off before it had announced its actions
	// (Effects.Announces). The actions that are not in Made are then in doubt.
	Cut bool
	// LostTimes has those that end after Request.Earliest. Actions that are not in Made may have begun in them.
	LostTimes LostTimes
	// Undos is true if the invocation has undos on record. Its outcome must not be posted, since
	// they may take its place in the line.
	Undos bool
	// UndoDigests has those of a run.
	UndoDigests []UndoDigest
	// FromNewer is true for a run or an undo whose Request.Release hosts the type, and is newer than the worker's.
	FromNewer bool
	// FromOther is the same for any other release than the worker's.
	FromOther bool
	// NewerReleases has, for a run with undos, the releases of its workflow that are newer than the worker's.
	NewerReleases []string
	// Crowded is true for a new run if many others have recorded nothing yet. The run then announces its first action too
	// (Effects.Announces), since the engine cannot otherwise tell a slow action from a worker that lags.
	Crowded bool
	// RecordsBegin is true if a worker has promised to record the first attempt (Effects.Announces), and has given the actor back.
	RecordsBegin bool
	// Moves is true if Handler.Move follows. The request then does not begin in between.
	Moves bool
	// Paused is true if an operator has paused the actor: begin no request until
	// Pause(false).
	Paused bool
	// Placed is true if the actor has been placed on the worker for this request, and has no other requests.
	Placed bool
	// Rests is the number of the earlier attempts that count for no bound: see [Idle].
	Rests uint32
	// Failures is the number of the earlier attempts that have ended with Session.Retry, and NamedWaits the
	// number of those with Setback.NamedWait.
	Failures, NamedWaits uint32
	// Retrying is true if the request waits for its next attempt, so that a cancel ends it without one.
	Retrying bool
	// Resting is true if the last attempt has ended in order to rest, or was lost while it waited for
	// calls made once that are still in the flow. Unless it is forced, a cancel
	// then begins the next attempt, so that the code can clean up.
	Resting bool
	// WasHeld is true if the step has been held. It goes before the requests that have waited behind it.
	WasHeld bool
	// HasNewerHost is true, with FromNewer, if a worker of the sender's release or a later one may get the request.
	HasNewerHost bool
	// OutlastsCancel is true after Progress.OutlastsCancel.
	OutlastsCancel bool
	// IsHandedOver is true if an earlier step has written on another actor, and no undo would take that back.
	IsHandedOver bool
	// Within is the time until the first deadline of the invocation and those above it; 0 for none.
	Within time.Duration
	// Wait is the time until the next attempt is due, after Session.Retry or a rest.
	Wait time.Duration
	// Mark is the cancel that holds for the invocation; nil for none.
	Mark *Mark
	// Token is the actor's fence token: it increases with every placement.
	Token uint64
	// State is the recorded state of an actor that is Placed, or nil if the engine has not read it. It spares the
	// first instance a call of Session.Load, and holds until Handler.Forget.
	State *State
}

// State holds the flat durable fields of an actor, as Session.Load returns them.
type State struct {
	Fields []Field `json:"Cells"`
}

// Made is a call made once, an action or a question, identified by its newest attempt (see ID.Again).
type Made struct {
	ID       ID
	Failed   bool      // it has ended with an error
	Result   *Outcome  // the outcome of an action; in a run also that of a note, a question or a join, and perhaps the value of a call
	Doubt    bool      // see Result.Doubt
	Attempts uint32    `json:"Tries"` // see Result.Attempts
	Next     time.Time // when the next attempt is due

	NamedWaits uint32 `cbor:",omitempty"`                   // see Result.NamedWaits
	Unexpected uint32 `cbor:",omitempty" json:",omitempty"` // see Result.Unexpected
	Temporary  bool   `cbor:",omitempty"`                   // the error of the call is a temporary one of Pawl
	Note       Note   `cbor:",omitempty"`                   // see Result.Note
	Join       bool   `cbor:",omitempty"`                   // Result is the answer to a join
	Renewed    bool   `cbor:",omitempty"`                   // a retry or a resume has renewed the failed delegates of that join
	// When is the time of the answer to a run's question or join, or at which the offer for it was made; zero if unknown.
	When time.Time `cbor:",omitzero"`
	// Saved is the progress that an action has saved last under this key: see Result.Doubt.
	Saved []byte `cbor:",omitempty"`

	Streak  uint32    `cbor:",omitempty" json:",omitempty"` // see Result.Streak
	Expired uint32    `cbor:",omitempty" json:",omitempty"` // see Result.Expired
	Since   time.Time `cbor:",omitzero" json:",omitzero"`   // see Result.Since; zero if that is unknown

	AtMostOnce bool          `cbor:",omitempty" json:",omitempty"` // see Result.AtMostOnce
	Unreplied  time.Time     `cbor:",omitzero" json:",omitzero"`   // see Result.Unreplied
	KeyLife    time.Duration `cbor:",omitempty" json:",omitempty"` // see Result.KeyLife
	// Happened is true, with AtMostOnce, if an earlier repetition of the call has received the value of the action. Saved has that value.
	Happened bool `cbor:",omitempty" json:",omitempty"`
	// Facts is nil in a run.
	Facts *StepFacts `cbor:",omitempty" json:"-"`
}

// StartsAtOnce reports whether the attempt need not wait for the commit. That is so for
// the first attempt of step 1 of a nested call, unless that is tentative.
func (d *Delivery) StartsAtOnce() bool {
	return d.Request.Caller != nil && d.Request.Step == 1 && d.Attempts == 0 && !d.Request.Tentative
}

// Handler is the dispatcher's side of the contract. An engine may call it with its own
// locks held: the methods must not block nor call the session. Requests for one actor
// are delivered in flow order, one at a time.
type Handler interface {
	// Deliver delivers a request. A step entered in place (Request.InPlace) replaces
	// the step before it, if that is still there.
	Deliver(d Delivery)

	// Respond delivers an outcome for which this worker waits: in a method, in a
	// client, or in a retry that must wait for a callee of its earlier attempt.
	Respond(r Response)

	// Cancel ends an invocation delivered here with outcome o, which is never a tail
	// call. If its code is not running and it waits for no callee, the dispatcher calls
	// Finish at once. Otherwise, if begun is set, it does so as soon as that is the
	// case, and discards the writes and outcome of the code; if begun is not set, it
	// ignores an invocation whose code runs or has run. An attempt that rests counts as running
	// if Interrupt was called before and Revoke is not called: the method runs again to see the cancel.
	Cancel(r *Request, o *Outcome, begun bool)

	// Interrupt reports that a cancel holds for an invocation delivered here (see Stop). It may
	// be repeated.
	Interrupt(r *Request, m Mark)

	// Revoke reports that an operator has ended an invocation delivered here by force,
	// after Cancel: its attempt has no further effect. The dispatcher ends the context
	// of its code. Its Finish will return an error.
	Revoke(r *Request)

	// CallerGone reports that the caller of a nested invocation delivered here has
	// failed. If the invocation [Request.MayBeOrphan] and has not begun, the
	// dispatcher ends it with ErrCanceled (the rule cancel); otherwise it continues.
	CallerGone(r *Request)

	// TryNow ends the waits that an operator has ended on record, unless they are over already. Waits lists sleeps of a run, or is r.ID
	// for the waits of r for its next attempt and for the next attempts of its actions.
	// Further ids are the keys of actions whose saved progress the operator has cleared.
	TryNow(r *Request, waits []ID)

	// Pause prevents, or allows again, that requests begin on the actor.
	Pause(a Actor, on bool)

	// Move asks the worker to give the actor back (Session.GiveBack) as soon as that cuts off no code, since
	// another release is to get its requests, or the worker drains. It may be repeated, and holds until the actor has no requests.
	Move(a Actor)

	// Forget drops the actor's instance as soon as none of its methods runs: its state
	// was changed from outside.
	Forget(a Actor)

	// Begun reports whether code of the invocation is running here, and since when.
	Begun(r *Request) (since time.Time, ok bool)

	// Read runs a read-only method on a new copy of the recorded state. The engine
	// calls it without locks held.
	Read(ctx context.Context, r *Request) (*Outcome, error)

	// Ask answers a question of a worker. It is called without locks held.
	Ask(ctx context.Context, q *Question) ([]byte, error)
}
