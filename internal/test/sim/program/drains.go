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

// This file has the two rules of a drain. An actor that executes nothing leaves a draining component soon, if another component can
// host it. And a drain with enough time repeats no action.

// Roll is a step of a rolling deployment: a successor joins, and then the component whose turn it is drains and leaves.
const Roll Trouble = "roll"

// WithDrains adds up to four steps of a rolling deployment to the failures of a program, and returns the program.
func WithDrains(p *Program) *Program {
	r := rand.New(rand.NewPCG(p.Seed, 0xd4a1))
	for range 1 + r.IntN(4) {
		f := Failure{Step: 1 + r.IntN(10+12*len(p.Scripts)), Trouble: Roll, Back: r.IntN(3) * r.IntN(10)}
		if p.Keepers && r.IntN(3) == 0 {
			f.Trouble = RollKeeper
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

// roll drains a component. Its successor joins so many steps after the drain has begun, or before it for 0.
func (w *world) roll(c *component, steps int) error {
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
	w.drain([]*component{c}, func() error { return nil })
	return nil
}

// presence is what the code of an attempt does on its component. world.mu guards it.
type presence struct {
	lingers int  // counts its tries that wait for the world outside
	isPlain bool // it is a method outside of any call, which has only run actions and changed its own state in memory
}

// attend notes an attempt until its code has returned.
func (w *world) attend(try *dispatch.Attempt, c *component) (leave func()) {
	c.tried.Store(try.ID(), nil)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.present[try] = &presence{}
	return func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		delete(w.present, try)
	}
}

// noteAct is called before each act of a script.
func (r *run) noteAct(index int, a Act) {
	r.w.mu.Lock()
	defer r.w.mu.Unlock()
	if x := r.w.present[r.try]; x != nil {
		x.isPlain = (x.isPlain || index == 0) && !r.try.Request().Nested() && (a.Verb == Charge || a.Verb == Write || a.Verb == Append)
	}
}

// executes reports whether an actor has a reason to stay on a component: a try is under way, or a method is in a wait after which
// another attempt might repeat something.
func (w *world) executes(c *component, a engine.Actor) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	for try, x := range w.present {
		if try.Self() == a && try.Session().Number() == c.Session().Number() && (x.lingers > 0 || try.Run() == nil && !x.isPlain) {
			return true
		}
	}
	return false
}

// hasSuccessor reports whether a component with the same code and version can take a request. A run may have differed on a component
// that has tried it, and then rather waits than be parked.
func (w *world) hasSuccessor(c *component, r *engine.Request) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.ContainsFunc(c.life.comps, func(x *component) bool {
		_, hasTried := x.tried.Load(r.ID)
		takesWork := x.Hosts(r.Actor.Type) != nil && !x.gone.Load() && !x.drains.Load()
		return takesWork && x.build == c.build && x.version == c.version && (!hasTried || !r.IsRun())
	})
}

const (
	// lookEvery is the time between two looks at a draining component. It is odd, so that a look meets no timer of the program.
	lookEvery = 101*time.Millisecond + 7
	// mostStay is the time for which an actor that executes nothing may stay on a draining component.
	mostStay = 500 * time.Millisecond
)

// drainWatched drains a component, and checks meanwhile that no request waits there in vain. Time counts only while isCalm reports true.
func (w *world) drainWatched(c *component, isCalm func() bool) error {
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

// checkStays updates the times since which requests wait on a draining component in vain.
func (w *world) checkStays(ctx context.Context, c *component, since map[engine.ID]time.Time) error {
	var here []engine.Info
	for in, err := range c.life.checker.Operator().Invocations(ctx, engine.Query{}) {
		if err != nil {
			return nil // the life or the drain has ended
		}
		if in.Component == c.name && in.Ended.IsZero() && in.Status != engine.StatusParked {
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
// has returned waits for its calls or its lost tries, and a run for a callee that may be running on its own goroutine.
func (w *world) awaitsEnd(c *component, here []engine.Info, of engine.Info) bool {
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
	for try := range w.present {
		if try.ID() == id {
			return true
		}
	}
	return false
}

// endedTry is the last try of an action that has received the bank's value, or that the end of its attempt has cut off.
type endedTry struct {
	by   *run
	cut  bool
	redo int // Result.Redos at that time
}

// noteEndedTry is called with the answer to each try. mu is held.
func (w *world) noteEndedTry(r *run, key string, answer error) {
	isCut := r.try.Err() != nil
	if delete(w.endedTries, key); answer == nil || isCut {
		w.endedTries[key] = endedTry{by: r, cut: isCut && answer != nil, redo: w.res.Redos}
	}
}

// checkRepetition counts a try that repeats an action which has begun on a drained component. That is a violation unless the drain has run out
// of time, or something else has ended the attempt. mu is held.
func (w *world) checkRepetition(r *run, key string) {
	last, isRepeated := w.endedTries[key]
	if !isRepeated || !last.by.inst.c.drains.Load() || last.by.stamp.Key != r.stamp.Key || last.redo != w.res.Redos {
		return
	}
	if v := r.invocation; v.cut || v.overruled || v.parked || errors.Is(last.by.try.Err(), context.DeadlineExceeded) {
		return
	}
	if w.res.RepeatedByDrains++; !last.by.inst.c.isOverdue {
		w.failLocked("a drain: %s repeats the action %s of %s, whose drain had time left (cut off: %t)", r.text(), key, last.by.text(), last.cut)
	}
}

// noteMove counts an attempt that begins while the component of the last attempt of its invocation still drains. mu is held.
func (w *world) noteMove(r *run) {
	v := r.invocation
	if c := v.host; c != nil && c != r.inst.c && c.drains.Load() && !c.gone.Load() {
		w.res.EarlyMoves++
	}
	v.host = r.inst.c
}
