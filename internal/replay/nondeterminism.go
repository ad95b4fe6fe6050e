package replay

import "fmt"

// UnrepeatableInput is the advice for an input that may differ because the recording code was not deterministic.
const UnrepeatableInput = "No code fits a recorded input with the machine's time or a random value: let such a run park, and resume it with --accept recorded"

// nondeterminism returns the sentences that the message of a conflict gets if that may be its cause. Each is empty, or begins with ". ".
// Corrected code cannot repeat a recorded time, so a deployment alone does not end such a difference.
func (c *Conflict) nondeterminism() (cause, advice string) {
	switch {
	case c.Reason == LosesMember || c.Reason == MayBeReplaced:
		return "", ""
	case c.Step.isOfEarlierResults:
		return ". The run has gone back since that record, so an earlier step may now have another result", ""
	case !c.Step.isOfThisVersion && c.Reason == InputDiffers && !c.InDoubt:
		return "", ". " + UnrepeatableInput
	case !c.Step.isOfThisVersion:
		return "", ""
	case c.Step.release != "":
		cause = fmt.Sprintf(". The same version, %s, has written that record, so the code is not deterministic, or has changed under one version", c.Step.release)
	}
	last := "resume the run with --accept recorded"
	if c.InDoubt && c.Reason == InputDiffers {
		last = "settle the action"
	} else if c.Missing() || c.NewStep() != "" {
		last = "read the plan of a resume with --accept new if the run stays parked"
	}
	return cause, ". If the code is unchanged, it is not deterministic: take times and random values from Pawl, move other reads into actions under a patch, " +
		"deploy that as a new release, and then " + last + ". Runs that still wait may need the same when they wake"
}
