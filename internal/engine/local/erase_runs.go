package local

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// A label leads to a run through the ledger or through the run's records, and either may be the only way. So one record both purges
// a run and marks its records, and that record follows the marks of all to which the run leads.

// erasingPurge is the part of a purge that belongs to an erasure.
type erasingPurge struct {
	run   *engine.Remain       // must still be the last run of the actor; nil for a named actor
	marks []ledger.ErasureMark // for the last record of the purge
	keeps *record.ProgressOp   // see erasedRun
}

// eraseInOrder erases ended invocations, the last of the list first.
func (x *erasure) eraseInOrder(ctx context.Context, items []engine.Remain) error {
	e, others := x.e, map[engine.Actor][]ledger.ErasureMark{}
	for _, id := range slices.SortedFunc(maps.Keys(x.on), engine.ID.Compare) {
		if !x.runs[id] {
			others[x.on[id]] = append(others[x.on[id]], ledger.InvocationMark(id))
		}
	}
	var marks []ledger.ErasureMark
	for _, r := range slices.Backward(items) {
		if err := context.Cause(ctx); err != nil {
			return err
		}
		own := ledger.InvocationMark(r.ID)
		switch {
		case r.To != 0 && r.Name != nil:
			marks = append(marks, ledger.ActorMark(r.Actor()).Between(0, r.To), own.Between(r.From, r.To))
		case r.To != 0:
			marks = append(marks, own.Between(r.From, r.To))
		case !r.IsLastRun():
			marks = append(marks, own)
		default:
			last := engine.Position(e.last.Load())
			if err := e.mark(append(marks, others[r.Actor()]...), last); err != nil {
				return err
			}
			p := &erasingPurge{run: &r, marks: []ledger.ErasureMark{ledger.ActorMark(r.Actor()), own.Between(r.From, last)}}
			at, err := e.purge(ctx, operator{e: e}.as(ctx).call, r.Actor(), p)
			if err != nil {
				return err
			}
			marks, x.ended = nil, append(x.ended, own.Between(r.From, at))
			e.acting.Step()
		}
	}
	return e.mark(marks, engine.Position(e.last.Load()))
}

// erasedRun sets the op with which the run of an actor keeps its id, unless the id is free. Otherwise a repeated
// start would repeat the run's effects. mu is held, and released meanwhile.
func (e *Engine) erasedRun(a engine.Actor, purge *erasingPurge) error {
	x := &record.ProgressOp{ID: e.origin.RunID(a), When: e.set.Now(), Workflow: record.Erased}
	p, err := e.find(x.ID)
	switch {
	case err != nil:
		return err
	case p != nil && purge.run != nil:
		return errRunsAgain(a)
	case p != nil:
		x.Due, purge.keeps = x.When.Add(cmp.Or(e.mu.flow.KeepOf(p), engine.DefaultKeep)), x
		return nil
	}
	var ended *ledger.EndedRun
	e.mu.without(func() { ended, err = e.ledger.EndedRunHead(x.ID) })
	if ended == nil {
		return err
	}
	if token := ended.Request.StartToken; purge.run != nil && token != 0 && token != purge.run.Token {
		return errRunsAgain(a)
	}
	x.When, x.Due, purge.keeps = ended.Ended, ended.Lapses(), x
	return nil
}

func errRunsAgain(a engine.Actor) error {
	return &engine.Error{Code: engine.ErrUnavailable, Err: fmt.Errorf("%v was started or redone during its erasure: repeat the erasure", a)}
}

// write adds the ops of an erasure to the last record of a purge, and returns the function that applies them. p may be nil. mu is held.
func (p *erasingPurge) write(e *Engine, w *record.Encoder) (apply func()) {
	if p == nil {
		return func() {}
	}
	if p.keeps != nil {
		w.Progress(record.OpWorkflow, p.keeps)
	}
	upto := engine.Position(e.last.Load())
	booked := &erasureChanges(p.marks, upto).BookedOp
	if p.marks != nil {
		w.Booked(booked)
	}
	return func() {
		if e.mu.flow.KeepErased(p.keeps); p.marks != nil {
			e.mu.flow.ApplyBooked(booked)
			e.erased.Set(p.marks, upto)
		}
	}
}

// unpauseAll ends the pauses of actors, and does not wait for the commit.
func (e *Engine) unpauseAll(ctx context.Context, actors []engine.Actor) error {
	o := operator{e: e}
	for _, a := range actors {
		if _, err := o.locked(func(f *flow.Flow) (engine.Position, error) { return o.recordPause(ctx, f, a, false) }); err != nil {
			return err
		}
	}
	return nil
}

// awaitAllChores is awaitChores for any number of chores: it gives up only when the sweep makes no progress.
func (e *Engine) awaitAllChores(ctx context.Context) error {
	var first, end uint64
	e.mu.read(func() { first, end = e.mu.flow.Ledger.Chores.Range() })
	for first < end {
		before := first
		err := e.awaitChores(ctx)
		if e.mu.read(func() { first, _ = e.mu.flow.Ledger.Chores.Range() }); err != nil || first == before {
			return err
		}
	}
	return nil
}
