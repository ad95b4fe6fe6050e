// Package pawltest tests actors: single methods without an engine, whole
// applications on virtual time, and their behaviour after a failure at each step.
//
//	func TestTransfer(t *testing.T) {
//		pawltest.Explore(t, func(w *pawltest.World) {
//			w.Host(register) // the function that declares the edition and registers the types in production
//			got, err := pawl.Call(w.Context(), pawl.Actor[*Transfer]("rent"), (*Transfer).Begin, order)
//			if got != 130 || err != nil {
//				w.Errorf("the transfer gives %d, %v; want 130", got, err)
//			}
//		})
//	}
//
// # Three ways
//
//   - [Context] lets a test call a method as plain Go on a new actor. [Stub]
//     answers its nested calls, [Told] and [Tailed] return its tells and tail
//     calls.
//   - [Run] runs a scenario once, in a [World]: Pawl's own code with a disk in
//     memory and virtual time, which passes only when all goroutines wait. Its
//     components can be killed, paused, drained and restarted.
//   - [Explore] runs a scenario repeatedly and kills the process at each step that
//     can fail ([Step]), first once per run and then twice. It reports the first
//     run that fails a check as a timeline, with the command that repeats it and a
//     hint.
//
// [Main] belongs into the TestMain of each package whose tests may reach pawl.Open. It keeps
// them away from the engine of a real deployment.
//
// The guide is docs/guides/testing.md.
//
// # How it works
//
// A run is a bubble of testing/synctest. The world holds every goroutine of a
// component at each step: before its method begins, after it has sent, around its
// outcome and its Sync. When nothing runs any more, it resumes one of them, or
// delivers one answer, selected by the seed. So all events have one order, and a
// schedule (the seed, and the steps that fail) is the same run each time.
// Goroutines that a method starts itself are not ordered.
//
// A process that dies leaves only its disk: its goroutines never continue. The next
// life opens an engine on that disk and starts the components again. The scenario
// is a client outside and survives: it attaches to its pending calls by their ids.
// Go cannot stop the code of an action that is waiting at that moment. In edition 3
// its context ends, and nothing follows its return; earlier editions leave the context
// alive. A fake that ignores the context plays a request that lands after the death.
//
// # Defaults that find mistakes
//
// An actor is dropped from memory after each outcome ([KeepInstances] turns that
// off), so that state in a plain field is lost and the test notices. [Explore] also
// keeps actors in memory, so that a plain field outlasts a failed method. Changing the
// value of a cell in place fails the run. Every argument is encoded and decoded,
// also within a process. Goroutines that are ready continue in an order selected by
// the seed.
//
// # What it does not find
//
// Failures between two external actions of one method: add a step with [MayFail] in
// the fake of the external service. Faults of real networks and disks, and power
// cuts, are covered by Pawl's own tests.
package pawltest
