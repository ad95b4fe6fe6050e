// Package repair plans what an operator's act does to a run: a resume, an acceptance or a redo. It is pure, and links no engine.
//
// [Decide] takes the [Record] of an invocation and an [Act], and changes neither. It returns a [Plan] with the place where the run begins,
// the fate of each step and the questions for the operator, or an error that refuses the act. The engine carries the plan out. Package
// rewind has the rules for a single step, which a replay shares.
//
// A plan follows from recorded facts, and never from the text of an application's error. The files in testdata have a scenario for each rule.
//
//	record, steps     the facts
//	refusals, cause   which errors are final, and which of them has stopped the run
//	failedat          the refusal at which the redo of a failed run begins
//	invain            the redos that would only repeat a failure
//	stalls            the calls with which a run is parked
//	resume, accept    what a resume renews, and which differences it may accept
//	redo, beginning   the stages of a redo, and where it begins
//	entries, fates    what is known of each step, and what becomes of it
//	choices, review   what the operator and the deployed code say
//	children, calls   delegates, and parked callees
//	fallbacks         the refusals on which a kept effect may depend
//	agents            the answers of a model on which a kept tool depends
//	atmostonce        the acts that would repeat such an action
//	changes, page     what follows from the fates for the results, the undos and the trail
package repair
