package engine

import "time"

// AsStart turns a new request for a workflow into the first request of a run. Every start passes this function: that of a client, a
// method or a run, a child, an undo, a firing and an event. The run keeps all that the request has, such as its labels and its release.
func (o Origin) AsStart(r *Request) {
	switch {
	case !r.Repeats:
	case r.Undo != nil:
		r.Actor.ID += "@" + r.Undo.Of.String()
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
	r.Once, r.InPlace, r.Repeats, r.Reminder, r.Generation, r.KeyScope, r.After = false, false, false, "", 0, 0, nil
}

// RunOfFiring returns the actor of the run that a firing of a repeating reminder starts. Two reminders of an actor may be
// due at the same time, so the id has the reminder's name too.
func RunOfFiring(a Actor, reminder string, due time.Time) Actor {
	a.ID += "@" + reminder + "@" + due.UTC().Format(time.RFC3339Nano)
	return a
}

// StartAnswer says whether the start of a workflow has begun a run. The numbers are stored. See decision 211.
type StartAnswer uint8

// The answers to a start.
const (
	StartUnanswered StartAnswer = iota // the sender is no client, or the engine is of format 45 or older
	StartBegan                         // the start, or an earlier start with its Request.StartToken, has created the run
	StartFound                         // the id has the run of another start
)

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

// PlacesLacker is an optional interface of a Session whose engine may be of format 45 or older.
type PlacesLacker interface {
	// LacksPlaces reports whether the engine would misread the fields of format 46, such as OfferStart.
	LacksPlaces() bool
}
