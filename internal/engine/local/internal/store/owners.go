package store

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/packs"
	"github.com/pawl-go/pawl/internal/engine/local/internal/storefs"
)

// An *owner* of a chunk is an entry of the state or a row of the flow whose bytes contain a reference to that chunk. Each batch keeps
// an index of the owners in step with the entries, so no other code has to know where references go (decision 257):
//
//	'l' 'o' key of the owner   -> the ids of its chunks
//	'l' 'n' chunk              -> the time of its last use, the size of its frame, and the number of its owners
//	'l' 'u' that time, chunk   -> that size, if the chunk has no owner
//
// Each host derives the index by itself. A batch changes it by the difference to what the store has, so a replay may write an entry again.
const (
	ofOwner, ofChunk, unowned = 'o', 'n', 'u'

	// ownedForEver stands for a number of owners that a damaged table has lost.
	ownedForEver = 1 << 40
)

var chunksPrefix = PrefixOf(ledger.ChunksMap)

func ownerKey(key []byte) []byte  { return slices.Concat([]byte{keys.Large, ofOwner}, key) }
func chunkKey(id large.ID) []byte { return slices.Concat([]byte{keys.Large, ofChunk}, id[:]) }

// chunkState is the entry of the index for a chunk.
type chunkState struct {
	used   int64 // in Unix nanoseconds; 0 if the index lacks the chunk
	size   uint32
	owners int64
}

func (c chunkState) unownedKey(id large.ID) []byte {
	return append(binary.BigEndian.AppendUint64([]byte{keys.Large, unowned}, uint64(c.used)), id[:]...)
}

func (c chunkState) encode() []byte {
	return binary.AppendVarint(binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint64(nil, uint64(c.used)), c.size), c.owners)
}

func decodeChunkState(b []byte) (c chunkState) {
	if len(b) > 12 {
		c.used, c.size = int64(binary.BigEndian.Uint64(b)), binary.BigEndian.Uint32(b[8:])
		c.owners, _ = binary.Varint(b[12:])
	}
	return c
}

// chunkChange is the effect of a batch on a chunk.
type chunkChange struct {
	owners            int64
	size              uint32 // of a frame that is written
	isUsed, isDeleted bool
}

// ownerChanges has the changes of a batch that concern the index.
type ownerChanges struct {
	mayHaveOwners bool                  // false spares a store without large values all look-ups
	owners        map[string][]large.ID // by the keys that the batch has changed
	chunks        map[large.ID]*chunkChange
}

func (x *ownerChanges) of(id large.ID) *chunkChange {
	if x.chunks == nil {
		x.chunks = map[large.ID]*chunkChange{}
	}
	if x.chunks[id] == nil {
		x.chunks[id] = &chunkChange{}
	}
	return x.chunks[id]
}

// NoteUse renews the time of some chunks, to which the journal has referred.
func (b *Batch) NoteUse(ids []large.ID) {
	for _, id := range ids {
		b.owned.of(id).isUsed = true
	}
}

// noteValue updates the index for a key that gets a value, or nil.
func (b *Batch) noteValue(key, value []byte) error {
	if id, isChunk := bytes.CutPrefix(key, chunksPrefix); isChunk && len(id) == len(large.ID{}) {
		c := b.owned.of(large.ID(id))
		c.isDeleted, c.size = value == nil, uint32(len(value))
		if place, isPacked := packs.PlaceIn(value); isPacked {
			c.size = place.Size
		}
		return nil
	}
	ids := large.ChunksIn(value)
	if ids == nil && !b.owned.mayHaveOwners && b.owned.owners == nil {
		return nil
	}
	old, isChanged := b.owned.owners[string(key)]
	if !isChanged && b.owned.mayHaveOwners {
		stored, err := b.lookUp(ownerKey(key))
		if err != nil && storefs.DamageIn(err) == nil { // after damage the old chunks stay, which is better than no checkpoint
			return err
		}
		old, _ = large.Unpack(stored)
	}
	slices.SortFunc(ids, compareIDs)
	return b.setOwner(key, old, slices.Compact(ids))
}

func compareIDs(x, y large.ID) int { return bytes.Compare(x[:], y[:]) }

func (b *Batch) setOwner(key []byte, old, ids []large.ID) error {
	if slices.Equal(old, ids) {
		return nil
	}
	for _, id := range old {
		b.owned.of(id).owners--
	}
	for _, id := range ids {
		b.owned.of(id).owners++
	}
	if b.owned.owners == nil {
		b.owned.owners = map[string][]large.ID{}
	}
	if b.owned.owners[string(key)] = ids; ids == nil {
		return b.Delete(ownerKey(key), nil)
	}
	return b.Set(ownerKey(key), large.Pack(ids), nil)
}

