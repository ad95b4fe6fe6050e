package engine

import (
	"context"
	"time"

	"github.com/pawl-go/pawl/internal/contract/compressed"
)

// Progress is what an attempt records about its own invocation before its outcome, by
// Session.Send. The engine ignores the parts that it has already.
type Progress struct {
	Results []Result
	// Undo is a tell with Request.Undo set. It stays with the invocation over all steps, and is
	// sent in the record of an outcome that is an error. A failure of the action or call that
	// it takes back drops it, unless that is in doubt.
	Undo *Request
	// Abandoned is an action that a cancel has left in doubt. Its undo becomes UndoAlways.
	Abandoned ID
	// Ask opens a question. Its answer goes to Handler.Respond under the question's id, also
	// if it was there before. The end of the step withdraws the question.
	Ask *Ask
	// Waits is true if the attempt now waits for the answer to Ask, until Session.Detach. The
	// question then takes an [Offer].
	Waits bool
	// Idle is set if the attempt runs no code from now on, until an action of it may continue.
	Idle Idle
	// Lazy is true if the sender needs no answer: a Poster may return from Send at once, and
	// then reports no error. If there are Results, the effects have nothing else, and the Poster may keep them. It need
	// not send results that the attempt's next Send repeats.
	Lazy bool

	// TakeBack is an action or a call of a method whose undo is sent now, as a nested call. Send returns ErrDeadlock if that undo
	// is for the actor of the method or of a caller.
	TakeBack ID `cbor:",omitzero"`
	// OutlastsCancel is true if no cancel holds for the rest of the step, nor for its callees.
	OutlastsCancel bool `cbor:",omitempty"`

	// The remaining fields belong to the runs of workflows.

	// Awaits lists open questions and joins, for the first of whose answers the attempt now waits, until Session.Detach.
	// Together they take one [Offer], the oldest. With Suspends it also lists sleeps and actions.
	Awaits []ID `cbor:",omitempty"`
	// Poll, if set, gets an empty response once the offers that are there have had their chance to answer Awaits.
	Poll ID `cbor:",omitzero"`
	// Join opens a join for the delegates among the requests of the same record.
	Join *Delegated `cbor:",omitempty"`
	// Shielded is true, with Suspends, if a cancel ends none of Awaits.
	Shielded bool `cbor:",omitempty"`
	// AwaitsUndo is, with Suspends, an undo whose end wakes the run.
	AwaitsUndo ID `cbor:",omitzero"`
	// WakeAt is set, with Suspends, if Awaits has a [SentRequest]. The run wakes then at the latest.
	WakeAt time.Time `cbor:",omitzero"`
	// Refuses is a name whose requests get ErrNotFound, until the run asks a question with that name.
	Refuses string `cbor:",omitempty"`
	// DropUndos drops the undos that only an error would send.
	DropUndos *DropUndos `cbor:",omitempty"`
	// Withdraw is a join that gets the answer ErrCanceled if it is still open.
	Withdraw ID `cbor:",omitzero"`
	// AwaitsLosers is true if Withdraw gets that answer only when its delegates have ended.
	AwaitsLosers bool `cbor:",omitempty"`
	// Hastens is true if Ask replaces the open question with its id, provided that it expires earlier.
	Hastens bool `cbor:",omitempty"`
	// Close is a question that ends with ClosedQuestion. An answer that the question has already becomes an [Offer].
	Close ID `cbor:",omitzero"`
	// Stay replaces what the attempt has last said about its stay in memory.
	Stay *Stay `cbor:",omitempty"`
	// Adoptions has the undos of the present code for recorded steps.
	Adoptions []Adoption `cbor:",omitempty"`
}

// Limits of an invocation's progress.
const (
	ProgressLimit = 10_000  // actions and questions of a step; undos of an invocation
	UndoLimit     = 4 << 20 // bytes of all undos of an invocation
	SavedLimit    = 1 << 16 // bytes of the saved progress of an action
	OpenLimit     = 32      // open questions of a step, which its end withdraws at once
)

