package dispatch

import (
	"runtime"
	"sync/atomic"
	"time"
)

// runInline runs the steps of an invocation on the goroutine of its waiting caller. The
// following requests get a runner.
func (c *Worker) runInline(e *entry) {
	c.inline.now.Add(1)
	defer c.inline.leave()
	id := e.d.Request.ID
	for e != nil && e.d.Request.ID == id {
		e = c.run(e)
	}
	if e != nil {
		c.mu.Lock()
		c.runOn(e)
		c.mu.Unlock()
	}
}

// inlineCallers makes the callers that run their methods themselves take turns. They never block,
// so each would keep its processor for Go's time slice of 10 ms, while the others wait.
type inlineCallers struct {
	now, calls atomic.Int64
	turn       atomic.Int64 // time at which the last turnAlone calls began, since started
}

// turnAlone is the number of calls after which a caller yields its processor although it seems to
// be alone: other callers are counted only once they have run. In a crowd it yields after each call.
const turnAlone = 64

// timeSlice is the time after which Go takes the processor from a goroutine.
const timeSlice = 10 * time.Millisecond

var (
	processors = int64(runtime.GOMAXPROCS(0))
	started    = time.Now()
)

func (in *inlineCallers) leave() {
	if in.calls.Add(1)%turnAlone == 0 && in.hurried() || in.now.Load() > processors {
		runtime.Gosched()
	}
	in.now.Add(-1)
}

// hurried reports whether the last turnAlone calls took less than a time slice. Otherwise their callers have
// lost the processor anyway, and a yield would only put this call behind background work.
func (in *inlineCallers) hurried() bool {
	now := int64(time.Since(started))
	return now-in.turn.Swap(now) < int64(timeSlice)
}
