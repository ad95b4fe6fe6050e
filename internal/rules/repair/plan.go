package repair

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// Verb is the kind of an Act.
type Verb uint8

// The verbs.
const (
	Resume  Verb = iota // by an operator, with or without an acceptance
	Release             // the resume by a new release, or after a settlement
	Rejoin              // the resume of a parked call to which its caller has come again
	Redo                // also a resume with choices
)

// Act describes the resume or the redo to plan.
type Act struct {
	Verb Verb
	// Accept is the decision of a Resume, or empty.
	Accept engine.Acceptance

	// From is the step that the operator has named for a Redo, or empty.
	From    string
	Choices engine.RedoChoices
	// ForMany is true if the operator has not looked at this run: see engine.RedoOptions.Once.
	ForMany bool
	// Others is needed only for a Redo.
	Others Source
}

// Source has the facts that lie outside of a run's record. A plan asks only for those that it needs.
type Source interface {
	// Read returns the record of a delegate or a callee, or nil.
	Read(engine.ID) (*Record, error)
	// IsFree reports whether a start would begin a new run, since no run has or keeps its id. It returns an error if it cannot know.
	IsFree(run engine.Actor) (bool, error)
	// Review returns what the deployed code says of a run, or nil if no worker answers.
	Review(*Record) *replay.Review
	// Outlook returns what the deployed code does behind the steps of a stopped run, or nil if that is unknown.
	Outlook(*Record) *replay.Outlook
}

// Plan says what an act does to one invocation.
type Plan struct {
	Record *Record
	// Stay has the results that are not renewed. All other errors and open attempts are.
	Stay []engine.ID
	// Notes are added to the record.
	Notes []engine.Result
	// Accepted has the differences that an acceptance covers. It is nil without an acceptance.
	Accepted *engine.AcceptPlan

	// The remaining fields belong to a Redo.

	// Shown is the plan for the operator, with its questions.
	Shown engine.RedoPlan
	// Children has the plans of the delegates, in the order of Shown.Children.
	Children []*Plan
	Changes

	edits trailEdits
	// onlyReplays is true for the redo of a stopped run in which no step runs again, apart from the Children.
	onlyReplays bool
}

// Decide returns the plan of an act. An error refuses the act, and says what to do instead. Only a Redo and an acceptance are ever refused.
func Decide(r *Record, act Act) (*Plan, error) {
	switch act.Verb {
	case Redo:
		return planRedo(r, act)
	case Release:
		return &Plan{Record: r, Stay: r.stayOnRelease()}, nil
	case Rejoin:
		return &Plan{Record: r, Stay: r.stayAtRejoin()}, nil
	}
	p := &Plan{Record: r, Stay: r.stayAtResume()}
	p.Notes = r.resumeNotes(p.Stay)
	return p, p.accept(act.Accept)
}
