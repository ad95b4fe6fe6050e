// Package crash kills processes with -9 at seeded times during their work, starts them
// again, and continues until all the work is answered. The examples, the demo, the soak
// test and their tests use it. The location of the workload decides which type to use:
// with a [Run], the workload is in the one process that is killed; with a [Cast], it is
// in this process, and uses any number of programs in any language.
//
// # A run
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
// A child ends by itself when its parent dies.
//
// # A cast
//
// An example supplies its processes, its workload and its audit:
//
//	server := crash.Server(pawlCommand, "bank", data)
//	worker := &crash.Member{Name: "the worker", Command: []string{"python3", "worker.py"}, Env: env, Needs: server}
//	cast := &crash.Cast{Members: []*crash.Member{server, worker}, Kills: 20, Seed: seed, Unit: "transfers", Units: 400, Out: os.Stdout}
//	cast.Work = func(ctx context.Context) error { return cast.Submit(ctx, 8, transfer) }
//	cast.Audit = func(ctx context.Context) error { return crash.Join(ctx, "pawl:"+data, "bank", checkLedger) }
//	result, err := cast.Run(ctx)
//
// The function transfer must repeat its request, with the same idempotency key, until it
// has an answer. The cast divides the work into one part for each kill, and kills a
// victim at a random point of each part. A run fails, with the output of the processes
// concerned, if a member ends unexpectedly or if the work stalls. When the context ends,
// for example by Ctrl-C, the cast kills its members. A server that is not a member, such
// as PostgreSQL, can be a [Victim] too.
//
// The package ends only processes that it has started, and their children.
package crash
