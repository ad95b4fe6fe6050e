// Package journal is the second machine of the semantics: the first one (package spec),
// stored in a log whose end a crash may lose. It defines when a record is committed,
// and which events may precede the commit.
//
//	log        r1 r2 r3 | r4 r5      records, in one order
//	                    ^ commit index: a crash cuts somewhere behind it
//
// The rules of the first machine that change F or S make a record each. There are two
// more rules: [Machine.Commit] advances the commit index by one record, and
// [Machine.Crash] cuts the log; all attempts in the engine's process are lost. Attempts
// on actors of other processes ([Machine.Outside]) survive if none of their records is
// cut.
//
// # Edges
//
// A result that leaves the engine's process waits for the commit index, and so does a
// begin, with one exception: the first attempt of step 1 of a nested call begins at
// once, and its result returns at once, if both run in the process of the engine. The
// same crash loses caller and callee.
//
// # Early begins
//
// The methods of [Machine.ActionsOnly] touch the outside world only in actions, which wait
// for the commit index. Their first attempt begins early, before its request is committed.
// Three conditions make that sound, and each has a mutant:
//
//   - A nested call of another method waits for the request of its outermost caller.
//   - The request is fresh: it descends from one that a client has sent for the first time since
//     the last crash. Otherwise a method that ends its process would never be counted.
//   - A session in another process does not resume if it has heard of a request that is lost.
//
// # Refinement
//
// A path of this machine without the records that a crash has cut is a path of the
// first one. [Machine.Crash] checks this each time: it applies the path again, by the
// rules of the first machine, from the last moment at which everything was committed,
// without the records that were cut. Begins that need no commit may be omitted too (by
// the rule preempt, since their caller is lost), and so may events that only attempts
// observe (steps, waits, returns). All other events were observed outside: if the first
// machine refuses such a begin, record or released answer, the result is a [Refuted]. F
// and S must match the rest of the log.
package journal
