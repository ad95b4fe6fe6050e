package store

import (
	"cmp"
	"context"
	"math/rand/v2"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/overlay"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
)

// sampledDeletions is the number of deleted keys whose sizes Freed looks up, each with a round trip.
const sampledDeletions = 256

// Unsaved estimates how the next checkpoint changes the size of the store.
type Unsaved struct {
	Added   int64 // bytes of the written values and of all keys
	Entries int   // that Add has seen

	deleted int
	sample  [][]byte // of the deleted keys
}

// Add counts the changes of an actor. It ends when Entries has reached most.
func (u *Unsaved) Add(a engine.Actor, c *flow.Changes, most int) {
	base := keys.Actor(a)
	u.addPart(keys.AppendPrefix(slices.Clip(base), &engine.Key{}), &c.Flat, most)
	for field, m := range c.Maps.From("") {
		u.addPart(keys.AppendPrefix(slices.Clip(base), &engine.Key{Field: field, InMap: true}), m, most)
	}
}

func (u *Unsaved) addPart(prefix []byte, m *overlay.Map, most int) {
	for name, value := range m.Puts("") {
		if u.Entries++; u.Entries >= most {
			return
		}
		u.Added += int64(len(name) + len(value))
	}
	for name := range m.Deleted() {
		if u.Entries++; u.Entries >= most {
			return
		}
		u.Added, u.deleted = u.Added+int64(len(name)), u.deleted+1
		if len(u.sample) < sampledDeletions {
			u.sample = append(u.sample, append(slices.Clip(prefix), name...))
		} else if i := rand.N(u.deleted); i < sampledDeletions {
			u.sample[i] = append(slices.Clip(prefix), name...)
		}
	}
}

// mostRewritten bounds the live entries that Shrink writes again. A compaction deletes its input only at its end.
const mostRewritten = 16 << 20

// Freed estimates the bytes that Shrink returns after the next checkpoint. The value log returns whole files. The tables have to be
// rewritten, so they count only if few of their entries stay. Then withTables is true.
func (s *Store) Freed(u *Unsaved) (bytes int64, withTables bool, _ error) {
	it, err := s.DB.NewIter(&pebble.IterOptions{})
	if err != nil {
		return 0, false, ReadFailed(err)
	}
	var inLog, inTables int64
	for _, key := range u.sample {
		if it.SeekPrefixGE(key) {
			_, logged := target(key, it.Value())
			inLog, inTables = inLog+int64(logged), inTables+int64(len(key)+len(it.Value()))
		}
		if s.HasChunks() { // the sweep deletes those next
			inLog += bytesOwnedBy(it, key)
		}
	}
	ofAll := func(sampled int64) int64 { return sampled * int64(u.deleted) / int64(cmp.Or(len(u.sample), 1)) }
	bytes = ofAll(inLog) + s.blobs.released.Load() + s.blobs.beingReclaimed.Load()
	tables, err := s.tableBytes()
	deleted := min(ofAll(inTables), tables) // the tables are compressed
	if withTables = tables-deleted <= min(deleted/2, mostRewritten); withTables {
		bytes += deleted
	}
	return bytes, withTables, ReadFailed(cmp.Or(it.Close(), err))
}

// tableBytes returns the size of the store without its value log. Pebble's metrics would wait for a write of the manifest.
func (s *Store) tableBytes() (int64, error) {
	below, errBelow := s.DB.EstimateDiskUsage([]byte{0}, []byte{keys.Values - 1, 0xff})
	above, errAbove := s.DB.EstimateDiskUsage([]byte{keys.Values + 1}, []byte{0xff})
	return int64(below + above), cmp.Or(errBelow, errAbove)
}

// Shrink returns the space that Freed has counted. Pebble by itself would wait for further writes.
func (s *Store) Shrink(ctx context.Context, withTables bool) error {
	if withTables {
		return s.DB.Compact(ctx, []byte{0}, []byte{0xff}, false)
	}
	if !s.blobs.reclaiming.CompareAndSwap(false, true) {
		return nil
	}
	return s.Reclaim(ctx)
}
