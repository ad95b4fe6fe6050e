package dispatch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
)

// Call makes a request from outside of methods and waits for its outcome. An
// error is one of ours; the error of a method is in the outcome.
func (c *Worker) Call(ctx context.Context, call Call) (*engine.Outcome, error) {
	call.Awaited = true
	p, _, err := c.send(ctx, call, engine.KindCall, ctx.Done() == nil)
	if err != nil {
		return nil, err
	}
	o, err := p.await(ctx)
	if err != nil {
		p.giveUp()
	}
	return o, err
}

// Go makes a request from outside of methods, and returns when it cannot be
// lost any more.
func (c *Worker) Go(ctx context.Context, call Call) (*Wait, error) {
	call.keepsResult = !large.WantsReferences(ctx)
	p, at, err := c.send(ctx, call, engine.KindCall, false)
	if err != nil {
		return nil, err
	}
	if call.keepsResult && !p.keepsResult { // it has attached, after the end of an incarnation
		p.keepResultFromNowOn()
	}
	if call.Awaited {
		p.linger(at)
	}
	if err := p.acknowledged(ctx, at); err != nil {
		return nil, err
	}
	return p, nil
}

// Tell makes a request whose outcome nobody waits for, from outside of
// methods, and returns when it cannot be lost any more.
func (c *Worker) Tell(ctx context.Context, call Call) (engine.ID, error) {
	p, at, err := c.send(ctx, call, engine.KindTell, false)
	if err != nil {
		return engine.ID{}, err
	}
	return p.told(ctx, at)
}

// told is acknowledged for a tell, whose Wait must not be used afterwards.
func (p *Wait) told(ctx context.Context, at engine.Position) (engine.ID, error) {
	id, err := p.id, p.acknowledged(ctx, at)
	if err == nil && p.spare {
		*p = Wait{}
		tellWaits.Put(p)
	}
	return id, err
}

// tellWaits holds spare Waits for tells from outside. Their requests have allocations of their own,
// since a request may stay in the flow for long, and needs half the memory without its Wait.
var tellWaits = sync.Pool{New: func() any { return new(Wait) }}

// SendCall is Go without the wait for the commit, which the outcome includes. A sender can so
// record many requests in order, and share one commit among them. The caller must call Outcome
// next, on whose goroutine the method may run, however ctx ends.
func (c *Worker) SendCall(ctx context.Context, call Call) (*Wait, error) {
	p, _, err := c.send(ctx, call, engine.KindCall, true)
	return p, err
}

// acknowledged returns when p's request, recorded at a position, counts.
func (p *Wait) acknowledged(ctx context.Context, at engine.Position) error {
	if err := p.c.commit(ctx, at); err != nil {
		return p.unknown(err)
	}
	if p.c.trace != nil {
		p.c.traceRelease("ack", p.id, at, nil)
	}
	return nil
}

// Attach waits for an invocation by its id.
func (c *Worker) Attach(id engine.ID) *Wait {
	now, cancel := context.WithCancel(context.Background())
	cancel() // it does not wait for a server
	return c.newest.Load().attach(now, id)
}

// Await waits for the outcome of an invocation, and leaves nothing behind if ctx ends first.
func (c *Worker) Await(ctx context.Context, id engine.ID) (*engine.Outcome, error) {
	return c.AwaitRun(ctx, id, Handle{})
}

// leave ends the wait of an Attach, and spares the other waits for its invocation.
func (p *Wait) leave() {
	if p.err != nil {
		return
	}
	p.c.mu.Lock()
	p.c.removeWait(p)
	others := p.c.mu.waits[p.id] != nil
	p.c.mu.Unlock()
	if !others {
		p.c.session.Detach(p.id)
	}
}

func (c *Worker) attach(ctx context.Context, id engine.ID) *Wait {
	p := c.tryAttach(ctx, id)
	if errors.Is(p.err, engine.ErrFenced) { // the wait sees whether another incarnation follows
		p.err = nil
	}
	return p
}

// tryAttach is attach in this incarnation: the Wait has ErrFenced if the session has ended.
func (c *Worker) tryAttach(ctx context.Context, id engine.ID) *Wait {
	p := &Wait{c: c, id: id}
	err := c.open()
	if err == nil {
		c.mu.Lock()
		c.addWait(id, p)
		c.mu.Unlock()
		if err = c.attachOutside(ctx, p); err != nil {
			c.dropWait(p)
		}
	}
	p.err = err
	return p
}

// send records a request from outside. If the incarnation ends meanwhile, the
// next one finds out whether it is recorded, and sends it again if it is not.
func (c *Worker) send(ctx context.Context, call Call, kind engine.Kind, inline bool) (*Wait, engine.Position, error) {
	n, err := c.present(ctx)
	if err != nil {
		return nil, 0, err
	}
	p, at, err := n.trySend(ctx, call, kind, inline)
	for errors.Is(err, engine.ErrFenced) {
		next, gone := n.after(ctx)
		switch {
		case gone == nil:
		case p == nil || errors.Is(gone, engine.ErrFenced):
			return nil, 0, err
		default:
			return nil, 0, p.unknown(context.Cause(ctx))
		}
		n = next
		if p != nil && p.req.IsRun() { // its id may belong to another run
			call.startToken = p.req.StartToken
			return n.repeatStart(ctx, p, call, inline)
		}
		if p != nil {
			q := n.tryAttach(ctx, p.id)
			switch q.req = p.req; {
			case q.unattached:
				q.giveUp()
				return nil, 0, p.unknown(context.Cause(ctx))
			case errors.Is(q.err, engine.ErrFenced): // this session has ended too, without an answer
				continue
			case !errors.Is(q.err, engine.ErrNotFound):
				if kind == engine.KindTell {
					q.giveUp()
				}
				return q, n.session.Last(), q.err
			}
		}
		p, at, err = n.trySend(ctx, call, kind, inline)
	}
	return p, at, err
}

