package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// This file has the two rules of a drain. An actor that executes nothing leaves a draining worker soon, if another worker can
// host it. And a drain with enough time repeats no action.

// Roll is a step of a rolling deployment: a successor joins, and then the worker whose turn it is drains and leaves.
const Roll Trouble = "roll"

// WithDrains adds up to four steps of a rolling deployment to the failures of a program, and returns the program.
func WithDrains(p *Program) *Program {
	r := rand.New(rand.NewPCG(p.Seed, 0xd4a1))
	for range 1 + r.IntN(4) {
		f := Failure{Step: 1 + r.IntN(10+12*len(p.Scripts)), Trouble: Roll, Back: r.IntN(3) * r.IntN(10)}
		if p.Leaders && r.IntN(3) == 0 {
			f.Trouble = RollLeader
		}
		p.Failures = append(p.Failures, f)
	}
	slices.SortStableFunc(p.Failures, func(x, y Failure) int { return cmp.Compare(x.Step, y.Step) })
	return p
}

// WithOneDrain returns a copy of a program whose only trouble is a Roll at a step.
func WithOneDrain(p *Program, step int) *Program {
	p = p.clone()
	p.Failures, p.Moments = []Failure{{Step: step, Trouble: Roll}}, nil
	return p
}

// roll drains a worker. Its successor joins so many steps after the drain has begun, or before it for 0.
func (w *world) roll(c *worker, steps int) error {
	if c.drains.Load() {
		return nil
	}
	if steps == 0 {
		if err := w.life.join(c.slot); err != nil {
			return err
		}
	} else {
		w.later(steps, "a successor of "+c.name+" joins", func() error { return w.life.join(c.slot) })
	}
	c.closesLate = steps%2 == 0
	w.drain([]*worker{c}, func() error { return nil })
	return nil
}

// presence is what the code of an attempt does on its worker. world.mu guards it.
type presence struct {
	lingers int  // counts its attempts that wait for the world outside
	isPlain bool // it is a method outside of any call, which has only run actions and changed its own state in memory
}

// attend notes an attempt until its code has returned.
func (w *world) attend(attempt *dispatch.Attempt, c *worker) (leave func()) {
	c.tried.Store(attempt.ID(), nil)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.present[attempt] = &presence{}
	return func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		delete(w.present, attempt)
	}
}

// noteAct is called before each act of a script.
func (r *run) noteAct(index int, a Act) {
	r.w.mu.Lock()
	defer r.w.mu.Unlock()
	if x := r.w.present[r.attempt]; x != nil {
		x.isPlain = (x.isPlain || index == 0) && !r.attempt.Request().Nested() && (a.Verb == Charge || a.Verb == Write || a.Verb == Append)
	}
}

// executes reports whether an actor has a reason to stay on a worker: an action attempt is under way, or a method is in a wait after which
// another attempt might repeat something.
func (w *world) executes(c *worker, a engine.Actor) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	for attempt, x := range w.present {
		if attempt.Self() == a && attempt.Session().Number() == c.Session().Number() && (x.lingers > 0 || attempt.Run() == nil && !x.isPlain) {
			return true
		}
	}
	return false
}

// hasSuccessor reports whether a worker with the same code and version can take a request. A run may have differed on a worker
// that has tried it, and then rather waits than be parked.
func (w *world) hasSuccessor(c *worker, r *engine.Request) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.ContainsFunc(c.life.comps, func(x *worker) bool {
		_, hasTried := x.tried.Load(r.ID)
		takesWork := x.Hosts(r.Actor.Type) != nil && !x.gone.Load() && !x.drains.Load()
		return takesWork && x.build == c.build && x.version == c.version && (!hasTried || !r.IsRun())
	})
}

const (
	// lookEvery is the time between two looks at a draining worker. It is odd, so that a look meets no timer of the program.
	lookEvery = 101*time.Millisecond + 7
	// mostStay is the time for which an actor that executes nothing may stay on a draining worker.
	mostStay = 500 * time.Millisecond
)

