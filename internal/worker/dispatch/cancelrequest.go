package dispatch

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// This file has the side that asks for a cancel, a deadline or a deferred method. cancel.go has the
// side that is cancelled.

const defaultReason = "canceled by the application"

// cancels returns the cancels of some invocations.
func (c *Worker) cancels(ids []engine.ID, reason string) ([]engine.Stop, error) {
	cancels := make([]engine.Stop, len(ids))
	for i, id := range ids {
		cancels[i] = engine.Stop{ID: id, Reason: cmp.Or(reason, defaultReason)}
	}
	return cancels, engine.CheckSize("the reason for the cancellation", len(reason), engine.ReasonLimit)
}

// Holders returns the invocations that a cancel of an actor is for: see engine.Operator.
func (c *Worker) Holders(ctx context.Context, a engine.Actor) ([]engine.ID, error) {
	n, err := c.present(ctx)
	if err != nil {
		return nil, err
	}
	if err := n.open(); err != nil {
		return nil, err
	}
	if err := checkActor(a); err != nil {
		return nil, err
	}
	return n.session.Operator().Holders(ctx, a)
}

// Holders is Worker.Holders without the attempt's own invocation and its callers.
func (attempt *Attempt) Holders(ctx context.Context, a engine.Actor) ([]engine.ID, error) {
	if err := cmp.Or(attempt.writable("cancel"), attempt.mayAsk()); err != nil {
		return nil, err
	}
	list, err := attempt.run.Remember("holders of "+a.String(), func() ([]byte, error) {
		ids, err := attempt.c.Holders(ctx, a)
		list, _ := json.Marshal(slices.DeleteFunc(ids, func(id engine.ID) bool { return id == attempt.req.ID || attempt.req.NestedIn(id) })) // ids always encode
		return list, err
	})
	if err != nil {
		return nil, err
	}
	var ids []engine.ID
	return ids, json.Unmarshal(list, &ids)
}

// Stop cancels invocations from outside of methods, and returns when that is committed.
func (c *Worker) Stop(ctx context.Context, ids []engine.ID, reason string) error {
	n, err := c.present(ctx)
	for err == nil {
		if err = n.sendCancels(ctx, ids, reason); !errors.Is(err, engine.ErrFenced) {
			return err
		}
		n, err = n.after(ctx) // a second cancel changes nothing
	}
	return err
}

func (c *Worker) sendCancels(ctx context.Context, ids []engine.ID, reason string) error {
	if err := c.open(); err != nil {
		return err
	}
	cancels, err := c.cancels(ids, reason)
	for part := range slices.Chunk(cancels, cancelsAtOnce) {
		var at engine.Position
		if err == nil {
			at, err = c.sendOutside(ctx, &engine.Effects{Stops: part, Person: engine.PersonOf(ctx)})
		}
		if err == nil {
			err = c.commit(ctx, at)
		}
	}
	return err
}

// cancelsAtOnce bounds the cancels of one record from outside.
const cancelsAtOnce = 256

// Stop cancels invocations with the outcome of the attempt. Its own nested calls are cancelled at
// once, since the outcome waits for them. So are all that a run cancels.
func (attempt *Attempt) Stop(_ context.Context, ids []engine.ID, reason string) error {
	cancels, err := attempt.c.cancels(ids, reason)
	if err = cmp.Or(attempt.writable("cancel"), err); err != nil {
		return err
	}
	if attempt.run != nil {
		for i := 0; i < len(cancels) && err == nil; i++ {
			err = attempt.run.sendOnce(replay.Cancel, "of "+cancels[i].ID.String(), nil, Undeclared, engine.Effects{Stops: cancels[i : i+1]})
		}
		return err
	}
	var now, later []engine.Stop
	for _, s := range cancels {
		if attempt.hasCalled(s.ID) {
			now = append(now, s)
		} else {
			later = append(later, s)
		}
	}
	attempt.mu.Lock()
	attempt.mu.cancels = append(attempt.mu.cancels, later...)
	attempt.mu.Unlock()
	if now == nil {
		return nil
	}
	return attempt.c.insist(func() error {
		_, err := attempt.record(&engine.Effects{Stops: now})
		return err
	})
}

// hasCalled reports whether id is a nested call of the attempt that has not ended.
func (attempt *Attempt) hasCalled(id engine.ID) bool {
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	for p := attempt.c.mu.waits[id]; p != nil; p = p.also {
		if p.attempt == attempt && p.nested {
			return true
		}
	}
	return false
}

// Defer records a method of the attempt's actor that runs at every end of the invocation. A second
// Defer of the method changes nothing.
func (attempt *Attempt) Defer(ctx context.Context, method string) error {
	if err := attempt.writable("defer"); err != nil {
		return err
	}
	if attempt.run != nil {
		return attempt.errorf(engine.ErrBadMethod, "a workflow has no other method to defer: give its actions and calls undos")
	}
	r := attempt.req
	undo, err := attempt.undo(ctx, engine.DeferredID(r.Scope(), r.Actor, method), Call{To: r.Actor, Method: method}, nil)
	if err != nil {
		return err
	}
	undo.Undo.When = engine.UndoDeferred
	return attempt.note(engine.Progress{Undo: undo})
}

// within returns engine.Request.Within for a call that is made at a time.
func (call *Call) within(now time.Time) time.Duration {
	if call.Within <= 0 {
		return 0
	}
	return min(call.Within, longestWait) + min(max(call.NotBefore.Sub(now), 0), longestWait)
}
