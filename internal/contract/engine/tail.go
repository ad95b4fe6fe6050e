package engine

import (
	"context"
	"slices"
	"time"
)

// EventKind is the kind of an event.
type EventKind string

// The kinds of events. Each is about the invocation ID, unless its comment names
// another subject.
const (
	EventEpoch    EventKind = "epoch"    // the engine was opened: all workers of the former epoch have ended
	EventJoin     EventKind = "join"     // a worker (Worker, Session) has joined, and hosts Types
	EventLeave    EventKind = "leave"    // a worker has left after a drain
	EventLost     EventKind = "lost"     // a worker has failed
	EventSend     EventKind = "send"     // requested; with Due, it waits for that time
	EventDue      EventKind = "due"      // the time of a delayed tell has come
	EventBegin    EventKind = "begin"    // attempt number Attempt begins; most first attempts have no such event
	EventRetry    EventKind = "retry"    // attempt number Attempt has failed; another follows, at Due
	EventOutcome  EventKind = "outcome"  // ended with a value
	EventFailure  EventKind = "failure"  // ended with the error Failure
	EventTail     EventKind = "tail"     // the step has ended with a tail call: the invocation continues as ToMethod of To
	EventCancel   EventKind = "cancel"   // ended by a cancel, by an operator, by a purge, or because its caller has failed
	EventOverrule EventKind = "overrule" // an operator has set the outcome, with which it ends as soon as none of its code runs
	EventStop     EventKind = "stop"     // a cancel holds for it, with the reason Name: its waits and actions end
	EventPark     EventKind = "park"     // given up, and kept for an operator
	EventResume   EventKind = "resume"   // a parked invocation runs again
	EventRedo     EventKind = "redo"     // an operator lets a run repeat its steps from the step Name, or replays it
	EventDrop     EventKind = "drop"     // a failed tell is deleted
	EventPostpone EventKind = "postpone" // requests behind it may pass until it is retried
	EventWrite    EventKind = "write"    // Writes changes of Actor's state; without an ID, by an operator
	EventRemind   EventKind = "remind"   // the reminder Name of Actor is set, for Due; without Due, it is paused
	EventUnremind EventKind = "unremind" // the reminder Name of Actor is removed
	EventFire     EventKind = "fire"     // the reminder Name of Actor was due; a send of the same record is its firing
	EventLimit    EventKind = "limit"    // an operator has changed the limit Name
	EventPause    EventKind = "pause"    // requests no longer begin on Actor
	EventUnpause  EventKind = "unpause"  // requests begin on Actor again
	EventPurge    EventKind = "purge"    // state and reminders of Actor are dropped
	EventAction   EventKind = "action"   // the action Name has ended after Ran, perhaps with Failure; with Due, it is tried again then
	EventTryNow   EventKind = "try_now"  // an operator has made the next attempt due, or has ended a sleep
	EventAsk      EventKind = "ask"      // the question Name is open; with Due, until then
	EventAnswer   EventKind = "answer"   // the question Name is answered, or has expired with Failure
	EventSleep    EventKind = "sleep"    // the run of a workflow has begun the sleep Name, until Due
	EventWake     EventKind = "wake"     // it has seen the end of the sleep Name
	EventSuspend  EventKind = "suspend"  // it waits on disk, until its next begin
)

// EventKinds holds all kinds, in the order of their list.
var EventKinds = []EventKind{
	EventEpoch, EventJoin, EventLeave, EventLost, EventSend, EventDue, EventBegin, EventRetry, EventOutcome, EventFailure,
	EventTail, EventCancel, EventOverrule, EventStop, EventPark, EventResume, EventDrop, EventPostpone, EventWrite, EventRemind,
	EventUnremind, EventFire, EventLimit, EventPause, EventUnpause, EventPurge, EventAction, EventTryNow, EventAsk, EventAnswer,
	EventSleep, EventWake, EventSuspend, EventRedo,
}

