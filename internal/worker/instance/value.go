package instance

import (
	"bytes"
	"context"
	"fmt"

	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/pawltype"
)

// Value is the content of a pawl.Value.
type Value[T any] struct {
	field
	v T
}

// Get implements the method of pawl.Value.
func (c *Value[T]) Get(ctx context.Context) T {
	c.enter(ctx)
	if c.spec.Refs {
		return c.shared(ctx)
	}
	return c.current()
}

// Lookup implements the method of pawl.Value.
func (c *Value[T]) Lookup(ctx context.Context) (v T, ok bool) {
	v = c.Get(ctx)
	return v, c.is(present)
}

// Set implements the method of pawl.Value.
func (c *Value[T]) Set(ctx context.Context, v T) {
	c.change(ctx)
	c.put(v)
}

// Update implements the method of pawl.Value.
func (c *Value[T]) Update(ctx context.Context, f func(T) T) T {
	c.change(ctx)
	c.put(f(c.Get(ctx)))
	return c.v
}

// Edit implements the method of pawl.Value.
func (c *Value[T]) Edit(ctx context.Context, f func(*T)) {
	c.change(ctx)
	c.put(c.Get(ctx))                 // before f, so that the change is undone if f panics
	defer c.inst.replaced(c.spec, "") // f may call Get, and then assign
	f(&c.v)
}

// Delete implements the method of pawl.Value.
func (c *Value[T]) Delete(ctx context.Context) {
	c.change(ctx)
	c.drop()
}

func (c *Value[T]) drop() {
	var zero T
	c.put(zero)
	c.flags &^= present
}

// put sets the current value.
func (c *Value[T]) put(v T) {
	c.inst.replaced(c.spec, "")
	c.assign(v)
}

func (c *Value[T]) assign(v T) {
	c.v = v
	if !c.is(dirty) {
		c.inst.dirty = append(c.inst.dirty, c)
	}
	c.flags |= decoded | present | dirty
}

// shared returns the current value of a type with references. A method gets it as a loan, and an action gets a copy.
func (c *Value[T]) shared(ctx context.Context) T {
	i, inAction := c.inst, actionOf(ctx) != nil
	i.lending.Lock()
	defer i.lending.Unlock()
	switch l := i.loanOf(c.spec, ""); {
	case l != nil && inAction:
		return copyOf(i.t.Codec, *l.value.(*T))
	case l != nil:
		return *l.value.(*T)
	case inAction && c.is(dirty):
		return copyOf(i.t.Codec, c.v)
	case !c.is(present) || dispatch.From(ctx).ReadOnly(): // a read-only method has an instance of its own
		return c.current()
	}
	v := c.current()
	if c.forget(); !inAction {
		i.lend(c, c.spec, "", &v, c.rec())
	}
	return v
}

// isChanged implements lender. A changed durable field shares its value with the current loan.
func (c *Value[T]) isChanged(l *loan) bool {
	return (l.outdated || !c.is(dirty)) && differs[T](c.inst.t.Codec, l)
}

func (c *Value[T]) takeChange(l *loan) { c.assign(*l.value.(*T)) }

// current returns the current value, and decodes the recorded one if necessary.
func (c *Value[T]) current() T {
	if !c.is(decoded) {
		if err := c.decode(); err != nil {
			panic(err) // it has been decoded before, when the actor was loaded
		}
	}
	return c.v
}

func (c *Value[T]) decode() error {
	var v T
	if c.is(hasRec) {
		if err := valuecodec.Decode(c.inst.t.Codec, c.rec(), &v); err != nil {
			return c.inst.badState(c.spec, len(c.rec()), err)
		}
		c.flags |= present
	}
	c.v = v
	c.flags |= decoded
	if c.spec.Refs {
		c.inst.decoded = append(c.inst.decoded, c)
	}
	return nil
}

// load sets the recorded value, which was found under key.
func (c *Value[T]) load(rec []byte, key string) error {
	rec = withPresentNames[T](c.spec, rec)
	c.setRec(rec)
	c.flags |= hasRec | present
	if key != c.spec.Name {
		c.flags |= fromOld
	}
	if err := c.decode(); err != nil {
		return err
	}
	c.inst.lost = append(c.inst.lost, lostOf(c.inst.t.Codec, c.spec, rec, &c.v)...)
	return nil
}

// rewrite records the value as its type encodes it.
func (c *Value[T]) rewrite() {
	if c.is(present) {
		c.put(c.current())
	}
}

// bytes returns the encoded current value.
func (c *Value[T]) bytes() ([]byte, error) {
	if !c.is(dirty) {
		return c.rec(), nil
	}
	b, err := valuecodec.Encode(c.inst.t.Codec, c.v)
	if err != nil {
		return nil, &pawltype.Error{Code: pawltype.ErrBadPayload, Err: fmt.Errorf("encode %v: %w", c.spec, err)}
	}
	return b, engine.CheckValue(c.spec, len(b), c.inst.t.PayloadLimit)
}

func (c *Value[T]) encoded(dst []write) ([]write, []byte, error) {
	if !c.is(present) {
		return c.deleted(dst), nil, nil
	}
	b, err := c.bytes()
	if err != nil {
		return dst, nil, err
	}
	if c.is(hasRec) && !c.is(fromOld) && bytes.Equal(b, c.rec()) {
		return dst, c.rec(), nil
	}
	dst = append(dst, write{Op: engine.Put, Key: engine.Key{Field: c.spec.Name}, Value: b})
	return c.migrated(dst), b, nil
}

func (c *Value[T]) recorded(rec []byte) {
	c.flags &^= dirty | fromOld | hasRec
	c.setRec(nil)
	if c.is(present) {
		c.setRec(rec)
		c.flags |= hasRec
	}
	if c.spec.Refs {
		c.inst.lending.Lock()
		defer c.inst.lending.Unlock()
		if l := c.inst.loanOf(c.spec, ""); l != nil {
			l.base = rec
		}
		c.forget()
	}
}

func (c *Value[T]) discard() {
	if c.spec.Refs && c.inst.loanOf(c.spec, "") != nil { // it has the discarded change
		c.inst.replaced(c.spec, "")
	}
	c.flags &^= dirty | present
	c.undecode()
}

func (c *Value[T]) forget() {
	if !c.is(dirty) {
		c.undecode()
	}
}

// undecode drops the decoded value and keeps the recorded bytes.
func (c *Value[T]) undecode() {
	var zero T
	c.v = zero
	c.flags &^= decoded | present
	if c.is(hasRec) {
		c.flags |= present
	}
}

func (c *Value[T]) rawGet() ([]byte, bool, error) {
	if !c.is(present) {
		return nil, false, nil
	}
	b, err := c.bytes()
	return b, err == nil, err
}

func (c *Value[T]) rawSet(b []byte) error {
	var v T
	if err := valuecodec.Decode(c.inst.t.Codec, withPresentNames[T](c.spec, b), &v); err != nil {
		return valuecodec.BadPayload("decode", c.spec.String()+" as", v, err)
	}
	c.put(v)
	return nil
}
