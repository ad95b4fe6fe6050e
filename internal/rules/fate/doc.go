// Package fate decides what follows an attempt of an action. It is pure, and links no engine.
//
// A language only describes how its attempt has ended, as an [Ending]. [Decide] takes that, the action's [Policy] and its [Past], and returns a
// [Fate]: record the value, try again after a wait, give the error to the code, or park the invocation. The fate also says whether
// the doubt, the key and the undo stay. The dispatcher carries the fate out, for all languages, transactions and agents.
//
// An error that the application has not declared never drops an undo, changes a key or refunds an order.
// Under a patient policy an action is tried until it has an answer, or until its key is too old ([MayTry]).
// Each attempt has a time limit ([DefaultLimit]), and one that an undo could overtake runs to its answer ([Finishes]).
// testdata/endings.txt has each case, and docs/guides/flows.md the table for users. Package internal/test/endings checks the descriptions.
package fate
