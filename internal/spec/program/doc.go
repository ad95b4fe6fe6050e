// Package program holds small programs, written as transitions as in the paper, and
// their language.
//
// A method is a list of instructions; a running method is a point in it
// (spec.Point: a program counter, the argument V and two local variables X and Y). For
// a point and the state of its actor as seen from there, an instruction returns the
// next transitions, as events of package spec:
//
//	"incr": body(
//		call("store", "get", none), await(X), // x = store.get()
//		tailSelf("set", plus(X, 1)),          // return tailCall(this.set(x + 1))
//	),
//
// The order of transitions is not defined here: package walk tries all. [All] returns
// the programs. Most are correct, and hold with any failures; some are wrong, and must
// be refuted.
package program
