// Package crash runs a program as a child process, kills it with -9 at seeded times
// during its work, starts it again, and continues until all the work is answered. The
// examples, the demo, the soak test and their tests use it.
//
// The work consists of units, numbered 0 to Units-1: flights, transfers, increments. A
// child is the same program, started again with a [Job] in its arguments: [Main]
// detects this and runs the application's child function instead of the program. The
// child submits the units and reports each event as a line on its standard output, with
// one write per line, so that it cannot lose a line that it has written:
//
//	parent                                child (one life)
//	  | -- the job -----------------------> |  opens its data, joins
//	  | <------------------------- ready -- |
//	  | <------------------------ sent 17 - |  unit 17 is submitted
//	  | <----------------------- again 12 - |  an attempt of unit 12 after its first
//	  | <-------------------- answered 17 - |  the outcome of unit 17 has come
//	  | -- kill -9 -----------------------> X
//	  | -- the job -----------------------> |  the next life, from the lowest unit without answer
//	  | <-------------------------- end --- |  every unit is answered
//
// With [Run.Next] a life may have begun before, as a standby that receives the first
// unit when its turn has come: see package hosts.
//
// A later life also submits units that were already answered: they have idempotency
// keys, and the application must not process them twice. The application checks this on
// its state after the run.
//
// A kill waits until the life has returned a new answer and has a unit in flight, so it
// always interrupts work. With [Run.Early] some kills happen while the program opens.
// The package ends only processes that it has started, by their handles; a child ends
// by itself when its parent dies.
package crash
