package pawl

import (
	"bytes"
	"context"
	"fmt"
	"reflect"
	"unsafe"

	"github.com/pawl-go/pawl/internal/codec/scan"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// Value is a durable field of an actor: its value survives crashes and restarts. Declare it in the actor's struct, and
// use it in the actor's methods:
//
//	type Account struct{ balance pawl.Value[int] }
//
//	func (a *Account) Deposit(ctx context.Context, cents int) (int, error) {
//		return a.balance.Update(ctx, func(n int) int { return n + cents }), nil
//	}
//
// A method sees its own changes at once. Pawl records them when the method succeeds, and discards them if it returns an
// error, panics or crashes. The value is loaded with the actor, so use a [Map] or a [Log] for large collections.
//
// Change the value only with Set, Update or Edit. If T contains slices, maps or pointers, Get does not copy them, and a
// change that you make through them is not recorded and is lost.
//
// T must be encodable, by default as JSON. Pawl rejects a value that would not decode to an equal value. The content of
// an interface decodes as maps, slices and scalars.
//
// The value is stored under the name of the field. A struct tag changes that:
//
//   - `pawl:"name"` stores it under another name.
//   - `pawl:"name,was=old"` also reads values that were stored under the name old. Use it when you rename the field. A
//     renamed field of a struct inside T declares its former JSON name with `pawl:",was=old"`.
//   - `pawl:"name,index"` lets [Find] and [Count] look actors up by the value.
//
// Use a Value only with the context of a running method of its actor, and from one goroutine at a time. Its methods
// panic with [ErrNotInMethod] for any other context or if the Value was copied, and with [ErrEnded] after the method
// has ended. A write in a read-only method fails that method with [ErrReadOnly].
type Value[T any] struct {
	_ noCopy
	field
	v T
}

// noCopy makes go vet report copies.
type noCopy struct{}

func (*noCopy) Lock()   {}
func (*noCopy) Unlock() {}

// field is the part of a Value that does not depend on its type.
type field struct {
	self *field // the address at which the durable field was bound, to detect copies
	inst *instance
	spec *scan.Field
	// The recorded bytes, which are shared and never changed. A slice would make a durable field 16 bytes larger.
	recData *byte
	recLen  uint32
	flags   fieldFlags
}

func (c *field) rec() []byte     { return unsafe.Slice(c.recData, c.recLen) }
func (c *field) setRec(b []byte) { c.recData, c.recLen = unsafe.SliceData(b), uint32(len(b)) }

type fieldFlags uint8

const (
	hasRec  fieldFlags = 1 << iota // rec is the recorded value
	fromOld                        // rec was recorded under a former name
	decoded                        // v is the current value
	present                        // the durable field has a value
	dirty                          // changed since it was last recorded
)

func (c *field) is(f fieldFlags) bool { return c.flags&f != 0 }

// in returns the durable field in the actor at the address base.
func fieldIn(s *scan.Field, base unsafe.Pointer) durable {
	return reflect.NewAt(s.Type, unsafe.Add(base, s.Offset)).Interface().(durable)
}

func (c *field) bind(i *instance, s *scan.Field) error {
	if c.self != nil {
		return i.usedActor()
	}
	c.self, c.inst, c.spec = c, i, s
	return nil
}

// enter panics unless ctx belongs to a running method of the durable field's actor.
func (c *field) enter(ctx context.Context) {
	if c.self != c {
		panic(misuse(ErrNotInMethod, errCopied))
	}
	attempt, ok := ctx.(*dispatch.Attempt)
	if !ok || attempt.Instance() != dispatch.Instance(c.inst) || attempt.Check() != nil {
		c.inst.enter(ctx, c.spec)
	}
}

func (c *field) change(ctx context.Context) {
	if c.self != c {
		panic(misuse(ErrNotInMethod, errCopied))
	}
	c.inst.change(ctx, c.spec)
}

func (*Value[T]) isMap() bool              { return false }
func (*Value[T]) contents() []reflect.Type { return []reflect.Type{reflect.TypeFor[T]()} }

// Get returns the value, or the zero value if none was set.
func (c *Value[T]) Get(ctx context.Context) T {
	c.enter(ctx)
	return c.current()
}

// Lookup returns the value. ok is false if none was set.
func (c *Value[T]) Lookup(ctx context.Context) (v T, ok bool) {
	c.enter(ctx)
	v = c.current()
	return v, c.is(present)
}

// Set sets the value. Do not change v afterwards. v is encoded when it is recorded; if that
// fails, or if the encoding exceeds [Limits].Payload, the method fails with [ErrBadPayload] or
// [ErrTooLarge].
func (c *Value[T]) Set(ctx context.Context, v T) {
	c.change(ctx)
	c.put(v)
}

// Update sets the value to the result of f for the current value, and returns the new value.
func (c *Value[T]) Update(ctx context.Context, f func(T) T) T {
	c.change(ctx)
	c.put(f(c.current()))
	return c.v
}

// Edit calls f, which may change the value in place.
func (c *Value[T]) Edit(ctx context.Context, f func(*T)) {
	c.change(ctx)
	c.put(c.current()) // before f, so that the change is undone if f panics
	f(&c.v)
}

// Delete removes the value.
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
	c.v = v
	if !c.is(dirty) {
		c.inst.dirty = append(c.inst.dirty, c)
	}
	c.flags |= decoded | present | dirty
}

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
		if err := decode(c.inst.t.codec, c.rec(), &v); err != nil {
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
	noteUnknownFields(c.inst, c.spec, rec, &c.v)
	return nil
}