// noteDeletion updates the index for the deletion of the keys from one key on and below another.
func (b *Batch) noteDeletion(from, to []byte) (err error) {
	ended := map[string][]large.ID{}
	if b.owned.mayHaveOwners {
		for e, failed := range scanRange(b.db, ownerKey(from), ownerKey(to)) {
			if failed == nil {
				ended[string(e.Key[2:])], _ = large.Unpack(e.Value)
			} else if storefs.DamageIn(failed) == nil {
				return failed
			}
		}
	}
	for key, ids := range b.owned.owners {
		if string(from) <= key && key < string(to) {
			ended[key] = ids
		}
	}
	for _, key := range slices.Sorted(maps.Keys(ended)) {
		err = errors.Join(err, b.setOwner([]byte(key), ended[key], nil))
	}
	return err
}

// writeChunkStates completes the index.
func (b *Batch) writeChunkStates() error {
	for _, id := range slices.SortedFunc(maps.Keys(b.owned.chunks), compareIDs) {
		stored, err := b.lookUp(chunkKey(id))
		old, change := decodeChunkState(stored), b.owned.chunks[id]
		if storefs.DamageIn(err) != nil {
			old.owners = ownedForEver
		} else if err != nil {
			return err
		}
		if err := b.setChunkState(id, old, change.applyTo(old, b.log.Now)); err != nil {
			return err
		}
	}
	return nil
}

func (x *chunkChange) applyTo(c chunkState, now time.Time) chunkState {
	if c.owners += x.owners; x.isDeleted && c.owners <= 0 {
		return chunkState{}
	}
	if c.size = cmp.Or(x.size, c.size); c.used == 0 || c.owners <= 0 && (x.isUsed || x.owners != 0) {
		c.used = max(1, now.UnixNano())
	}
	return c
}

func (b *Batch) setChunkState(id large.ID, old, c chunkState) (err error) {
	if c == old {
		return nil
	}
	if old.used != 0 && old.owners <= 0 {
		err = b.Delete(old.unownedKey(id), nil)
	}
	if c.used == 0 {
		return errors.Join(err, b.Delete(chunkKey(id), nil))
	}
	if c.owners <= 0 {
		err = errors.Join(err, b.Set(c.unownedKey(id), binary.BigEndian.AppendUint32(nil, c.size), nil))
	}
	return errors.Join(err, b.Set(chunkKey(id), c.encode(), nil))
}

// Unowned is a chunk without an owner in the store.
type Unowned struct {
	ID   large.ID
	Used time.Time // when a checkpoint has last found a use of it, or the end of an owner
	Size int64     // of its frame
}

// Unowned yields those chunks, the longest unused first. It ends after an error.
func (s *Store) Unowned() iter.Seq2[Unowned, error] {
	return func(yield func(Unowned, error) bool) {
		for e, err := range scan(s.DB, []byte{keys.Large, unowned}) {
			var c Unowned
			if err == nil {
				c = Unowned{large.ID(e.Key[2+8:]), time.Unix(0, int64(binary.BigEndian.Uint64(e.Key[2:]))), int64(binary.BigEndian.Uint32(e.Value))}
			}
			if !yield(c, err) {
				return
			}
		}
	}
}

// HasOwner reports whether a chunk has an owner in a snapshot.
func HasOwner(snap *pebble.Snapshot, id large.ID) (bool, error) {
	b, err := get(snap, chunkKey(id))
	return decodeChunkState(b).owners > 0, err
}

// HasChunks is false if the store has neither a chunk nor an owner.
func (s *Store) HasChunks() bool { return s.hasChunks.Load() }

// noteChunks sets that fact at the opening.
func (s *Store) noteChunks() {
	for range scan(s.DB, []byte{keys.Large}) { //nolint:errcheck // an error counts as an entry, which only costs reads
		s.hasChunks.Store(true)
		return
	}
}

// bytesOwnedBy returns the share of an owner in the bytes of its chunks.
func bytesOwnedBy(it *pebble.Iterator, key []byte) (bytes int64) {
	if !it.SeekPrefixGE(ownerKey(key)) {
		return 0
	}
	ids, _ := large.Unpack(it.Value())
	for _, id := range ids {
		if it.SeekPrefixGE(chunkKey(id)) {
			c := decodeChunkState(it.Value())
			bytes += int64(c.size) / max(1, c.owners)
		}
	}
	return bytes
}
