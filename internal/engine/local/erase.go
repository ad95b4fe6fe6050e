package local

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// The journal cannot be changed, so an erasure has two parts. It marks the actor and its invocations in the ledger,
// and from then on every reader of old records gets them without the marked ops (internal/views/erased.go). The files follow
// in the background, and then the marks are removed (erase_files.go). A replay does not look at the marks: it
// applies the erased records, and then the purge.

// erase implements engine.Erase.
func (e *Engine) erase(ctx context.Context, q *engine.Inquiry) (*engine.Erasure, error) {
	if len(q.Actors) != 1 {
		return nil, &engine.Error{Code: engine.ErrBadMethod, Err: errors.New("an erasure needs one actor")}
	}
	o, a := operator{e: e}, engine.Actor{Type: q.Query.Type, ID: string(q.Actors[0])}
	if err := o.purge(ctx, a, true); err != nil {
		return nil, err
	}
	if err := cmp.Or(o.Unpause(ctx, a), e.awaitChores(ctx), e.forgetDelegates(ctx, a), e.eraseDepartures(ctx, a)); err != nil { // a pause and a chore have the actor's name
		return nil, err
	}
	upto := engine.Position(e.last.Load())
	ids, err := e.views.InvocationsOn(ctx, a, upto)
	if err != nil {
		return nil, err
	}
	if err := e.copyOldKeys(ctx); err != nil { // else it could copy an outcome after the erasure of the keys
		return nil, err
	}
	if err := e.eraseKeys(ctx, a, ids); err != nil {
		return nil, err
	}
	var marks []ledger.ErasureMark
	for id := range ids {
		marks = append(marks, ledger.InvocationMark(id))
	}
	if err := e.mark(append(marks, ledger.ActorMark(a)), upto); err != nil {
		return nil, err
	}
	e.views.ForgetAll()
	// The checkpoint takes the purge, which names the actor, out of the changes that a backup copies.
	if err := cmp.Or(o.acted(ctx, engine.Position(e.last.Load())), e.checkpoint()); err != nil {
		return nil, err
	}
	e.wakeEraser()
	out := &engine.Erasure{Invocations: len(ids)}
	if e.set.shared == nil {
		out.FilesBy = e.set.Now().Add(e.set.retain + 3*e.set.erasePause())
		if e.st.HasChunks() { // the sweep comes once in a lease, and spares a chunk for at least one
			out.FilesBy = out.FilesBy.Add(3 * large.Lease)
		}
	}
	return out, nil
}

// erasedRun returns the op with which the run of an actor keeps its id, or nil if the id is free. Otherwise a repeated
// start would repeat the run's effects. mu is held, and released meanwhile.
func (e *Engine) erasedRun(a engine.Actor) (*record.ProgressOp, error) {
	x := &record.ProgressOp{ID: e.origin.RunID(a), When: e.set.Now(), Workflow: record.Erased}
	p, err := e.find(x.ID)
	if err != nil {
		return nil, err
	}
	if p != nil {
		x.Due = x.When.Add(cmp.Or(e.mu.flow.KeepOf(p), engine.DefaultKeep))
		return x, nil
	}
	var ended *ledger.EndedRun
	e.mu.without(func() { ended, err = e.ledger.EndedRunHead(x.ID) })
	if ended == nil {
		return nil, err
	}
	x.When, x.Due = ended.Ended, ended.Lapses()
	return x, nil
}

// mark records marks for the records up to one; for 0 it removes them.
func (e *Engine) mark(marks []ledger.ErasureMark, upto engine.Position) error {
	for part := range slices.Chunk(marks, bookedAtOnce) {
		x := &ledger.Changes{}
		for _, m := range part {
			x.SetErasure(m, upto)
		}
		if err := (sweeper{operator{e: e}}).book(x); err != nil {
			return err
		}
		e.erased.Set(part, upto)
	}
	return nil
}
