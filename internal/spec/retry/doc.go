// Package retry holds three small models of retries, for the parts that package spec leaves out:
// counts, time, and permits that outlast an attempt. [model.Explore] takes every path of a model.
//
//	Attempts an action with a bound on its attempts, in a method that rests, times out and is killed
//	Permits  two attempts with crosswise limits, which rest while they wait for permits
//	Callee   a call made once whose action is in doubt, and a caller that retries it
//
// The tests add a model of a partner whose requests take time, for an undo and for an action that happens at most once.
//
// Each rule has a [model.Mutant] that breaks it, and for which Explore finds a violation.
package retry
