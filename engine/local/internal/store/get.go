package store

import (
	"cmp"

	"github.com/cockroachdb/pebble/v2"
)

// Get returns a copy of the value of a key, or nil if there is none.
func (s *Store) Get(key []byte) ([]byte, error) { return get(s.DB, key, s.Distant) }

// GetAt is Get for a snapshot of the store.
func (s *Store) GetAt(at *pebble.Snapshot, key []byte) ([]byte, error) {
	return get(at, key, s.Distant)
}

// get is the only point look-up of the store. It skips the tables whose Bloom filters exclude the key. The filters of
// the last level, which has most keys, count only if lastLevel is set; Pebble's own Get never uses them.
func get(r pebble.Reader, key []byte, lastLevel bool) (value []byte, err error) {
	it, err := r.NewIter(&pebble.IterOptions{UseL6Filters: lastLevel})
	if err != nil {
		return nil, ReadFailed(err)
	}
	if it.SeekPrefixGE(key) { // the prefix of a key is the whole key
		value, err = Value(it)
	}
	if err := cmp.Or(ReadFailed(it.Close()), err); err != nil {
		return nil, err
	}
	return value, nil
}
