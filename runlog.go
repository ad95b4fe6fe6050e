package pawl

import (
	"context"
	"iter"
	"net/http"

	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Append adds an entry to the log of a workflow's run, which clients read with [Workflow.Follow]. Each entry is stored
// once, also after a crash. The entry replaces the text that finished actions have shown with [Preview].
//
// In the workflow's own code, Append is a step like [Tell], and the entry is stored at once. Inside an action it is no
// step: the entry is stored together with the action's result, and dropped if the attempt fails.
//
// Append returns [ErrBadMethod] in an actor, which has a [Log] for this.
func Append(ctx context.Context, entry any) error {
	if running := attemptOf(ctx); running != nil {
		a := running.action
		value, err := a.app.encodeEntry(entry)
		if err != nil {
			return err
		}
		return a.app.placed(a.AppendToLog(running.turn, value))
	}
	o, err := stepOrigin(ctx, "Append")
	if err != nil {
		return err
	}
	value, err := o.app.encodeEntry(entry)
	if err != nil {
		return err
	}
	noteFormerEncoding(&o, value, entry)
	return o.app.placed(o.attempt.AppendToLog(ctx, value))
}

// Preview is [Log.Preview] for the log of a workflow's run. Call it inside an action of the workflow, with the action's
// context, or it panics.
//
// Clients show the text until the attempt fails. After a success it stays until the run appends an entry, ends, or
// leaves memory for a wait.
func Preview(ctx context.Context, text string) {
	a, err := runningAction(ctx, "Preview")
	if err == nil {
		err = a.PreviewInRun(attemptOf(ctx).turn, text)
	}
	if err != nil {
		panic(err)
	}
}

// Follow is the function [Follow] for the log of the run with an id:
//
//	for u, err := range Report.Follow[Line](ctx, "17", "") { ... }
//
// The iteration ends when the run has ended. If the run is deleted, or the next run takes its id, the log is deleted too,
// and a reader that has begun ends with [UpdateGap]. Otherwise the error is [ErrNotFound] if there is no such run.
func (w Workflow[In, Out]) Follow[T any](ctx context.Context, id, after string) iter.Seq2[Update[T], error] {
	return Follow[T](ctx, w.Ref(id), engine.RunLog, after)
}

// FollowSSE is the function [FollowSSE] for the log of the run with an id. The last update has the kind "end". The page
// has to close its EventSource then, or the browser connects again.
func (w Workflow[In, Out]) FollowSSE[T any](to http.ResponseWriter, r *http.Request, id, after string) error {
	return FollowSSE[T](to, r, w.Ref(id), engine.RunLog, after)
}

func (a *App) encodeEntry(entry any) ([]byte, error) {
	value, err := valuecodec.Encode(a.cfg.Codec, entry)
	if err != nil {
		return nil, valuecodec.BadPayload("encode", "entry", entry, err)
	}
	return value, nil
}
