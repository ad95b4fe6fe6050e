// Package walk takes every path of a small program (package program) under the rules of
// package spec: every interleaving of its attempts, its clients and its operator, with
// failures of every set of actors at every point, up to a maximum number of failures.
// Each step is checked against all properties; final states are checked by the program,
// and must have no request left in F.
//
// States are walked breadth first and identified by a 128-bit hash of their canonical
// encoding, ghost state included, so that the path to the first violation is a shortest
// one. Paths are counted over the graph of states.
//
// # Reduction
//
// Some steps commute with all other possible events, so that both orders lead to the
// same state: a step that changes only its own process (a step of code, a held tell,
// giving up the turn), the reading of a response when its caller has no other calls,
// the release of an answer, and the forgetting of a response. It is enough to take such
// a step at once, alone. A failure before it loses the same attempt as one after it.
// Config.NoReduction takes all orders; a test compares the two.
//
// The actions of a zombie are refused in every order, so it tries the next one at once,
// and is removed after the refusal. Only accepted actions (of a mutant) are taken at
// all times.
package walk
