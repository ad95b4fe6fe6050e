// Package unkind checks the ends of attempts against partners that forgive nothing. A request takes time, and lands whether or not its
// client is still there. A refund that finds nothing blocks nothing. The bank honours idempotency keys, and the social network ignores them.
//
// A random program, written with the public Go API, charges and posts in runs, children, calls, branches, races, waits for any and clean-ups. It meets cancels, deadlines,
// refusals, status 429, a library that ignores its time-out, and a bug. The partners judge:
//
//	TestSlow     no post stands twice, each charge is refunded unless its run has used it, no request is sent twice, and no action ends in doubt
//	TestKilled   with kills, drains, roll-backs and an operator who resumes, redoes and settles, the first two still hold
//	TestSilent   with lost replies and very late requests too, a charge may stand, but only with a report
//	TestControls without AtMostOnce or NotDone, a program fails these checks
//	TestMutants  so does each deliberate fault of Pawl at the end of an attempt; it needs the build tag mutants
//
// Every second program sets no default policy.
//
// In all three worlds, no child that has lost a wait for any works beside its parent, and an interrupted RepeatStep leaves no report.
//
// Run more programs with make sim-unkind, and one with -from SEED -programs 1.
package unkind
