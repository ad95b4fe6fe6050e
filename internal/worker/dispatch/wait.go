package dispatch

import (
	"context"
	"errors"
	"fmt"
	goruntime "runtime"
	"strings"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// Wait is the wait for the outcome of one invocation. It is made by the
// calls of Worker and Attempt. Outside of methods any number of
// goroutines may ask for the outcome, any number of times.
type Wait struct {
	c       *Worker
	id      engine.ID
	attempt *Attempt // the waiting attempt; nil outside of methods
	nested  bool     // counted in Attempt.out
	// unattached is true if there was no server to say whether the id is known.
	unattached  bool
	started     engine.StartAnswer // of a client's start
	spare       bool               // it comes from tellWaits, and the engine has a copy of its request
	keepsResult bool               // the caller may ask for the outcome much later
	retry       *entry             // not a wait of code: a retry held back until the outcome
	also        *Wait              // the next one that waits for the same id
	err         error              // the request did not leave

	// These belong to the call of a method: see recall.go.
	readName     uint64 // under which its result is kept if it has no effect; 0 for none
	hasUndo      bool
	isRepeatable bool // it is marked so, and has no record
	isLocal      bool // it has its outcome without a request
	isAnswered   bool // a trial sends it, since the engine has its outcome

	isMarked bool         // see Call.isMarked
	handover *Handover    // of a run's call, once the code waits
	step     *replay.Step // of a run's call
	ofRun    *wait        // for the answer to a run's question

	claimed atomic.Pointer[entry] // the entry that the caller is to run itself
	settled atomic.Bool           // resp is there

	// Guarded by Worker.mu; resp until it is settled.
	inline bool          // the caller would run it itself
	ready  chan struct{} // closed when it is settled; the first waiter creates it
	resp   engine.Response
	kept   *keptResult // nil unless keepsResult is true, and resp has a reference

	req engine.Request // here to save an allocation
}

// ID names the invocation that is waited for.
func (p *Wait) ID() engine.ID { return p.id }

// Outcome waits for the outcome and returns it, once it may leave (outside of methods) or at once
// (inside). The end of ctx ends the wait, not the invocation: ErrOutcomeUnknown
// with the id to attach to. In a method one goroutine waits at a time.
func (p *Wait) Outcome(ctx context.Context) (*engine.Outcome, error) {
	switch {
	case p.err != nil:
		return nil, p.err
	case p.step != nil:
		return p.attempt.run.AwaitCall(p).Outcome(ctx)
	case p.attempt != nil:
		return p.forMethod(p.attempt.await(ctx, p))
	}
	return p.await(ctx)
}

// Settled is closed when the outcome is there, or none is to come (the request did not
// leave), so that Wait returns without blocking for it. Use it to select among several
// waits.
func (p *Wait) Settled() <-chan struct{} {
	p.c.mu.Lock()
	defer p.c.mu.Unlock()
	if p.ready == nil {
		p.ready = make(chan struct{})
		if p.settled.Load() || p.err != nil {
			close(p.ready)
		}
	}
	return p.ready
}

// await waits outside of methods.
func (p *Wait) await(ctx context.Context) (*engine.Outcome, error) {
	r, err := p.response(ctx)
	return p.awaited(ctx, r, err)
}

// response is await with all that the engine has answered.
func (p *Wait) response(ctx context.Context) (*engine.Response, error) {
	c := p.c
	if p.err != nil {
		return nil, p.err
	}
	if p.unattached {
		if err := c.resuming.AttachWithin(ctx, p.id); errors.Is(err, engine.ErrNotFound) {
			c.dropWait(p)
			return nil, err
		}
	}
	claimed := p.claimed.Load()
	if claimed == nil {
		c.mu.Lock()
		p.inline, claimed = false, p.claimed.Load()
		c.mu.Unlock()
	}
	if claimed != nil {
		c.runInline(claimed)
	}
	if err := p.block(ctx); err != nil {
		return p.follow(ctx, err)
	}
	if err := c.commit(ctx, p.resp.At); err != nil {
		return nil, p.unknown(err)
	}
	if c.trace != nil && !p.resp.ForClients {
		c.traceRelease("answer", p.id, p.resp.At, p.resp.Outcome)
	}
	return &p.resp, nil
}

// follow waits on, outside of methods, when a wait has ended with the incarnation
// that it was made in: in the one after it.
func (p *Wait) follow(ctx context.Context, ended error) (*engine.Response, error) {
	if !errors.Is(ended, engine.ErrFenced) {
		return nil, ended
	}
	n, err := p.c.present(ctx)
	switch {
	case errors.Is(err, engine.ErrFenced):
		return nil, ended
	case err != nil:
		return nil, p.unknown(context.Cause(ctx))
	}
	q := n.attach(ctx, p.id)
	q.req = p.req
	resp, err := q.response(ctx)
	if err != nil {
		q.giveUp()
	}
	return resp, err
}

// giveUp ends the wait.
func (p *Wait) giveUp() {
	p.c.dropWait(p)
	p.c.session.Detach(p.id)
}

// block waits until the outcome is there.
func (p *Wait) block(ctx context.Context) error {
	if p.settled.Load() {
		return nil
	}
	c := p.c
	c.mu.Lock()
	if p.settled.Load() {
		c.mu.Unlock()
		return nil
	}
	if p.ready == nil {
		p.ready = make(chan struct{})
	}
	ready := p.ready
	c.mu.Unlock()
	var long <-chan time.Time
	if p.attempt == nil {
		attempt := From(ctx)
		if attempt != nil { // a method has attached
			attempt.seat.leave()
			defer attempt.seat.retake()
			attempt.c.mu.Lock()
			attempt.c.freeSlot()
			attempt.c.mu.Unlock()
			defer attempt.c.resume()
		}
		if attempt == nil || attempt.run == nil { // a run waits in this way for its undos
			t := time.NewTimer(strayAfter)
			defer t.Stop()
			long = t.C
		}
	}
	for over := p.attempt.doneOfRun(); ; {
		select {
		case <-ready:
			return nil
		case <-ctx.Done():
			return p.unknown(context.Cause(ctx))
		case <-over: // the context of a clean-up does not end with its attempt
			if over = nil; p.attempt.isMovedByDrain() {
				return p.unknown(p.attempt.Err())
			}
		case <-c.ended:
			return p.unknown(engine.ErrFenced)
		case <-long:
			p.logStray()
		}
	}
}

// unknown says that the wait ended and the invocation may continue.
func (p *Wait) unknown(cause error) error {
	return &engine.Error{
		Code:       engine.ErrOutcomeUnknown,
		Invocation: p.id.String(),
		Actor:      p.actorName(),
		Method:     p.req.Method,
		Err:        fmt.Errorf("wait for the outcome: %w", cause),
	}
}

func (p *Wait) actorName() string {
	if p.req.Actor == (engine.Actor{}) {
		return ""
	}
	return p.req.Actor.String()
}

// addWait registers a wait. mu is held.
func (c *Worker) addWait(id engine.ID, p *Wait) {
	p.also = c.mu.waits[id]
	c.mu.waits[id] = p
}

// dropWait takes a wait out again.
func (c *Worker) dropWait(p *Wait) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.removeWait(p)
}

