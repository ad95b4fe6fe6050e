// Package pawltest tests workflows and actors, including what they do after a crash. It needs no server, and its clock
// is virtual, so a sleep of a month takes no time. This test crashes the process at every step, and checks the result
// each time:
//
//	func TestTransfer(t *testing.T) {
//		pawltest.Explore(t, func(w *pawltest.World) {
//			w.Host(register) // the function that registers the types in production
//			got, err := pawl.Call(w.Context(), pawl.Actor[*Transfer]("rent"), (*Transfer).Begin, order)
//			if got != 130 || err != nil {
//				w.Errorf("the transfer gives %d, %v; want 130", got, err)
//			}
//		})
//	}
//
// # Three ways to test
//
//   - [Context] lets you call a method of a new actor as a plain function. [Stub] answers its calls to other actors, and
//     [Told] and [Tailed] return its tells and tail calls.
//   - [Run] runs a scenario once in a [World]: the real engine with an in-memory disk, and a clock that advances only
//     when all goroutines wait. You can kill, pause, drain and restart its workers.
//   - [Explore] runs a scenario many times, and kills the process at each step that can fail ([Step]), first once per
//     run and then twice. It prints the first run that fails your checks as a timeline, with a hint and the command
//     that repeats it.
//
// If the tests of a package may reach pawl.Open, call [Main] in its TestMain. That keeps them away from the engine of a
// real deployment.
//
// The guide is docs/guides/testing.md.
//
// # How it works
//
// Each run is a bubble of testing/synctest. The world blocks every goroutine of a worker at each step: before its
// method starts, after it sends, and before and after its result is recorded. When all are blocked, the seed selects
// one to resume, or one response to deliver. So a schedule, which is a seed and a list of failures, always gives the
// same run. Goroutines that a method starts itself are not ordered.
//
// When the process dies, only its disk survives, and its goroutines never continue. The world then opens an engine on
// that disk and starts the workers again, in Explore one second later. Your scenario is a client outside of the process,
// so it survives, and its pending calls reconnect.
//
// Go cannot stop an action that is blocked at the moment of the crash. Its context ends, and nothing runs after it
// returns. A fake service that ignores the context thus simulates a request that lands after the crash.
//
// # Defaults that find mistakes
//
//   - Each actor is dropped from memory after each method, so the test notices state in an ordinary (in-memory) field.
//     [KeepInstances] turns that off.
//   - [Explore] also has runs that keep actors in memory, so it notices an ordinary field that keeps the change of a
//     failed method.
//   - [Explore] fails if a method stops after an effect, and holds its actor.
//   - Every argument is encoded and decoded, even within a process.
//   - Goroutines that are ready continue in an order that the seed selects.
//
// # Limits
//
// Explore does not crash between two side effects inside one method or action, unless your fake service calls [MayFail]
// between them. Faults of real networks and disks, and power cuts, are covered by Pawl's own tests.
package pawltest
