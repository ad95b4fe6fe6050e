package fairmutex

import (
	"sync/atomic"
	"time"
)

// The limits of a wait are counts, since virtual time would not advance.
const (
	spins = 12_000 // before each nap: 10 to 30 microseconds
	naps  = 4
)

// napper waits for another goroutine without giving up its processor in Go's scheduler. Spinning alone is not
// enough: the kernel often runs the waiter on the core of the other goroutine, which continues only during a nap.
type napper struct {
	asleep atomic.Uint32 // 1 during a nap
}

// await spins and naps until done returns true. It returns false if it gives up.
func (n *napper) await(done func() bool, nap time.Duration) bool {
	for range naps {
		for range spins {
			if done() {
				return true
			}
		}
		n.asleep.Store(1)
		ok := done() // a wake before the store is not lost
		if !ok {
			n.sleep(nap)
		}
		n.asleep.Store(0)
		if ok {
			return true
		}
	}
	return done()
}

// wake ends a nap.
func (n *napper) wake() {
	if n.asleep.Load() == 1 && n.asleep.Swap(0) == 1 {
		n.interrupt()
	}
}
