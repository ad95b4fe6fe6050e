package local

import (
	"runtime"
	"sync"
	"sync/atomic"
)

// fairMutex is a mutex that a lone waiter gets at the end of the present hold. A sync.Mutex lets a goroutine that
// takes it again and again pass a waiting one for a millisecond, and the waiter then needs a processor again, which
// the garbage collector may have taken. Among many waiters it is a sync.Mutex, which has the better throughput.
type fairMutex struct {
	mu      sync.Mutex
	waiting atomic.Int32 // goroutines in Lock
	parked  atomic.Int32 // those of them that have stopped spinning
	claimed atomic.Bool  // a goroutine spins, and is next
	passed  int          // holds since a parked goroutine last had the mutex
}

// spins bounds the spinning to about a tenth of a millisecond. It is a count, since virtual time would not advance.
const spins = 100_000

var parallel = runtime.GOMAXPROCS(0) > 1

// Lock locks the mutex.
func (m *fairMutex) Lock() {
	if !m.claimed.Load() && m.mu.TryLock() {
		return
	}
	if m.waiting.Add(1) > 2 || !parallel || !m.spin() {
		m.parked.Add(1)
		m.mu.Lock()
		m.parked.Add(-1)
		m.passed = 0
	}
	m.waiting.Add(-1)
}

// relock locks the mutex for a long act that has given way. No holder gives way or yields to it in turn.
func (m *fairMutex) relock() { m.mu.Lock() }

// spin claims the next hold and waits for it. It reports whether it has locked the mutex.
func (m *fairMutex) spin() bool {
	left := spins
	for m.claimed.Load() || !m.claimed.CompareAndSwap(false, true) {
		if left--; left == 0 {
			m.claimed.Store(false) // its goroutine has lost its processor: later ones need not wait for it
			return false
		}
	}
	defer m.claimed.Store(false)
	for range left {
		if m.mu.TryLock() {
			return true
		}
	}
	return false
}

// mostPassed is the number of holds after which a holder yields to parked goroutines. A single call has fewer, and
// keeps its processor.
const mostPassed = 4

// Unlock unlocks the mutex. A parked waiter is woken on this processor, so a goroutine that locks again and again lets it run,
// unless there are many.
func (m *fairMutex) Unlock() {
	yield := false
	if n := m.parked.Load(); n == 1 || n == 2 {
		m.passed++
		yield = m.passed%mostPassed == 0
	}
	m.mu.Unlock()
	if yield {
		runtime.Gosched()
	}
}
