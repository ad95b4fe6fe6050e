package pawl

import (
	"context"
	"errors"
	"iter"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/live"
)

// ReadLog iterates over the committed entries of an actor's [Log], from a position on, and ends with the entry that was the last one when it
// began. The argument log is the stored name of the field:
//
//	for entry, err := range pawl.ReadLog[Message](ctx, chat, "messages", 1) { ... }
//
// Clients, methods and actions can call it. A workflow reads a log in an action. Entries that are trimmed or deleted meanwhile are left
// out. To wait for further entries, a client uses [Follow].
func ReadLog[T, A any](ctx context.Context, of Ref[A], log string, from int64) iter.Seq2[LogEntry[T], error] {
	return endingWithError(func(yield func(LogEntry[T]) bool) error {
		o, err := originOfQuery(ctx, "a log can change between replays, so a workflow cannot read it directly: call ReadLog in an action")
		if err != nil {
			return err
		}
		codec, err := o.app.codecOfLog(of.Type, log)
		if err != nil {
			return err
		}
		for rest := (live.Stretch{From: from}); ; {
			var page []live.Update
			if page, rest, err = live.ReadPage(ctx, o.comp, of.actor(), log, rest); err != nil {
				return err
			}
			for i := range page {
				if u, err := typedUpdate[T](codec, &page[i]); err != nil || !yield(LogEntry[T]{u.Position, u.Value}) {
					return err
				}
			}
			if rest.Cursor() == "" {
				return nil
			}
		}
	})
}

// ReadLog is the function [ReadLog] for the log of the run with an id. The error is [ErrNotFound] if there is no such run.
func (w Workflow[In, Out]) ReadLog[T any](ctx context.Context, id string, from int64) iter.Seq2[LogEntry[T], error] {
	return ReadLog[T](ctx, w.Ref(id), engine.RunLog, from)
}

// originOfRead is originOf for a request that may turn out to change nothing. An action makes it as a client.
func originOfRead(ctx context.Context) (origin, error) {
	if _, isMethod := ctx.(*dispatch.Attempt); !isMethod {
		app, _ := ctx.Value(appKey{}).(*App)
		if a := actionOf(ctx); a != nil && (app == nil || app == a.app) {
			return origin{app: a.app, comp: a.attempt.Worker(), action: a}, nil
		}
	}
	return originOf(ctx)
}

// originOfQuery is originOfRead for a request that is never recorded. The code of a workflow gets the advice as an error.
func originOfQuery(ctx context.Context, advice string) (origin, error) {
	if actionOf(ctx) != nil {
		return originOfRead(ctx)
	}
	return originOfUnrecorded(ctx, advice)
}

// actionCaller is the caller of an origin with an action.
type actionCaller struct {
	*dispatch.Worker
	action *action
}

func (c actionCaller) Read(ctx context.Context, call dispatch.Call) (*engine.Outcome, error) {
	o, err := c.ReadInAction(ctx, call)
	if errors.Is(err, dispatch.ErrNotReadOnly) {
		return nil, c.action.refuseMethod(&call)
	}
	return o, err
}

// refuseMethod returns the error for a call of a method that is not read-only.
func (a *action) refuseMethod(call *dispatch.Call) error {
	return a.refuse("called "+wording.Call(call.To.Type, call.To.ID, call.Method)+", which is not a read-only method",
		"Register the method with pawl.ReadOnly, or move that call")
}
