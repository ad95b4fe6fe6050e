package ledger

import (
	"context"
	"iter"

	"github.com/pawl-go/pawl/engine"
)

// SetAside owns the chores that have left the queue in order to wait for undos (Chore.Awaits). An undo may wait for an operator,
// so such a chore must not hold up the queue.
type SetAside struct{ any bool }

// Any reports whether the sweep has ever set a chore aside.
func (s *SetAside) Any() bool { return s.any }

// fieldSetAside is the field of EncodeCounts for SetAside.Any.
const fieldSetAside = 41

// ChoreKey identifies a chore that is set aside, by its fields Join and Delegate.
type ChoreKey struct{ Join, Delegate engine.ID }

// Key returns the key under which the chore is set aside.
func (c *Chore) Key() ChoreKey { return ChoreKey{c.Join, c.Delegate} }

func (k ChoreKey) encode() string { return idKey(k.Join) + idKey(k.Delegate) }

// SetAside stores a chore outside of the queue, in place of another chore with its key.
func (x *Changes) SetAside(c *Chore) {
	x.Set(mapSetAside, c.Key().encode(), c.Encode())
	x.NeedsLives = true
}

// DropSetAside undoes SetAside.
func (x *Changes) DropSetAside(c *Chore) { x.Set(mapSetAside, c.Key().encode(), nil) }

// Requeue moves a chore that was set aside to the end of the queue, where it awaits nothing.
func (x *Changes) Requeue(c Chore) {
	x.DropSetAside(&c)
	c.Awaits = nil
	x.Chore, x.NeedsLives = c.Encode(), true
}

// ChoreSetAside returns the chore that is set aside under a key, or nil.
func (r Reader) ChoreSetAside(k ChoreKey) (*Chore, error) {
	b, err := r.state.Lookup(mapSetAside, k.encode())
	if b == nil {
		return nil, err
	}
	c, err := DecodeChore(b)
	return &c, err
}

// KeysSetAside yields the keys of all chores that are set aside.
func (r Reader) KeysSetAside(ctx context.Context) iter.Seq2[ChoreKey, error] {
	return each(ctx, r, mapSetAside, "", "", smallPage, func(c engine.Cell) (ChoreKey, error) {
		return ChoreKey{firstID(c.Entry), firstID(c.Entry[idSize:])}, nil
	})
}
