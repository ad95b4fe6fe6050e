package replay

import (
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/sys/shell"
)

// UnrepeatableInput is the advice for an input that may differ because the recording code was not deterministic.
const UnrepeatableInput = "If the recorded input contains the machine's time or a random value, no code can produce it again: " +
	"let the run park, and resume it with --accept recorded"

// Reader has the facts on which the wording of a hint depends: the worker's language, and the parked run.
type Reader struct {
	*wording.Spelling
	Run        string // WORKFLOW/ID
	IsCanceled bool   // such a run cannot be redone
}

// Resume returns a remedy with a command that resumes the run. The command only prints its plan, since a resume with flags can repeat an effect.
func (to Reader) Resume(text, flags string) string {
	return text + ":\n" + shell.Command("pawl runs resume", flags+" --dry-run", to.Run)
}

func (to Reader) redo(text string, s *Step) []string {
	if to.IsCanceled {
		return nil
	}
	return []string{text + ":\n" + shell.Command("pawl runs redo", "--from "+shell.Word(s.CommonName())+" --dry-run", to.Run)}
}

// NewStepFixes returns the fixes for a new step where the run has recorded another. A name is empty if it is unknown.
func (to Reader) NewStepFixes(old, present string) []string {
	return []string{"  Renamed the step?  " + to.FormerStep(old, present) + ".", "  Added the step?    Put it under " + to.Patched + "."}
}

// Hint returns the advice for a run that the conflict has parked.
func (c *Conflict) Hint(to Reader) engine.Hint {
	h := engine.Hint{Fixes: c.fixes(to), Remedies: c.remedies(to), MayNeedResume: c.isOfSameVersion() && c.Step.release != ""}
	if c.isOfSameVersion() {
		h.Remedies = append(h.Remedies, c.forUnchangedCode(to))
	} else if c.Reason == InputDiffers && !c.InDoubt {
		h.Remedies = append(h.Remedies, "If the recorded input contains the machine's time or a random value, no code can produce it again. "+
			"Fix the code, and then use --accept recorded.")
	}
	return h
}

func (c *Conflict) fixes(to Reader) []string {
	if c.isOfSameVersion() && c.Step.release != "" {
		return []string{"Use " + to.Now + " and " + to.Random + ", and read other changing data inside actions."}
	}
	if c.Reason == InputDiffers && c.Step.isOfEarlierResults { // the code may be right
		return nil
	}
	switch c.Reason {
	case Renamed, Overtaken:
		fixes := to.NewStepFixes(c.Step.Name, c.other)
		if c.isOfNamesake() {
			fixes[0] = "  Changed its input? Keep the old one for open runs, under " + to.Patched + "."
		} else if !c.Step.Kind.canBeRenamed() {
			fixes[0] = "  Removed the step?  Keep it for open runs, under " + to.Patched + "."
		}
		return fixes
	case InputDiffers, OwnerCameLate, UndoDiffers, SubjectDiffers, PromptDiffers:
		return []string{
			"  Changed the value?  Keep the old one for open runs, under " + to.Patched + ".",
			"  Is it a time or a random value?  Use " + to.Now + " or " + to.Random + "; this run then needs pawl runs resume.",
		}
	case LosesField:
		return []string{"Add the field to the type again. If you renamed the field, keep its old name in JSON."}
	case OwnerUnknown:
		return []string{NamesakeAdvice(to.Spelling) + "."}
	case AskedEarlier:
		return nil
	case MayBeReplaced:
		return []string{"Deploy code that still reaches the kept step."}
	}
	return []string{"  Removed the step?  Keep it for open runs, under " + to.Patched + "."}
}

// canBeRenamed reports whether a workflow can declare a former name for a step of the kind.
func (k Kind) canBeRenamed() bool { return k <= ReadOnlyCall || k == Delegate || k == Sleep }

const acceptRecorded, acceptNew = "--accept recorded", "--accept new"

