package pawl

import (
	"context"
	"iter"

	"github.com/pawl-go/pawl/internal/worker/instance"
)

// Map is a durable map in an actor. Each entry is read and written separately, so the map may be larger than memory.
// Keys are sorted by their bytes and have at most 1 KiB.
//
//	type Cart struct{ items pawl.Map[string, int] }
//
//	c.items.Set(ctx, "apple", 3)
//	n, ok, err := c.items.Get(ctx, "apple")
//
// The rules for [Value] also apply to a Map, with two differences. Reads can fail, with [ErrUnavailable], or with
// [ErrBadState] for an entry that cannot be decoded. And Get returns a new copy each time, which you may change.
type Map[K ~string, V any] struct {
	_ noCopy
	f instance.Map[K, V]
	_ [0]func(K) V
}

// Entry is an entry of a [Map].
type Entry[K ~string, V any] struct {
	Key   K
	Value V
}

// Get returns the value of k. ok is false if k has none.
//
// If the engine is in another process, a read takes up to two round trips. A busy actor learns which keys
// its map has, and then needs none for a new key, so dropping duplicates by their ids is cheap. That holds for
// entries of up to 1 KiB on average, and for about ten million keys in one process.
func (c *Map[K, V]) Get(ctx context.Context, k K) (v V, ok bool, err error) { return c.f.Get(ctx, k) }

// Set sets the value of k. If v cannot be encoded, or k or v is too large, the method fails
// when it ends.
func (c *Map[K, V]) Set(ctx context.Context, k K, v V) { c.f.Set(ctx, k, v) }

// Delete removes k. It does nothing if k has no value.
func (c *Map[K, V]) Delete(ctx context.Context, k K) { c.f.Delete(ctx, k) }

// Clear removes all entries.
func (c *Map[K, V]) Clear(ctx context.Context) { c.f.Clear(ctx) }

// Len returns the number of entries. It reads all of them.
func (c *Map[K, V]) Len(ctx context.Context) (n int, err error) { return c.f.Len(ctx) }

// All iterates over the entries, sorted by key. An error ends the iteration. The map may be
// changed during the iteration, which then returns the changed entries.
func (c *Map[K, V]) All(ctx context.Context) iter.Seq2[Entry[K, V], error] { return c.From(ctx, "") }

// From is like [Map.All], but begins with the first key that is not less than k.
func (c *Map[K, V]) From(ctx context.Context, k K) iter.Seq2[Entry[K, V], error] {
	entries := c.f.From(ctx, k)
	return func(yield func(Entry[K, V], error) bool) {
		entries(func(e instance.Entry[K, V], err error) bool { return yield(Entry[K, V](e), err) })
	}
}
