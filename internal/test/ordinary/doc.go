// Package ordinary checks workflows from outside, with random programs that have the habits of a real language.
//
// [Generate] makes a program. A player (see the folder players) runs programs as workflows, with the real SDK of its
// language on a real engine, and appends each effect to a ledger. [Judge] compares that ledger with what each run
// believes. The judge knows debts and idempotency keys, and none of Pawl's names or records.
//
// README.md has the rules and the commands.
package ordinary