// removeWait is dropWait with mu held.
func (c *Worker) removeWait(p *Wait) {
	head := c.mu.waits[p.id]
	if head == p {
		if p.also == nil {
			delete(c.mu.waits, p.id)
		} else {
			c.mu.waits[p.id] = p.also
		}
		return
	}
	for ; head != nil; head = head.also {
		if head.also == p {
			head.also = p.also
			return
		}
	}
}

// resume counts a goroutine as running again, after rest.
func (c *Worker) resume() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.mu.running++
}

// A stray call is made by the code of a method with a context that is not the method's,
// such as one of the application that the actor has kept. Nobody knows that the method waits for
// it: it is not let in to the method's actor, and the engine finds no cycle.

// strayAfter is how long a call waits before the log says that it is a stray one.
const strayAfter = time.Second

// logStray names p in the log if the goroutine that waits for it runs a method.
func (p *Wait) logStray() {
	if !inMethod() {
		return
	}
	p.c.log.Warn("a method waits for a call that it made without its own context: if the call needs the method's actor, they deadlock. "+
		"Pass the ctx of the method to the call; to end this one, cancel its invocation",
		"actor", p.actorName(), "method", p.req.Method, "invocation", p.id)
}

// inMethod reports whether this goroutine runs a method.
func inMethod() bool {
	var pcs [256]uintptr
	frames := goruntime.CallersFrames(pcs[:goruntime.Callers(1, pcs[:])])
	for {
		f, more := frames.Next()
		if strings.HasSuffix(f.Function, "/dispatch.(*Attempt).invoke") {
			return true
		}
		if !more {
			return false
		}
	}
}
