// Package replay makes each attempt of a workflow's run take the way that the earlier attempts took, or stop. It is pure:
// it has no goroutine, clock or session. The dispatcher drives it, and package spec/workflow explores it.
//
// A step is an action, call, tell, sleep, question or delegate. The end of a step is what the code learns of it. The
// engine keeps the results. This package keeps the trail: the order in which steps began and ended, with a digest of
// each input. The frontier is the point at which a replay has used up the trail.
//
// Rule 1: the code gets one end at a time, while it is idle, in the recorded order.
//
//	waits.go     the wait of a piece of code for an end; ends.go decides whose turn it is
//	upcoming.go  the ends that code in another process may take without a round trip
//
// Rule 2: a step finds its record by its name and its input. One function, which writes nothing, decides which record that is. To change a
// decision, first add a scenario to testdata.
//
//	decision.go  that function, the order of its rules, and its verdicts; begin.go applies a decision
//	match.go     a step takes or borrows a record; records.go has the indexes, and loans.go settles what was borrowed
//	newsteps.go  a step without a record is late, early or at the frontier, or takes a record that a redo has kept
//	proof.go     a new step before the frontier waits for a dry pass
//	exact.go     an exact run reaches all due records before a new step; due.go says which are due, and renewed.go covers renewed steps
//	namesakes.go the doubt about a record without an input
//	kept.go      the code must still come to the steps that a redo has kept
//	owners.go    a record goes to its own step, and not to earlier work with its name
//	goback.go    a run repeats its locks before it continues after a clean-up; cleanups.go has the facts, and cleanedup.go the question
//	cleanupahead.go a run asks before a new step whose clean-up other steps have followed
//	agentruns.go the run of an agent finds its record by its prompt, outside of that function
//	compare.go   when another input counts as equal; values.go compares JSON, and decoded.go the values of an application's codec
//	equalinputs.go such an input replaces its record, unless the record would lose a member
//
// Rule 3: a run whose replay does not fit is parked.
//
//	frontier.go  what the code must have reached when the replay ends; openwaits.go finds the waits that it may pass over
//	answers.go   an old answer does not count for the new result of a late step
//	readings.go  the members of inputs and events that the code has read
//	patches.go   the answers of Patched
//	conflict.go  the messages, with nondeterminism.go; differingvalues.go keeps the values out of them
//	acceptance.go an operator's decision on the differences
//	rehearsal.go what a replay without effects asks
//
// Rule 4: an attempt that waits stays in memory, rests or is suspended (stay.go).
//
// The record, and what changes it:
//
//	steps.go     the record of a step; kinds.go, marks.go and traits.go have the facts that are stored with it
//	trail.go     the stored form, which load.go reads; annotations.go has the entries that older releases skip
//	input.go     the digest of an input
//	refusals.go  which refusals are final, and what a retry renews
//	repeat.go    a step runs again in its place
//	reopen.go    what a failed child does again when its parent renews it
//	redo.go      an operator takes the trail back to a step
//
// The trail is stored in pages, each of which is a note (engine.NoteRead) in a record that the run makes anyway. So the
// trail costs no commit, and no effect is committed without the ends that led to it. A run of format 42 has no trail. Its
// steps are new here, and find their results because new steps get the counted names of that format.
//
// No type of this package is safe for concurrent use.
package replay