// Result is the end of one attempt of an action. The engine keeps the outcome while the
// invocation is at its step (Delivery.Made).
type Result struct {
	ID      ID // of ActionID
	Name    string
	Outcome Outcome // a value or a failure
	Ran     time.Duration
	// Next is the time of another attempt. If it is set, the failure is no outcome, and the action is in doubt.
	Next time.Time
	// Attempts is the number of attempts that have ended without an answer, if this is one of them. With Doubt
	// it is the last one, and its failure is the outcome.
	Attempts uint32 `json:"Tries"`
	// NamedWaits is the number of those attempts after which the provider has named the wait.
	NamedWaits uint32
	// Unexpected is the number of those attempts that have ended with an error that nobody has declared.
	Unexpected uint32 `cbor:",omitempty"`
	// Expired is the number of those attempts that the default timeout has ended.
	Expired uint32 `cbor:",omitempty" json:",omitempty"`
	// Streak is the number of those attempts since the action's last progress or requested wait.
	Streak uint32 `cbor:",omitempty"`
	// OnRelease is true if a new release may bring Next forward.
	OnRelease bool `cbor:",omitempty"`
	// Since is the earliest possible use of the key, if an earlier attempt may have sent it.
	Since time.Time `cbor:",omitzero"`
	// Doubt is true if an attempt without an answer may have happened, so that the action keeps its undo
	// and its key. The outcome is the refusal of a later attempt, or empty. Next is set too, for engines
	// that do not know Doubt. If that refusal is not Failure.InDoubt, no attempt has happened, and the action only keeps its undo and its key.
	//
	// An action is announced as a result in doubt without an outcome, which its answer replaces. An announcement with a
	// value saves the progress of the action, which lasts as long as the action may run again under this key.
	Doubt bool
	// Withdrawn takes that announcement back: the attempt has not begun after all. Next is set too.
	Withdrawn bool
	// NotDone is true, with a failed attempt, if no attempt has had an effect. The action keeps its key, and is not in doubt.
	NotDone bool `cbor:",omitempty"`
	// AtMostOnce is true in the announcement of such an action. The step keeps that mark, whatever a later release declares.
	AtMostOnce bool `cbor:",omitempty"`
	// Unreplied is set if an attempt of an action in doubt has received no reply. It is the end of that attempt, or of its time-out. The engine
	// reports such an action when it sends the undo, or when a cancel ends the run. Only an action with an undo has it while the attempt runs.
	Unreplied time.Time `cbor:",omitzero"`
	// KeyLife is the time for which the provider remembers the key, or -1 for the usual time. Zero keeps the recorded life, if there is one.
	KeyLife time.Duration `cbor:"L,omitempty"` // a short name, since each announcement has the field
	// Lasts and Input are those of Request, for the action of a method.
	Lasts bool   `cbor:",omitempty"`
	Input uint64 `cbor:",omitempty"`
	// Ended is the time to which the step has advanced the clock of a method. For the beginning of a sleep it is the earliest end of that
	// sleep in a [LostTime], or zero for Next. For the note [Reached] it is the content.
	Ended time.Time `cbor:",omitzero"`
	// Note is set if the result is not that of an action.
	Note Note `cbor:",omitempty"`
	// Compressed is Outcome.Value with its compressed form, or nil. A sender sets it to spare the engine that work, and must not change
	// the value afterwards.
	Compressed *compressed.Value `cbor:"-" json:"-"`
}

type clearProgressKey struct{}

// WithClearProgress returns a context in which Operator.TryNow, Resume and Redo first clear the saved progress of the actions with
// some names, in which a * stands for any text. These actions keep their keys. The act is refused if a name fits no such action.
func WithClearProgress(ctx context.Context, actions []string) context.Context {
	return context.WithValue(ctx, clearProgressKey{}, actions)
}

