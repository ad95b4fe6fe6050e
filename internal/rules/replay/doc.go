// Package replay makes each attempt of a workflow's run repeat the steps of the earlier attempts, and stops an attempt that does not.
// It is pure: it has no goroutine, clock or session. The dispatcher drives it, and package internal/spec/workflow explores it.
//
// A step is an action, a call, a tell, a sleep, a question (a wait for an event) or a delegate (a child). A step ends when the code
// gets its result. The engine keeps the results. This package keeps the trail, which has the order in which steps started and ended,
// and a digest of each input. The frontier is the point at which a replay has used up the trail. A dry pass is a trial replay without
// effects.
//
// # The files
//
// Rule 1: the code gets one result at a time, while it is idle, in the recorded order.
//   - The waits of the code, and which wait gets the next result: waits.go, ends.go.
//   - The results that code in another process may take without a round trip: upcoming.go.
//   - Code with threads of its own: threads.go.
//   - Which events the code received: receipts.go.
//
// Rule 2: a step finds its record by its name and its input. One function, which writes nothing, decides which record that is. To
// change a decision, first add a scenario to testdata.
//   - That function with the order of its rules, and applying its decision: decision.go, begin.go.
//   - A step takes or borrows a record: match.go, records.go, loans.go.
//   - A step without a record is late, early or at the frontier, or takes a record that a redo kept: newsteps.go.
//   - A new step before the frontier waits for a dry pass: proof.go.
//   - A run reaches all due records before it starts a new step: exact.go, due.go, renewed.go.
//   - Which of several steps with one name owns a record, also one without an input: namesakes.go, owners.go.
//   - The code must still reach the steps that a redo kept: kept.go.
//   - A run repeats its locks before it continues after a cleanup: goback.go, cleanups.go, cleanedup.go.
//   - The check before a new step whose cleanup other steps followed: cleanupahead.go.
//   - The run of an agent finds its record by its prompt, outside of that function: agentruns.go, agentsteps.go, continuations.go.
//   - When a different input counts as equal, in JSON or in an application's codec: compare.go, values.go, decoded.go, formerencoding.go.
//   - An equal input replaces the recorded one, unless the record would lose a field: equalinputs.go.
//
// Rule 3: a run whose code does not match its recorded steps is parked.
//   - The steps that the code must have reached when the replay ends: frontier.go.
//   - An old event does not count as the answer to the new result of a late step: answers.go.
//   - The fields of inputs and events that the code read: readings.go.
//   - The results of Patched: patches.go.
//   - The messages, which must not contain the application's values: conflict.go, hints.go, differingvalues.go.
//   - An operator's decision about the differences: acceptance.go.
//   - The queries of a dry pass, and its forecast for a run: rehearsal.go, outlook.go.
//
// Rule 4: an attempt that waits stays in memory, rests or is suspended (stay.go).
//
// The trail, and the operations that change it:
//   - The record of a step, and the facts that are stored with it: steps.go, kinds.go, marks.go, traits.go, ids.go, spans.go,
//     recorded.go.
//   - The stored form: trail.go, load.go, annotations.go.
//   - The digest of an input: input.go.
//   - Which declared errors are final, and which steps a retry renews: refusals.go.
//   - A step runs again at its old position: repeat.go.
//   - The steps that a failed child repeats when its parent renews it: reopen.go.
//   - An operator rewinds the trail to a step: redo.go.
//   - Undos and declarations that a fix added to recorded steps: review.go.
//
// # Storage
//
// The trail is stored in pages, each of which is a note (engine.NoteRead) in a record that the run makes anyway. So the
// trail costs no commit, and no effect is committed without the ends that led to it. A run of format 42 has no trail. Its
// steps are new here, and find their results because new steps get the counted names of that format. The dispatcher guards its new effects.
//
// No type of this package is safe for concurrent use.
package replay
