package store

import (
	"bytes"
	"errors"
	"iter"
	"sync"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/engine/local/internal/keys"
)

// Entry is a key of the store with its value.
type Entry struct{ Key, Value []byte }

// These bound the entries that StateEntries holds, and so the reads of the value log that it makes at once.
const pageEntries, pageBytes = 64, 8 << 20

// StateEntries yields copies of the entries of all actors, in the order of their keys, and ends after an error. The value log has
// another order, so its values are read side by side: each read may be a round trip.
func StateEntries(snap *pebble.Snapshot) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		it, err := snap.NewIter(&pebble.IterOptions{LowerBound: []byte{keys.State}, UpperBound: []byte{keys.State + 1}})
		if err != nil {
			yield(Entry{}, ReadFailed(err))
			return
		}
		defer func() { _ = it.Close() }() // readPage returns its error
		for it.First(); ; {
			page, err := readPage(snap, it)
			if err != nil {
				yield(Entry{}, err)
			}
			if err != nil || len(page) == 0 {
				return
			}
			for _, e := range page {
				if !yield(e, nil) {
					return
				}
			}
		}
	}
}

// readPage returns the entries from the iterator on, and leaves the iterator behind them.
func readPage(snap *pebble.Snapshot, it *pebble.Iterator) ([]Entry, error) {
	page, errs := make([]Entry, pageEntries), make([]error, pageEntries)
	var reading sync.WaitGroup
	n := 0
	for size := 0; it.Valid() && n < pageEntries && size < pageBytes; it.Next() {
		e, failed := &page[n], &errs[n]
		n++
		*e = Entry{bytes.Clone(it.Key()), append([]byte{}, it.Value()...)}
		logKey, logged := target(e.Key, e.Value)
		if size += len(e.Value) + logged; logKey == nil {
			continue
		}
		reading.Go(func() {
			log, err := snap.NewIter(nil)
			if *failed = ReadFailed(err); err == nil {
				e.Value, *failed = readLogged(log, logKey)
			}
		})
	}
	reading.Wait()
	return page[:n], errors.Join(append(errs, ReadFailed(it.Error()))...)
}