// bytes returns the encoded current value.
func (c *Value[T]) bytes() ([]byte, error) {
	if !c.is(dirty) {
		return c.rec(), nil
	}
	b, err := encode(c.inst.t.codec, c.v)
	if err != nil {
		return nil, &Error{Code: ErrBadPayload, Err: fmt.Errorf("encode %v: %w", c.spec, err)}
	}
	if c.is(hasRec) && c.inst.t.keepsUnknownFields(c.spec) {
		if b, err = withUnknownFields[T](c.inst, c.spec, c.rec(), b); err != nil {
			return nil, err
		}
	}
	return b, engine.CheckSize(c.spec, len(b), c.inst.t.app.cfg.Limits.Payload)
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

// deleted appends the write that removes the recorded value, if there is one.
func (c *field) deleted(dst []write) []write {
	if c.is(hasRec) && !c.is(fromOld) {
		dst = append(dst, write{Op: engine.Delete, Key: engine.Key{Field: c.spec.Name}})
		return c.withoutFormer(dst) // a value that this one hides must not return
	}
	return c.migrated(dst)
}

// migrated appends the writes that remove the value from its former names.
func (c *field) migrated(dst []write) []write {
	if !c.is(fromOld) {
		return dst
	}
	return c.withoutFormer(dst)
}

func (c *field) withoutFormer(dst []write) []write {
	for _, old := range c.spec.Was {
		dst = append(dst, write{Op: engine.Delete, Key: engine.Key{Field: old}})
	}
	return dst
}

func (c *Value[T]) recorded(rec []byte) {
	c.flags &^= dirty | fromOld | hasRec
	c.setRec(nil)
	if c.is(present) {
		c.setRec(rec)
		c.flags |= hasRec
	}
	if c.spec.Refs {
		c.forget()
	}
}

func (c *Value[T]) discard() {
	c.flags &^= dirty | present
	c.undecode()
}

func (c *Value[T]) forget() {
	if !c.is(dirty) {
		c.undecode()
	}
}

func (c *Value[T]) touched() bool {
	if !c.is(decoded) || c.is(dirty) {
		return false
	}
	var was T
	if c.is(hasRec) && decode(c.inst.t.codec, c.rec(), &was) != nil {
		return false
	}
	// Another version may have encoded the recorded value differently, so encode it again.
	before, errBefore := encode(c.inst.t.codec, was)
	after, errAfter := encode(c.inst.t.codec, c.v)
	return errBefore == nil && errAfter == nil && !bytes.Equal(before, after)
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

// durable is implemented by pointers to durable fields.
type durable interface {
	bind(i *instance, s *scan.Field) error
	// encoded appends the writes for the durable field's changes, and returns its encoded value.
	encoded(dst []write) ([]write, []byte, error)
	recorded(rec []byte)
	discard()
	// forget drops a decoded value to which the application may still have a reference.
	forget()
	// touched reports whether a decoded value was changed in place.
	touched() bool
	// contents returns the types that the codec has to encode.
	contents() []reflect.Type
	isMap() bool
}

// fieldTypeOf is scan.Fields.TypeOf.
func fieldTypeOf(t reflect.Type) *scan.FieldType {
	if t.Kind() != reflect.Struct || !reflect.PointerTo(t).Implements(reflect.TypeFor[durable]()) {
		return nil
	}
	field := reflect.New(t).Interface().(durable)
	_, isLog := field.(interface{ isLog() })
	return &scan.FieldType{Contents: field.contents(), InMap: field.isMap(), Log: isLog}
}
