package store

import (
	"bytes"
	"cmp"
	"errors"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/engine/local/internal/storefs"
)

// Batch is a batch of a checkpoint. Its methods keep the value log and the index of owners in step with the entries. For that they read the
// store, so no other batch may change an entry between NewBatch and Commit.
type Batch struct {
	*pebble.Batch
	db       *pebble.DB
	log      ValueLog
	released int64            // bytes of the value log that the batch deletes
	it       *pebble.Iterator // reads the store; nil before its first use
	owned    ownerChanges
}

// ValueLog says how a batch uses the value log. With the zero value, a batch adds nothing to the log.
type ValueLog struct {
	At   engine.Position // is the newest record of the checkpoint
	From int             // replaces the sizes from which values are in the log, unless it is 0
	Now  time.Time       // is the time of the checkpoint, for the index of owners
}

// NewBatch returns a batch with room for some bytes. The caller must close it.
func (s *Store) NewBatch(size int, log ValueLog) *Batch {
	return &Batch{Batch: s.DB.NewBatchWithSize(size), db: s.DB, log: log, owned: ownerChanges{mayHaveOwners: s.HasChunks()}}
}

// Close releases the batch, whether it is committed or not.
func (b *Batch) Close() {
	if b.it != nil {
		_ = b.it.Close() // the reads have returned their errors
	}
	_ = b.Batch.Close() // it fails only if it is closed already
}

// Commit applies a batch, without a flush.
func (s *Store) Commit(b *Batch) error {
	if err := b.writeChunkStates(); err != nil {
		return err
	}
	if b.owned.chunks != nil {
		s.hasChunks.Store(true)
	}
	s.blobs.released.Add(b.released)
	return b.Commit(pebble.NoSync)
}

// largeField returns the size from which a field of a long row has a key of its own, or 0 if the batch adds nothing to the value log.
func (b *Batch) largeField() int {
	if b.log.At == 0 {
		return 0
	}
	if b.log.From != 0 {
		return 8 * b.log.From // a field has more than its value
	}
	return record.LargeValue / 2 // which may be compressed
}

// put sets a key. A nil value deletes the key.
func (b *Batch) put(key, value []byte) error {
	return cmp.Or(b.noteValue(key, value), b.write(key, value))
}

// write is put without the index of owners.
func (b *Batch) write(key, value []byte) error {
	if m := loggedMapOf(key); m != nil {
		if err := b.release(func(it *pebble.Iterator) bool { return it.SeekPrefixGE(key) }, nil); err != nil {
			return err
		}
		if b.log.At != 0 && len(value) >= cmp.Or(b.log.From, m.from) {
			pointer := append(pointerTo(value, b.log.At), m.headOf(value)...)
			logKey, _ := target(key, pointer)
			return errors.Join(b.Set(logKey, value, nil), b.Set(key, pointer, nil))
		}
	}
	if value == nil {
		return b.Delete(key, nil)
	}
	return b.Set(key, value, nil)
}

// deleteRange deletes the keys from one key on and below another.
func (b *Batch) deleteRange(from, to []byte) error {
	for _, m := range loggedMaps {
		begin, end := []byte(max(string(from), string(m.prefix))), []byte(min(string(to), string(keys.After(m.prefix))))
		if bytes.Compare(begin, end) >= 0 {
			continue
		}
		if err := b.release(func(it *pebble.Iterator) bool { return it.SeekGE(begin) }, end); err != nil {
			return err
		}
	}
	return cmp.Or(b.noteDeletion(from, to), b.DeleteRange(from, to, nil))
}

// release deletes the values to which some entries of the store point: the entry that seek finds, and unless end is nil all
// further entries below end. The size in each deletion tells Pebble how much space a compaction would return.
func (b *Batch) release(seek func(*pebble.Iterator) bool, end []byte) (err error) {
	if err := b.openIterator(); err != nil {
		return err
	}
	for ok := seek(b.it); ok && err == nil && (end == nil || bytes.Compare(b.it.Key(), end) < 0); ok = end != nil && b.it.Next() {
		if logKey, size := target(b.it.Key(), b.it.Value()); logKey != nil {
			b.released, err = b.released+int64(size), b.DeleteSized(logKey, uint32(size), nil)
		}
	}
	if storefs.DamageIn(b.it.Error()) != nil { // the old value stays in the log, which is better than no checkpoint
		return err
	}
	return cmp.Or(err, ReadFailed(b.it.Error()))
}

func (b *Batch) openIterator() (err error) {
	if b.it == nil {
		b.it, err = b.db.NewIter(&pebble.IterOptions{UseL6Filters: true}) // most look-ups are for keys that the store lacks
	}
	return ReadFailed(err)
}

// lookUp returns the value that the store has without the batch, or nil. The value is valid until the next read of the batch.
func (b *Batch) lookUp(key []byte) ([]byte, error) {
	if err := b.openIterator(); err != nil {
		return nil, err
	}
	if b.it.SeekPrefixGE(key) {
		return b.it.Value(), nil
	}
	return nil, ReadFailed(b.it.Error())
}
