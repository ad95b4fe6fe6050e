package dispatch

import (
	"context"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// await waits in a method: it gives the turn up, runs the callee on this
// goroutine if it may, and takes the turn back before it returns, also when
// ctx ended the wait.
func (attempt *Attempt) await(ctx context.Context, p *Wait) (*engine.Outcome, error) {
	c := attempt.c
	c.mu.Lock()
	if err := attempt.Check(); err != nil {
		p.leaveToOthers()
		c.mu.Unlock()
		return nil, err
	}
	if p.settled.Load() {
		p.leaveToOthers()
		attempt.advanceClock(p.resp.When)
		c.mu.Unlock()
		return attempt.took(p)
	}
	if attempt.waiting {
		p.leaveToOthers()
		c.mu.Unlock()
		return nil, attempt.errorf(engine.ErrNotInMethod, "a second wait while another goroutine of the invocation waits")
	}
	attempt.waiting, attempt.awaited = true, p
	if c.trace != nil {
		attempt.traceWait(p)
	}
	attempt.giveUp()
	claimed := p.claimed.Load()
	p.inline = false
	c.mu.Unlock()

	attempt.seat.leave()
	if claimed != nil {
		c.runInline(claimed)
	}
	err := p.block(ctx)
	switch back := attempt.takeBack(); {
	case back != nil && err == nil:
		err = p.unknown(back)
	case back == nil && err != nil && c.trace != nil:
		attempt.traceKind(trace.GoOn)
	}
	attempt.seat.retake()
	c.mu.Lock()
	if attempt.waiting, attempt.awaited = false, nil; err == nil {
		attempt.advanceClock(p.resp.When)
	}
	c.mu.Unlock()
	if err != nil {
		return nil, err
	}
	return attempt.took(p)
}

// leaveToOthers says that nobody will run the callee on his own goroutine: if it was
// handed over already, it gets one. Worker.mu is held.
func (p *Wait) leaveToOthers() {
	p.inline = false
	if e := p.claimed.Swap(nil); e != nil {
		p.c.runOn(e)
	}
}

// took returns a settled outcome.
func (attempt *Attempt) took(p *Wait) (*engine.Outcome, error) {
	if attempt.c.trace != nil && !p.isLocal {
		attempt.traceReturn(p)
	}
	return p.outcomeForCode(), nil
}

// join holds the method at its end until every nested call has ended: the
// predicate joined. Only a run that a drain moves does not wait. It fails when the worker has ended. It returns the
// outcome that an operator, or the engine, has given the invocation meanwhile.
func (attempt *Attempt) join() (cancel *engine.Outcome, err error) {
	select {
	case <-attempt.c.ended:
		if attempt.c.leaving.Load() { // as after a drain, in which it may have been halted
			return nil, engine.ErrFenced
		}
	default:
	}
	if attempt.out.Load() == 0 || mutant.Is(mutant.EndWithoutJoin) {
		return attempt.e.overruling.Load(), nil
	}
	c := attempt.c
	c.mu.Lock()
	if g := attempt.progress.Load(); attempt.out.Load() == 0 || attempt.run != nil && g.movesInDrain {
		c.mu.Unlock()
		return attempt.e.overruling.Load(), nil
	}
	ready := make(chan struct{})
	attempt.joining = ready
	if c.trace != nil {
		attempt.traceWait(nil)
	}
	attempt.giveUp()
	c.mu.Unlock()
	select {
	case <-ready:
	case <-c.ended:
		return nil, engine.ErrFenced
	}
	if err := attempt.takeBack(); err != nil {
		return nil, err
	}
	if c.trace != nil {
		attempt.traceKind(trace.GoOn)
	}
	return attempt.join()
}

// returned counts a nested call that has ended. Worker.mu is held.
func (attempt *Attempt) returned() {
	attempt.run.advance()
	if attempt.out.Add(-1) == 0 {
		attempt.endJoin()
		attempt.lastCallReturned()
	}
}

// endJoin wakes join, if the attempt waits there. Worker.mu is held.
func (attempt *Attempt) endJoin() {
	if attempt.joining != nil {
		close(attempt.joining)
		attempt.joining = nil
	}
}

// giveUp passes the turn to the next request that may have it. Worker.mu is held.
func (attempt *Attempt) giveUp() {
	c, e := attempt.c, attempt.e
	e.actor.box.yield(e)
	c.endExtra(e.actor)
	c.schedule(e.actor)
	c.wakeDrain()
	c.freeSlot()
}

// takeBack waits for the turn.
func (attempt *Attempt) takeBack() error {
	c, e := attempt.c, attempt.e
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
