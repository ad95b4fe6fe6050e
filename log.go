package pawl

import (
	"context"
	"iter"

	"github.com/pawl-go/pawl/internal/worker/instance"
)

// Log is a durable, append-only list in an actor, such as the messages of a conversation. Appending costs the same at
// any length, and clients can stream the log with [Follow]. Positions start at 1 and never change, except that they
// start again after [ClearState] or a purge.
//
// The rules for [Map] also apply to a Log, but a Log does not support was= in its tag. To rename the field, keep its
// stored name in the tag.
type Log[T any] struct {
	_ noCopy
	f instance.Log[T]
	_ [0]func() T
}

// LogEntry is an entry of a [Log].
type LogEntry[T any] struct {
	Position int64
	Value    T
}

// Append adds an entry, and returns its position. If v cannot be encoded or is too large, the method
// fails when it ends.
func (c *Log[T]) Append(ctx context.Context, v T) int64 { return c.f.Append(ctx, v) }

// Trim drops all but the last n entries. One call frees the disk space of at most 10,000 dropped entries, and later
// calls free more. Trim(ctx, 0) frees all of it.
func (c *Log[T]) Trim(ctx context.Context, n int) { c.f.Trim(ctx, n) }

// Len returns the number of entries, without reading them.
func (c *Log[T]) Len(ctx context.Context) int { return c.f.Len(ctx) }

// Last returns the last n entries, the oldest first.
func (c *Log[T]) Last(ctx context.Context, n int) ([]T, error) { return c.f.Last(ctx, n) }

// From iterates over the entries from a position on, up to the last one at the time of the call.
// An error ends the iteration.
func (c *Log[T]) From(ctx context.Context, position int64) iter.Seq2[LogEntry[T], error] {
	entries := c.f.From(ctx, position)
	return func(yield func(LogEntry[T], error) bool) {
		entries(func(e instance.LogEntry[T], err error) bool { return yield(LogEntry[T](e), err) })
	}
}

// Preview streams unfinished text, such as the next token of a model, to the clients that [Follow] the log. Call it
// inside an action, with the action's context, or it panics with [ErrNotInMethod]. It is safe for concurrent use, and
// neither blocks nor fails.
//
// The text is never recorded. Clients show it until the attempt fails or the step ends, and then get an [UpdateReset].
// Beyond 1 MiB for one log, further text is dropped and [Update].Cut is true.
func (c *Log[T]) Preview(ctx context.Context, text string) { c.f.Preview(ctx, text) }
