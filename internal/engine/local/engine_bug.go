package local

import (
	"fmt"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/bug"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/queue"
)

// A panic outside of a query ends the engine in two steps (decision 215):
//
//  1. The hold that has panicked breaks the engine before it unlocks the mutex. From then on nothing is recorded or saved, and the
//     record of that hold is not acknowledged.
//  2. The function by which the goroutine has entered the engine names its request, and fences the sessions.
//
// inspect_bug.go has the panics of queries.

// confirming is a shared journal that can keep a record in the process until the end of its hold, as tape.Log does. A record that causes
// a panic then does not reach the next leader.
type confirming interface {
	Journal
	AppendTentative(parts ...[]byte) (queue.Index, error)
	Confirm()
}

// tentative appends all records in that way.
type tentative struct{ confirming }

func (j tentative) Append(parts ...[]byte) (queue.Index, error) { return j.AppendTentative(parts...) }

// breakage describes the first step.
type breakage struct {
	*bug.Panic
	record engine.Position // that was being applied, or 0
}

func (g *guarded) isBroken() bool { return g.breakage.Load() != nil }

// errBroken returns nil unless the engine is broken. It does not need the mutex.
func (g *guarded) errBroken() error {
	if b := g.breakage.Load(); b != nil {
		return unavailable(fmt.Errorf("a bug in Pawl stopped the engine (%w): its log names the request", b.Panic))
	}
	return nil
}

// hasBrokenAt reports whether a record was not applied whole. It does not need the mutex.
func (g *guarded) hasBrokenAt(p engine.Position) bool {
	b := g.breakage.Load()
	return b != nil && b.record != 0 && p >= b.record
}

// breakBy is the first step, and returns its argument. mu is held.
func (g *guarded) breakBy(p *bug.Panic) *bug.Panic {
	if g.breakage.CompareAndSwap(nil, &breakage{p, g.applying}) {
		g.onBreak(p)
	}
	return p
}

// breakOnPanic is deferred by a function that changes the flow on behalf of a reader. mu is held.
func (g *guarded) breakOnPanic() {
	if v := recover(); v != nil {
		panic(g.breakBy(bug.Of(v)))
	}
}

// namingWait is the time after which the second step is taken without a request, as after a panic in the late work of a record.
const namingWait = time.Second

func (e *Engine) endSoon(p *bug.Panic) {
	time.AfterFunc(namingWait, func() { _ = e.endBy(p, "its own work", nil) })
}

// endBy takes the steps that are left, and returns the error of the request. Call is nil unless a worker may send that request again.
func (e *Engine) endBy(p *bug.Panic, during string, call *record.SessionOp) error {
	e.mu.lockAhead()
	defer e.mu.endRead()
	fatal := &bug.Fatal{Panic: e.mu.breakBy(p), During: during}
	b := e.mu.breakage.Load()
	if b.Panic != p || e.mu.failed != nil { // a consequence of the first failure
		return fatal
	}
	if call != nil {
		fatal.Session, fatal.Call = call.Session, call.Call
	}
	if b.record != 0 {
		if body, err := e.log.Read(queue.Index(b.record)); err == nil {
			fatal.During += ", in " + e.describeRecord(body, b.record)
		}
	}
	e.set.Logger.Error("local engine: a bug in Pawl: report it with this stack", "during", fatal.During, "panic", p.Value, "stack", p.Stack)
	e.fail(fatal)
	return fatal
}

// endOnPanic is deferred where a goroutine enters the engine for anything but a query or a call of a session. Err may be nil.
func (e *Engine) endOnPanic(during string, err *error) {
	if v := recover(); v != nil {
		if fatal := e.endBy(bug.Of(v), during, nil); err != nil {
			*err = unavailable(fatal)
		}
	}
}

// spawn runs some work on a goroutine of the engine.
func (e *Engine) spawn(work func()) {
	e.owned.Go(func() {
		defer e.endOnPanic("its own work", nil)
		work()
	})
}

// endOnPanic is deferred by a call that records. Ef may be nil.
func (s *session) endOnPanic(by engine.Attempt, ef *engine.Effects, err *error) {
	v := recover()
	if v == nil {
		return
	}
	code, during := engine.ErrOutcomeUnknown, "a request" // a corrected release applies the record, if the journal has it
	switch {
	case !by.ID.IsZero():
		code, during = engine.ErrFenced, "a request of invocation "+by.ID.String()
	case ef == nil:
	case len(ef.Requests) > 0:
		during = "a request for " + ef.Requests[0].Actor.String()
	case len(ef.Offers) > 0:
		during = "an event for " + ef.Offers[0].Actor.String()
	case len(ef.Reminders) > 0:
		during = "a schedule for " + ef.Reminders[0].Actor.String()
	}
	*err = &engine.Error{Code: code, Err: s.e.endBy(bug.Of(v), fmt.Sprintf("%s from process %q", during, s.m.Name), s.call)}
}
