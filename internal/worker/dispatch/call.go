package dispatch

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// Call makes a nested call and waits for its outcome: the rules call (or call
// once) and return. The actor's turn is given up meanwhile. The end of ctx ends
// the wait only: the invocation is then held at its end until the call has ended.
func (attempt *Attempt) Call(ctx context.Context, call Call) (*engine.Outcome, error) {
	call.Awaited = true
	p, err := attempt.send(ctx, call, ctx == context.Context(attempt) || ctx.Done() == nil || ctx.Done() == attempt.Done())
	if err != nil {
		return nil, err
	}
	return p.Outcome(ctx)
}

// Go makes a nested call beside the method.
func (attempt *Attempt) Go(ctx context.Context, call Call) (*Wait, error) {
	call.keepsResult = attempt.run == nil // the engine keeps the results of a run's calls
	return attempt.send(ctx, call, false)
}

// send records a nested or detached call.
func (attempt *Attempt) send(ctx context.Context, call Call, inline bool) (*Wait, error) {
	call.labels, call.shielded = attempt.labels(ctx), shielded(ctx)
	if err := attempt.writable("call"); err != nil {
		return nil, err
	}
	if err := attempt.c.admitCall(ctx, &call); err != nil {
		return nil, err
	}
	if err := attempt.BeforeEffect(call.Declared, call.shielded); err != nil {
		return nil, err
	}
	step, err := attempt.run.beginCall(&call)
	if err != nil {
		return nil, err
	}
	c := attempt.c
	p := &Wait{c: c, attempt: attempt, nested: !call.Detached, inline: inline, step: step, isMarked: call.isMarked(), keepsResult: call.keepsResult}
	if err := attempt.request(p, &call); err != nil {
		return nil, err
	}
	if p.isLocal {
		return p, nil
	}
	if call.shielded {
		p.req.Shielded, p.req.CleansUp = true, true
		attempt.noteCleanUp(p.asCleanUp())
	}
	attempt.run.declare(ctx, step, call.Declared)
	if attempt.run.passOverCall(ctx, p) {
		return p, nil
	}
	if err := attempt.checkCallGroup(p.id, &call); err != nil {
		return nil, err
	}
	attempt.run.noteUndo(p.id, step, call.Undo)
	attempt.run.compareUndo(p.id, step, call.Undo, call.Payload, call.To.ID)
	e := effectsOfCall(attempt.run.asReplayed(p), &call)
	defer e.free()
	if call.Undo != nil {
		if !p.req.Once {
			return nil, attempt.errorf(engine.ErrBadMethod, "a call with an idempotency key cannot have an undo: leave the key out")
		}
		undo, err := attempt.undo(ctx, p.id, *call.Undo, call.Payload)
		if err != nil {
			return nil, err
		}
		if !p.isAnswered && (step == nil || !step.HasRecordedEnd()) { // else compareUndo decides
			if err := attempt.checkGroup("undo", undo.Actor, undo.Method); err != nil {
				return nil, err
			}
			e.Progress = &engine.Progress{Undo: undo}
		}
	}
	if attempt.run.replaysCall(p) {
		return p, nil
	}
	if !p.req.Once && !p.req.Keyed && !p.isRepeatable {
		if err := attempt.repeat(); err != nil {
			return nil, err
		}
	}
	c.mu.Lock()
	if call.Declared != ReadStep && !p.isAnswered {
		attempt.saveReads()
	}
	c.addWait(p.id, p)
	if p.nested {
		attempt.out.Add(1)
	}
	c.mu.Unlock()
	if _, err := attempt.record(&e.Effects); err != nil {
		c.dropWait(p)
		if p.nested && !p.settled.Load() { // a known id may have been answered meanwhile
			c.mu.Lock()
			attempt.returned()
			c.mu.Unlock()
		}
		if earlier, ok := errors.AsType[*engine.Error](err); ok && step != nil && earlier.Code == engine.ErrBadState && earlier.Invocation != "" {
			return nil, attempt.parkAtCall(engine.WaitsForSettlement(earlier.Invocation))
		}
		if err = about(err, &p.req); step != nil && engine.CodeOf(err) == engine.ErrParked {
			return nil, attempt.parkAtCall(failureOf(err))
		}
		return nil, err
	}
	return p, nil
}

func (attempt *Attempt) request(p *Wait, call *Call) error {
	kind := engine.KindNested
	if call.Detached {
		kind = engine.KindCall
	}
	attempt.c.request(p, call, kind)
	attempt.passOnLostTime(&p.req)
	p.req.Fresh, p.req.CleansUp = attempt.req.Fresh, attempt.cleansUp()
	if call.Detached {
		p.req.Waiter = attempt.req.ID
		return nil
	}
	p.req.Caller, p.req.Tentative = &attempt.req.Frame, attempt.tentative()
	p.req.Depth = attempt.req.Depth + 1
	if err := attempt.tooDeep(p.req.Depth); err != nil {
		return err
	}
	return attempt.once(p, call)
}

