package store

import (
	"encoding/binary"
	"iter"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

var packedPrefix = PrefixOf(ledger.PackedMap)

// Chunks yields the entries of the chunks and of the lists of the packs, as far as possible in the order of their age. It ends after an error.
func Chunks(snap *pebble.Snapshot) iter.Seq2[Entry, error] {
	return withValues(snap, func(yield func(Entry, error) bool) {
		for _, entries := range []iter.Seq2[Entry, error]{loggedChunks(snap), unloggedChunks(snap), scan(snap, packedPrefix)} {
			for e, err := range entries {
				if !yield(e, err) || err != nil {
					return
				}
			}
		}
	})
}

// loggedChunks yields a pointer for each chunk in the value log. It reads no blob file, so damage there costs only its own chunks.
func loggedChunks(snap *pebble.Snapshot) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		prefix := []byte{keys.Values, chunksTag}
		it, err := snap.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: keys.After(prefix)})
		if err != nil {
			yield(Entry{}, ReadFailed(err))
			return
		}
		more := true
		for ok := it.First(); ok && more; ok = more && it.Next() {
			at, value := it.Key()[len(prefix):][:8], it.LazyValue()
			pointer := binary.AppendUvarint(append([]byte{0}, at...), uint64(value.Len()))
			more = yield(Entry{Key: slices.Concat(chunksPrefix, it.Key()[len(prefix)+8:]), Value: pointer}, nil)
		}
		if err := it.Close(); err != nil && more {
			yield(Entry{}, ReadFailed(err))
		}
	}
}

func unloggedChunks(snap *pebble.Snapshot) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		for e, err := range scan(snap, chunksPrefix) {
			if logKey, _ := target(e.Key, e.Value); logKey == nil && !yield(e, err) {
				return
			}
		}
	}
}

// InLedger returns the key of an entry of the ledger.
func (e *Entry) InLedger() engine.Key {
	_, key, _ := keys.CutState(e.Key) // the store has made the key
	return key
}
