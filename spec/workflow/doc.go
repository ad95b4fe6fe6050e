// Package workflow holds three small models of the runs of workflows. Package model explores every path of them.
// This package is part of Pawl's machinery, and not meant for applications.
//
//	suspension  a run goes to disk while an answer, an offer, a cancel, the end of its sleep or a crash comes
//	replay      a run tells, and waits for the first of a question, a sleep and a delegate; any attempt may end anywhere
//	starts      two clients start a run with one id, while runs are suspended, end, lapse and are purged
//
// A dispatcher decides on a suspension, and the engine records it later, so other records come in between. A crash
// ends the attempt, and leaves only what is on record. Each rule has a mutant that breaks it, and for which the
// exploration finds a violation.
package workflow

// mostCrashes bounds the crashes on a path. In the model replay it also bounds the suspensions.
const mostCrashes = 2
