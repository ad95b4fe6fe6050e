package local

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/chronicle"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/engine/report"
	"github.com/pawl-go/pawl/queue"
)

// The journal cannot be changed, so an erasure has two parts. It marks the actor and its invocations in the ledger,
// and from then on every reader of old records gets them without the marked ops (erase_marks.go). The files follow
// in the background, and then the marks are removed (erase_files.go). A replay does not look at the marks: it
// applies the erased records, and then the purge.

// erase implements engine.Erase.
func (e *Engine) erase(ctx context.Context, q *engine.Inquiry) (*engine.Erasure, error) {
	if len(q.Actors) != 1 {
		return nil, &engine.Error{Code: engine.ErrBadMethod, Err: errors.New("an erasure needs one actor")}
	}
	o, a := operator{e: e}, engine.Actor{Type: q.Query.Type, ID: string(q.Actors[0])}
	if err := o.Purge(ctx, a); err != nil {
		return nil, err
	}
	if err := cmp.Or(o.Unpause(ctx, a), e.awaitChores(ctx)); err != nil { // a pause and a chore have the actor's name
		return nil, err
	}
	upto := engine.Position(e.last.Load())
	ids, err := e.invocationsOn(ctx, a, upto)
	if err != nil {
		return nil, err
	}
	marks := []string{}
	for id := range ids {
		marks = append(marks, invocationMark(id))
	}
	if err := e.mark(append(marks, actorMark(a)), upto); err != nil {
		return nil, err
	}
	e.forgetViews()
	// The checkpoint takes the purge, which names the actor, out of the changes that a backup copies.
	if err := cmp.Or(o.acted(ctx, engine.Position(e.last.Load())), e.checkpoint()); err != nil {
		return nil, err
	}
	e.erased.due()
	out := &engine.Erasure{Invocations: len(ids)}
	if e.ownsFiles() {
		out.FilesBy = e.set.Now().Add(e.set.longestRetention() + 3*e.set.erasePause())
	}
	return out, nil
}

// invocationsOn returns the invocations that have had a step on an actor up to a record.
func (e *Engine) invocationsOn(ctx context.Context, a engine.Actor, upto engine.Position) (map[engine.ID]bool, error) {
	ids := map[engine.ID]bool{}
	for in, err := range (operator{e: e}).Invocations(ctx, engine.Query{Type: a.Type, ID: a.ID}) { // also those whose first record is gone
		if err != nil {
			return nil, err
		}
		if in.Cursor.At <= upto {
			ids[in.Request.ID] = true
		}
	}
	scan := chronicle.Scan{To: queue.Index(upto), Backward: true, Wants: marked(actorKey(a))}
	return ids, e.scanRecords(ctx, scan, func(b []byte, _ engine.Position) bool {
		for d := (record.Decoder{Rest: b}); d.Next(); {
			if request := requestIn(d.Field, d.Body); request != nil && actorIn(request, 3) == a {
				ids[idIn(d.Body, 1)] = true
			}
		}
		return true
	})
}

// mark records marks for the records up to one; for 0 it removes them.
func (e *Engine) mark(marks []string, upto engine.Position) error {
	var value []byte
	if upto != 0 {
		value = []byte(numberKey(uint64(upto)))
	}
	for part := range slices.Chunk(marks, bookedAtOnce) {
		x := &record.BookedOp{}
		for _, m := range part {
			x.Set(mapErased, m, value)
		}
		if err := (sweeper{operator{e: e}}).book(x); err != nil {
			return err
		}
		e.erased.set(part, upto)
	}
	return nil
}

// forgetViews drops the results of earlier inquiries, which may have erased data.
func (e *Engine) forgetViews() {
	e.split.forget()
	e.readings.Lock()
	e.readings.list = nil
	e.readings.Unlock()
	w := &e.watch
	w.Lock()
	defer w.Unlock()
	w.census, w.past, w.ended, w.places = report.Census{}, report.Past{}, nil, nil
}
