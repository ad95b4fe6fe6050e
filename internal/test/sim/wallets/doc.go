// Package wallets checks the methods of actors against a ledger outside of Pawl.
//
// A random program, written with the public Go API, makes payments from wallets. Each payment debits its wallet, and then pays a bank or another wallet, by
// an action, a call, a tell or a tail call. A wallet caches its durable field in a plain field, and its Activate converts the state of an older release, which has a renamed field, sets a
// reminder, and fails for a while. Some methods clear the state, which has a log, and write it again. Before and after it pays, a method meets refusals, plain errors, panics, retries, calls back into its wallet, cancels and deadlines.
// Instances stay in memory, as in production. The judge compares the bank's ledger with the durable fields:
//
//	TestCalm     each payment has happened whole or not at all, or has a report; no other payment has a report; no opening balance is lost, and no reminder without a report;
//	             no tell is parked by an Activate; and a wallet is not activated before its last instance is deactivated
//	TestKilled   the same with kills and drains, except that a payment whose attempt was cut off may have a needless report
//	TestEngines  TestKilled on real servers, with workers that close
//	TestMutants  without reports, or without retries of Activate, Pawl fails these checks; it needs the build tag mutants
//
// Run more programs with make sim-wallets, and one with -from SEED -programs 1.
package wallets