func (attempt *Attempt) tooDeep(depth int32) error {
	if int(depth) <= attempt.c.cfg.Depth {
		return nil
	}
	return attempt.errorf(engine.ErrTooDeep, "calls are nested %d deep, and the limit is %d: look for endless recursion, or use a tail call", depth, attempt.c.cfg.Depth)
}

// Tell makes a request whose outcome nobody waits for. It leaves with the outcome
// of the attempt, or now if Call.AtOnce is set. The tell of a run leaves now, and once.
func (attempt *Attempt) Tell(ctx context.Context, call Call) (engine.ID, error) {
	call.labels = attempt.labels(ctx)
	if err := cmp.Or(attempt.writable("tell"), attempt.BeforeEffect(call.Declared, shielded(ctx))); err != nil {
		return engine.ID{}, err
	}
	if call.NewRun {
		return attempt.startNewRun(ctx, &call)
	}
	if err := attempt.c.admitCall(ctx, &call); err != nil {
		return engine.ID{}, err
	}
	p := &Wait{c: attempt.c}
	attempt.c.request(p, &call, engine.KindTell)
	attempt.passOnLostTime(&p.req)
	if p.req.Fresh = attempt.req.Fresh; p.req.IsRun() {
		attempt.askForStartReply(&p.req)
	}
	if attempt.run != nil {
		return attempt.run.tell(ctx, &call, &p.req, engine.Effects{Requests: []*engine.Request{&p.req}})
	}
	_ = attempt.once(p, &call) // only a nested call can be refused
	if call.AtOnce {
		if err := attempt.repeat(); err != nil {
			return engine.ID{}, err
		}
		e := effectsOfCall(&p.req, &call)
		defer e.free()
		_, err := attempt.record(&e.Effects)
		return p.id, about(err, &p.req)
	}
	attempt.mu.Lock()
	defer attempt.mu.Unlock()
	attempt.mu.held = append(attempt.mu.held, &p.req)
	return p.id, nil
}

// Held gives the tells that leave with the outcome, so far.
func (attempt *Attempt) Held() []*engine.Request {
	attempt.mu.Lock()
	defer attempt.mu.Unlock()
	return slices.Clone(attempt.mu.held)
}

// Remind sets or removes a reminder, recorded with the outcome or at Sync.
func (attempt *Attempt) Remind(ctx context.Context, ch engine.ReminderChange) error {
	ch.Labels, ch.Release = attempt.labels(ctx), attempt.c.releaseOf(&ch.Reminder)
	if err := cmp.Or(attempt.writable("set reminders"), attempt.c.checkReminder(&ch), attempt.BeforeEffect(Undeclared, ch.Remove || shielded(ctx))); err != nil {
		return err
	}
	if attempt.run != nil {
		return attempt.run.sendOnce(replay.Schedule, nameOf(ch.Actor, ch.Name), inputOf(&Call{Payload: ch.Payload}), Undeclared, engine.Effects{Reminders: []engine.ReminderChange{ch}})
	}
	attempt.mu.Lock()
	defer attempt.mu.Unlock()
	attempt.mu.rems = append(attempt.mu.rems, ch)
	return nil
}

// Reminders lists the recorded reminders of an actor, with this invocation's
// own changes.
func (attempt *Attempt) Reminders(ctx context.Context, a engine.Actor) ([]engine.Reminder, error) {
	if err := attempt.mayAsk(); err != nil {
		return nil, err
	}
	rs, err := attempt.c.session.Reminders(ctx, a)
	for i := 0; i < len(rs) && err == nil; i++ {
		rs[i].Payload, err = attempt.fetchOf(a, rs[i].Payload)
	}
	if err != nil {
		return nil, err
	}
	attempt.mu.Lock()
	defer attempt.mu.Unlock()
	for _, ch := range attempt.mu.rems {
		if ch.Actor != a {
			continue
		}
		i, found := slices.BinarySearchFunc(rs, ch.Name, func(r engine.Reminder, name string) int {
			switch {
			case r.Name < name:
				return -1
			case r.Name > name:
				return 1
			}
			return 0
		})
		switch {
		case ch.Remove && found:
			rs = slices.Delete(rs, i, i+1)
		case !ch.Remove && found:
			rs[i], _ = ch.Replacing(&rs[i])
		case !ch.Remove:
			rs = slices.Insert(rs, i, ch.Reminder)
		}
	}
	return rs, nil
}

