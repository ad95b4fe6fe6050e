// Package philosophersrun runs the five dining philosophers, written in JavaScript on the
// published kar-sdk (examples/philosophers), kills their processes at random while they dine,
// and checks the result: each has eaten all meals, no fork was used by two at a time,
// and no dinner was lost or held twice.
//
//	driver (Go): waiter, killer, judge
//	  |                                       pawl serve
//	  +-- CallRaw Philosopher.dine ------------> |  |  |
//	  |                     pawl run -- node <---+  |  |
//	  | <---- begins, ends ---- pawl run -- node <--+  |
//	  | -- kill -9 ----------------> pawl run -- node <+
//
// A kill hits one process of a pair, the runtime or node, while a philosopher eats or
// is about to. The other process ends too, and the pair is started again.
package philosophersrun
