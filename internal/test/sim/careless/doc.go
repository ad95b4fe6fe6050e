// Package careless checks that a replay neither guesses nor stops without need.
//
// A random workflow, written with the public Go API, has each kind of step in branches, races, clean-ups and agents' loops. Its runs begin
// hours apart, and meet releases with random edits, crashes, retries, cancels and redos. A witness outside of Pawl judges:
//
//   - No needless stop. Unchanged and patched code parks no run, and neither does careless code while all old releases are up.
//   - No guess. The steps that a run has begun are those that its last code takes from the top, in the order of that code. Canceled and
//     redone runs have other rules, which the packages program and repairs check.
//
// One stop passes, and is counted: a redone run asks before a new effect if no dry pass comes to an effect that the redo has kept, as behind
// an open question, or when a race has another winner.
//
// With the build tag mutants, TestMutants shows that the witness notices guesses.
//
// Run more random programs with make sim-careless, and a single program with -from SEED -programs 1.
package careless
