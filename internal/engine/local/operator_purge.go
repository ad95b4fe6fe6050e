package local

import (
	"context"
	"iter"

	"github.com/pawl-go/pawl/internal/contract/audit"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/pace"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// Purge implements engine.Operator. The actor's invocations end in parts, each with a
// record of its own, and the last record drops the state: a crash in between leaves the
// state and the remaining invocations. Until then nothing begins on the actor.
func (o operator) Purge(ctx context.Context, id engine.Actor) error {
	if id.Type == audit.Type {
		return errPurgeOfTrail
	}
	o.e.hearAll(ctx)
	at, err := o.e.purge(ctx, o.as(ctx).call, id, nil)
	if err != nil {
		return err
	}
	return o.acted(ctx, at)
}

// purge does not wait for the commit. erasing is nil unless it is part of an erasure.
func (e *Engine) purge(ctx context.Context, call *record.SessionOp, id engine.Actor, erasing *erasingPurge) (at engine.Position, err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.mu.flow.Purging[id]++
	defer e.endPurge(id)
	e.awaitSuspension(ctx, id)
	if err := e.idle(id); err != nil {
		return 0, err
	}
	if erasing != nil {
		if err := e.erasedRun(id, erasing); err != nil {
			return 0, err
		}
	}
	if err := e.purgeRun(id); err != nil {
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
	for done := false; !done; e.shareMutex() {
		if at, done, err = e.purgeSome(call, id, erasing); err != nil {
			return 0, err
		}
	}
	return at, nil
}

// idle holds back the begins on an actor, and returns an error if an attempt runs there
// that was not ended by force. mu is held.
func (e *Engine) idle(id engine.Actor) error {
	a := e.mu.flow.Actors.Get(id)
	if a == nil {
		return nil
	}
	e.mu.flow.TellPause(a)
	for i := 0; i < a.Line.Len(); i++ {
		if p := a.Line.At(i); p.Status == flow.InFlow && p.Busy() {
			return flow.BusyError(p)
		}
		e.shareMutex()
	}
	return nil
}

func (e *Engine) endPurge(id engine.Actor) {
	f := e.mu.flow
	f.Purging[id]--
	if f.Purging[id] == 0 {
		delete(f.Purging, id)
	}
	if f.HasTicketWork() {
		f.Alarm()
	}
	if a := f.Actors.Get(id); a != nil {
		f.TellPause(a)
	}
}

// purgeSome records the end of some of the invocations that would bring an actor back, and,
// if that is all, of its state, with the ops of an erasure, which may be nil. mu is held.
func (e *Engine) purgeSome(call *record.SessionOp, id engine.Actor, erasing *erasingPurge) (at engine.Position, done bool, err error) {
	if err := e.usable(); err != nil {
		return 0, false, err
	}
	f := e.mu.flow
	if erasing != nil && erasing.run != nil && f.Requests[erasing.run.ID] != nil { // it has started while the mutex was released
		return 0, false, errRunsAgain(id)
	}
	w := record.NewEncoder()
	defer w.Free()
	part := &flow.PurgedPart{When: e.set.Now()}
	if err := part.Take(f, id); err != nil {
		return 0, false, err
	}
	e.sendable(part.Reports, part.When)
	part.Write(w)
	done = !part.More
	var applyErasure func()
	if done {
		w.Call = call
		w.Purged(id)
		applyErasure = erasing.write(e, w)
	}
	at, err = e.recordOp(w, func(at engine.Position) {
		part.Apply(f, at)
		if done {
			f.Purge(id, at)
			applyErasure()
		}
	})
	return at, done, err
}

// purgeBacklog ends the tells of an actor that are in the backlog, and loads its reminders. mu is held, and released meanwhile.
func (e *Engine) purgeBacklog(ctx context.Context, a engine.Actor) error {
	if b := &e.mu.flow.Ledger.Backlog; b.AtMost(a)+b.Delayed.Count+b.Reminders == 0 || a.Type == "" || a.ID == "" {
		return nil
	}
	purgeQueued := func(row []byte) error {
		p, err := flow.DecodeStored(row)
		if err != nil {
			return err
		}
		return e.purgeTell(p.Request.ID)
	}
	return e.unlocked(func() error {
		err := forEach(e.ledger.QueuedRows(ctx, a), purgeQueued)
		if err == nil {
			err = forEach(e.ledger.Delayed(ctx, a), e.purgeTell)
		}
		if err == nil {
			err = forEach(e.ledger.Reminders(ctx, a), func(r ledger.Reminder) error { return e.loadReminder(r.Key) })
		}
		return err
	})
}

// purgeTell ends a tell of the backlog, unless it has been loaded meanwhile: then the purge finds it in memory.
func (e *Engine) purgeTell(id engine.ID) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	p, err := e.find(id)
	if p == nil || e.mu.flow.Requests[id] != nil {
		return err
	}
	if p, err = e.fetch(id, engine.ID{}); p == nil || err != nil {
		return err
	}
	return e.purgeOne(p)
}

// forEach calls do for each value, until the sequence or do fails. It shares its processor, so mu must not be held.
func forEach[T any](values iter.Seq2[T, error], do func(T) error) error {
	var pacer pace.Pacer
	for x, err := range values {
		pacer.Step()
		if err == nil {
			err = do(x)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// purgeAsleep cancels the invocations whose next step waits for an answer on an actor. mu is
// held, and released meanwhile.
func (e *Engine) purgeAsleep(ctx context.Context, id engine.Actor) error {
	for q := (engine.AskQuery{Type: id.Type, ID: id.ID, Joins: true}); e.mu.flow.Ledger.Questions.All() > 0 && id.Check() == nil; {
		var page []engine.Ask
		var next string
		var err error
		e.mu.without(func() { page, next, err = operator{e: e}.Questions(ctx, q) })
		for i := 0; i < len(page) && err == nil; i++ {
			err = e.purgeAsker(&page[i])
			e.shareMutex()
		}
		q.From = next
		if next == "" || err != nil {
			return err
		}
	}
	return nil
}

func (e *Engine) purgeAsker(a *engine.Ask) error {
	p, err := e.fetch(a.Invocation, a.ID)
	if err != nil || p == nil || p.Status != flow.Asleep {
		return err
	}
	return e.purgeOne(p)
}

// purgeOne ends an invocation that is not in the flow, since its actor is purged. mu is held.
func (e *Engine) purgeOne(p *flow.Pending) error {
	w := record.NewEncoder()
	defer w.Free()
	part := &flow.PurgedPart{When: e.set.Now()}
	part.Add(e.mu.flow, p)
	e.sendable(part.Reports, part.When)
	part.Write(w)
	_, err := e.recordOp(w, func(at engine.Position) { part.Apply(e.mu.flow, at) })
	return err
}

// purgeFailed ends the stored failed tells of an actor. mu is held, and released while the store is read.
func (e *Engine) purgeFailed(ctx context.Context, a engine.Actor) error {
	for e.mu.flow.Ledger.Failed.Len() > 0 && ctx.Err() == nil {
		var id engine.ID
		var err error
		e.mu.without(func() { id, err = e.ledger.FirstFailed(a) })
		var p *flow.Pending
		if !id.IsZero() {
			p, err = e.fetchParked(id)
		}
		if p != nil && err == nil {
			err = e.purgeOne(p)
		}
		if err != nil || id.IsZero() {
			return err
		}
	}
	return context.Cause(ctx)
}