// trySend records a request from outside in this incarnation. No Wait with an
// error: it did not leave.
func (c *Worker) trySend(ctx context.Context, call Call, kind engine.Kind, inline bool) (*Wait, engine.Position, error) {
	if err := c.open(); err != nil {
		return nil, 0, err
	}
	call.labels = LabelsOf(ctx)
	c.nameStart(&call)
	if err := c.admitCall(ctx, &call); err != nil {
		return nil, 0, err
	}
	var p *Wait
	if kind == engine.KindTell {
		p = tellWaits.Get().(*Wait)
	} else {
		p = new(Wait)
	}
	p.c, p.inline, p.keepsResult = c, inline, call.keepsResult
	c.request(p, &call, kind)
	r := &p.req
	if r.Fresh = true; kind == engine.KindTell {
		r, p.spare = new(p.req), true
	} else {
		c.mu.Lock()
		c.addWait(p.id, p)
		c.mu.Unlock()
	}
	e := effectsOfCall(r, &call)
	at, err := c.sendOutside(ctx, &e.Effects)
	if p.started = e.Started; kind == engine.KindTell { // a tell gets no other response
		p.resp.StartToken = e.FoundToken
	}
	e.free()
	if err != nil && kind != engine.KindTell {
		c.dropWait(p)
	}
	if err != nil && errors.Is(err, engine.ErrOutcomeUnknown) {
		return p, 0, p.unknown(cmp.Or(context.Cause(ctx), errors.Unwrap(err)))
	}
	return p, at, about(err, &p.req)
}

// request fills in p's request, except for the fields of nested calls.
func (c *Worker) request(p *Wait, call *Call, kind engine.Kind) {
	p.req = engine.Request{
		Frame:     engine.Frame{Actor: call.To},
		Step:      1,
		Kind:      kind,
		Method:    call.Method,
		Payload:   call.Payload,
		Tracked:   call.Tracked,
		Keyed:     call.Key != "",
		BriefKey:  call.Key != "" && call.BriefKey,
		NotBefore: call.NotBefore,
		Relative:  call.NotBefore != call.NotBefore.Round(0), // it comes from time.Now, not from a calendar
		Created:   time.Now(),
		Labels:    call.labels,
	}
	p.req.Within = call.within(p.req.Created)
	if call.Key != "" {
		p.req.ID = call.keyID
	} else {
		p.req.ID = c.session.NewID()
	}
	if call.fires != nil {
		p.req = call.fires.FiringAt(p.req.ID, call.NotBefore, p.req.Created)
		p.req.Keyed = call.Key != ""
	} else if call.Method == engine.WorkflowMethod {
		p.req.Release = c.cfg.Version
	} else if !call.FromOutside {
		p.req.Release = c.releaseFor(call.To.Type, call.Payload)
	}
	if call.Method == engine.WorkflowMethod {
		p.req.StartToken = call.startToken
		c.session.Origin().AsStart(&p.req)
	}
	if call.isNamedFiring() {
		p.req.Actor, p.req.ID = call.To, c.session.Origin().RunID(call.To)
	}
	p.req.Reminder = "" // a firing by hand outlasts its reminder
	p.id = p.req.ID
}

// open reports whether the worker takes calls.
func (c *Worker) open() error {
	select {
	case <-c.joined:
	default:
		return &engine.Error{Code: engine.ErrUnavailable, Err: fmt.Errorf("this process has not joined its engine yet")}
	}
	select {
	case <-c.ended:
		return &engine.Error{Code: engine.ErrFenced, Err: fmt.Errorf("this process has left its engine")}
	default:
		return nil
	}
}

// admitCall checks a call that is to be recorded, and finds the id of its key.
func (c *Worker) admitCall(ctx context.Context, call *Call) error {
	err := c.check(call)
	switch {
	case err != nil:
	case call.NewRun:
		err = errNoStart
	case call.Method == engine.WorkflowMethod: // the id of the run is its key
		call.Key, call.Once = "", ""
	case call.Key != "":
		call.keyID, err = c.keyID(ctx, call.To, call.Key)
	}
	return err
}

// check rejects a call that no engine should see.
func (c *Worker) check(call *Call) error {
	if err := engine.CheckValue("the argument", large.Size(call.Payload), c.cfg.PayloadLimit); err != nil {
		return about(err, &engine.Request{Frame: engine.Frame{Actor: call.To}, Method: call.Method})
	}
	if len(call.labels) > engine.LabelLimit {
		return checkLabels(call.labels)
	}
	if call.Within > 0 {
		return checkActor(call.To)
	}
	return checkActor(call.To)
}

func checkActor(a engine.Actor) error {
	if err := a.Check(); err != nil {
		return &engine.Error{Code: engine.ErrBadMethod, Actor: a.String(), Err: err}
	}
	return nil
}

// about adds to an error of the engine which request it was about.
func about(err error, r *engine.Request) error {
	if err == nil {
		return nil
	}
	if e, ok := err.(*engine.Error); ok && e.Actor == "" { //nolint:errorlint // only the outermost is ours to complete
		with := *e
		with.Actor, with.Method = r.Actor.String(), r.Method
		return &with
	}
	return err
}
