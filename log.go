package pawl

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"reflect"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/live"
)

// Log is a durable, append-only list in an actor, such as the messages of a conversation. Appending costs the same at
// any length, and clients can stream the log with [Follow]. Positions start at 1 and never change, except that they
// start again after [ClearState] or a purge.
//
// The rules for [Map] also apply to a Log, but a Log does not support was= in its tag. To rename the field, keep its
// stored name in the tag.
type Log[T any] struct {
	_ noCopy
	logField
	_ [0]func() T
}

// LogEntry is an entry of a [Log].
type LogEntry[T any] struct {
	Position int64
	Value    T
}

// logField is the part of a Log that does not depend on its type: a map, and a flat durable field with its bounds.
type logField struct {
	mapField
	head, recordedHead live.Head
	headDirty          bool
}

func (*Log[T]) contents() []reflect.Type { return []reflect.Type{reflect.TypeFor[T]()} }

// Append adds an entry, and returns its position. If v cannot be encoded or is too large, the method
// fails when it ends.
func (c *Log[T]) Append(ctx context.Context, v T) int64 {
	writes := c.writer(ctx)
	b, err := encode(c.inst.t.codec, v)
	if err != nil {
		c.inst.refuse(&Error{Code: ErrBadPayload, Err: fmt.Errorf("encode an entry of %v: %w", c.spec, err)})
		return 0
	}
	if err := engine.CheckSize(c.spec, len(b), c.inst.t.app.cfg.Limits.Payload); err != nil {
		c.inst.refuse(err)
		return 0
	}
	return c.changedHead().Append(writes, b)
}

// Trim drops all but the last n entries. One call frees the disk space of at most 10,000 dropped entries, and later
// calls free more. Trim(ctx, 0) frees all of it.
func (c *Log[T]) Trim(ctx context.Context, n int) {
	writes := c.writer(ctx)
	c.changedHead().Trim(writes, n)
}

// Len returns the number of entries, without reading them.
func (c *Log[T]) Len(ctx context.Context) int {
	c.reader(ctx)
	return c.head.Len()
}

// Last returns the last n entries, the oldest first.
func (c *Log[T]) Last(ctx context.Context, n int) ([]T, error) {
	values := make([]T, 0, min(max(n, 0), c.Len(ctx)))
	for e, err := range c.From(ctx, c.head.Last(n)) {
		if err != nil {
			return nil, err
		}
		values = append(values, e.Value)
	}
	return values, nil
}

// From iterates over the entries from a position on, up to the last one at the time of the call.
// An error ends the iteration.
func (c *Log[T]) From(ctx context.Context, position int64) iter.Seq2[LogEntry[T], error] {
	r := c.reader(ctx)
	from, end := max(position, c.head.First), c.head.Next
	return func(yield func(LogEntry[T], error) bool) {
		if from >= end {
			return
		}
		for field, err := range r.all(ctx, live.Key(from)) {
			e := LogEntry[T]{Position: live.Position(field.Entry)}
			if err == nil && (e.Position >= end || e.Position == 0) {
				return
			}
			if err == nil {
				e.Value, err = decodeEntry[T](&c.mapField, field.Entry, field.Value)
			}
			if !yield(e, err) || err != nil {
				return
			}
		}
	}
}

// Preview streams unfinished text, such as the next token of a model, to the clients that [Follow] the log. Call it
// inside an action, with the action's context, or it panics with [ErrNotInMethod]. It is safe for concurrent use, and
// neither blocks nor fails.
//
// The text is never recorded. Clients show it until the attempt fails or the step ends, and then get an [UpdateReset].
// Beyond 1 MiB for one log, further text is dropped and [Update].Cut is true.
func (c *Log[T]) Preview(ctx context.Context, text string) {
	if c.self != &c.mapField {
		panic(misuse(ErrNotInMethod, errCopied))
	}
	a := actionOf(ctx)
	if a == nil || a.attempt.Instance() != c.inst {
		panic(misuse(ErrNotInMethod, fmt.Errorf("preview %v: %w", c.spec, errNeedsAction)))
	}
	a.Preview(attemptOf(ctx).turn, c.spec.Name, text)
}

var errNeedsAction = errors.New("the context is not that of an action of its actor: call Preview inside Act")

func (c *logField) load(rec []byte, _ string) (err error) {
	if c.head, err = live.ParseHead(rec); err != nil {
		return c.inst.badState(c.spec, len(rec), err)
	}
	c.recordedHead = c.head
	return nil
}

func (c *logField) isLog() {}

// presence corrects the recorded keys by the changes of the log.
func (c *logField) presence(has map[string]bool) {
	if c.headDirty {
		has[c.spec.Name] = c.head.ID != ""
	}
}

// changedHead returns the bounds to write to. They are dirty from then on.
func (c *logField) changedHead() *live.Head {
	if !c.headDirty {
		c.headDirty = true
		c.inst.dirty = append(c.inst.dirty, pendingHead{pendingMap{&c.mapField}, c})
	}
	return &c.head
}

// pendingHead is the changed bounds of a log in the list of changed durable fields.
type pendingHead struct {
	pendingMap
	log *logField
}

func (p pendingHead) encoded(dst []write) ([]write, []byte, error) {
	if c := p.log; c.head != c.recordedHead {
		dst = append(dst, c.head.Write(c.spec.Name))
	}
	return dst, nil, nil
}

func (p pendingHead) recorded([]byte) { p.log.recordedHead, p.log.headDirty = p.log.head, false }
func (p pendingHead) discard()        { p.log.head, p.log.headDirty = p.log.recordedHead, false }
