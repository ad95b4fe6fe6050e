package dispatch

import (
	"context"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/trace"
	"github.com/pawl-go/pawl/internal/testkit/mutant"
)

// await waits in a method: it gives the turn up, runs the callee on this
// goroutine if it may, and takes the turn back before it returns, also when
// ctx ended the wait.
func (try *Attempt) await(ctx context.Context, p *Wait) (*engine.Outcome, error) {
	c := try.c
	c.mu.Lock()
	if err := try.Check(); err != nil {
		p.leaveToOthers()
		c.mu.Unlock()
		return nil, err
	}
	if p.settled.Load() {
		p.leaveToOthers()
		c.mu.Unlock()
		return try.took(p)
	}
	if try.waiting {
		p.leaveToOthers()
		c.mu.Unlock()
		return nil, try.errorf(engine.ErrNotInMethod, "a second wait while another goroutine of the invocation waits")
	}
	try.waiting = true
	if c.trace != nil {
		try.traceWait(p)
	}
	try.giveUp()
	claimed := p.claimed.Load()
	p.inline = false
	c.mu.Unlock()

	try.seat.leave()
	if claimed != nil {
		c.runInline(claimed)
	}
	err := p.block(ctx)
	switch back := try.takeBack(); {
	case back != nil && err == nil:
		err = p.unknown(back)
	case back == nil && err != nil && c.trace != nil:
		try.traceKind(trace.GoOn)
	}
	try.seat.retake()
	c.mu.Lock()
	try.waiting = false
	c.mu.Unlock()
	if err != nil {
		return nil, err
	}
	return try.took(p)
}

// leaveToOthers says that nobody will run the callee on his own goroutine: if it was
// handed over already, it gets one. Component.mu is held.
func (p *Wait) leaveToOthers() {
	p.inline = false
	if e := p.claimed.Swap(nil); e != nil {
		p.c.runOn(e)
	}
}

// took returns a settled outcome.
func (try *Attempt) took(p *Wait) (*engine.Outcome, error) {
	if err := try.awaitCommitted(); err != nil {
		return nil, p.unknown(err)
	}
	if try.c.trace != nil {
		try.traceReturn(p)
	}
	return p.resp.Outcome, nil
}

// join holds the method at its end until every nested call has ended: the
// predicate joined. It fails when the component has ended. It returns the
// outcome that an operator, or the engine, has given the invocation meanwhile.
func (try *Attempt) join() (cancel *engine.Outcome, err error) {
	select {
	case <-try.c.ended:
		if try.c.leaving.Load() { // as after a drain, in which it may have been halted
			return nil, engine.ErrFenced
		}
	default:
	}
	if try.out.Load() == 0 || mutant.Is(mutant.EndWithoutJoin) {
		return try.e.cancel.Load(), nil
	}
	c := try.c
	c.mu.Lock()
	if try.out.Load() == 0 {
		c.mu.Unlock()
		return try.e.cancel.Load(), nil
	}
	ready := make(chan struct{})
	try.joining = ready
	if c.trace != nil {
		try.traceWait(nil)
	}
	try.giveUp()
	c.mu.Unlock()
	select {
	case <-ready:
	case <-c.ended:
		return nil, engine.ErrFenced
	}
	if err := try.takeBack(); err != nil {
		return nil, err
	}
	if c.trace != nil {
		try.traceKind(trace.GoOn)
	}
	return try.join()
}

// returned counts a nested call that has ended. Component.mu is held.
func (try *Attempt) returned() {
	if try.out.Add(-1) == 0 && try.joining != nil {
		close(try.joining)
		try.joining = nil
	}
}

// giveUp passes the turn to the next request that may have it. Component.mu is held.
func (try *Attempt) giveUp() {
	c, e := try.c, try.e
	e.actor.box.yield(e)
	c.endExtra(e.actor)
	c.schedule(e.actor)
	c.checkDrained()
	c.rest()
}

// takeBack waits for the turn.
func (try *Attempt) takeBack() error {
	c, e := try.c, try.e
	c.mu.Lock()
	if !e.actor.box.retake(e) {
		e.phase, e.wake = returning, make(chan struct{}, 1)
		wake := e.wake
		c.mu.Unlock()
		select {
		case <-wake:
		case <-c.ended:
			return engine.ErrFenced
		}
		c.mu.Lock()
	}
	c.mu.running++
	c.mu.Unlock()
	return nil
}
