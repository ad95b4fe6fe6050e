package dispatch

import (
	"cmp"
	"context"
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/trace"
)

// Call makes a nested call and waits for its outcome: the rules call (or call
// once) and return. The actor's turn is given up meanwhile. The end of ctx ends
// the wait only: the invocation is then held at its end until the call has ended.
func (try *Attempt) Call(ctx context.Context, call Call) (*engine.Outcome, error) {
	call.Awaited = true
	p, err := try.send(ctx, call, ctx == context.Context(try) || ctx.Done() == nil || ctx.Done() == try.Done())
	if err != nil {
		return nil, err
	}
	return try.await(ctx, p)
}

// Go makes a nested call beside the method.
func (try *Attempt) Go(ctx context.Context, call Call) (*Wait, error) {
	return try.send(ctx, call, false)
}

// send records a nested or detached call.
func (try *Attempt) send(ctx context.Context, call Call, inline bool) (*Wait, error) {
	call.labels = try.labels(ctx)
	if err := try.writable("call"); err != nil {
		return nil, err
	}
	c := try.c
	if err := c.admitCall(ctx, &call); err != nil {
		return nil, err
	}
	p := &Wait{c: c, try: try, nested: !call.Detached, inline: inline}
	if err := try.request(p, &call); err != nil {
		return nil, err
	}
	if call.Undo != nil {
		if !p.req.Once {
			return nil, try.errorf(engine.ErrBadMethod, "only a nested call that is made once can have an undo: give the call a name")
		}
		undo, err := try.undo(ctx, p.id, *call.Undo)
		if err != nil {
			return nil, err
		}
		p.eff.Progress = &engine.Progress{Undo: undo}
	}
	if !p.req.Once && !p.req.Keyed {
		if err := try.repeat(); err != nil {
			return nil, err
		}
	}
	c.mu.Lock()
	c.addWait(p.id, p)
	if p.nested {
		try.out.Add(1)
	}
	c.mu.Unlock()
	if _, err := try.record(&p.eff); err != nil {
		c.dropWait(p)
		if p.nested && !p.settled.Load() { // a known id may have been answered meanwhile
			c.mu.Lock()
			try.returned()
			c.mu.Unlock()
		}
		return nil, about(err, &p.req)
	}
	return p, nil
}

func (try *Attempt) request(p *Wait, call *Call) error {
	kind := engine.KindNested
	if call.Detached {
		kind = engine.KindCall
	}
	try.c.request(p, call, kind)
	p.req.Fresh, p.req.CleansUp = try.req.Fresh, try.cleansUp()
	if call.Detached {
		p.req.Waiter = try.req.ID
		return nil
	}
	p.req.Caller, p.req.Tentative = &try.req.Frame, try.tentative()
	p.req.Depth = try.req.Depth + 1
	if err := try.tooDeep(p.req.Depth); err != nil {
		return err
	}
	try.once(p, call)
	return nil
}

func (try *Attempt) tooDeep(depth int32) error {
	if int(depth) <= try.c.cfg.Depth {
		return nil
	}
	return try.errorf(engine.ErrTooDeep, "a call of depth %d, the limit is %d", depth, try.c.cfg.Depth)
}

// Tell makes a request whose outcome nobody waits for. It leaves with the outcome
// of the attempt, or now if Call.AtOnce is set.
func (try *Attempt) Tell(ctx context.Context, call Call) (engine.ID, error) {
	call.labels = try.labels(ctx)
	if err := try.writable("tell"); err != nil {
		return engine.ID{}, err
	}
	if err := try.c.admitCall(ctx, &call); err != nil {
		return engine.ID{}, err
	}
	p := &Wait{c: try.c}
	try.c.request(p, &call, engine.KindTell)
	p.req.Fresh = try.req.Fresh
	try.once(p, &call)
	if call.AtOnce || call.Immediately {
		if err := try.repeat(); err != nil {
			return engine.ID{}, err
		}
		if call.Immediately {
			return p.id, try.sendWithHeld(&p.req)
		}
		_, err := try.record(&p.eff)
		return p.id, about(err, &p.req)
	}
	try.mu.Lock()
	defer try.mu.Unlock()
	try.mu.held = append(try.mu.held, &p.req)
	if call.WithOutcome {
		if try.mu.last == nil {
			try.mu.last = map[*engine.Request]bool{}
		}
		try.mu.last[&p.req] = true
	}
	return p.id, nil
}

// Held gives the tells that leave with the outcome, so far.
func (try *Attempt) Held() []*engine.Request {
	try.mu.Lock()
	defer try.mu.Unlock()
	return slices.Clone(try.mu.held)
}

