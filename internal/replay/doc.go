// Package replay makes each attempt of a workflow's run take the way that the earlier attempts took, or stop. It is pure:
// it has no goroutine, clock or session. The dispatcher drives it, and package spec/workflow explores it.
//
// A step is an action, call, tell, sleep, question or delegate. The end of a step is what the code learns of it. The
// engine keeps the results. This package keeps the trail: the order in which steps began and ended, with a digest of
// each input. The frontier is the point at which a replay has used up the trail.
//
//	steps.go     rule 2: a step finds its record by its name and its input, or borrows a record
//	kinds.go     the kinds of steps; marks.go has the recorded facts about a record
//	ends.go      rule 1: the code gets one end at a time, while it is idle, in the recorded order
//	compare.go   when another input counts as equal; values.go compares JSON, and conflict.go and nondeterminism.go have the messages
//	differingvalues.go the values stay out of those messages, and go into the detail of a failure
//	equalinputs.go such an input replaces its record, unless the record would lose a member
//	exact.go     an exact run reaches all due records before a new step; due.go says which are due
//	openwaits.go the open waits that the code passes over in a run that is not exact
//	proof.go     a new step before the frontier waits for a dry pass
//	patches.go   the answers of Patched
//	namesakes.go the doubt about a record without an input; agentruns.go finds the record of an agent's run
//	frontier.go  rule 3: when a run is parked
//	acceptance.go an operator's decision on the differences
//	readings.go  the members of inputs and events that the code has read
//	refusals.go  which refusals are final, and what a retry renews; renewed.go keeps a replay that differs from changing that
//	goback.go    a run repeats its locks before it goes on after a clean-up; traits.go has what steps declare
//	repeat.go    a step runs again in its place
//	cleanupahead.go a run asks before a new step whose clean-up other steps have followed
//	reopen.go    what a failed child does again when its parent renews it
//	stay.go      rule 4: whether an attempt that waits stays in memory, rests or is suspended
//	redo.go      an operator takes the trail back to a step
//	kept.go      the code must still come to the steps that a redo has kept
//	owners.go    a kept record goes to its own step, and not to earlier work with its name
//	rehearsal.go what a replay without effects asks
//	upcoming.go  the ends that code in another process may take without a round trip
//	trail.go     the stored form, which load.go reads; annotations.go has the entries that older releases skip
//	input.go     the digest of an input; decoded.go compares the inputs of an application's own codec
//
// The trail is stored in pages, each of which is a note (engine.NoteRead) in a record that the run makes anyway. So the
// trail costs no commit, and no effect is committed without the ends that led to it. A run of format 42 has no trail. Its
// steps are new here, and find their results because new steps get the counted names of that format.
//
// No type of this package is safe for concurrent use.
package replay
