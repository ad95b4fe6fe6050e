package local

import (
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// writeProgress begins a record with the parts of g that p does not have. An answer that is
// there already goes to k. mu is held.
func (e *Engine) writeProgress(w *record.Encoder, p *pending, by engine.Attempt, g *engine.Progress, k *known) error {
	for i := range g.Results {
		r := &g.Results[i]
		if x := record.ResultOp(p.req.ID, r, e.set.Now()); isNews(p.keptOf(r.ID), x.Kind) {
			w.Progress(record.OpResult, x)
		}
	}
	switch g.Idle {
	case engine.Sleeps:
		w.Progress(record.OpResult, record.StepOp(record.Sleeps, by, e.set.Now()))
	case engine.Rests:
		w.Progress(record.OpResult, record.StepOp(record.Rests, by, e.set.Now()))
	}
	if u := g.Undo; u != nil && p.lacksUndo(u.Undo.Of) {
		if err := p.roomForUndos(u); err != nil {
			return err
		}
		writeUndo(w, p, u)
	}
	if !g.Abandoned.IsZero() {
		if u := p.abandonedUndo(g.Abandoned); u != nil {
			writeUndo(w, p, u)
		}
	}
	if a := g.Ask; a != nil {
		switch answer := p.keptOf(a.ID); {
		case answer != nil:
			k.answers = append(k.answers, engine.Response{ID: a.ID, Outcome: answer.o, At: answer.at})
		case p.openAsk(a.ID) != nil:
			if g.Waits {
				e.mu.f.await(a)
			}
		case len(p.asks()) >= engine.OpenLimit:
			return &engine.Error{Code: engine.ErrTooLarge, Err: fmt.Errorf("the step has %d open questions, which is the limit: ask each in an invocation of its own", len(p.asks()))}
		default:
			w.Progress(record.OpAsk, record.AskOp(a))
			if m := e.mu.f.canceled(p); m != nil {
				w.Progress(record.OpReply, e.canceledReply(a, m))
			}
		}
	}
	return nil
}

// isNews reports whether a result of a kind adds to what is kept of its action, which may be nil.
func isNews(old *kept, kind record.ResultKind) bool {
	switch {
	case old == nil:
		return true
	case kind == record.Unanswered:
		return !old.doubt && old.o == nil
	}
	return old.doubt || old.o == nil
}

func writeUndo(w *record.Encoder, p *pending, u *engine.Request) {
	if u.Undo.When != engine.UndoOnError {
		w.Guard()
	}
	w.Progress(record.OpUndo, record.UndoOp(p.req.ID, u))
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
