package local

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// purgedAtOnce is how much a purge ends with one record.
const purgedAtOnce = leastPerHold

// Purge implements engine.Operator. The actor's invocations end in parts, each with a
// record of its own, and the last record drops the state: a crash in between leaves the
// state and the remaining invocations. Until then nothing begins on the actor.
func (o operator) Purge(ctx context.Context, id engine.Actor) error {
	o.e.hearAll(ctx)
	at, err := o.e.purge(ctx, o.as(ctx).call, id)
	if err != nil {
		return err
	}
	return o.acted(ctx, at)
}

func (e *Engine) purge(ctx context.Context, call *record.SessionOp, id engine.Actor) (at engine.Position, err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.mu.f.purging[id]++
	defer e.endPurge(id)
	if err := e.idle(id); err != nil {
		return 0, err
	}
	if err := e.purgeAsleep(ctx, id); err != nil {
		return 0, err
	}
	if err := e.purgeFailed(ctx, id); err != nil {
		return 0, err
	}
	if err := e.purgeBacklog(ctx, id); err != nil {
		return 0, err
	}
	for done := false; !done; e.rest() {
		if at, done, err = e.purgeSome(call, id); err != nil {
			return 0, err
		}
	}
	return at, nil
}

// idle holds back the begins on an actor, and returns an error if an attempt runs there
// that was not ended by force. mu is held.
func (e *Engine) idle(id engine.Actor) error {
	a := e.mu.f.actors.Get(id)
	if a == nil {
		return nil
	}
	e.mu.f.tellPause(a)
	for i := 0; i < a.line.Len(); i++ {
		if p := a.line.At(i); p.status == inFlow && p.busy() {
			return errBusy(p)
		}
		e.rest()
	}
	return nil
}

func (e *Engine) endPurge(id engine.Actor) {
	f := e.mu.f
	if f.purging[id]--; f.purging[id] == 0 {
		delete(f.purging, id)
	}
	if a := f.actors.Get(id); a != nil {
		f.tellPause(a)
	}
}

func errBusy(p *pending) error {
	return fmt.Errorf("purge %s: its invocation %s is running; cancel it first, with force if its code does not return", p.req.Actor, p.req.ID)
}

// purgeSome records the end of some of the invocations that would bring an actor back, and,
// if that is all, of its state. mu is held.
func (e *Engine) purgeSome(call *record.SessionOp, id engine.Actor) (at engine.Position, done bool, err error) {
	if err := e.usable(); err != nil {
		return 0, false, err
	}
	w := record.NewEncoder()
	defer w.Free()
	f := e.mu.f
	part := &purgedPart{when: e.set.Now()}
	if err := part.take(f, id); err != nil {
		return 0, false, err
	}
	part.write(w)
	if done = !part.more; done {
		w.Call = call
		w.Purged(id)
	}
	at, err = e.recordOp(w, func(at engine.Position) {
		part.apply(f, at)
		if done {
			f.purge(id, at)
		}
	})
	return at, done, err
}

// purgedPart lists the invocations that one record of a purge ends.
type purgedPart struct {
	when      time.Time
	requests  []*pending
	ends      []*record.Ending
	reminders []engine.ReminderChange
	more      bool // is left
	owing     bool // the last of ends may have undos and questions enough for one hold
}

func (x *purgedPart) take(f *flow, id engine.Actor) error {
	for p := range f.about(id) {
		if p.busy() {
			return errBusy(p)
		}
		if x.more = len(x.ends) == purgedAtOnce || x.owing; x.more {
			return nil
		}
		x.add(p)
	}
	for name := range f.reminders.of[id] {
		if x.more = len(x.ends)+len(x.reminders) == purgedAtOnce; x.more {
			return nil
		}
		x.reminders = append(x.reminders, engine.ReminderChange{Reminder: engine.Reminder{Actor: id, Name: name}, Remove: true})
	}
	x.reminders = nil // they go with the state
	return nil
}

// add ends p. Its undos for the purged actor are dropped: they would bring the actor back.
func (x *purgedPart) add(p *pending) {
	end := canceled(p, "its actor was purged by an operator", x.when)
	end.Finger = p.finger
	balance(end, p, false)
	end.Undos = slices.DeleteFunc(end.Undos, func(u *engine.Request) bool { return u.Actor == p.req.Actor })
	x.requests, x.ends, x.owing = append(x.requests, p), append(x.ends, end), p.owed != nil
}

func (x *purgedPart) write(w *record.Encoder) {
	for i, end := range x.ends {
		w.Outcome(record.OpOutcome, end)
		w.Patch(x.requests[i].asked, end.Flags)
	}
	for i := range x.reminders {
		w.Reminder(&x.reminders[i])
	}
}

func (x *purgedPart) apply(f *flow, at engine.Position) {
	for i, p := range x.requests {
		on, req := p.component, p.req
		f.conclude(p, x.ends[i], at)
		if on != nil && !on.gone {
			on.handler.Cancel(req, x.ends[i].Outcome, true) // its Finish will be refused
		}
	}
	for i := range x.reminders {
		f.remind(&x.reminders[i], at)
	}
	f.seen += len(x.requests) + len(x.reminders)
}
