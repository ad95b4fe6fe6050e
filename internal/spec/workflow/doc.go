// Package workflow holds three small models of the runs of workflows. Package model explores every path of them.
//
//	suspension  a run goes to disk while an answer, an offer, a cancel, the end of its sleep or a crash comes
//	replay      a run tells, and waits for the first of a question, a sleep and a delegate; any attempt may end anywhere
//	starts      two clients start a run with one id, while runs are suspended, end, lapse and are purged
//
// order.go explores no model but the code of package internal/rules/replay: the order of ends, and the matching by inputs.
//
// A dispatcher decides on a suspension, and the engine records it later, so other records come in between. A crash
// ends the attempt, and only the recorded state survives. Each rule has a mutant, and the exploration must find a
// violation for each mutant.
package workflow

// mostCrashes bounds the crashes on a path. In the model replay it also bounds the suspensions.
const mostCrashes = 2
