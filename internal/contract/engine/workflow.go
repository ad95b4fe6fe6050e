package engine

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/sys/shell"
)

// A workflow is an actor type whose only method is WorkflowMethod. A run of the workflow is the invocation of that method
// which has the id Origin.RunID, so an actor has one run at a time. The attempts of a run end when they have to wait for
// long (Suspends), and the next attempt finds all that the earlier ones have recorded (Delivery.Made).

// WorkflowMethod is the method of a workflow. It is no identifier in any language, so a sender knows by this name
// alone that its request starts a run.
const WorkflowMethod = "@workflow"

// DefaultKeep is the default of Type.Keep.
const DefaultKeep = 7 * 24 * time.Hour

// OpenLimitOfRun takes the place of OpenLimit in a run, whose branches may each wait for a question.
const OpenLimitOfRun = 256

// JoinLimit bounds the open joins of a run. A delegate that is awaited alone has a join of its own.
const JoinLimit = DelegateLimit + OpenLimitOfRun

// RunID returns the id of the runs of a workflow's actor.
func (o Origin) RunID(a Actor) ID { return o.KeyID(a, WorkflowMethod) }

// IsRun reports whether the request is a step of a workflow's run.
func (r *Request) IsRun() bool { return r.Keyed && r.Method == WorkflowMethod }

// ClosedQuestion is the outcome of a question that its run has closed.
var ClosedQuestion = Outcome{Failure: Fail(ErrExpired, wording.QuestionClosed).For(ReasonClosed)}

// HowToFreeID returns the advice for a run whose id is needed for another start.
func HowToFreeID(run Actor) string {
	return fmt.Sprintf("a start with this id finds this run, whatever its input: free the id with `%s`, which also drops its buffered events", shell.Command("pawl purge", "", run.String()))
}

// RejectedStart returns the failure of a run whose input does not fit. Its starters get that failure in place of ErrParked.
func RejectedStart(misfit *Failure) *Failure {
	f := *misfit
	f.Message += "; the run did not start, and is parked until a start with a different input replaces it, or an operator resumes it"
	f.Causes = append(slices.Clip(f.Causes), Fail(ErrParked, "the input of the run does not fit"))
	return &f
}

// IsRejectedStart reports whether f comes from RejectedStart.
func (f *Failure) IsRejectedStart() bool {
	return f.Is(ErrBadPayload) && slices.ContainsFunc(f.Causes, func(c *Failure) bool { return c.Is(ErrParked) })
}

// Note says what a Result of a run is, if it is not that of an action.
type Note uint8

// The notes.
const (
	// NoteRead is something that the run has learnt, such as the result of a read-only call, or which answer was first.
	NoteRead Note = iota + 1
	// NoteSent stands for a tell, an offer, a reminder or a cancel of the same record.
	NoteSent
	// NoteSleep is a sleep. It begins as a result with Next, and ends as a result without Next.
	NoteSleep
	// NoteDelegates stands for the delegates of the same record (Progress.Join).
	NoteDelegates
)

// Delegated opens a join in a run. Unlike the join of a tail call it has only delegates, and it is a question of the
// present step. Its answer is an [EncodeAnswers] of all results, or of the first one.
type Delegated struct {
	Question ID // names the join
	Join
	Shielded bool     `cbor:",omitempty"` // a cancel of the run does not reach the delegates
	Renews   *Renewal `cbor:",omitempty"` // nil unless the only delegate has failed before
}

// Renewal asks the engine to resume a failed delegate with its record, so that it repeats no step that stands.
type Renewal struct {
	Joins   []ID     // the earlier joins of the delegate
	Failure *Failure // its last error, which answers the join if the delegate cannot be resumed
}

// DropUndos declares the effects of a run final.
type DropUndos struct {
	Except []ID // the actions, calls and delegates whose successes the code has not got
}

// Stay says why an attempt is in memory and makes no step. A method says only that it is stalled. The zero Stay says that the attempt has continued.
type Stay struct {
	Awaits  []ID   // the questions, joins, sleeps and actions, if the run only waits
	Stalled string // the explanation for operators; beside Awaits only in a wait for another run
}

// Wait is one of the things for which a run waits, apart from the next attempt of an action.
type Wait struct {
	Name  string    // of a sleep or a question; empty for delegates
	Sleep bool      // it is a sleep
	From  string    `cbor:",omitempty"` // the run from which a request with that name expects a reply; else empty
	Until time.Time // the end of a sleep, or the expiry of a question; zero for none
	Join  ID        // zero unless the run waits for delegates
	Tally *Tally    // the progress of those
}

// explain returns "sleeps until 3 May, 09:00 UTC (trial)" or "waits for paid".
func (w *Wait) explain(now time.Time) string {
	switch t := w.Tally; {
	case w.Sleep:
		return fmt.Sprintf("sleeps until %s (%s)", day(w.Until, now), oneLine(w.Name))
	case w.From != "":
		return fmt.Sprintf("waits for the reply of %s to %s", oneLine(w.From), oneLine(w.Name))
	case w.Join.IsZero() && w.Until.IsZero():
		return "waits for " + oneLine(w.Name)
	case w.Join.IsZero():
		return fmt.Sprintf("waits for %s until %s", oneLine(w.Name), day(w.Until, now))
	case t == nil || t.Total == 1:
		return "waits for a child"
	case t.All:
		return "waits for its children: " + t.String()
	default:
		return fmt.Sprintf("waits for the first of %s children", thousands(t.Total))
	}
}

// oneLine returns a name as it is, or quoted if it has characters that a line of text cannot show.
func oneLine(name string) string {
	if quoted := strconv.Quote(name); quoted[1:len(quoted)-1] != name {
		return quoted
	}
	return name
}

// day returns a time with its day, and with its year if that is not the present one.
func day(t, now time.Time) string {
	t = t.Local()
	if t.Year() != now.Local().Year() {
		return t.Format("2 January 2006, 15:04 MST")
	}
	return t.Format("2 January, 15:04 MST")
}