// Remind sets or removes a reminder, recorded with the outcome or at Sync.
func (try *Attempt) Remind(ctx context.Context, ch engine.ReminderChange) error {
	ch.Labels = try.labels(ctx)
	if err := cmp.Or(try.writable("set reminders"), try.c.checkReminder(&ch)); err != nil {
		return err
	}
	try.mu.Lock()
	defer try.mu.Unlock()
	try.mu.rems = append(try.mu.rems, ch)
	return nil
}

// Reminders lists the recorded reminders of an actor, with this invocation's
// own changes.
func (try *Attempt) Reminders(ctx context.Context, a engine.Actor) ([]engine.Reminder, error) {
	if err := try.mayAsk(); err != nil {
		return nil, err
	}
	rs, err := try.c.session.Reminders(ctx, a)
	if err != nil {
		return nil, err
	}
	try.mu.Lock()
	defer try.mu.Unlock()
	for _, ch := range try.mu.rems {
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
func (try *Attempt) Sync(ctx context.Context) error { return try.sync(ctx, false) }

func (try *Attempt) sync(ctx context.Context, withTells bool) error {
	if err := try.writable("sync"); err != nil {
		return err
	}
	writes, err := try.inst.Writes(nil)
	if err != nil {
		return err
	}
	var tells []*engine.Request
	if withTells {
		tells = try.takeHeld()
	}
	try.mu.Lock()
	rems := try.mu.rems
	some := len(writes)+len(rems)+len(tells) > 0
	try.mu.rems = nil
	try.mu.Unlock()
	if !some {
		if err := try.confirm(); err != nil {
			return err
		}
		return try.synced(ctx, try.c.session.Last())
	}
	if err := try.repeat(); err != nil {
		return err
	}
	at, err := try.record(&engine.Effects{Writes: writes, Reminders: rems, Requests: tells})
	if err != nil {
		try.holdAgain(tells)
		try.mu.Lock()
		try.mu.rems = append(rems, try.mu.rems...)
		try.mu.Unlock()
		return err
	}
	try.inst.Recorded()
	return try.synced(ctx, at)
}

// synced returns when the record at p, on which Sync rests, counts.
func (try *Attempt) synced(ctx context.Context, p engine.Position) error {
	if err := try.c.commit(ctx, p); err != nil {
		return err
	}
	if try.c.trace != nil {
		try.c.traceRelease("sync", try.req.ID, p, nil)
	}
	return nil
}

// Write records writes of the actor at once, and returns when they count: for a binding
// whose instances do not keep them.
func (try *Attempt) Write(ctx context.Context, writes []engine.Write) error {
	if err := try.writable("write"); err != nil {
		return err
	}
	if err := try.confirm(); err != nil {
		return err
	}
	at, err := try.c.session.Send(try.attempt(), &engine.Effects{Writes: writes})
	if err != nil {
		return err
	}
	return try.c.commit(ctx, at)
}

// mayAsk returns nil when the attempt may read recorded state from the session.
func (try *Attempt) mayAsk() error {
	if err := try.Check(); err != nil {
		return err
	}
	return try.confirm()
}

// Load reads the recorded flat cells of the actor.
func (try *Attempt) Load(ctx context.Context) ([]engine.Cell, error) {
	if err := try.mayAsk(); err != nil {
		return nil, err
	}
	return try.c.session.Load(ctx, try.req.Actor)
}

// Lookup reads a recorded value of the actor.
func (try *Attempt) Lookup(ctx context.Context, k engine.Key) ([]byte, bool, error) {
	if err := try.mayAsk(); err != nil {
		return nil, false, err
	}
	since := try.c.since()
	v, ok, err := try.c.session.Lookup(ctx, try.req.Actor, k)
	if try.c.trace != nil && err == nil {
		cell := k.Traced()
		if ok {
			cell.Hash = trace.Hash(v)
		}
		try.traceCells(trace.Read, since, []trace.Cell{cell})
	}
	return v, ok, err
}

// Scan reads recorded entries of a map cell of the actor.
func (try *Attempt) Scan(ctx context.Context, cell, from string, limit int) ([]engine.Cell, error) {
	if err := try.mayAsk(); err != nil {
		return nil, err
	}
	since := try.c.since()
	cells, err := try.c.session.Scan(ctx, try.req.Actor, cell, from, limit)
	if try.c.trace != nil && err == nil {
		try.traceCells(trace.Read, since, engine.TraceCells(cells))
	}
	return cells, err
}
