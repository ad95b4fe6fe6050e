// Package methods models rule 6 of the books (docs/internals/books.md): a retried method remembers its calls, and an effect is its
// point of no return. [Explore] takes every path of a [Program].
//
// A program has two requests to wallets, which pay through an outside bank, call each other, and hand over by tail calls. At each point
// a worker may die, the first request may be canceled, a price may fall, the bank may refuse or stay silent, and a method may meet
// a bug. An operator resumes a held method, or ends it with or without its writes. A deadline is a cancel, and a new release is a resume.
//
// The judge is the money that has really moved:
//
//	a request that has ended has debited what it has paid   unless an operator has given up writes, or a payee has refused
//	no effect happens twice
//	nobody spends a balance that an effect has outdated
//	a program that follows the guide is never held, and its polls and canceled loops end
//
// The files follow the code that they stand for: recall.go is the first rule, and ending.go and chain.go are the second. Each part of
// a rule has a [model.Mutant] that breaks it (mutants.go). The tests also have the programs that the rules do not protect.
//
// A method has one step open at a time, and an undo takes effect with the record that sends it. The model leaves out the bounds on
// reads and trials, clocks, and an operator's acceptance of a difference. The simulation (internal/test/sim/wallets) runs the real code.
package methods
