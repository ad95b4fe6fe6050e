package local

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/audit"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

// The journal cannot be changed, so an erasure has two parts. It marks the actor and its invocations in the ledger,
// and from then on every reader of old records gets them without the marked ops (internal/views/erased.go). The files follow
// in the background, and then the marks are removed (erase_files.go). A replay does not look at the marks: it
// applies the erased records, and then the purge.

// erasure is one call of engine.EraseRemains. It reads the keys, the ended runs and the records at most twice, however much it erases.
type erasure struct {
	e      *Engine
	actors map[engine.Actor]bool      // that it purges
	on     map[engine.ID]engine.Actor // the invocations that have had a step on them
	ids    map[engine.ID]bool         // whose keys it erases
	ended  []ledger.ErasureMark       // of the runs that it has purged
	runs   map[engine.ID]bool         // the ids of those runs. Their marks have bounds
}

// erase implements engine.EraseRemains.
func (e *Engine) erase(ctx context.Context, q *engine.Inquiry) (*engine.Erasure, error) {
	list, err := q.ToErase()
	if err != nil {
		return nil, err
	}
	x := &erasure{e: e, actors: map[engine.Actor]bool{}, on: map[engine.ID]engine.Actor{}, ids: map[engine.ID]bool{}, runs: map[engine.ID]bool{}}
	e.hearAll(ctx)
	defer e.wakeEraser() // also for the marks of an erasure that fails
	defer e.views.ForgetAll()
	var named []engine.Actor
	for i := range list {
		switch r := &list[i]; {
		case r.Type == audit.Type:
			return nil, errPurgeOfTrail
		case r.IsActor():
			named, x.actors[r.Actor()] = append(named, r.Actor()), true
		case r.IsLastRun():
			x.actors[r.Actor()], x.runs[r.ID] = true, true
			fallthrough
		case r.To == 0:
			x.ids[r.ID] = true
		}
	}
	for _, a := range named { // first, since a purge may refuse. A repetition names them again, so nothing has to lead to them
		if _, err := e.purge(ctx, operator{e: e}.as(ctx).call, a, &erasingPurge{}); err != nil {
			return nil, err
		}
	}
	items := slices.DeleteFunc(slices.Clone(list), func(r engine.Remain) bool { return r.IsActor() })
	var read engine.Position
	if len(items) > 0 {
		if read, err = x.sweepUp(ctx, nil, 0); err == nil {
			err = x.eraseInOrder(ctx, items)
		}
	}
	if err == nil {
		err = x.finish(ctx, named, read)
	}
	if err != nil {
		return nil, err
	}
	count := len(x.on)
	for i := range items {
		if _, isCounted := x.on[items[i].ID]; !isCounted || items[i].To != 0 {
			count++
		}
	}
	return e.erasureOf(count), nil
}

func (e *Engine) erasureOf(invocations int) *engine.Erasure {
	out := &engine.Erasure{Invocations: invocations}
	if e.set.shared == nil {
		out.FilesBy = e.set.Now().Add(e.set.retain + 3*e.set.erasePause())
		if e.st.HasChunks() { // the sweep comes once in a lease, and spares a chunk for at least one
			out.FilesBy = out.FilesBy.Add(3 * large.Lease)
		}
	}
	return out
}

// sweepUp finds the invocations of the actors in the records behind one, and erases what the ledger keeps under their ids. It
// returns the last record that it has read.
func (x *erasure) sweepUp(ctx context.Context, named []engine.Actor, behind engine.Position) (engine.Position, error) {
	e := x.e
	upto := engine.Position(e.last.Load())
	if err := cmp.Or(e.views.ListedOn(ctx, named, upto, x.on), e.views.InvocationsOn(ctx, x.actors, behind, upto, x.on)); err != nil {
		return 0, err
	}
	for id := range x.on {
		x.ids[id] = true
	}
	if err := e.copyOldKeys(ctx); err != nil { // else it could copy an outcome after the erasure of the keys
		return 0, err
	}
	covers := func(a engine.Actor, id engine.ID) bool { return x.actors[a] || x.ids[id] }
	return upto, cmp.Or(e.forgetDelegates(ctx, covers), e.eraseDepartures(ctx, covers), e.eraseKeys(ctx, covers))
}

// finish hides the records of the purges too, and returns when all is committed.
func (x *erasure) finish(ctx context.Context, named []engine.Actor, read engine.Position) error {
	e, actors := x.e, slices.SortedFunc(maps.Keys(x.actors), func(a, b engine.Actor) int { return cmp.Compare(a.String(), b.String()) })
	if err := cmp.Or(e.unpauseAll(ctx, actors), e.awaitAllChores(ctx)); err != nil { // a pause and a chore have the actor's name
		return err
	}
	upto, err := x.sweepUp(ctx, named, read)
	if err != nil {
		return err
	}
	marks := x.ended
	for _, id := range slices.SortedFunc(maps.Keys(x.on), engine.ID.Compare) {
		if !x.runs[id] {
			marks = append(marks, ledger.InvocationMark(id))
		}
	}
	for _, a := range actors {
		marks = append(marks, ledger.ActorMark(a))
	}
	if err := e.mark(marks, upto); err != nil {
		return err
	}
	// The checkpoint takes the purge, which names the actor, out of the changes that a backup copies.
	return cmp.Or(operator{e: e}.acted(ctx, engine.Position(e.last.Load())), e.checkpoint())
}

// mark records marks for the records up to one; for 0 it removes them.
func (e *Engine) mark(marks []ledger.ErasureMark, upto engine.Position) error {
	for part := range slices.Chunk(marks, bookedAtOnce) {
		if err := (sweeper{operator{e: e}}).book(erasureChanges(part, upto)); err != nil {
			return err
		}
		e.erased.Set(part, upto)
	}
	return nil
}

func erasureChanges(marks []ledger.ErasureMark, upto engine.Position) *ledger.Changes {
	x := &ledger.Changes{}
	for _, m := range marks {
		x.SetErasure(m, upto)
	}
	return x
}
