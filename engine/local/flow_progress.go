package local

import (
	"fmt"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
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
func (p *pending) owe(op protowire.Number, x *record.ProgressOp, names *record.Names) error {
	if op == record.OpAsk {
		a := x.Ask()
		a.Subject, a.Example = nil, nil
		p.owed = &owed{p.undos(), append(p.asks(), a)}
		return nil
	}
	u, err := x.Undo(names)
	if err == nil {
		p.owed = &owed{append(p.undos(), u), p.asks()}
	}
	return err
}

// writeProgress begins a record with the parts of g that p does not have. An answer that is
// there already goes to k. mu is held.
func (e *Engine) writeProgress(w *record.Encoder, p *pending, g *engine.Progress, k *known) error {
	for i := range g.Results {
		r := &g.Results[i]
		if old := p.keptOf(r.ID); old == nil || old.doubt {
			w.Progress(record.OpResult, &record.ProgressOp{Invocation: p.req.ID, ID: r.ID, Name: r.Name, Out: r.Outcome, When: e.set.Now(), Due: r.Next, Ran: r.Ran, Doubt: r.Doubt})
		}
	}
	if u := g.Undo; u != nil && p.lacksUndo(u.Undo.Of) {
		if err := p.roomForUndo(u); err != nil {
			return err
		}
		w.Progress(record.OpUndo, record.UndoOp(p.req.ID, u))
	}
	if a := g.Ask; a != nil {
		switch answer := p.keptOf(a.ID); {
		case answer != nil:
			k.answers = append(k.answers, engine.Response{ID: a.ID, Outcome: answer.o, At: answer.at})
		case p.openAsk(a.ID) != nil:
		case len(p.asks()) >= engine.OpenLimit:
			return &engine.Error{Code: engine.ErrTooLarge, Err: fmt.Errorf("the step has %d open questions, which is the limit: ask each in an invocation of its own", len(p.asks()))}
		default:
			w.Progress(record.OpAsk, record.AskOp(a))
		}
	}
	return nil
}

// applyProgress applies the ops of progress of the record in w.
func (f *flow) applyProgress(w *record.Encoder, at engine.Position) {
	for _, x := range w.Progressed {
		_ = f.progress(x, at) // this process has just encoded its body
	}
}

// recordProgress records and applies ops of one kind. mu is held.
func (e *Engine) recordProgress(call *record.SessionOp, op protowire.Number, xs ...*record.ProgressOp) (engine.Position, error) {
	if err := e.usable(); err != nil {
		return 0, err
	}
	w := record.NewEncoder()
	defer w.Free()
	w.Call = call
	for _, x := range xs {
		w.Progress(op, x)
	}
	return e.recordOp(w, func(at engine.Position) { e.mu.f.applyProgress(w, at) })
}

func (f *flow) replayProgress(op protowire.Number, b []byte, at engine.Position) error {
	x, err := record.DecodeProgress(b)
	if err != nil {
		return err
	}
	x.Op = op
	return f.progress(x, at)
}

// progress applies an op of progress.
func (f *flow) progress(x *record.ProgressOp, at engine.Position) error {
	p, op := f.reqs[x.Invocation], x.Op
	switch {
	case op == record.OpLoaded:
		return f.load(x.Body, at)
	case op == record.OpLapsed:
		f.lapse(x.ID, x.Due)
		return nil
	case p == nil:
		return nil
	}
	f.rows.touch(p)
	switch op {
	case record.OpResult:
		f.result(p, x, at)
	case record.OpReply:
		f.reply(p, x, at)
	case record.OpAsk:
		f.openQuestion(x)
		fallthrough
	default:
		return p.owe(op, x, &f.names)
	}
	return nil
}

// result applies the op result.
func (f *flow) result(p *pending, x *record.ProgressOp, at engine.Position) {
	if p.setback = nil; x.Due.IsZero() || x.Doubt {
		k := kept{id: x.ID, o: &x.Out, at: at, doubt: x.Doubt, kind: keptAction}
		if x.Doubt && x.Out.Failure == nil {
			k.o = nil
		}
		f.keep(p, k)
	} else if x.Out.Failure != nil {
		cause := causeOf(x.Out.Failure)
		cause.Message = fmt.Sprintf("action %q: %s", x.Name, cause.Message)
		p.setback = &setback{cause, x.Due}
	}
}
