package local

import (
	"fmt"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/engine"
)

// owed holds the undos and the open questions of an invocation. It is replaced and never
// changed, since a checkpoint may have taken it.
type owed struct {
	undos []*engine.Request // in the order in which they were given
	asks  []engine.Ask      // without subjects and examples
}

func (p *pending) undos() []*engine.Request {
	if p.owed == nil {
		return nil
	}
	return p.owed.undos
}

func (p *pending) asks() []engine.Ask {
	if p.owed == nil {
		return nil
	}
	return p.owed.asks
}

// openAsk returns an open question of p, or nil.
func (p *pending) openAsk(id engine.ID) *engine.Ask {
	if i := slices.IndexFunc(p.asks(), func(a engine.Ask) bool { return a.ID == id }); i >= 0 {
		return &p.owed.asks[i]
	}
	return nil
}

// keptOf returns an outcome that is kept for p's step, or nil.
func (p *pending) keptOf(id engine.ID) *kept {
	if i := slices.IndexFunc(p.keeps, func(k kept) bool { return k.id == id }); i >= 0 {
		return &p.keeps[i]
	}
	return nil
}

// owe adds the undo or the question of an op.
func (p *pending) owe(op protowire.Number, x *progressOp, names *names) error {
	if op == opAsk {
		a := x.ask()
		a.Subject, a.Example = nil, nil
		p.owed = &owed{p.undos(), append(p.asks(), a)}
		return nil
	}
	u, err := x.undo(names)
	if err == nil {
		p.owed = &owed{append(p.undos(), u), p.asks()}
	}
	return err
}

// writeProgress begins a record with the parts of g that p does not have. An answer that is
// there already goes to k. mu is held.
func (e *Engine) writeProgress(w *encoder, p *pending, g *engine.Progress, k *known) error {
	for i := range g.Results {
		r := &g.Results[i]
		if old := p.keptOf(r.ID); old == nil || old.doubt {
			w.progress(opResult, &progressOp{invocation: p.req.ID, id: r.ID, name: r.Name, out: r.Outcome, when: e.set.Now(), due: r.Next, ran: r.Ran, doubt: r.Doubt})
		}
	}
	if u := g.Undo; u != nil && p.lacksUndo(u.Undo.Of) {
		if err := p.roomForUndo(u); err != nil {
			return err
		}
		w.progress(opUndo, undoOp(p.req.ID, u))
	}
	if a := g.Ask; a != nil {
		switch answer := p.keptOf(a.ID); {
		case answer != nil:
			k.answers = append(k.answers, engine.Response{ID: a.ID, Outcome: answer.o, At: answer.at})
		case p.openAsk(a.ID) != nil:
		case len(p.asks()) >= engine.OpenLimit:
			return &engine.Error{Code: engine.ErrTooLarge, Err: fmt.Errorf("the step has %d open questions, which is the limit: ask each in an invocation of its own", len(p.asks()))}
		default:
			w.progress(opAsk, askOp(a))
		}
	}
	return nil
}

// applyProgress applies the ops of progress of the record in w.
func (f *flow) applyProgress(w *encoder, at engine.Position) {
	for _, x := range w.progressed {
		_ = f.progress(x, at) // this process has just encoded its body
	}
}

// recordProgress records and applies ops of one kind. mu is held.
func (e *Engine) recordProgress(call *sessionOp, op protowire.Number, xs ...*progressOp) (engine.Position, error) {
	if err := e.usable(); err != nil {
		return 0, err
	}
	w := newEncoder()
	defer w.free()
	w.call = call
	for _, x := range xs {
		w.progress(op, x)
	}
	return e.recordOp(w, func(at engine.Position) { e.mu.f.applyProgress(w, at) })
}

func (f *flow) replayProgress(op protowire.Number, b []byte, at engine.Position) error {
	x, err := decodeProgress(b)
	if err != nil {
		return err
	}
	x.op = op
	return f.progress(x, at)
}

// progress applies an op of progress.
func (f *flow) progress(x *progressOp, at engine.Position) error {
	p, op := f.reqs[x.invocation], x.op
	switch {
	case op == opLoaded:
		return f.load(x.body, at)
	case op == opLapsed:
		f.lapse(x.id, x.due)
		return nil
	case p == nil:
		return nil
	}
	f.rows.touch(p)
	switch op {
	case opResult:
		f.result(p, x, at)
	case opReply:
		f.reply(p, x, at)
	case opAsk:
		f.openQuestion(x)
		fallthrough
	default:
		return p.owe(op, x, &f.names)
	}
	return nil
}

// result applies the op result.
func (f *flow) result(p *pending, x *progressOp, at engine.Position) {
	if p.setback = nil; x.due.IsZero() || x.doubt {
		k := kept{id: x.id, o: &x.out, at: at, doubt: x.doubt, kind: keptAction}
		if x.doubt && x.out.Failure == nil {
			k.o = nil
		}
		f.keep(p, k)
	} else if x.out.Failure != nil {
		cause := causeOf(x.out.Failure)
		cause.Message = fmt.Sprintf("action %q: %s", x.name, cause.Message)
		p.setback = &setback{cause, x.due}
	}
}
