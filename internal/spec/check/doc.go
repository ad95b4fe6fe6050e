// Package check checks a recorded trace (package internal/contract/trace) against the semantics:
// it applies the rules of package spec to the events, and reports the first one that no
// rule allows. The prefix that ends with this event is the shortest that is not
// allowed.
//
// # What is checked
//
// A record, or a begin, wait or return in the trace, is the application of a rule. The
// rule's condition must hold in the state after the events before it; then its effect
// is applied. So the checker computes F, E and S itself, and does not use those of the
// engine. It does not know the programs: a method may compute any value, and its steps
// are not in the trace.
//
// In addition, each event is checked against properties of the semantics that the rules
// alone do not ensure:
//
//	2   an id has one final outcome, and all callers see it
//	4   when a retry begins, no calls of earlier attempts are left
//	7   a session that has ended records nothing
//	8   an opening finds all committed records
//	9   an error records no writes and no requests, unless an operator has kept them
//	10  an instance loads and reads the recorded state; no attempt begins on
//	    an instance with unrecorded writes, except a call back
//	12  an answer leaves after its record is committed, and is its outcome
//
// and against the edges: a tell, a later step and a retry begin only when their record
// is committed, and the effects of a failure wait for its commit.
//
// # A crash
//
// An opening event contains the newest record that the journal had kept. The checker
// undoes the records after it, and ends all attempts and sessions. So it also checks that
// the trace without the undone records is a trace of the first machine.
//
// If the opening keeps the sessions, their attempts continue. The checker then also undoes the
// events that followed the first undone record, and the workers repeat them.
//
// # Not checked
//
// The checker does not check whether a request is delivered: a trace that ends early
// ends with requests pending. Options.Settled states that none were left.
package check
