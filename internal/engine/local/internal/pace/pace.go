// Package pace makes background work of the embedded engine share its processor with calls.
package pace

import (
	"runtime"
	"sync/atomic"
	"time"
)

// Pacer makes background work share its processor. Go lets a goroutine run for 10 ms at a time,
// and a call that needs the processor would wait that long, perhaps with the engine's mutex held.
// The zero value is ready, and safe for concurrent use.
type Pacer struct {
	next atomic.Int64 // time of the next yield, since started
}

// paceSlice is how long background work runs at a time on processors that are not crowded.
const paceSlice = 50 * time.Microsecond

var started = time.Now()

// Step yields if the slice is over. The next slice is as long as the yield took, so the work
// gets half a processor however many goroutines wait.
func (p *Pacer) Step() {
	before := time.Since(started)
	if int64(before) < p.next.Load() {
		return
	}
	runtime.Gosched()
	after := time.Since(started)
	p.next.Store(int64(after + max(paceSlice, after-before)))
}

// Each is step for the i-th turn of a loop whose turns are shorter than a look at the clock.
func (p *Pacer) Each(i int) {
	if i%256 == 0 {
		p.Step()
	}
}

// Beyond is Step for the i-th turn of a loop for which a client waits. A short loop does not yield.
func (p *Pacer) Beyond(i int) {
	if i > 256 {
		p.Step()
	}
}

// Spread returns a function that a long piece of work calls often. After each 10 ms of work it rests twice as long, until the rests
// add up to a total or quit is closed. Unlike a yield, a rest also leaves the processor to other processes.
func Spread(total time.Duration, quit <-chan struct{}) (rest func()) {
	const slice = 10 * time.Millisecond
	since := time.Now()
	return func() {
		if total <= 0 || time.Since(since) < slice {
			return
		}
		select {
		case <-time.After(2 * slice):
			total -= 2 * slice
		case <-quit:
			total = 0
		}
		since = time.Now()
	}
}