// drainWatched drains a worker, and checks meanwhile that no request waits there in vain. Time counts only while isCalm reports true.
func (w *world) drainWatched(c *worker, isCalm func() bool) error {
	ctx, cancel := context.WithTimeout(context.Background(), drainTime)
	defer cancel()
	w.aside(func() {
		for since := map[engine.ID]time.Time{}; ; {
			select {
			case <-ctx.Done():
				return
			case <-time.After(lookEvery):
			}
			if !isCalm() || c.gone.Load() {
				clear(since)
			} else if err := w.checkStays(ctx, c, since); err != nil {
				w.fail("a drain: %w", err)
			}
		}
	})
	err := c.Drain(ctx)
	if err == nil && c.closesLate {
		w.delay(4 * mostStay)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	c.isOverdue = err != nil
	return err
}

// checkStays updates the times since which requests wait on a draining worker in vain.
func (w *world) checkStays(ctx context.Context, c *worker, since map[engine.ID]time.Time) error {
	var here []engine.Info
	for in, err := range c.life.checker.Operator().Invocations(ctx, engine.Query{}) {
		if err != nil {
			return nil // the life or the drain has ended
		}
		if in.Worker == c.name && in.Ended.IsZero() && in.Status != engine.StatusParked {
			here = append(here, in)
		}
	}
	for _, in := range here {
		id, a := in.Request.ID, in.Request.Actor
		if w.executes(c, a) || !w.hasSuccessor(c, in.Request) || w.awaitsEnd(c, here, in) {
			delete(since, id)
			continue
		}
		if since[id] = cmp.Or(since[id], time.Now()); time.Since(since[id]) > mostStay {
			return fmt.Errorf("%v on %v is %s at %s for %v, where its actor executes nothing: %s", id, a, in.Status, c.name, time.Since(since[id]), in.Why)
		}
	}
	return nil
}

// awaitsEnd reports whether the actor of a request has an attempt that ends only after work which cannot move: a method whose code
// has returned waits for its calls or its lost action attempts, and a run for a callee that may be running on its own goroutine.
func (w *world) awaitsEnd(c *worker, here []engine.Info, of engine.Info) bool {
	return slices.ContainsFunc(here, func(in engine.Info) bool {
		if _, isBegun := c.Begun(in.Request); !isBegun || in.Request.Actor != of.Request.Actor {
			return false
		}
		hasCalleeHere := slices.ContainsFunc(here, func(x engine.Info) bool { return slices.Contains(in.Callees, x.Request.ID) })
		return hasCalleeHere || !w.hasCode(in.Request.ID) && (!in.Request.IsRun() || len(in.Callees) == 0)
	})
}

func (w *world) hasCode(id engine.ID) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	for attempt := range w.present {
		if attempt.ID() == id {
			return true
		}
	}
	return false
}

// endedAttempt is the last attempt of an action that has received the bank's value, or that the end of its attempt has cut off.
type endedAttempt struct {
	by   *run
	cut  bool
	redo int // Result.Redos at that time
}

// noteEndedAttempt is called with the answer to each attempt. mu is held.
func (w *world) noteEndedAttempt(r *run, key string, answer error) {
	isCut := r.attempt.Err() != nil
	if delete(w.endedAttempts, key); answer == nil || isCut {
		w.endedAttempts[key] = endedAttempt{by: r, cut: isCut && answer != nil, redo: w.res.Redos}
	}
}

// checkRepetition counts an action attempt that repeats an action which has begun on a drained worker. That is a violation unless the drain has run out
// of time, or something else has ended the attempt. mu is held.
func (w *world) checkRepetition(r *run, key string) {
	last, isRepeated := w.endedAttempts[key]
	if !isRepeated || !last.by.inst.c.drains.Load() || last.by.stamp.Key != r.stamp.Key || last.redo != w.res.Redos {
		return
	}
	if v := r.invocation; v.cut || v.overruled || v.parked || errors.Is(last.by.attempt.Err(), context.DeadlineExceeded) {
		return
	}
	if w.res.RepeatedByDrains++; !last.by.inst.c.isOverdue {
		w.failLocked("a drain: %s repeats the action %s of %s, whose drain had time left (cut off: %t)", r.text(), key, last.by.text(), last.cut)
	}
}

// noteMove counts an attempt that begins while the worker of the last attempt of its invocation still drains. mu is held.
func (w *world) noteMove(r *run) {
	v := r.invocation
	if c := v.host; c != nil && c != r.inst.c && c.drains.Load() && !c.gone.Load() {
		w.res.EarlyMoves++
	}
	v.host = r.inst.c
}
