// Package tripwire lets a test plant a panic inside the engine. Unlike a mutant it needs no build tag, so the gate checks what a bug can
// harm. A place costs one atomic load while nothing is armed.
package tripwire

import (
	"slices"
	"sync"
	"sync/atomic"
)

// Place is a kind of place in the engine.
type Place uint8

// The places. The subject of the first two is the id of an actor.
const (
	Request Place = iota // a request is half applied
	Outcome              // an outcome is half applied
	Read                 // a query begins, or any code reads an invocation, a record or some state
)

type hook = func(p Place, subject string)

var (
	armed    atomic.Pointer[[]*hook] // nil if there are none
	changing sync.Mutex
)

// Pass calls the armed functions.
func Pass(p Place, subject string) {
	if armed.Load() != nil {
		trip(p, subject)
	}
}

func trip(p Place, subject string) {
	for _, f := range hooks() {
		(*f)(p, subject)
	}
}

func hooks() []*hook {
	if list := armed.Load(); list != nil {
		return *list
	}
	return nil
}

// Arm lets all engines of the process call f at each place, until disarm is called.
func Arm(f func(p Place, subject string)) (disarm func()) {
	changing.Lock()
	defer changing.Unlock()
	armed.Store(new(append(slices.Clone(hooks()), &f)))
	return func() {
		changing.Lock()
		defer changing.Unlock()
		if rest := slices.DeleteFunc(slices.Clone(hooks()), func(x *hook) bool { return x == &f }); len(rest) > 0 {
			armed.Store(&rest)
		} else {
			armed.Store(nil)
		}
	}
}
