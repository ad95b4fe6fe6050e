// Package wallets checks the methods of actors against a ledger outside of Pawl.
//
// A random program, written with the public Go API, makes payments from wallets. Each payment debits its wallet, and pays a bank or another wallet, by
// an action, a call, a tell or a tail call. It may then call the payee with a further payment, so that calls form chains and cycles.
// Before and after it pays, a method meets refusals, plain errors, panics, retries, changing prices, calls back into its wallet, cancels and deadlines.
//
// A wallet caches its durable field in a plain field. Its Activate converts the state of an older release, sets a reminder, and fails for a while.
// Instances stay in memory, as in production. The judge compares the bank's ledger with the durable fields, and no report excuses a difference:
//
//	TestCalm     each payment has happened whole or not at all; only a careless payment stops; no opening balance and no reminder is lost;
//	             no tell is parked by an Activate; and a wallet is not activated before its last instance is deactivated
//	TestKilled   the same with kills, drains and releases, and with restarts that take time
//	TestEngines  TestKilled on real servers, with workers that close
//	TestMutants  with a deliberate fault, Pawl fails these checks; it needs the build tag mutants
//
// Run more programs with make sim-wallets, and one with -from SEED -programs 1.
package wallets
