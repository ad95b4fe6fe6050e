// Package fairmutex is the mutex of the embedded engine, which a lone waiter gets at the end of the present hold
// (docs/internals/mutex.md).
package fairmutex

import (
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

// Mutex is a mutex that a lone waiter gets at the end of the present hold. A sync.Mutex lets a goroutine that
// takes it again and again pass a waiting one for a millisecond, and the waiter then needs a processor again, which
// the garbage collector may have taken. Among many waiters it is a sync.Mutex, which has the better throughput.
type Mutex struct {
	mu      sync.Mutex
	Waiting atomic.Int32 // goroutines in Lock
	parked  atomic.Int32 // those of them that wait in Go's scheduler
	claimed atomic.Bool  // a goroutine spins or naps, and is next
	next    napper       // of that goroutine
	passed  int          // holds since a parked goroutine last had the mutex
}

// The naps of a goroutine that waits for the holder, and of one that waits for the goroutine with the claim.
const (
	napForHold  = 100 * time.Microsecond // Unlock ends it early
	napForClaim = 10 * time.Microsecond  // nothing ends it early: a woken thread could take the core of the next holder
)

var parallel = runtime.GOMAXPROCS(0) > 1

// Lock locks the mutex.
func (m *Mutex) Lock() {
	if !m.claimed.Load() && m.mu.TryLock() {
		return
	}
	if m.Waiting.Add(1) > 2 || !parallel || !m.lockNext() {
		m.parked.Add(1)
		m.mu.Lock()
		m.parked.Add(-1)
		m.passed = 0
	}
	m.Waiting.Add(-1)
}

// Relock locks the mutex for a long act that has given way, after the goroutine that has claimed it. No holder gives
// way or yields to it in turn.
func (m *Mutex) Relock() {
	m.awaitClaimant(func() bool { return !m.claimed.Load() })
	m.mu.Lock()
}

// lockNext claims the next hold and waits for it. It reports whether it has locked the mutex.
func (m *Mutex) lockNext() bool {
	if !m.awaitClaimant(func() bool { return !m.claimed.Load() && m.claimed.CompareAndSwap(false, true) }) {
		return false
	}
	defer m.claimed.Store(false)
	return m.next.await(m.mu.TryLock, napForHold)
}

// awaitClaimant waits until done reports that the goroutine with the claim has had its turn.
func (m *Mutex) awaitClaimant(done func() bool) bool {
	var own napper
	if own.await(done, napForClaim) {
		return true
	}
	m.claimed.Store(false) // its goroutine has lost its processor: later ones need not wait for it
	return false
}

// mostPassed is the number of holds after which a holder yields to parked goroutines. A single call has fewer, and
// keeps its processor.
const mostPassed = 4

// Unlock unlocks the mutex. A parked waiter is woken on this processor, so a goroutine that locks again and again lets it run,
// unless there are many.
func (m *Mutex) Unlock() {
	yield := false
	if n := m.parked.Load(); n == 1 || n == 2 {
		m.passed++
		yield = m.passed%mostPassed == 0
	}
	m.mu.Unlock()
	m.next.wake()
	if yield {
		runtime.Gosched()
	}
}
