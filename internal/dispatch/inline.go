package dispatch

import (
	"runtime"
	"sync/atomic"
)

// runInline runs the steps of an invocation on the goroutine of its waiting caller. The
// following requests get a runner.
func (c *Component) runInline(e *entry) {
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
type inlineCallers struct{ now, calls atomic.Int64 }

// turnAlone is the number of calls after which a caller yields its processor although it seems to
// be alone: other callers are counted only once they have run. In a crowd it yields after each call.
const turnAlone = 64

var processors = int64(runtime.GOMAXPROCS(0))

func (in *inlineCallers) leave() {
	if in.calls.Add(1)%turnAlone == 0 || in.now.Load() > processors {
		runtime.Gosched()
	}
	in.now.Add(-1)
}
