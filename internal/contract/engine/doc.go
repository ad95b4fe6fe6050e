// Package engine is the contract between a dispatcher and an engine. An engine keeps
// the flow (the ordered list of pending requests), the actors' recorded state and the
// membership of workers. The semantics call the flow F and the state S; an engine
// preserves both through failures.
//
// # Responsibilities
//
// The engine owns durability and the commit index, membership and failure detection,
// placement, fencing, reconciliation (which requests of a failed worker go where,
// and which callees each must wait for), deduplication by id, reminders, deadlock
// detection and retention. A dispatcher owns everything inside one worker:
// mailboxes, the actor lock, reentrancy, turns, the order of retries, activation.
//
//	dispatcher                              engine
//	  | Join(worker, handler)  ---------------> |   a Session
//	  | Session.Send(by, effects) ------------> |   one record: writes, reminders, requests
//	  | <------------ Handler.Deliver(delivery) |   in flow order for each actor
//	  | Session.Finish(by, effects, outcome) -> |   one record: effects, then the outcome
//	  | <------------ Handler.Respond(response) |   to the workers that wait for the id
//
// # Records and positions
//
// Records have one order: a [Position] is the number of a record. A record counts when
// it is committed ([Session.Committed], [Session.Wait]), which means, by the engine's
// durability: handed to the operating system, flushed, or stored by other hosts. No
// result leaves the process before its record is committed, and an attempt begins only
// when its request is committed, except the first attempt of step 1 of a nested call
// ([Delivery.StartsAtOnce]) and one that begins early ([Type.ActionsOnly]). A server that is
// reached over a connection commits before it delivers, but for early begins in its own
// process. A session of such an engine
// can be a [Poster], so that an actor need not wait for each of its outcomes.
//
// # Workers with different methods
//
// An actor is placed on one worker. Workers that host the same type may differ in
// their methods while a new version is deployed. Three rules keep the requests of an
// actor in order, one at a time:
//
//   - An engine places an actor on a worker that has the method of its next request.
//     The other requests are delivered there too, in their order.
//   - A dispatcher that lacks a method gives the actor back when it is that request's
//     turn ([Session.GiveBack]), and the engine places it anew.
//   - While no living worker has the method, the actor is not placed: the request
//     waits, and so do those after it ([Info.Missing]). A call that has not begun waits
//     for MissingTimeout and then fails with ErrNoHost.
//
// A draining worker gives its actors back in the same way ([Session.Drain]).
//
// An actor does not move while its code runs. So a nested call that re-enters the
// actor, with a method that its worker lacks, waits until that worker has ended:
// a drain does not wait for the attempts above such a call.
//
// ErrNoMethod rejects a request at once in one case only: a call from outside to a
// method that no living worker has, although its type is hosted.
//
// # Conformance
//
// Package enginetest is the conformance suite, which every engine must pass.
package engine
