package local

import (
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/trace"
)

// progressOp is one of the ops result, undo, ask, reply, loaded and lapsed, which share a
// message.
type progressOp struct {
	op         protowire.Number // set by encoder.progress and replayProgress
	invocation engine.ID
	id         engine.ID // of the action or question
	name       string
	out        engine.Outcome
	when, due  time.Time
	ran        time.Duration
	body       []byte // of undo: the request; ask: the example; loaded: the row
	actor      engine.Actor
	method     string
	doubt      bool // of result
}

func isProgress(op protowire.Number) bool { return op >= opResult && op <= opLapsed }

func (w *encoder) progress(op protowire.Number, x *progressOp) {
	x.op, w.progressed = op, append(w.progressed, x)
	at := w.open(op)
	w.progressBody(x)
	w.shut(at)
}

func (w *encoder) progressBody(x *progressOp) {
	w.b = putID(putID(w.b, 1, x.invocation), 3, x.id)
	w.str(5, x.name)
	w.bytes(6, x.out.Value)
	w.failure(7, x.out.Failure)
	w.time(8, x.when)
	w.time(9, x.due)
	w.uint(10, uint64(x.ran))
	w.bytes(11, x.body)
	w.actor(12, x.actor)
	w.str(14, x.method)
	w.flag(15, x.doubt)
}

func decodeProgress(b []byte) (*progressOp, error) {
	d, x := decoder{b: b}, &progressOp{}
	for d.next() {
		switch d.n {
		case 1, 2:
			d.id(&x.invocation, d.n-1)
		case 3, 4:
			d.id(&x.id, d.n-3)
		case 5:
			x.name = string(d.p)
		case 6:
			x.out.Value = d.bytes()
		case 7:
			x.out.Failure, d.err = decodeFailure(d.p, 0)
		case 8:
			x.when = d.time()
		case 9:
			x.due = d.time()
		case 10:
			x.ran = time.Duration(d.v)
		case 11:
			x.body = d.bytes()
		case 12:
			x.actor.Type = string(d.p)
		case 13:
			x.actor.ID = string(d.p)
		case 14:
			x.method = string(d.p)
		case 15:
			x.doubt = d.v != 0
		}
	}
	return x, d.err
}

// askOp returns a question as it is recorded and stored.
func askOp(a *engine.Ask) *progressOp {
	return &progressOp{
		invocation: a.Invocation, id: a.ID, name: a.Name, out: engine.Outcome{Value: a.Subject}, body: a.Example,
		when: a.Asked, due: a.Expires, actor: a.Actor, method: a.Method,
	}
}

// ask is the inverse of askOp.
func (x *progressOp) ask() engine.Ask {
	return engine.Ask{
		Invocation: x.invocation, ID: x.id, Name: x.name, Subject: x.out.Value, Example: x.body,
		Asked: x.when, Expires: x.due, Actor: x.actor, Method: x.method,
	}
}

// undoOp returns an undo of an invocation as it is recorded.
func undoOp(of engine.ID, r *engine.Request) *progressOp {
	var w encoder
	w.requestBody(r, engine.ID{}, false)
	return &progressOp{invocation: of, id: r.Undo.Of, body: w.b}
}

// undo is the inverse of undoOp.
func (x *progressOp) undo(names *names) (*engine.Request, error) {
	var op requestOp
	if err := op.decode(x.body, names); err != nil {
		return nil, err
	}
	op.r.Undo = &engine.Undo{Of: x.id}
	return op.r, nil
}

// sequel writes the fields of a request that few requests have.
func (w *encoder) sequel(r *engine.Request) {
	w.str(22, string(r.Labels))
	w.str(25, r.Reminder)
	w.uint(26, r.Generation)
	if u := r.Undo; u != nil {
		at := w.open(23)
		w.b = putUint(putID(putID(w.b, 1, u.Of), 3, u.Replaces), 5, uint64(u.Rank))
		w.shut(at)
	}
	if a := r.After; a != nil {
		at := w.open(24)
		w.id(a.Question)
		w.failure(3, a.Failure)
		w.shut(at)
	}
}

// sequel reads the current field, which encoder.sequel has written.
func (d *decoder) sequel(r *engine.Request) {
	switch d.n {
	case 22:
		r.Labels = engine.Labels(d.p)
		return
	case 25:
		r.Reminder = string(d.p)
		return
	case 26:
		r.Generation = d.v
		return
	}
	var x smallOp
	if x, d.err = decodeIDOp(d.p); d.n == 23 {
		r.Undo = &engine.Undo{Of: x.id, Replaces: engine.ID{Hi: x.n[3], Lo: x.n[4]}, Rank: uint32(x.n[5])}
	} else {
		r.After = &engine.After{Question: x.id, Failure: x.fail}
	}
}

// progress makes the event of an op.
func (t *telling) progress(op protowire.Number, b []byte) error {
	x, err := decodeProgress(b)
	kind := map[protowire.Number]engine.EventKind{opResult: engine.EventAction, opAsk: engine.EventAsk, opReply: engine.EventAnswer}[op]
	if err != nil || kind == "" || x.doubt && x.out.Failure == nil {
		return err
	}
	if x.doubt {
		x.due = time.Time{} // no try follows
	}
	e := t.about(kind, x.invocation, 0)
	e.Name, e.Time, e.Due, e.Ran = x.name, x.when, x.due, x.ran
	if e.Method == "" { // it was in the store when the tail began
		e.Actor, e.Method = x.actor, x.method
	}
	if x.out.Failure != nil {
		e.Failure = brief(x.out.Failure)
	}
	t.add(e)
	return nil
}

// progress traces an op.
func (x *traced) progress(op protowire.Number, b []byte) error {
	p, err := decodeProgress(b)
	kind := map[protowire.Number]trace.Kind{opResult: trace.Result, opUndo: trace.Undo, opAsk: trace.Ask, opReply: trace.Reply}[op]
	if err != nil {
		return err
	}
	if kind == "" || op == opResult && !p.due.IsZero() {
		kind = trace.Note
	}
	e := x.about(kind, p.invocation)
	e.Callee, e.Name = p.id.String(), trace.Text(p.name)
	if op == opResult || op == opReply {
		p.out.Trace(&e)
	}
	if op == opUndo {
		u, err := p.undo(&x.f.names)
		if err != nil {
			return err
		}
		e.To, e.ToMethod = u.Actor.Traced(), trace.Text(u.Method)
	}
	x.add(e)
	return nil
}
