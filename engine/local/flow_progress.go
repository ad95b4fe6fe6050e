package local

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// owed holds the undos, the open questions and the known keys of an invocation. It is replaced and never
// changed, since a checkpoint may have taken it.
type owed struct {
	undos []*engine.Request // in the order in which they were given
	asks  []engine.Ask      // without subjects and examples
	keys  []keyFact         // see flow_keys.go
}

// owing replaces p.owed by a copy, which the caller may change at once. The row is touched already.
func (p *pending) owing() *owed {
	p.owed = new(*cmp.Or(p.owed, &owed{}))
	return p.owed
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

// owe adds the undo or the question of an op.
func (p *pending) owe(op protowire.Number, x *record.ProgressOp, names *record.Names) error {
	if op == record.OpAsk {
		a := x.Ask()
		a.Subject, a.Example = nil, nil
		asks := append(p.asks(), a)
		p.owing().asks = asks
		return nil
	}
	u, err := x.Undo(names)
	if err == nil {
		p.addUndo(u)
	}
	return err
}

// applyProgress applies the ops of progress of the record in w.
func (f *flow) applyProgress(w *record.Encoder, at engine.Position) {
	for _, x := range w.Progressed {
		_ = f.progress(x, at) // this process has just encoded its body
	}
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
	case op == record.OpStop:
		f.stop(p, x)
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
