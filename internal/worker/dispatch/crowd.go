package dispatch

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

const (
	showAfter = time.Second // a bound that is full for a moment costs nothing
	warnEvery = time.Minute
	mostShown = 10_000
)

// Bound limits the methods that run at once in a worker. Each of them has a slot.
type Bound interface {
	// Waiting returns the number of slots, the number of invocations that wait for one, and the
	// ids of the first of those, up to most.
	Waiting(most int) (slots, waiting int, first []engine.ID)
}

// Crowd shows operators the invocations that wait for a slot: in the log, and in all views of the
// engine, as the line of a limit "slots of WORKER". It reports their number once a second at most, so a
// free slot costs no request to the engine. The zero value is ready for concurrent use.
type Crowd struct {
	// Type and Method are set if the invocations wait for room among the waits of one method (waiting.go). The limit
	// is then "waits of TYPE.METHOD in WORKER".
	Type, Method string

	due atomic.Bool

	mu      sync.Mutex
	session engine.Session // has the report
	shown   *engine.Permit // is the last report, or nil if nothing waits
	warned  time.Time
}

// Changed reports that an invocation has begun or ceased to wait for a slot of b. It does not block.
func (w *Crowd) Changed(c *Worker, b Bound) {
	if !w.due.Swap(true) {
		time.AfterFunc(showAfter, func() { w.show(c.newest.Load(), b) })
	}
}

func (w *Crowd) show(c *Worker, b Bound) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.due.Store(false)
	select {
	case <-c.joined:
	case <-c.ended:
		return
	}
	if w.session != c.session { // a report ends with its session
		w.session, w.shown = c.session, nil
	}
	slots, waiting, first := b.Waiting(mostShown)
	if waiting > 0 && time.Since(w.warned) >= warnEvery {
		w.warned = time.Now()
		w.warn(c, slots, waiting)
	}
	prefix := "slots of "
	if w.Method != "" {
		prefix = fmt.Sprintf("waits of %.16s.%.16s in ", w.Type, w.Method)
		if name := "waits of " + w.Type + "." + w.Method + " in "; len(name) < engine.NameLimit*3/4 {
			prefix = name
		}
	}
	name := c.cfg.Name[min(max(0, len(c.cfg.Name)+len(prefix)-engine.NameLimit), len(c.cfg.Name)):] // its end is the unique part
	before := w.shown
	w.shown = nil
	if waiting > 0 {
		limit := engine.Limit{Name: prefix + strings.ToValidUTF8(name, ""), AtOnce: slots}
		w.shown = &engine.Permit{Limit: limit, Priority: engine.PriorityNormal, Crowd: &engine.Crowd{Waiting: waiting, First: first, Type: w.Type, Method: w.Method}}
		w.session.Acquire(w.shown, func(engine.Grant) {})
	}
	if before != nil {
		w.session.Free(before)
	}
}

func (w *Crowd) warn(c *Worker, slots, waiting int) {
	switch w.Method {
	case "":
		c.log.Warn("all concurrency slots for methods are in use, so invocations wait: see pawl waits", "component", c.cfg.Name, "slots", slots, "waiting", waiting)
	case engine.WorkflowMethod: // its runs make room by themselves
	default:
		c.log.Warn("many invocations of a method wait in memory for a retry or a limit, so no more of them start: see pawl waits. To wait on disk, write the method as a workflow",
			"type", w.Type, "method", w.Method, "in_memory", slots, "queued", waiting)
	}
}
