package engine

import (
	"errors"
	"log/slog"
	"strconv"
	"time"
)

// Actor identifies an actor. Both parts may contain any bytes, and must not be empty.
type Actor struct{ Type, ID string }

// Check returns an error if a part of the name is empty, usually because a variable was
// not set. Engines keep such actors of earlier versions.
func (a Actor) Check() error {
	if a.Type != "" && a.ID != "" {
		return nil
	}
	if a.Type == "" {
		return errNoType
	}
	return errNoID
}

var errNoType, errNoID = errors.New("the actor has no type"), errors.New("the actor has no id")

// String returns "Type/ID", for messages; it cannot be parsed.
func (a Actor) String() string { return a.Type + "/" + a.ID }

// LogValue implements slog.LogValuer, so that a handler for JSON or an error tracker also gets Type/ID.
func (a Actor) LogValue() slog.Value { return slog.StringValue(a.String()) }

// Frame is an invocation with the chain of its callers: its birth chain in the words of
// the semantics. Frames are immutable and share their tails, so that the chain costs
// one pointer per call.
type Frame struct {
	ID     ID
	Actor  Actor  // where the current step of the invocation runs
	Caller *Frame // the invocation that waits for this one: the return address; nil for none
	Depth  int32  // number of callers above; limited by the dispatcher
}

// NestedIn reports whether id is in the chain of callers above f.
func (f *Frame) NestedIn(id ID) bool {
	for c := f.Caller; c != nil; c = c.Caller {
		if c.ID == id {
			return true
		}
	}
	return false
}

// Within reports whether f is nested in g: whether g's invocation, at a step on g's
// actor, is in the chain of callers above f. An invocation that has moved to another
// actor by a tail call no longer holds its former one.
func (f *Frame) Within(g *Frame) bool {
	for c := f.Caller; c != nil; c = c.Caller {
		if c.ID == g.ID {
			return c.Actor == g.Actor
		}
	}
	return false
}

// Root returns the outermost caller of f, or f itself if it has none.
func (f *Frame) Root() *Frame {
	for f.Caller != nil {
		f = f.Caller
	}
	return f
}

// Kind determines how the outcome of an invocation is used.
type Kind uint8

// The kinds of requests. A chain of tail calls keeps the kind it began with.
const (
	// KindTell: no caller waits. An error is logged, counted and parked.
	KindTell Kind = iota
	// KindNested: the invocation in Frame.Caller waits.
	KindNested
	// KindCall: a client waits, which is outside of all methods or detached from one.
	KindCall
)

// Request is a pending invocation (i, r, a.m(v)): Frame.ID is i, Frame.Caller
// is r, Frame.Actor is a. It is immutable once it was sent, and shared.
type Request struct {
	Frame
	Step    uint32 // 1 for the first; each tail call adds one
	Kind    Kind
	Method  string
	Payload []byte // the argument, opaque; owned by the request

	// Once is true if the id is derived from (caller, step, name). The outcome is kept
	// while the caller is at that step.
	Once bool
	// Unnamed is true, with Once, if the worker has derived that name from the call. The outcome of such a call is not kept if it
	// succeeds without an effect, and the call is canceled as an orphan if it has not begun.
	Unnamed bool `cbor:",omitempty"`
	// Lasts is true if the caller is a method of a type with durable fields, and has not marked the call as harmless. The
	// effect of the call then stands, unless it has an undo.
	Lasts bool `cbor:",omitempty"`
	// Keyed is true if the id is derived from an idempotency key ([Origin.KeyID]). A request
	// with the same id and another method or payload is rejected (ErrKeyReused).
	Keyed bool
	// BriefKey is true, with Keyed, if an SDK has made up the key to resend the request after a reconnection. The engine
	// keeps such a key for minutes, and any other for days.
	BriefKey bool `cbor:",omitempty"`
	// Fresh is true if a client has sent the request for the first time, or a fresh request has led to it.
	// Only such a request begins early (Type.ActionsOnly): an attempt that ends its process before the
	// commit is not counted, so the request must wait when it comes again. Fresh is not recorded.
	Fresh bool
	// Tentative is true for a nested call whose caller has begun early, and may be lost without a retry.
	// It is not recorded.
	Tentative bool
	// Generation counts the earlier runs of a keyed request that have had actions, questions or calls
	// made once, and whose key the engine has forgotten since. The engine sets it. See Scope.
	// In data of format 43 the count of a workflow may begin at a higher number (decision 120).
	Generation uint64
	// KeyScope is set by the engine for a repetition of a call made once, so that its actions keep
	// their idempotency keys. See Keys.
	KeyScope uint64
	// CleansUp is true for the calls and delegates of an undo or a deferred method, at any depth. A
	// cancel of their actor spares them.
	CleansUp bool
	// Shielded is true for a call or a delegate from a scope for clean-up. It inherits no cancel and no deadline.
	Shielded bool
	// Tracked is true for a tell whose sender can ask for its outcome. An error with a code of
	// the application is then an answer, and is not parked.
	Tracked bool
	// Repeats is true for a request to a workflow that starts its run under an id of its own: the firing of a repeating
	// reminder, or an undo that has found its id taken.
	Repeats bool
	// Overlap is set for the firing of a workflow's schedule, unless that has OverlapAllow, and for the run that the firing starts.
	Overlap Overlap `cbor:",omitempty"`
	// InPlace is true if the step was entered by a tail call to its own actor that kept
	// the lock: it takes the place of the step before it.
	InPlace bool
	// Waiter is the invocation from which a detached call was made. It is used for
	// deadlock detection only; the call is not nested in it.
	Waiter ID
	// NotBefore is the earliest time (wall clock) at which a tell enters the flow.
	// Zero: now. A firing has the time at which it was due, and a tail call keeps it.
	NotBefore time.Time
	// Relative is true if NotBefore is a delay from Created on, not a time of the
	// calendar. If the clock is set back, the delay is preserved.
	Relative bool
	// Created is the time of the first request of the invocation. The sender sets it; a
	// tail call keeps it.
	Created time.Time
	// Within is the time from Created to the deadline of the invocation; 0 for none. A tail call keeps it.
	Within time.Duration
	// Arrival is the time from Created until the engine has accepted this step of a method. The engine sets it.
	Arrival time.Duration `cbor:",omitempty"`
	// Reached is set if the sender may repeat the work of a [LostTime]. It is the result of Earliest, in Unix nanoseconds. A tail call keeps it.
	Reached int64 `cbor:",omitempty" json:",omitempty"`
	// Input is a digest of the actor's id and the argument of a method's named call; otherwise 0.
	Input uint64 `cbor:",omitempty"`

	Reminder string // the name of the reminder, in the first step of a firing

	// Release is the version of the worker that has written the payload: for a run and an undo, and for a method that has an input.
	// For a method it may begin with SessionMark.
	Release string `cbor:",omitempty"`
	// StartToken is equal in all repetitions of a start, and stays with the run that the start has begun, so it tells the runs of an id apart.
	// It is 0 for other requests, and for some starts of format 46 or older.
	StartToken uint64 `cbor:",omitempty"`
	// Starter asks for the reply to a start. It is nil for other requests, and for clients.
	Starter *Starter `cbor:",omitempty"`

	Labels Labels
	Undo   *Undo  // nil unless the invocation is an undo
	After  *After // nil unless the step begins with an answer

	Delegation *Delegation // nil unless the invocation is a delegate
}