// Sync records the writes and reminders so far, and returns when that, and all the
// method has seen, is committed.
func (attempt *Attempt) Sync(ctx context.Context) error {
	if err := attempt.writable("sync"); err != nil {
		return err
	}
	writes, err := attempt.inst.Writes(nil)
	if err != nil {
		return err
	}
	if attempt.isAboveWrites() {
		if f := attempt.refuseWrites(); f != nil {
			return &FailureError{f}
		}
		writes = nil
	}
	attempt.mu.Lock()
	rems := attempt.mu.rems
	some := len(writes)+len(rems) > 0
	attempt.mu.rems = nil
	attempt.mu.Unlock()
	if !some {
		if err := attempt.confirm(); err != nil {
			return err
		}
		return attempt.synced(ctx, attempt.c.session.Last())
	}
	if err := attempt.repeat(); err != nil {
		return err
	}
	at, err := attempt.record(&engine.Effects{Writes: writes, Reminders: rems})
	if err != nil {
		attempt.mu.Lock()
		attempt.mu.rems = append(rems, attempt.mu.rems...)
		attempt.mu.Unlock()
		return err
	}
	attempt.noteWrites(writes)
	attempt.recorded()
	attempt.activation.Store(nil)
	return attempt.synced(ctx, at)
}

// synced returns when the record at p, on which Sync rests, counts.
func (attempt *Attempt) synced(ctx context.Context, p engine.Position) error {
	if err := attempt.c.commit(ctx, p); err != nil {
		return err
	}
	if attempt.c.trace != nil {
		attempt.c.traceRelease("sync", attempt.req.ID, p, nil)
	}
	return nil
}

// Write records writes of the actor at once, and returns when they count: for a binding
// whose instances do not keep them.
func (attempt *Attempt) Write(ctx context.Context, writes []engine.Write) error {
	if err := attempt.writable("write"); err != nil {
		return err
	}
	if err := attempt.confirm(); err != nil {
		return err
	}
	attempt.repeats.Store(true)
	at, err := attempt.sendApart(&engine.Effects{Writes: writes})
	if err != nil {
		return err
	}
	attempt.noteWrites(writes)
	return attempt.c.commit(ctx, at)
}

// mayAsk returns nil when the attempt may read recorded state from the session.
func (attempt *Attempt) mayAsk() error {
	if err := attempt.Check(); err != nil {
		return err
	}
	return attempt.confirm()
}

// Load reads the recorded flat durable fields of the actor.
func (attempt *Attempt) Load(ctx context.Context) ([]engine.Field, error) {
	fields, err := attempt.loadWithForeign(ctx)
	if fields, _ = engine.CutForeign(fields); err == nil {
		fields, err = engine.Fetch(attempt.Fetch).Fields(fields)
	}
	return attempt.stored.Fields(fields), err
}

func (attempt *Attempt) loadWithForeign(ctx context.Context) ([]engine.Field, error) {
	if err := attempt.mayAsk(); err != nil {
		return nil, err
	}
	return attempt.c.session.Load(ctx, attempt.req.Actor)
}

// Lookup reads a recorded value of the actor.
func (attempt *Attempt) Lookup(ctx context.Context, k engine.Key) ([]byte, bool, error) {
	if err := attempt.Check(); err != nil || attempt.isNewKey(k) {
		return nil, false, err
	}
	if err := attempt.confirm(); err != nil {
		return nil, false, err
	}
	if v, exists, differs := attempt.stored.Lookup(k); differs {
		return v, exists, nil
	}
	since := attempt.c.since()
	v, ok, err := attempt.c.session.Lookup(ctx, attempt.req.Actor, k)
	if attempt.c.trace != nil && err == nil {
		field := k.Traced()
		if ok {
			field.Hash = engine.TraceValue(v)
		}
		attempt.traceFields(trace.Read, since, []trace.Field{field})
	}
	if !ok && err == nil {
		attempt.learnKeys(ctx, k)
	}
	if ok && err == nil {
		v, err = attempt.Fetch(v)
	}
	return v, ok && err == nil, err
}

// Scan reads recorded entries of a map durable field of the actor.
func (attempt *Attempt) Scan(ctx context.Context, field, from string, limit int) ([]engine.Field, error) {
	fields, err := attempt.ScanLazily(ctx, field, from, limit)
	if err != nil {
		return nil, err
	}
	return engine.Fetch(attempt.Fetch).Fields(fields)
}

// ScanLazily is Scan for a caller that passes each value to Fetch when it needs that value, since a page of large values may not fit into memory.
func (attempt *Attempt) ScanLazily(ctx context.Context, field, from string, limit int) ([]engine.Field, error) {
	if err := attempt.mayAsk(); err != nil {
		return nil, err
	}
	since := attempt.c.since()
	fields, err := attempt.c.session.Scan(ctx, attempt.req.Actor, field, from, limit)
	if attempt.c.trace != nil && err == nil {
		attempt.traceFields(trace.Read, since, engine.TraceFields(fields))
	}
	return fields, err
}

// isMarked reports whether the code has said that the call is no effect that stands.
func (call *Call) isMarked() bool {
	return call.Declared.choice() != Undeclared.choice() || call.shielded
}
