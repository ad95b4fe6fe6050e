package store

import (
	"bytes"
	"errors"
	"iter"
	"slices"
	"sync"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/engine/local/internal/storefs"
)

// This file reads the entries of a snapshot for a backup. Each read may be a round trip, so reads in another order than that of the
// keys are made side by side.

// Entry is a key of the store with its value.
type Entry struct {
	Key, Value []byte
	// Damage is set by withValues if the value is in a damaged blob file. Value is then its head, or nil.
	Damage *storefs.Damage
}

// These bound the entries that are read at once.
const pageEntries, pageBytes = 64, 2 << 20

// scan yields the entries with a prefix as they are stored, and ends after an error. An entry is valid until the next entry.
func scan(r pebble.Reader, prefix []byte) iter.Seq2[Entry, error] {
	return scanRange(r, prefix, keys.After(prefix))
}

// scanRange is scan for the keys from one key on and below another.
func scanRange(r pebble.Reader, from, to []byte) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		it, err := r.NewIter(&pebble.IterOptions{LowerBound: from, UpperBound: to})
		if err != nil {
			yield(Entry{}, ReadFailed(err))
			return
		}
		more := true
		for ok := it.First(); ok && more; ok = more && it.Next() {
			more = yield(Entry{Key: it.Key(), Value: it.Value()}, nil)
		}
		if err := it.Close(); err != nil && more {
			yield(Entry{}, ReadFailed(err))
		}
	}
}

// withValues yields copies of some entries, with the values of the log in place of the pointers. It ends after an error.
func withValues(snap *pebble.Snapshot, stored iter.Seq2[Entry, error]) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		var page []Entry
		size := 0
		flush := func() bool {
			if err := followAll(snap, page); err != nil {
				yield(Entry{}, err)
				return false
			}
			hasEnded := slices.ContainsFunc(page, func(e Entry) bool { return !yield(e, nil) })
			page, size = page[:0], 0
			return !hasEnded
		}
		for e, err := range stored {
			if err != nil {
				yield(Entry{}, err)
				return
			}
			_, logged := target(e.Key, e.Value)
			page, size = append(page, Entry{Key: bytes.Clone(e.Key), Value: append([]byte{}, e.Value...)}), size+len(e.Value)+logged
			if isFull := len(page) == pageEntries || size >= pageBytes; isFull && !flush() {
				return
			}
		}
		flush()
	}
}

// followAll replaces the pointers among some entries.
func followAll(snap *pebble.Snapshot, page []Entry) error {
	var pointers []*Entry
	for i, e := range page {
		if logKey, _ := target(e.Key, e.Value); logKey != nil {
			pointers = append(pointers, &page[i])
		}
	}
	return sideBySide(pointers, func(e **Entry) error { return (*e).follow(snap) })
}

func (e *Entry) follow(snap *pebble.Snapshot) error {
	logKey, _ := target(e.Key, e.Value)
	log, err := snap.NewIter(nil)
	if err != nil {
		return ReadFailed(err)
	}
	value, err := readLogged(log, logKey)
	if e.Damage = storefs.DamageIn(err); e.Damage != nil {
		value, err = headIn(e.Key, e.Value), nil
	}
	e.Value = value
	return err
}

// sideBySide calls do for all items at once.
func sideBySide[T any](items []T, do func(*T) error) error {
	errs := make([]error, len(items))
	var all sync.WaitGroup
	for i := range items {
		all.Go(func() { errs[i] = do(&items[i]) })
	}
	all.Wait()
	return errors.Join(errs...)
}
