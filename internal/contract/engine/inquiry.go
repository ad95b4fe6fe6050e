package engine

import (
	"context"
	"encoding/json"
	"time"
)

// Subject selects a report of [Operator.Report].
type Subject string

// The subjects, each with the type of package internal/report that answers it.
const (
	SubjectWaits     Subject = "waits"     // Waits, now or At
	SubjectProblems  Subject = "problems"  // Problems
	SubjectCounts    Subject = "counts"    // Counts of the invocations that Query selects
	SubjectActors    Subject = "actors"    // the ids of their actors from From on, as [][]byte; ended invocations do not count
	SubjectStats     Subject = "stats"     // Stats over Window, of Query.Type
	SubjectTotals    Subject = "totals"    // Totals
	SubjectHistory   Subject = "history"   // History of Invocation
	SubjectStory     Subject = "story"     // History of Invocation, or of Query.Type and Query.ID, with all that it has caused
	SubjectSteps     Subject = "steps"     // Timeline of the run Invocation
	SubjectValue     Subject = "value"     // the Recorded value of Invocation that Value names
	SubjectUndos     Subject = "undos"     // [][]Owed: for each of Invocations, the undos that its failure would send
	SubjectReach     Subject = "reach"     // Reach of all Invocations
	SubjectErasure   Subject = "erasure"   // engine.Erasure of Remains: see EraseRemains. No other subject changes anything
	SubjectRemains   Subject = "remains"   // engine.Remains of Query.Labels and of the actors in Remains: see FindRemains
	SubjectSearch    Subject = "search"    // Matches of the text Query.Key; with All, also among the values of indexes
	SubjectRetention Subject = "retention" // Retention
	SubjectIndexes   Subject = "indexes"   // Indexes
	SubjectIndexed   Subject = "indexed"   // [][]Indexed of each of Actors, which are of Query.Type
	SubjectActor     Subject = "actor"     // ActorHistory of Query.Type and Query.ID
	SubjectSchedules Subject = "schedules" // Schedules of Query.Type and Query.Prefix, up to Query.Limit
	SubjectReminders Subject = "reminders" // up to Query.Limit of [ListedReminder] for Query.Type, behind the cursor From
	SubjectFirings   Subject = "firings"   // a [PastFiring] for each of Actors, which are the runs of a schedule of Query.Type and Query.ID
	SubjectLimits    Subject = "limits"    // Limits
	SubjectReleases  Subject = "releases"  // Releases
	SubjectWorkflows Subject = "workflows" // Workflows, with rates over Window; with Query.Type that workflow, and its steps
	SubjectSaved     Subject = "saved"     // the [SavedRun] of Invocation
	SubjectMembers   Subject = "members"   // []Change
	SubjectUses      Subject = "uses"      // []*Use of Query.Type for code with the version of state From; without a type, the types of all invocations
)

// Inquiry asks for a report. Its subject determines which fields count.
type Inquiry struct {
	Subject     Subject
	Query       Query
	Invocation  ID
	Invocations []ID
	Actors      [][]byte // their ids
	At          time.Time
	Window      time.Duration
	From        string
	Reminders   bool // of schedules: leave out the delayed tells
	All         bool // of an actor: read the whole journal, not only its newest records
	// Part is true if the answer is that of one shard, for report.Merge. Some reports then have more details.
	Part  bool       `cbor:",omitempty"`
	Value *ValueName `cbor:",omitempty"`

	Remains []Remain `cbor:",omitempty"`
}

// ValueName selects one of the values of an invocation.
type ValueName struct {
	Part   PartOfStep
	Number uint32 // of an input: the Request.Step; 0 for the last
	Step   string // of other parts: the name or the id of the step
	Kind   string // of that step, as a timeline names it; empty for any
}

// PartOfStep is a kind of value that a step has.
type PartOfStep string

// The parts.
const (
	PartInput  PartOfStep = "input"
	PartResult PartOfStep = "result"
	PartUndo   PartOfStep = "undo" // the input of its undo
)

// Inquire returns a report decoded.
func Inquire[T any](ctx context.Context, op Operator, q Inquiry) (v T, err error) {
	b, err := op.Report(ctx, q)
	if err == nil {
		err = json.Unmarshal(b, &v)
	}
	return v, err
}

type personKey struct{}

// WithPerson returns a context in which the acts of an [Operator] are recorded with a name.
func WithPerson(ctx context.Context, name string) context.Context {
	return context.WithValue(ctx, personKey{}, name)
}

// PersonOf returns the name that [WithPerson] has set, or "".
func PersonOf(ctx context.Context) string {
	name, _ := ctx.Value(personKey{}).(string)
	return name
}