// remedies has the safe remedies first.
func (c *Conflict) remedies(to Reader) []string {
	switch c.Reason {
	case InputDiffers:
		return c.remediesForInput(to)
	case PromptDiffers:
		return []string{to.Resume("To pair the agents' runs with the records in their order", acceptRecorded), to.Resume("To run the agents AGAIN", acceptNew)}
	case UndoDiffers:
		return []string{to.Resume("To keep the step's result, and use the undo of the deployed code", acceptRecorded)}
	case SubjectDiffers:
		return append(to.redo("To wait for a new event about the new subject", c.Step), to.Resume("To let the old event count for the new subject", acceptRecorded))
	case MayBeReplaced:
		return []string{
			to.Resume("If a patch leads to the new step, to continue without that patch", acceptRecorded),
			to.Resume("To run the new step as well, which may do the same work AGAIN", acceptNew),
		}
	case LosesField:
		return []string{to.Resume("To continue without the field's value", acceptRecorded)}
	case OwnerUnknown:
		return []string{to.Resume("To run the last action with that name, which may be one that already ran", acceptNew)}
	case AskedEarlier:
		return nil // the advice of the run has the choice
	case Renamed:
		return append(c.aboutCallee(), to.Resume("To run the new step. If you only renamed the step, its effect happens AGAIN", acceptNew))
	case Overtaken:
		return slices.Concat(c.aboutCallee(), []string{
			"If you removed the recorded step, keep it for open runs, under " + to.Patched + ".",
			to.Resume("If you added the step, and this run should run it now", acceptRecorded),
			to.Resume("To run the new step, and also run each renamed or changed step AGAIN", acceptNew),
		})
	}
	return []string{to.Resume("To continue with the deployed code as it is. Steps that already ran are not undone", acceptRecorded)}
}

func (c *Conflict) aboutCallee() []string {
	if k := c.Step.Kind; k != Call && k != Delegate && k != Tell {
		return nil
	}
	return []string{"The id of the actor or child workflow is part of this step's name, so it must be the same in each replay."}
}

func (c *Conflict) remediesForInput(to Reader) []string {
	remedies := slices.Concat(
		[]string{to.Resume("To continue with the recorded result, without running the step again", acceptRecorded)},
		to.redo("If the recorded input was wrong, redo the run from this step", c.Step),
		[]string{to.Resume("To run the step AGAIN with the new input, without undoing the first one", acceptNew)})
	if c.InDoubt {
		remedies = []string{"The action may have taken effect with the recorded input, and its idempotency key is valid only for that input. " +
			"Ask the provider what happened, and record the outcome:\n" + shell.Command("pawl runs settle", "", to.Run)}
	}
	if !c.mayBeOfLaterRound {
		return remedies
	}
	return append([]string{to.Resume("Compare the two inputs first: the step was recorded after a clean-up that the run has not repeated yet. "+
		"Use the later options only if both inputs are the same work. If the record belongs to a later round of a loop, leave it to that round", acceptNew)}, remedies...)
}

// isOfSameVersion reports whether code that is not deterministic may be the cause, since no other release is known to have written the record.
func (c *Conflict) isOfSameVersion() bool {
	if c.Reason == LosesField || c.Reason == MayBeReplaced || c.Reason == AskedEarlier {
		return false
	}
	return c.Step.isOfThisVersion && !c.Step.isOfEarlierResults
}

// likelyCause returns a further sentence for the message, beginning with ". ", or "".
func (c *Conflict) likelyCause() string {
	switch {
	case c.Reason == LosesField || c.Reason == MayBeReplaced:
	case c.Step.isOfEarlierResults:
		return ". The run was rewound after it recorded that step, so an earlier step may now have a different result"
	case c.isOfSameVersion() && c.Step.release != "":
		return fmt.Sprintf(". The same version, %s, recorded that step, so the code is not deterministic, or changed without a new version", c.Step.release)
	}
	return ""
}

// forUnchangedCode has a last step because fixed code cannot repeat a recorded time, so a deployment alone does not end such a difference.
func (c *Conflict) forUnchangedCode(to Reader) string {
	last := "resume the run with --accept recorded"
	if c.InDoubt && c.Reason == InputDiffers {
		last = "settle the action"
	} else if c.Missing() || c.NewStep() != "" {
		last = "read the plan of a resume with --accept new if the run stays parked"
	}
	return "If the code is unchanged, it is not deterministic. Take times and random values from Pawl, and move other reads into actions under " + to.Patched +
		". Deploy that as a new release, and then " + last + ". Runs that still wait may need the same when they wake."
}

// NamesakeAdvice says how code avoids the conflict OwnerUnknown.
func NamesakeAdvice(s *wording.Spelling) string {
	return "Put the added action under " + s.Patched + ", or give it another name. For future runs, pass each action its input"
}