// ClearProgressOf returns the names of WithClearProgress.
func ClearProgressOf(ctx context.Context) []string {
	actions, _ := ctx.Value(clearProgressKey{}).([]string)
	return actions
}

// Setback is a failed attempt after which the step runs again.
type Setback struct {
	Cause *Failure
	Next  time.Time // when the next attempt is due
	// KeepsRefusals is true unless the method itself has asked for the retry. The next attempt then finds
	// its refused actions and failed calls as they are, apart from calls with a temporary error of Pawl.
	KeepsRefusals bool
	// Unseen lists the questions whose errors the attempt has not seen, if they have any. These are not asked anew.
	// It also lists the final refusals: those that an effect or a wait has followed.
	Unseen []ID
	// NamedWait is true if the method has chosen Next. Such a wait does not double the next one.
	NamedWait bool
	// CleansUp is true if the attempt has seen a cancel. The cancel then does not end the wait for the next attempt.
	CleansUp bool
}

// ActionID returns the id of the action with a name in a step. It is the action's idempotency
// key.
func ActionID(of ID, step uint32, name string) ID {
	return deriveInStep("action", of, step, name)
}

// Undo marks an invocation that takes back an action, or a call made once.
//
// No other request comes between the error and the undo where that could be observed. An undo for
// the failed step's own actor takes that step's place in the line. If a worker ends the failed
// invocation, an undo for an actor on which a caller above waits is nested in that caller. All other
// undos go to the end of the flow.
type Undo struct {
	Of       ID     // the action or call
	Replaces ID     // the invocation whose place it takes; zero for none
	Rank     uint32 // among the undos that take one place, from 1
	When     UndoWhen

	// Finally is true if a success sends the undo too, as do DropUndos and the tail call of a run.
	Finally bool `cbor:",omitempty"`
	// Ordered is true for the undos of a workflow, which run one after the other.
	Ordered bool `cbor:",omitempty"`
	// OfTransaction is true if the action commits its key in the application's database. Since is a time before which the step had
	// not begun; zero if format 43 has recorded the undo. They tell a pruned key from one that was never committed.
	OfTransaction bool      `cbor:",omitempty"`
	Since         time.Time `cbor:",omitzero"`

	// The engine sets the remaining fields when it sends the undo.

	// Result is the value of the step, for an undo with UndoMethod. HasResult is false if the step is in doubt.
	// The undo of a transaction gets only HasResult.
	Result    []byte `cbor:",omitempty"`
	HasResult bool   `cbor:",omitempty"`
	// Progress is what an action in doubt has saved last, or nil.
	Progress []byte `cbor:",omitempty"`
	// The undo stays scheduled until the invocations in Awaits have ended, are parked or have taken UndoPatience, and until
	// the undo Follows has left the schedule. An ended run stands for its own undos and delegates.
	Awaits  []ID `cbor:",omitempty"`
	Follows ID   `cbor:",omitzero"`
}

// IsReport reports whether r stands for an effect that its invocation has neither used nor undone. The engine
// keeps such a request as a failed tell, with the explanation in After.Failure.
func (r *Request) IsReport() bool {
	return r.Undo != nil && (r.Undo.When == UndoHeld || r.Undo.When == UndoNone)
}

// Replaces returns the invocation whose place in the line r takes, or the zero ID.
func (r *Request) Replaces() ID {
	if r.Undo == nil || r.Step > 1 {
		return ID{}
	}
	return r.Undo.Replaces
}

// After marks a step that begins with the answer to a question: its payload is the answer.
// Until then the invocation is on no actor. Only data of Pawl 0.10 and earlier have such a step, a continuation.
// A deferred method and a report have an After for its Failure.
type After struct {
	Question ID
	Failure  *Failure // the reason why there is no answer; set by the engine
	Name     string   // of the question or delegate that answers; for a Join the engine sets it
	Join     *Join    // nil if the step waits for one question; else Question is a new id
}
