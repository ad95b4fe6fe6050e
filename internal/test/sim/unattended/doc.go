// Package unattended checks that trouble only delays a patient program. Package program judges safety, for which a stop always passes.
// Here a stop is a failure.
//
// A random program, written with the public Go API, runs on a calm day, and its twin on bad days. Both must have the same result, the
// same state of their actors, and the same entries in the ledger of their provider, and must leave nothing open. The methods follow
// docs/guides/failing-methods.md: one that returns an error gives each payment an undo or the mark KeepStep. So only trouble holds an actor.
//
//	TestUnattended  crashes, lost answers, late requests, outages and bugs for up to 20 hours, a corrected release, and no operator
//	TestSettled     the same for up to 5 days. The provider forgets its keys after a day, and stores some errors under their keys. An
//	                operator resumes blindly, and settles by the ledger, often after a mistyped settlement
//	TestControls    each of the first two finds a fault if the program has a wrong declaration
//	TestMutants...  they also find deliberate faults of Pawl; these tests need the build tag mutants
//	TestOutage      the attempts, the record, the delay and the notices of many runs in an outage of an hour
//
// Run more programs with make sim-unattended, and one with -from SEED -programs 1.
package unattended
