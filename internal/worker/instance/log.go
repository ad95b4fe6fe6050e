package instance

import (
	"context"
	"errors"
	"fmt"
	"iter"

	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/loghead"
	"github.com/pawl-go/pawl/internal/worker/misuse"
	"github.com/pawl-go/pawl/pawltype"
)

// Log is the content of a pawl.Log.
type Log[T any] struct{ logField }

// LogEntry is an entry of a [Log].
type LogEntry[T any] struct {
	Position int64
	Value    T
}

// Append implements the method of pawl.Log.
func (c *Log[T]) Append(ctx context.Context, v T) int64 {
	writes := c.writer(ctx)
	b, err := valuecodec.Encode(c.inst.t.Codec, v)
	if err != nil {
		c.inst.refuse(&pawltype.Error{Code: pawltype.ErrBadPayload, Err: fmt.Errorf("encode an entry of %v: %w", c.spec, err)})
		return 0
	}
	if err := engine.CheckValue(c.spec, len(b), c.inst.t.PayloadLimit); err != nil {
		c.inst.refuse(err)
		return 0
	}
	return c.changedHead().Append(writes, b)
}

// Trim implements the method of pawl.Log.
func (c *Log[T]) Trim(ctx context.Context, n int) {
	writes := c.writer(ctx)
	c.changedHead().Trim(writes, n)
}

// Len implements the method of pawl.Log.
func (c *Log[T]) Len(ctx context.Context) int {
	c.reader(ctx)
	return c.head.Len()
}

// Last implements the method of pawl.Log.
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

// From implements the method of pawl.Log.
func (c *Log[T]) From(ctx context.Context, position int64) iter.Seq2[LogEntry[T], error] {
	r := c.reader(ctx)
	from, end := max(position, c.head.First), c.head.Next
	return func(yield func(LogEntry[T], error) bool) {
		if from >= end {
			return
		}
		for field, err := range r.all(ctx, loghead.Key(from)) {
			e := LogEntry[T]{Position: loghead.Position(field.Entry)}
			if err == nil && (e.Position >= end || e.Position == 0) {
				return
			}
			if err == nil {
				e.Value, err = decodeEntry[T](r.attempt, &c.mapField, field.Entry, field.Value)
			}
			if !yield(e, err) || err != nil {
				return
			}
		}
	}
}

// Preview implements the method of pawl.Log.
func (c *Log[T]) Preview(ctx context.Context, text string) {
	if c.self != &c.mapField {
		panic(misuse.New(pawltype.ErrNotInMethod, errCopied))
	}
	a := actionOf(ctx)
	if a == nil || a.Instance() != c.inst {
		panic(misuse.New(pawltype.ErrNotInMethod, fmt.Errorf("preview %v: %w", c.spec, errNeedsAction)))
	}
	a.Preview(c.spec.Name, text)
}

// logField is the part of a Log that does not depend on its type: a map, and a flat durable field with its bounds.
type logField struct {
	mapField
	head, recordedHead loghead.Head
	headDirty          bool
}

var errNeedsAction = errors.New("the context is not that of an action of its actor: call Preview inside Act")

func (c *logField) load(rec []byte, _ string) (err error) {
	if c.head, err = loghead.Parse(rec); err != nil {
		return c.inst.badState(c.spec, len(rec), err)
	}
	c.recordedHead = c.head
	return nil
}

// presence corrects the recorded keys by the changes of the log.
func (c *logField) presence(has map[string]bool) {
	if c.headDirty {
		has[c.spec.Name] = c.head.ID != ""
	}
}

// changedHead returns the bounds to write to. They are dirty from then on.
func (c *logField) changedHead() *loghead.Head {
	if !c.headDirty {
		c.headDirty = true
		c.inst.dirty = append(c.inst.dirty, pendingHead{&c.mapField, c})
	}
	return &c.head
}

// pendingHead is the changed bounds of a log in the list of changed durable fields.
type pendingHead struct {
	*mapField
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

// drop also removes the bounds, so that the next entry begins another log.
func (c *logField) drop() {
	c.mapField.drop()
	*c.changedHead() = loghead.Head{}
}
