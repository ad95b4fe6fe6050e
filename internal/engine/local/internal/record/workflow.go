package record

import (
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// WorkflowKind says what an op workflow means. The numbers are part of the stored format.
type WorkflowKind uint8

// The kinds of the op workflow. The zero kind changes nothing: formats 42 to 47 wrote it before the request of a run.
const (
	// Read, Sent and Delegated are the results with engine.NoteRead, NoteSent and NoteDelegates.
	Read WorkflowKind = iota + 1
	Sent
	Delegated
	// SleepBegins: the sleep ID lasts until Due.
	SleepBegins
	// SleepEnds: an attempt has seen the end of that sleep.
	SleepEnds
	// OpensAll and OpensAny open the join ID. Body has the ids of its delegates.
	OpensAll
	OpensAny
	// Suspends: the attempt has ended, and the run waits for the questions, sleeps and actions whose ids Body has. ID, if set,
	// names the series of parts in which its row is stored. Out.Value has engine.Progress.AwaitsUndo.
	// Due is engine.Progress.WakeAt.
	Suspends
	// RunsAgain is Suspends for a run whose wait is over already.
	RunsAgain
	// Wakes: a suspended run enters the flow again.
	Wakes
	// Stays is engine.Stay, with the ids in Body and the explanation in Name.
	Stays
	// Closes is engine.Progress.Close for a question that has an answer. An open question gets an op reply with this kind.
	Closes
)

// The kinds for the children and the undos of a run. Their records have the op runs.
const (
	// Reopens marks an op loaded whose row is that of an ended invocation, which is resumed. Out.Value has the ids of the final refusals.
	Reopens WorkflowKind = iota + 16
	// DropsUndos drops the undos of the actions, calls and delegates whose ids Body has.
	DropsUndos
)

// The kinds that only serve operators.
const (
	// BegunBy: a worker with the version Name has begun the run.
	BegunBy WorkflowKind = iota + 20
	// Erased: the erased run ID, which has ended at When, keeps its id until Due.
	Erased
)

// Redoes is an operator's redo from the step Name. Body has the run's row with its new results and undos, unless the record reopens
// the run. Out.Value lists the ended children whose ids become free.
const Redoes WorkflowKind = 24

// PutsBack suspends a woken run again, since its workers have no room. The run is due at When. It may be a start that has not begun.
const PutsBack WorkflowKind = 28

// Restates marks an op loaded with the whole row of a run that is in memory, and whose step is about to end.
const Restates WorkflowKind = 26

// The kinds for releases of the application.
const (
	// DescribesRelease has the version in Name, the rank in ID.Lo, and the types in Body. Shielded is true for a barred release.
	// Attempt is 1 for a current release and 2 for a retiring release.
	DescribesRelease WorkflowKind = iota + 40
	// ContinuedBy: a worker with the version Name has continued the run.
	ContinuedBy
	// DiffersOn: the replay on the version Name differs at the step Method.
	DiffersOn
	// AdoptsUndo is an op undo that replaces the undo of its step, or takes the place of that step among the undos.
	AdoptsUndo
	// DescribesFields has all sets of durable fields of the type Name in Body, as the JSON of flow.FieldSets.
	DescribesFields
)

// The kind 50 is reserved. Formats 45 to 47 stored the edition of a run with it, which readers skip.

// Refuses is engine.Progress.Refuses, with the name in Name.
const Refuses WorkflowKind = 51

// ClearsProgress drops the saved progress of the actions whose keys Body has, also in a method.
const ClearsProgress WorkflowKind = 54

// StopsStart marks an op stop that stands in the record of its request.
const StopsStart WorkflowKind = 60

// The kinds for the places of runs.
const (
	// LimitsRuns sets or removes the limit on the open runs of the workflow Name. Body has the limit.
	LimitsRuns WorkflowKind = iota + 70
	// SetsTicket adds, changes or removes the ticket in Body. The op suspends its run if the ticket waits, and otherwise lets the run
	// continue. With Shielded the run has begun, and stays where it is.
	SetsTicket
)

// The kinds for the methods of actors. The kinds 90 to 92 are reserved: format 47 stored the facts for a report with them, which readers skip.
const (
	// EndsLink: a step with Actor and Method ends with a tail call. Shielded is engine.Effects.Commits, and Attempt is the step's residue.
	EndsLink WorkflowKind = iota + 93
	// OutlastsCancel is engine.Progress.OutlastsCancel.
	OutlastsCancel
	// EndsLinkWithChanges is EndsLink for a step with engine.Effects.HasChanges.
	EndsLinkWithChanges
)

// NoteOp returns the op for a result of a run that is not that of an action.
func NoteOp(of engine.ID, r *engine.Result, now time.Time) *ProgressOp {
	x := &ProgressOp{Invocation: of, ID: r.ID, Name: r.Name, Out: r.Outcome, When: now, Due: r.Next, Ended: r.Ended, Workflow: Read}
	switch {
	case r.Note == engine.NoteSent:
		x.Workflow = Sent
	case r.Note == engine.NoteDelegates:
		x.Workflow = Delegated
	case r.Note == engine.NoteSleep && r.Next.IsZero():
		x.Workflow = SleepEnds
	case r.Note == engine.NoteSleep:
		x.Workflow = SleepBegins
	}
	return x
}