// Nested reports whether an invocation waits for this one.
func (r *Request) Nested() bool { return r.Caller != nil }

// MayBeOrphan reports whether the request is canceled if its caller dies before it has begun.
func (r *Request) MayBeOrphan() bool { return r.Step == 1 && (!r.Once || r.Unnamed) && !r.IsRun() }

// Arrived returns the time at which the engine has accepted the present step.
func (r *Request) Arrived() time.Time { return r.Created.Add(r.Arrival) }

// Keys returns the id from which the idempotency keys of the invocation's actions are derived. All
// repetitions of a call made once have the same, until the undo of that call is sent.
func (r *Request) Keys() ID {
	if r.KeyScope == 0 {
		return r.Scope()
	}
	return ID{Hi: r.ID.Hi, Lo: r.KeyScope}
}

// Scope returns the id from which the ids of the invocation's questions and calls made once
// are derived. Each run of a key has its own, and a copy of the data gives a run the same one.
func (r *Request) Scope() ID {
	if r.Generation == 0 {
		return r.ID
	}
	return Derive("run", r.ID.String(), strconv.FormatUint(r.Generation, 10))
}

// Tail returns the request for the next step of r's chain: with the same id, return
// address and kind, for another method. Keep keeps the lock, which is possible only on
// the same actor.
func (r *Request) Tail(to Actor, method string, payload []byte, keep bool) *Request {
	return &Request{
		Frame:   Frame{ID: r.ID, Actor: to, Caller: r.Caller, Depth: r.Depth},
		Step:    r.Step + 1,
		Kind:    r.Kind,
		Method:  method,
		Payload: payload,
		Once:    r.Once,
		Unnamed: r.Unnamed,
		Lasts:   r.Lasts,
		Input:   r.Input,
		Keyed:   r.Keyed,
		Fresh:   r.Fresh,
		Tracked: r.Tracked,
		InPlace: keep && to == r.Actor,
		Waiter:  r.Waiter,
		Created: r.Created,
		Reached: r.Reached,
		Within:  r.Within,
		Labels:  r.Labels,
		Overlap: r.Overlap,
		Undo:    r.Undo,

		BriefKey:   r.BriefKey,
		NotBefore:  r.NotBefore,
		Generation: r.Generation,
		KeyScope:   r.KeyScope,
		StartToken: r.StartToken,
		CleansUp:   r.CleansUp,
		Shielded:   r.Shielded,
		Delegation: r.Delegation,
	}
}

// Attempt identifies one attempt of one step of an invocation. The zero Attempt is a
// client that is not in a method. N counts from 1.
type Attempt struct {
	ID   ID
	Step uint32
	N    uint32
}
