// Package books models the first five rules of the books (docs/internals/books.md) together, for the cases in which
// they meet. [model.Explore] takes every path of a model.
//
//	Purchase  a call made once that tries two cards, under a caller that repeats it: keys, unused effects and doubt,
//	          with retries, time-outs, crashes and a cancel at every point
//	Billing   a run that loops until each debt is paid, with retries and resumes: which refusals are final
//	Batch     a step that delegates under a limit and waits for the first answer, with a cancel, a slow sweep and crashes
//	Shipment  a run under a lock whose callee parks, with resumes of either and a cancel
//
// Each rule has a [model.Mutant] that breaks it, and for which Explore finds a violation. The simulation
// (internal/test/sim/program) holds the real dispatcher and engine to the same rules.
package books
