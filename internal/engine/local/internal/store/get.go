package store

import (
	"cmp"

	"github.com/cockroachdb/pebble/v2"
)

// Read is Value or Head.
type Read func(*pebble.Iterator) ([]byte, error)

// Get returns a copy of the value of a key, or nil if there is none.
func (s *Store) Get(key []byte, read Read) ([]byte, error) { return s.GetAt(s.DB, key, read) }

// GetAt is Get for a snapshot of the store.
func (s *Store) GetAt(at pebble.Reader, key []byte, read Read) ([]byte, error) {
	return find(at, key, s.Distant, read)
}

func get(r pebble.Reader, key []byte) ([]byte, error) { return find(r, key, false, Value) }

// find is the only point look-up of the store. It skips the tables whose Bloom filters exclude the key. The filters of
// the last level, which has most keys, count only if lastLevel is set; Pebble's own Get never uses them.
func find(r pebble.Reader, key []byte, lastLevel bool, read Read) (value []byte, err error) {
	it, err := r.NewIter(&pebble.IterOptions{UseL6Filters: lastLevel})
	if err != nil {
		return nil, ReadFailed(err)
	}
	if it.SeekPrefixGE(key) { // the prefix of a key is the whole key
		value, err = read(it)
	}
	if err := cmp.Or(ReadFailed(it.Close()), err); err != nil {
		return nil, err
	}
	return value, nil
}
