package engine

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// AsStart turns a new request for a workflow into the first request of a run. Every start passes this function: that of a client, a
// method or a run, a child, an undo, a firing and an event. The run keeps all that the request has, such as its labels and its release.
func (o Origin) AsStart(r *Request) {
	switch {
	case !r.Repeats:
	case r.Undo != nil:
		r.Actor = RunOfUndo(r.Actor, r.Undo.Of)
	default:
		r.Actor = RunOfFiring(r.Actor, r.Reminder, r.NotBefore)
	}
	if r.StartToken == 0 {
		r.StartToken = r.ID.StartToken()
	}
	if u := r.Undo; u != nil { // the other fields give the undo its turn, which has come
		r.Undo = &Undo{Of: u.Of, OfTransaction: u.OfTransaction, Since: u.Since, HasResult: u.HasResult, Progress: u.Progress}
	}
	r.Frame, r.Step, r.Method, r.Keyed = Frame{ID: o.RunID(r.Actor), Actor: r.Actor}, 1, WorkflowMethod, true
	r.Unnamed, r.Input, r.Arrival = false, 0, 0
	r.Once, r.InPlace, r.Repeats, r.Reminder, r.Generation, r.KeyScope, r.After = false, false, false, "", 0, 0, nil
}

// RunOfUndo returns the actor of the run that an undo starts if another run has the id that it names. The actor is in the same group.
func RunOfUndo(a Actor, of ID) Actor {
	suffix := "@" + of.String()
	if len(a.ID)+len(suffix) > KeyLimit {
		a.ID = a.Group()
	}
	a.ID += suffix
	return a
}

// RunOfFiring returns the actor of the run that a firing of a repeating reminder starts. Two reminders of an actor may be
// due at the same time, so the id has the reminder's name too.
func RunOfFiring(a Actor, reminder string, due time.Time) Actor {
	a.ID += "@" + reminder + "@" + due.UTC().Format(time.RFC3339Nano)
	return a
}

// FiringOfRun is the reverse of RunOfFiring. The schedule is the workflow and the id without the time. It is empty for any other run.
func FiringOfRun(run Actor) (schedule string, due time.Time) {
	end := strings.LastIndexByte(run.ID, '@')
	due, err := time.Parse(time.RFC3339Nano, run.ID[end+1:])
	if err != nil || strings.Count(run.ID, "@") < 2 {
		return "", time.Time{}
	}
	return run.Type + "/" + run.ID[:end], due
}

// StartAnswer says whether the start of a workflow has begun a run. The numbers are stored. See decision 211.
type StartAnswer uint8

// The answers to a start.
const (
	StartUnanswered StartAnswer = iota // the sender has not asked, or the engine does not know
	StartBegan                         // the start, or an earlier start with its Request.StartToken, has created the run
	StartFound                         // the id has the run of another start
)

// Starter is the method or the run that makes a start. Its start leaves without an answer, so the engine keeps the answer as a *start reply*: the reply
// for StartName and StartReplyKey. If the start has found an ended run or another input, the start reply becomes a report unless the starter asks for it.
type Starter struct {
	// The id of its actor is left out, since an erasure of that actor would not reach this copy.
	Invocation ID
	Type       string
	Group      string // with a colon behind it; empty without shards
	Step       uint32 // of a run; 0 for a method, which cannot ask
}

// TimeToAsk is the time after which a dropped start is reported. A Starter that asks later takes the report back.
const TimeToAsk = 5 * time.Second

// StartReplyKey returns the key of the reply to a start with a token. An OfferStart has its own key.
func StartReplyKey(token uint64) string { return StartName + " " + strconv.FormatUint(token, 36) }

// StartKeyReused returns the error for a start whose key has come with another input before.
func StartKeyReused(run Actor) error {
	return &Error{Code: ErrKeyReused, Actor: run.String(), Err: errors.New(
		"the key of the start was used with another input, so this start has done nothing: give each start its own key, and repeat a start with the same input")}
}

// OtherInput returns the error for a start that is asked for its result, and has found a run with another input.
func OtherInput(id ID, run Actor) error {
	return &Error{Code: ErrKeyReused, Invocation: id.String(), Actor: run.String(), Err: errors.New(
		"the run with this id was started with another input, so this start has done nothing and has no result: " +
			"give other work its own id, or attach to the id to get the result of that run")}
}

// CheckSameRun returns ErrNotFound if the run with an id has another StartToken than a handle has. A token of 0 shows nothing.
func CheckSameRun(id ID, ofHandle, ofRun uint64) error {
	if ofHandle == 0 || ofRun == 0 || ofHandle == ofRun {
		return nil
	}
	return &Error{Code: ErrNotFound, Invocation: id.String(), Err: errors.New(
		"the run of this start has ended, and a later run has taken its id and the place of its result: attach to the id to get the later run")}
}

// UniqueID returns the id of a run's actor, with the number of the run behind it if that id may have had other runs.
func (r *Request) UniqueID() string {
	if r.Generation == 0 {
		return r.Actor.ID
	}
	return fmt.Sprintf("%s@%d", r.Actor.ID, r.Generation+1)
}

// StartName is the name of an offer of the kind OfferStart.
const StartName = "@start"

// StartToken returns Request.StartToken for the start with a key.
func StartToken(key string) uint64 { return max(1, Derive("start", key).Lo) }

// StartToken returns Request.StartToken for a start without a key, which the id names.
func (id ID) StartToken() uint64 {
	const golden = 0x9e3779b97f4a7c15 // keeps the counts of two sessions apart
	return max(1, id.Hi*golden+id.Lo)
}

// AsksStartAnswer reports whether the effects of a client are a start whose sender reads Effects.Started.
func (e *Effects) AsksStartAnswer() bool {
	return len(e.Requests) == 1 && len(e.Offers) == 0 && e.Requests[0].StartToken != 0
}
