package pawl

import (
	"context"
	"reflect"

	"github.com/pawl-go/pawl/internal/codec/scan"
	"github.com/pawl-go/pawl/internal/worker/instance"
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
	f instance.Value[T]
}

// noCopy makes go vet report copies.
type noCopy struct{}

func (*noCopy) Lock()   {}
func (*noCopy) Unlock() {}

// Get returns the value, or the zero value if none was set.
func (c *Value[T]) Get(ctx context.Context) T { return c.f.Get(ctx) }

// Lookup returns the value. ok is false if none was set.
func (c *Value[T]) Lookup(ctx context.Context) (v T, ok bool) { return c.f.Lookup(ctx) }

// Set sets the value. Do not change v afterwards. v is encoded when it is recorded; if that
// fails, or if the encoding exceeds [Limits].Payload, the method fails with [ErrBadPayload] or
// [ErrTooLarge].
func (c *Value[T]) Set(ctx context.Context, v T) { c.f.Set(ctx, v) }

// Update sets the value to the result of f for the current value, and returns the new value.
func (c *Value[T]) Update(ctx context.Context, f func(T) T) T { return c.f.Update(ctx, f) }

// Edit calls f, which may change the value in place.
func (c *Value[T]) Edit(ctx context.Context, f func(*T)) { c.f.Edit(ctx, f) }

// Delete removes the value.
func (c *Value[T]) Delete(ctx context.Context) { c.f.Delete(ctx) }

// durable is implemented by pointers to durable fields, and so by pointers to the structs that embed one.
type durable interface {
	inner() instance.Field
	fieldType() *scan.FieldType
}

func (c *Value[T]) inner() instance.Field  { return &c.f }
func (c *Map[K, V]) inner() instance.Field { return &c.f }
func (c *Log[T]) inner() instance.Field    { return &c.f }

func (*Value[T]) fieldType() *scan.FieldType {
	return &scan.FieldType{Contents: []reflect.Type{reflect.TypeFor[T]()}}
}

func (*Map[K, V]) fieldType() *scan.FieldType {
	return &scan.FieldType{Contents: []reflect.Type{reflect.TypeFor[V]()}, InMap: true}
}

func (*Log[T]) fieldType() *scan.FieldType {
	return &scan.FieldType{Contents: []reflect.Type{reflect.TypeFor[T]()}, InMap: true, Log: true}
}

// fieldTypeOf is scan.Fields.TypeOf.
func fieldTypeOf(t reflect.Type) *scan.FieldType {
	if t.Kind() != reflect.Struct || !reflect.PointerTo(t).Implements(reflect.TypeFor[durable]()) {
		return nil
	}
	return reflect.New(t).Interface().(durable).fieldType()
}
