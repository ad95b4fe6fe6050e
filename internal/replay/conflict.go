package replay

import (
	"fmt"
	"strings"

	"github.com/pawl-go/pawl/engine"
)

// Conflict is a difference between the code and the trail, for which a run is parked or reported.
type Conflict struct {
	Step   *Step // nil for LosesMember in the input of the run
	Reason Reason
	Input  Input // the present input, or the present subject
	// InDoubt is true if the step is an action without a result that may have happened. The driver sets it.
	InDoubt  bool
	place    place
	member   string // of LosesMember
	other    string // the name of the new step, for Renamed, OwnerUnknown, MayBeReplaced, Overtaken and AskedEarlier
	result   []byte // of that step, for AskedEarlier; nil if a codec may hide it
	isWait   bool   // the code begins the step, and lacks only the wait for it
	isUnread bool   // no code has read the member of LosesMember
	parks    bool   // even if the run is not checked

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
	LosesMember    // the type of an answer or of the input lacks a member that has a value
	Overtaken      // a new step comes before a record that the code must reach first
	AskedEarlier   // a late step has returned a new result since the question was asked
	noDifference
)

// Difference says what differs, without any value, since it reaches logs. Values has the values.
func (c *Conflict) Difference() string {
	if c.Reason == LosesMember {
		return c.lostMember()
	}
	switch c.Reason {
	case InputDiffers:
		return fmt.Sprintf("%v has another input than its record%s", c.Step, inBrackets(c.place.named))
	case UndoDiffers:
		return fmt.Sprintf("the undo of %v has another argument than its record", c.Step)
	case SubjectDiffers:
		return fmt.Sprintf("%v has another subject than its record%s", c.Step, inBrackets(c.place.named))
	case OwnerCameLate:
		return fmt.Sprintf("%v is recorded with the present input, but a step with another input has used its result", c.Step)
	case OwnerUnknown:
		return fmt.Sprintf("%v is recorded without an input, and the code has a further action with that name before the run's present place. "+
			"If Pawl takes the last of them for the new one, one may run twice and another never", c.Step)
	case PromptDiffers:
		return "the run of an agent has no record with its agent and prompt, and another run could own the record that it would take"
	case GivenUp:
		return fmt.Sprintf("the code has stopped waiting for %v, whose end it got in an earlier attempt", c.Step)
	case Renamed:
		return fmt.Sprintf("%v has happened, and the code has the new step %q in its place", c.Step, c.other)
	case MayBeReplaced:
		happened := "has happened"
		if !c.Step.keepsEffect {
			happened = "may have happened"
		}
		return fmt.Sprintf("%v %s before a redo, and the new step %q may do the same work, since a trial replay does not come to the kept step", c.Step, happened, c.other)
	case AskedEarlier:
		return fmt.Sprintf("%v was asked before the added step %q returned a new result, so its answer may be about something else", c.Step, c.other)
	case Overtaken:
		return fmt.Sprintf("the code comes to the new step %q before %s, which the run has already reached", c.other, c.record())
	}
	if c.isWait || !kinds[c.Step.Kind].effect {
		return fmt.Sprintf("the run has come to %s, but the code no longer reaches it", c.record())
	}
	return fmt.Sprintf("%v has happened, but the code no longer reaches it", c.Step)
}

func (c *Conflict) record() string {
	if c.isWait {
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
		return "an added step has returned a new result since it was asked"
	case Overtaken:
		return "the code has a new step before it, or in its place"
	case MayBeReplaced:
		return "a new step may replace it"
	case LosesMember:
		return "a recorded value has a member that its type lacks"
	}
	return "the input differs"
}

