package instance

import (
	"context"
	"fmt"
	"iter"
	"slices"

	"github.com/pawl-go/pawl/internal/codec/scan"
	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/overlay"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/misuse"
	"github.com/pawl-go/pawl/pawltype"
)

// Map is the content of a pawl.Map.
type Map[K ~string, V any] struct{ mapField }

// Entry is an entry of a [Map].
type Entry[K ~string, V any] struct {
	Key   K
	Value V
}

// Get implements the method of pawl.Map.
func (c *Map[K, V]) Get(ctx context.Context, k K) (v V, ok bool, err error) {
	r := c.reader(ctx)
	if v, ok = c.borrowed(ctx, string(k)); ok {
		return v, true, nil
	}
	rec, ok, err := r.get(ctx, string(k))
	if err != nil || !ok {
		return v, false, err
	}
	if v, err = decodeEntry[V](r.attempt, &c.mapField, string(k), rec); err == nil && c.lends(ctx, r) {
		v, _ = c.lend(string(k), v, rec, false)
	}
	return v, err == nil, err
}

// Set implements the method of pawl.Map.
func (c *Map[K, V]) Set(ctx context.Context, k K, v V) {
	c.writer(ctx)
	c.inst.replaced(c.spec, string(k))
	c.put(string(k), v)
}

// put writes an entry and returns its encoding, or nil if that fails the method.
func (c *Map[K, V]) put(key string, v V) []byte {
	b, err := valuecodec.Encode(c.inst.t.Codec, v)
	if err != nil {
		c.inst.refuse(&pawltype.Error{Code: pawltype.ErrBadPayload, Err: fmt.Errorf("encode entry %q of %v: %w", key, c.spec, err)})
		return nil
	}
	if err := c.inst.checkEntry(c.spec, key, b); err != nil {
		c.inst.refuse(err)
		return nil
	}
	c.changed().Set(key, b)
	return b
}

// Delete implements the method of pawl.Map.
func (c *Map[K, V]) Delete(ctx context.Context, k K) {
	c.writer(ctx).Delete(string(k))
	c.inst.replaced(c.spec, string(k))
}

// Clear implements the method of pawl.Map.
func (c *Map[K, V]) Clear(ctx context.Context) {
	c.writer(ctx)
	c.drop()
}

// Len implements the method of pawl.Map.
func (c *Map[K, V]) Len(ctx context.Context) (n int, err error) {
	for _, err := range c.reader(ctx).keys(ctx, "") {
		if err != nil {
			return 0, err
		}
		n++
	}
	return n, nil
}

// From implements the method of pawl.Map.
func (c *Map[K, V]) From(ctx context.Context, k K) iter.Seq2[Entry[K, V], error] {
	r := c.reader(ctx)
	return func(yield func(Entry[K, V], error) bool) {
		for field, err := range r.all(ctx, string(k)) {
			if err != nil {
				yield(Entry[K, V]{Key: K(field.Entry)}, err)
				return
			}
			v, isBorrowed := c.borrowed(ctx, field.Entry)
			var brief *loan
			if !isBorrowed {
				if v, err = decodeEntry[V](r.attempt, &c.mapField, field.Entry, field.Value); err == nil && c.lends(ctx, r) {
					v, brief = c.lend(field.Entry, v, field.Value, true)
				}
			}
			if !yield(Entry[K, V]{K(field.Entry), v}, err) || err != nil {
				return
			}
			c.endBrief(brief)
		}
	}
}

// mapField is the part of a Map that does not depend on its types.
type mapField struct {
	self    *mapField
	inst    *Instance
	spec    *scan.Field
	pending *overlay.Map // changes that are not recorded yet; nil if there are none
}

func (c *mapField) bind(i *Instance, s *scan.Field) error {
	if c.self != nil {
		return i.usedActor()
	}
	c.self, c.inst, c.spec = c, i, s
	return nil
}

// reader returns the entries for reading. It panics unless ctx belongs to a running method of
// the actor.
func (c *mapField) reader(ctx context.Context) *entries {
	if c.self != c {
		panic(misuse.New(pawltype.ErrNotInMethod, errCopied))
	}
	attempt := c.inst.enter(ctx, c.spec)
	return &entries{
		inst: c.inst, attempt: attempt,
		names:   slices.Concat([]string{c.spec.Name}, c.spec.Was),
		overlay: func() *overlay.Map { return c.pending },
	}
}

// writer returns the pending changes for writing. It panics unless ctx belongs to a running
// method of the actor that may write.
func (c *mapField) writer(ctx context.Context) *overlay.Map {
	if c.self != c {
		panic(misuse.New(pawltype.ErrNotInMethod, errCopied))
	}
	c.inst.change(ctx, c.spec)
	return c.changed()
}

func decodeEntry[V any](attempt *dispatch.Attempt, c *mapField, key string, rec []byte) (v V, err error) {
	rec = withPresentNames[V](c.spec, rec)
	if err := valuecodec.Decode(c.inst.t.Codec, rec, &v); err != nil {
		var none V
		return none, c.inst.badState(c.spec, len(rec), fmt.Errorf("entry %q: %w", key, err))
	}
	if lost := lostOf(c.inst.t.Codec, c.spec, rec, &v); lost != nil {
		if err := attempt.RefuseLoss(lost...); err != nil {
			var none V
			return none, err
		}
	}
	return v, nil
}

// changed returns the overlay to write to. The map is dirty from then on.
func (c *mapField) changed() *overlay.Map {
	if c.pending == nil {
		c.pending = &overlay.Map{}
		c.inst.dirty = append(c.inst.dirty, c)
	}
	return c.pending
}

func (c *mapField) encoded(dst []write) ([]write, []byte, error) {
	return mapWrites(dst, c.pending, c.spec.Name, c.spec.Was), nil, nil
}

// mapWrites appends the writes for the changes o of a map with the state key field and the
// former keys was.
func mapWrites(dst []write, o *overlay.Map, field string, was []string) []write {
	dst = o.AppendWrites(dst, engine.Key{Field: field, InMap: true})
	for _, old := range was {
		part := engine.Key{Field: old, InMap: true}
		if o.Cleared() {
			dst = append(dst, write{Op: engine.Clear, Key: part})
			continue
		}
		for k := range o.Deleted() {
			dst = append(dst, write{Op: engine.Delete, Key: overlay.KeyIn(part, k)})
		}
		for k := range o.Puts("") {
			dst = append(dst, write{Op: engine.Delete, Key: overlay.KeyIn(part, k)})
		}
	}
	return dst
}

func (c *mapField) recorded([]byte) { c.pending = nil }
func (c *mapField) discard()        { c.pending = nil }
func (c *mapField) forget()         {}

// checkEntry returns ErrTooLarge if the key or value of a map's entry exceeds its limit.
func (i *Instance) checkEntry(field fmt.Stringer, key string, value []byte) error {
	if err := engine.CheckName("state key", key, engine.KeyLimit); err != nil {
		return err
	}
	return engine.CheckValue(entryName{field, key}, len(value), i.t.PayloadLimit)
}

// entryName names an entry in error messages.
type entryName struct {
	field fmt.Stringer
	key   string
}

func (n entryName) String() string { return fmt.Sprintf("entry %q of %v", n.key, n.field) }

func (c *mapField) drop() {
	c.changed().Clear()
	c.inst.cleared(c.spec)
}

func (c *mapField) core() *mapField { return c }
