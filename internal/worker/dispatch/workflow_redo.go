package dispatch

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
)

// undoPatience is the time for which an attempt waits for the undos of steps that it will repeat. Then the run waits on disk, and
// the engine wakes it at the end of the undo. The run also looks by itself, each time after twice
// as long, up to undoDoublings times. A retry would count against the run's policy.
const (
	undoPatience  = 5 * time.Second
	undoDoublings = 7
)

// awaitUndos ends the attempt, and returns an error, while an undo is open whose effect a redone or renewed run will repeat. A late refund could otherwise
// take back the new charge. The run may be nil.
func (r *Run) awaitUndos() error {
	if r == nil || r.replay.AwaitedUndos() == nil || r.attempt.Canceled() != nil || r.c.rehearsal != nil {
		return nil //nolint:nilerr // a canceled run repeats no effect
	}
	return r.awaitEnds(r.replay.AwaitedUndos())
}

// awaitEnds is awaitUndos for some undos that the trail lists as awaited.
func (r *Run) awaitEnds(undos []engine.ID) (err error) {
	ctx, cancel := context.WithTimeout(r.attempt, undoPatience)
	defer cancel()
	defer r.watchOtherRun()()
	r.c.idly(r.attempt.e.actor, func() {
		for _, id := range undos {
			if err = r.awaitUndo(ctx, id); err != nil {
				return
			}
		}
	})
	if err == nil {
		r.c.mu.Lock()
		defer r.c.mu.Unlock()
		r.replay.AwaitUndo(engine.ID{})
	}
	return err
}

func (r *Run) awaitUndo(ctx context.Context, id engine.ID) error {
	if id == r.attempt.req.ID {
		return nil
	}
	_, _ = r.c.Await(large.WithReferences(ctx), id) // a parked undo has an outcome too, so the status decides
	in, err := r.c.session.Operator().Invocation(r.attempt, id)
	if errors.Is(err, engine.ErrNotFound) || err == nil && (in.Status.Over() || in.Request.Undo == nil) { // another run may have the id of the undo's run
		return nil
	}
	if err != nil {
		return err
	}
	return r.suspendForUndo(id, fmt.Sprintf("the run waits for the undo %v, which is %s", id, in.Status))
}

// undoTarget returns the actor for an undo. If the undo is a workflow whose id an undo from before a redo or a renewal has used, the id gets the
// next number. The run may be nil.
func (r *Run) undoTarget(undo *Call) engine.Actor {
	to := undo.To
	if r == nil || undo.Method != engine.WorkflowMethod {
		return to
	}
	for n := 2; r.replay.HasAwaitedUndo(r.c.session.Origin().RunID(to)); n++ {
		to.ID = undo.To.ID + "@" + strconv.Itoa(n)
	}
	if engine.CheckNames(to, undo.Method) != nil { // the id has no room for a number, so the engine chooses the id
		return undo.To
	}
	return to
}

// suspendForUndo suspends a run until an undo has ended. Operators see why as the name of a sleep.
func (r *Run) suspendForUndo(undo engine.ID, why string) error {
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	if r.attempt.progress.Load().movesInDrain {
		return errRests
	}
	n := 0
	for r.attempt.e.history.find(r.idOf("undos", strconv.Itoa(n))) != nil {
		n++
	}
	id := r.idOf("undos", strconv.Itoa(n))
	r.cutPage() // a timeline shows a sleep without a step only behind the last page
	r.keepLater(&engine.Result{ID: id, Name: why, Note: engine.NoteSleep, Next: time.Now().Add(undoPatience << min(n, undoDoublings)).Round(0)})
	r.beginSuspension()
	r.suspendedFor, r.suspendedUndo = []engine.ID{id}, undo
	return errRests
}