// Event is a part of a committed record: something that the application has done, or an
// operator has done to it. It does not contain arguments or results. Fields
// that do not apply to its kind are zero.
type Event struct {
	At   Position // the record
	N    int      // the position among the events of the record, from 0
	Kind EventKind
	Time time.Time // zero only in some records of earlier versions

	ID      ID
	Step    uint32
	Attempt uint32        // of an outcome: the number of attempts of the step; of an action that is repeated: its action attempt
	Ran     time.Duration // of an outcome or a retry: duration of the last attempt; 0: not known
	Actor   Actor         // of the step; zero if it is no longer known
	Method  string
	Caller  ID   // of a send or a tail: the invocation that waits for it
	Form    Kind // of a send

	To       Actor // of a tail
	ToMethod string

	Failure  *Failure // code and message; of a cancel, the reason
	Operator bool     // of the end of an invocation: caused by an operator
	Kept     bool     // of a failure: a tell, which is kept for an operator

	Worker  string `json:"Component"` // empty if only its session is known
	Session uint64
	Types   []string
	Version string // of a worker that joins
	Epoch   uint64

	Name   string // also NameUndo of a send, and NameAnswer of a tail
	Due    time.Time
	Writes int
	// Changes are the first 100 of the writes.
	Changes []Change

	Person string // the operator that has caused the record, if the name is known
}

// Change is a write in an event. It has values only if the filter asks for them.
type Change struct {
	Write
	Old []byte // the value before, if the same tail has read its write
}

// The names of events that are special cases of their kinds.
const (
	NameUndo   = "undo"   // the request is an undo
	NameAnswer = "answer" // the next step waits for an answer
)

// Status returns the status of the invocation after the event, or "" if the event does
// not change it.
func (e *Event) Status() Status {
	switch e.Kind {
	case EventSend:
		if !e.Due.IsZero() {
			return StatusScheduled
		}
		return StatusQueued
	case EventDue, EventTail, EventResume, EventRedo:
		if e.Name == NameAnswer {
			return StatusWaiting
		}
		return StatusQueued
	case EventBegin:
		return StatusRunning
	case EventSuspend:
		return StatusWaiting
	case EventRetry, EventPostpone:
		return StatusRetrying
	case EventOutcome:
		return StatusDone
	case EventFailure:
		if e.Kept {
			return StatusParked
		}
		return StatusFailed
	case EventCancel:
		return StatusCanceled
	case EventPark:
		return StatusParked
	}
	return ""
}

// EventFilter selects events; zero fields select all. If Type, ID, Method or Invocation
// is set, it selects no events of workers.
type EventFilter struct {
	Type, ID, Method string
	Invocation       ID
	Kinds            []EventKind
	// Until is the last record to read: after it the tail ends with io.EOF. 0: it never
	// ends.
	Until Position
	// Back limits a tail from position 0 to about so many of the newest records. 0: all.
	Back int
	// Values adds the values to the changes of writes.
	Values bool
}

// Selects reports whether the filter selects e. A tail call is selected by either of
// its actors.
func (f *EventFilter) Selects(e *Event) bool {
	if len(f.Kinds) > 0 && !slices.Contains(f.Kinds, e.Kind) || !f.Invocation.IsZero() && f.Invocation != e.ID {
		return false
	}
	return f.fits(e.Actor, e.Method) || e.Kind == EventTail && f.fits(e.To, e.ToMethod)
}

func (f *EventFilter) fits(a Actor, method string) bool {
	return (f.Type == "" || f.Type == a.Type) && (f.ID == "" || f.ID == a.ID) && (f.Method == "" || f.Method == method)
}

// Tail reads the events of an application, record by record. A slow reader does not
// delay the application. A Tail must be used by one goroutine at a time.
type Tail interface {
	// Next returns the next selected events, those of one record together, and waits
	// for them until ctx ends. The slice belongs to the caller. It returns ErrNotFound
	// if the next records are no longer kept, and io.EOF if the filter ends there.
	// After an error of ctx the tail can continue; every other error is final.
	Next(ctx context.Context) ([]Event, error)

	// At returns the newest record that was read, selected or not: a later tail
	// continues at At()+1. Before the first record it returns the position before the
	// tail's start.
	At() Position

	// Close closes the tail, which may hold a file open until then.
	Close()
}
