package replay

import (
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
)

// Conflict is a difference between the code and the trail, for which a run is parked.
type Conflict struct {
	Step   *Step // nil for LosesField in the input of the run
	Reason Reason
	Input  Input // the present input, or the present subject
	// InDoubt is true if the step is an action without a result that may have happened. The driver sets it.
	InDoubt  bool
	place    place
	field    string // of LosesField
	other    string // the name of the new step, for Renamed, OwnerUnknown, MayBeReplaced, Overtaken and AskedEarlier
	result   []byte // of that step, for AskedEarlier; nil if a codec may hide it
	isWait   bool   // the code begins the step, and lacks only the wait for it
	isUnread bool   // no code has read the field of LosesField

	mayBeOfLaterRound bool // the owner of the record may still come behind a clean-up, so the message warns of that
}

// Reason is the kind of a Conflict.
type Reason uint8

// The reasons.
const (
	InputDiffers  Reason = iota // a step has borrowed the record
	OwnerCameLate               // the run has used the borrowed result
	NotReached
	GivenUp        // the code has abandoned a wait that has a recorded end
	UndoDiffers    // as InputDiffers, and only the argument of the undo differs
	SubjectDiffers // of a question
	Renamed        // a new step fits the record, which the code no longer reaches
	OwnerUnknown   // a new action has the name of a record without an input
	PromptDiffers  // the run of an agent has borrowed a record that another run could own
	MayBeReplaced  // a new step comes before a step that a redo has kept, and no dry pass comes to the kept step
	LosesField     // the type of an answer or of the input lacks a field that has a value
	Overtaken      // a new step comes before a record that the code must reach first
	AskedEarlier   // a late step has returned a new result since the question was asked
	noDifference
)

// Difference says what differs, without any value, since it reaches logs. Values has the values.
func (c *Conflict) Difference() string {
	if c.Reason == LosesField {
		return c.lostField()
	}
	switch c.Reason {
	case InputDiffers:
		return fmt.Sprintf("%v has a different input than the recorded one%s", c.Step, inBrackets(c.place.named))
	case UndoDiffers:
		return fmt.Sprintf("the undo of %v has a different argument than the recorded one", c.Step)
	case SubjectDiffers:
		return fmt.Sprintf("%v has a different subject than the recorded one%s", c.Step, inBrackets(c.place.named))
	case OwnerCameLate:
		return fmt.Sprintf("%v was recorded with this input, but a step with a different input already used its result", c.Step)
	case OwnerUnknown:
		return fmt.Sprintf("%v was recorded without an input, and the code now has one more action with that name. "+
			"Pawl does not know which of them is new", c.Step)
	case PromptDiffers:
		return "no record has the agent and the prompt of this agent run, and another run could own the record that it would take"
	case GivenUp:
		return fmt.Sprintf("the code no longer waits for %v, whose outcome it received in an earlier attempt", c.Step)
	case Renamed, Overtaken:
		if c.isOfNamesake() {
			return fmt.Sprintf("expected %s, got a step of that name that no record fits", c.record())
		}
		if c.Step.Kind <= ActionWithInput {
			return fmt.Sprintf("expected step %q, got %q", c.Step.Unique, c.other)
		}
		return fmt.Sprintf("expected %s, got the new step %q", c.record(), c.other)
	case MayBeReplaced:
		happened := "ran"
		if !c.Step.keepsEffect {
			happened = "may have run"
		}
		return fmt.Sprintf("%v %s before a redo, which kept it. The new step %q may do the same work, since a trial replay does not reach the kept step", c.Step, happened, c.other)
	case AskedEarlier:
		return fmt.Sprintf("%v started before the added step %q returned a new result, so the event may be about something else", c.Step, c.other)
	}
	if c.isWait || !kinds[c.Step.Kind].effect {
		return fmt.Sprintf("the run already reached %s, but the code no longer reaches it", c.record())
	}
	return fmt.Sprintf("%v already ran, but the code no longer reaches it", c.Step)
}

// isOfNamesake reports whether the new step has the name of the recorded one, as when one helper takes both with different inputs.
func (c *Conflict) isOfNamesake() bool {
	return c.Step.Kind <= ActionWithInput && c.other == c.Step.Name
}

func (c *Conflict) record() string {
	if c.isWait && c.Step.Kind != Question { // whose name says so
		return fmt.Sprint("the wait for ", c.Step)
	}
	return c.Step.String()
}

// Summary says what differs, in words that are the same for all runs.
func (c *Conflict) Summary() string {
	switch c.Reason {
	case NotReached:
		return "the code no longer reaches it"
	case GivenUp:
		return "the code no longer waits for it"
	case UndoDiffers:
		return "the argument of its undo differs"
	case SubjectDiffers:
		return "the subject differs"
	case OwnerUnknown:
		return "a new action shares its name with a record without an input, and may have taken that record"
	case PromptDiffers:
		return "the prompt or the agent differs, and another run could own the record"
	case Renamed:
		return "the code has a step with another name in its place"
	case AskedEarlier:
		return "an added step returned a new result after the wait started"
	case Overtaken:
		return "the code has a new step before it, or in its place"
	case MayBeReplaced:
		return "a new step may replace it"
	case LosesField:
		return "a recorded value has a field that its type lacks"
	}
	return "the input differs"
}

// Error says what differs. Hint says what to do.
func (c *Conflict) Error() string {
	text := wording.Nondeterministic + c.Difference()
	if c.Reason != AskedEarlier {
		return text + c.likelyCause()
	}
	again := fmt.Sprintf("--repeat for %q", c.Step.Unique)
	if !c.FollowsAcceptance() {
		again += " or --accept new"
	}
	return fmt.Sprintf("%s. Resume the run with %s to wait for a new event, or with --keep for %q to keep the old one", text, again, c.Step.Unique)
}

// NewStep returns the name of the new step that the conflict is about, or "".
func (c *Conflict) NewStep() string {
	if c.Reason == AskedEarlier { // that step has run
		return ""
	}
	return c.other
}

// Missing reports whether the conflict is about a record that the code does not reach, and not about a changed one.
func (c *Conflict) Missing() bool {
	return c.Reason == NotReached || c.Reason == Renamed || c.Reason == MayBeReplaced
}

// FailedBefore returns the reason to park a run whose code has failed before a recorded step, which is nil in a run of format 42.
func FailedBefore(s *Step, cause *engine.Failure) *engine.Failure {
	step := "its last recorded step"
	if s != nil {
		step = s.String()
	}
	f := engine.Fail(engine.ErrBadState, fmt.Sprintf("the replay failed before %s, which an earlier attempt reached: %s", step, cause.Text()))
	f.Reason, f.Causes, f.Source = engine.ReasonFailedInReplay, []*engine.Failure{cause}, cause.Source
	return f
}
