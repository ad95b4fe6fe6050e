package dispatch

import (
	"context"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/fate"
)

// A drain begins no action, since the end of its time would cut that off and have it run again. An
// attempt halts before its next action. It moves at once if it can (drainmove.go), and otherwise ends
// with the worker. The step then continues elsewhere with its recorded results.
//
// Another attempt would repeat a call without a name, a tell sent at once, and recorded writes. An
// attempt with one of these, or nested in one, begins actions during the first half of the time.

// DrainTime is the default time of a drain. Platforms kill a process as early as 10 s after SIGTERM, and its open
// requests and its leave need a part of that time. Each SDK has the same default.
const DrainTime = 7 * time.Second

// Drain lets the running attempts and their nested calls end, and begins no others. It returns when
// the only attempts left are halted, or wait for a blocked call (blocked.go) or for a method that this
// worker lacks, or with the cause of ctx.
func (c *Worker) Drain(ctx context.Context) error {
	c = c.life.close()
	drained, stirred, isFirst := c.beginDrain()
	if isFirst {
		c.announceDrain()
	}
	if end, ok := ctx.Deadline(); ok {
		defer time.AfterFunc(time.Until(end)/2, c.haltAll).Stop()
	}
	ctx, stop := context.WithCancel(ctx)
	var watching sync.WaitGroup
	defer watching.Wait()
	defer stop()
	watching.Go(func() { c.watchBlocked(ctx) })
	for {
		// The check scans all actors, and each attempt that ends requests a check. The pause limits the checks to half of the mutex's time.
		began := time.Now()
		if c.lookIfDrained() {
			return nil
		}
		time.Sleep(time.Since(began))
		select {
		case <-stirred:
		case <-drained:
			return nil
		case <-c.ended:
			return nil
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

func (c *Worker) beginDrain() (drained, stirred <-chan struct{}, isFirst bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if isFirst = !c.mu.draining; isFirst {
		c.mu.draining, c.mu.drained, c.mu.stirred = true, make(chan struct{}), make(chan struct{}, 1)
		c.beginMoves()
	}
	return c.mu.drained, c.mu.stirred, isFirst
}

// announceDrain tells the engine to give its work, and perhaps its own role, to other processes.
func (c *Worker) announceDrain() {
	select {
	case <-c.joined:
	default:
		return
	}
	c.session.Drain()
	if eng, ok := c.eng.(engine.Departing); ok && c.cfg.EndsProcess {
		eng.Depart()
	}
}

func (c *Worker) haltAll() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.mu.closing = true
	c.wakeDrain()
}

// lookIfDrained reports whether the drain is over, and tells the other callers of Drain so.
func (c *Worker) lookIfDrained() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	stuck := append(c.stuck(), c.mu.blocked...)
	for a := range c.mu.actors.All {
		if a.box != nil && (!a.box.quiet() && !a.box.awaits(stuck, c.halted) || a.box.posts.away()) {
			return false
		}
	}
	if !c.isDrained() {
		close(c.mu.drained)
	}
	return true
}

// isDrained reports whether a drain is over. No attempt begins then, since the close would cut it off. mu is held.
func (c *Worker) isDrained() bool {
	select {
	case <-c.mu.drained:
		return true
	default:
		return false
	}
}

// wakeDrain lets a drain look whether it is over, and whether an attempt can move. mu is held, as for the functions that follow.
func (c *Worker) wakeDrain() {
	if !c.mu.draining {
		return
	}
	for _, wake := range [...]chan struct{}{c.mu.stirred, c.mu.mayMove} {
		select {
		case wake <- struct{}{}:
		default:
		}
	}
}

// stuck lists the requests that cannot end here: those that are astray or halted, and the nested calls
// behind a halted one.
func (c *Worker) stuck() (list []*engine.Frame) {
	for a := range c.mu.actors.All {
		if a.box == nil {
			continue
		}
		for e := range a.box.line.Held {
			if e.astray() {
				list = append(list, e.Link())
			}
		}
		if a.box.turn == nil || !c.halted(a.box.turn) {
			continue
		}
		for e := range a.box.line.All {
			if e.d.Request.Nested() {
				list = append(list, e.Link())
			}
		}
	}
	return list
}

// halted reports whether the attempt of e runs no action, and waits for one that will not begin. A run that waits, also for a call,
// continues elsewhere too, and so does an attempt whose code waits for room, or whose end waits for a lost action attempt.
func (c *Worker) halted(e *entry) bool {
	attempt := e.inv.Load()
	if attempt == nil {
		return false
	}
	g := attempt.progress.Load()
	if g == nil || g.acting > 0 {
		return false
	}
	waits := len(g.waiters) > 0 || g.held != nil || g.awaitsLost || attempt.run != nil && attempt.run.waitsForOthers()
	return g.movesInDrain || waits && c.halts(attempt)
}

// waitsForOthers reports whether the run waits for a time, an answer, another run or a call.
func (r *Run) waitsForOthers() bool {
	attempt := r.attempt
	awaitsCall := attempt.out.Load() > 0 && (attempt.awaited != nil && !attempt.awaited.settled.Load() || attempt.joining != nil)
	return len(r.blocked)+r.watching > 0 || awaitsCall
}

// halts reports whether a drain keeps an attempt from beginning actions.
func (c *Worker) halts(attempt *Attempt) bool {
	if !c.mu.draining || c.mu.closing {
		return c.mu.closing
	}
	movesAtOnce := attempt.isWantedElsewhere() && attempt.mayLeaveHalted() && (attempt.run != nil || attempt.isRepeatable())
	if movesAtOnce || attempt.progress.Load().movesInDrain { // its callers continue waiting, and so repeat nothing
		return true
	}
	if attempt.repeats.Load() || attempt.req.Nested() && !attempt.req.Once {
		return false
	}
	for f := attempt.req.Caller; f != nil; f = f.Caller {
		if a := c.mu.actors.Get(f.Actor); a != nil && a.box != nil {
			for h := range a.box.line.Held {
				if above := h.inv.Load(); above != nil && h.d.Request.ID == f.ID && above.repeats.Load() {
					return false
				}
			}
		}
	}
	return true
}

// enter returns when an attempt of the action may begin. In a drain it waits for the end of the attempt.
func (a *Action) enter(ctx context.Context) error {
	if err := a.abandon(); err != nil {
		return err
	}
	c, g := a.attempt.c, a.attempt.progress.Load()
	c.mu.Lock()
	halts := c.halts(a.attempt)
	if !halts {
		a.setActing(true)
		a.defaultTimeout.Store(int64(fate.DefaultLimit(a.policy(), a.failed)))
		g.open[a.id] = a.announcement()
	}
	c.mu.Unlock()
	if a.began = time.Now(); !halts {
		return nil
	}
	a.free()
	return a.await(ctx, nil, false)
}

// leave notes that the code of the action does not run any more.
func (a *Action) leave() {
	a.attempt.c.mu.Lock()
	defer a.attempt.c.mu.Unlock()
	a.setActing(false)
}

// setActing is called with Worker.mu held.
func (a *Action) setActing(on bool) {
	if a.acting == on {
		return
	}
	a.attemptChanged(on)
	a.watchAttempt(on)
	g := a.attempt.progress.Load()
	if a.acting = on; on {
		g.acting++
	} else if g.acting--; g.acting == 0 {
		a.attempt.c.wakeDrain()
	}
}