// Error says what differs, and what to do.
func (c *Conflict) Error() string {
	remedy := "or resume the run with --accept recorded to go on as the code is"
	switch c.Reason {
	case InputDiffers:
		remedy = "or resume the run with --accept recorded to use the recorded result, or with --accept new to run the step again " +
			"without undoing it" + redoOfStep
		if c.InDoubt {
			remedy = "or ask the provider, and settle the action. It may have happened with the recorded input, and one idempotency key has one input"
		}
		if c.mayBeOfLaterRound {
			remedy = "or compare the two inputs, since the record has followed a clean-up that the run has yet to repeat. If the record is of a later round, " +
				"resume the run with --accept new, which leaves the record to that round. Only if both are the same work, " + strings.TrimPrefix(remedy, "or ")
		}
	case PromptDiffers:
		remedy = "or resume the run with --accept recorded to pair the runs with the records in their order, or with --accept new to run the agents again"
	case UndoDiffers:
		remedy = "or resume the run with --accept recorded to keep the result, and to take the undo of the present code"
	case SubjectDiffers:
		remedy = redoOfQuestion + "or resume the run with --accept recorded to let the answer count for the new subject"
	case MayBeReplaced:
		remedy = "or resume the run with --accept new to run the new step as well. If a patch leads to the new step, --accept recorded takes the way without that patch"
	case LosesMember:
		remedy = "or resume the run with --accept recorded to go on without the member. If the field is only renamed, let it keep its name in JSON"
	case OwnerUnknown:
		remedy = "or resume the run with --accept new to run the last of them. " + c.Advice()
	case Renamed:
		remedy = c.renamedRemedy()
	case AskedEarlier:
		again := fmt.Sprintf("--repeat for %q", c.Step.Unique)
		if !c.FollowsAcceptance() {
			again += " or --accept new"
		}
		return fmt.Sprintf("the replay differs from the run's record: %s. Resume the run with %s to ask again, "+
			"or with --keep for %q to let the answer count. The plan of that resume shows the result", c.Difference(), again, c.Step.Unique)
	case Overtaken:
		remedy = "with each added or removed step under a patch. If a step is only renamed, declare its former name: " + FormerNameOptions +
			". A resume with --accept recorded runs an added step now; --accept new also repeats each renamed or changed step"
	}
	cause, advice := c.nondeterminism()
	return fmt.Sprintf("the replay differs from the run's record: %s%s. Deploy code that fits, %s%s", c.Difference(), cause, remedy, advice)
}

// The remedies that are a redo. The SDK for Java has the third, for a result that it cannot decode.
const (
	redoOfStep     = ". If the recorded input was wrong, redo the run from this step"
	redoOfQuestion = "or redo the run from this question to ask again, "
	redoOfAction   = ", or redo the run from this action"
)

// WithoutRedo takes those remedies out of the message of a canceled run, which cannot be redone.
func WithoutRedo(message string) string {
	return strings.NewReplacer(redoOfStep, "", redoOfQuestion, "", redoOfAction, "").Replace(message)
}

// renamedRemedy names the safe remedies first, since the third repeats an effect.
func (c *Conflict) renamedRemedy() string {
	text := "in one of two ways. If the step is only renamed, declare its former name: " + FormerNameOptions + ". " +
		"If the step is added, and the code needs its result, put it under a patch. "
	if k := c.Step.Kind; k == Call || k == Delegate || k == Tell {
		text += "The id of a callee is a part of this step's name, and must be the same in each replay. "
	}
	return text + "A resume with --accept new runs the new step, and so repeats the effect of a renamed step"
}

// FormerNameOptions says how a workflow declares the former name of a step.
const FormerNameOptions = "FormerStep in Go and Java, or the option `was` in TypeScript and Python"

// Advice says how code avoids a conflict with which a run has continued.
func (c *Conflict) Advice() string {
	if c.Reason == OwnerUnknown {
		return "Put such an added action under Patched, or give it another name. For future runs, give the actions their inputs, as with ActOn and TransactOn"
	}
	if c.Reason == LosesMember {
		return "Let a renamed field keep its name in JSON"
	}
	return "An input must be the same in each replay: take times and random values from Pawl, and sort the keys of a map"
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
	f := engine.Fail(engine.ErrBadState, fmt.Sprintf("the replay has failed before %s, which an earlier attempt has reached: %s. "+
		"Deploy code that fits, and resume the run only if it stays parked. Or skip the run to send its undos", step, cause.Text()))
	f.Causes, f.Source = []*engine.Failure{cause}, cause.Source
	return f
}
