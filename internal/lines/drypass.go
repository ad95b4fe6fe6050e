package lines

// abilityDryPass has the members dry, describes and from_newer of a run, other in an answer with guess, and defaults in a step. It also has
// the ops uses_placeholder and needs_result, stack in a patched, and former_steps in the type of a workflow.
const abilityDryPass = "dry_pass"

// abilityDefaults is an ability of applications only: their types may have defaults, which they describe if a run has describes.
const abilityDefaults = "defaults"

// describeReplay adds to the message that begins a run what its code must know about other releases.
func (w *workflowRun) describeReplay(first *Message) {
	if !w.l.can(abilityDryPass) {
		return
	}
	first.Dry = w.try.Rehearsed() && w.inst.rehearsal == nil
	first.FromNewer = w.steps.FromNewer()
	w.describes = w.l.can(abilityDefaults) && w.steps.WantsDefaults()
	first.Describes = w.describes
}
