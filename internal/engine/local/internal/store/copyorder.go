package store

import (
	"bytes"
	"errors"
	"iter"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

// Copier lists the entries of all actors in a snapshot, each once: first those of runs in the order of time, and then all others in
// the order of their keys (decision 238).
type Copier struct {
	snap   *pebble.Snapshot
	orders []*runOrder
	// Lapses has the time of the last lapse for each ended run whose head is unreadable. Runs fills it.
	Lapses map[engine.ID]time.Time
}

// runOrder is the progress of a Copier in one ledger.TimeOrder.
type runOrder struct {
	*ledger.TimeOrder
	index    []byte   // the prefix of the index
	prefixes [][]byte // of the maps
	// unlisted counts the runs that the index has not led to, by the last two bytes of their ids. Only for a count other than 0 does
	// Others have to ask the index about a run.
	unlisted [1 << 16]int32
}

func bucketOf(run []byte) int { return int(run[ledger.IDSize-2])<<8 | int(run[ledger.IDSize-1]) }

// NewCopier returns the Copier of a snapshot.
func NewCopier(snap *pebble.Snapshot) *Copier {
	c := &Copier{snap: snap, Lapses: map[engine.ID]time.Time{}}
	for _, o := range ledger.TimeOrders {
		order := &runOrder{TimeOrder: o, index: PrefixOf(o.Index)}
		for _, field := range o.Maps {
			order.prefixes = append(order.prefixes, PrefixOf(field))
		}
		c.orders = append(c.orders, order)
	}
	return c
}

// listedRun is an entry of an index, and the stored entries of its run.
type listedRun struct {
	ledger.ListedRun
	entries      []Entry // nil if the entry of the index is outdated
	isUnreadable bool
}

// Runs yields the entries of the runs to which an index leads, and ends after an error.
func (c *Copier) Runs() iter.Seq2[Entry, error] {
	return withValues(c.snap, func(yield func(Entry, error) bool) {
		for _, o := range c.orders {
			for page, err := range c.pagesOf(o) {
				if err == nil {
					err = sideBySide(page, func(run *listedRun) error { return c.read(o, run) })
				}
				if err != nil {
					yield(Entry{}, err)
					return
				}
				for _, run := range page {
					if !c.give(o, &run, yield) {
						return
					}
				}
			}
		}
	})
}

func (c *Copier) give(o *runOrder, run *listedRun, yield func(Entry, error) bool) bool {
	if run.isUnreadable {
		c.Lapses[run.ID] = run.When
	}
	if run.entries != nil {
		o.unlisted[bucketOf([]byte(run.Key))]--
	}
	return !slices.ContainsFunc(run.entries, func(e Entry) bool { return !yield(e, nil) })
}

// pagesOf yields the runs that an index names, a page at a time.
func (c *Copier) pagesOf(o *runOrder) iter.Seq2[[]listedRun, error] {
	return func(yield func([]listedRun, error) bool) {
		var page []listedRun
		for e, err := range scan(c.snap, o.index) {
			if err != nil {
				yield(nil, err)
				return
			}
			if run, isRun := o.RunIn(string(e.Key[len(o.index):]), e.Value); isRun {
				page = append(page, listedRun{ListedRun: run})
			}
			if len(page) == pageEntries {
				if !yield(page, nil) {
					return
				}
				page = nil
			}
		}
		yield(page, nil)
	}
}

// read finds the stored entries of a run.
func (c *Copier) read(o *runOrder, run *listedRun) (err error) {
	it, err := c.snap.NewIter(nil)
	if err != nil {
		return ReadFailed(err)
	}
	defer func() { err = errors.Join(err, ReadFailed(it.Close())) }()
	for i, prefix := range o.prefixes {
		key, hasSeveral := append(prefix, run.Key...), o.Maps[i] == ledger.PartsMap.Field
		var ok bool
		if !hasSeveral {
			ok = it.SeekPrefixGE(key)
		} else if _, isSplit := ledger.SeriesOf(run.entries[0].Value); isSplit { // no filter could spare this read
			ok = it.SeekGE(key)
		}
		if i == 0 {
			if isCurrent, err := o.isCurrent(it, ok, run); !isCurrent || err != nil {
				return err
			}
		}
		for ; ok && bytes.HasPrefix(it.Key(), key); ok = hasSeveral && it.Next() {
			run.entries = append(run.entries, Entry{Key: bytes.Clone(it.Key()), Value: bytes.Clone(it.Value())})
		}
		if it.Error() != nil {
			return nil // Close returns the error, which a further seek would clear
		}
	}
	return nil
}

// isCurrent reports whether the run that an iterator may have found is the run that the index means.
func (o *runOrder) isCurrent(it *pebble.Iterator, isFound bool, run *listedRun) (bool, error) {
	if !isFound || o.IndexKeyOf == nil {
		return isFound, nil
	}
	head, err := Head(it)
	if run.isUnreadable = ledger.IsUnreadable(err); run.isUnreadable {
		return false, nil
	}
	return err == nil && o.IndexKeyOf(head) == run.IndexKey, err
}

// Others yields the entries that Runs and Chunks have left out, and ends after an error. Runs must have come to its end.
func (c *Copier) Others() iter.Seq2[Entry, error] {
	return withValues(c.snap, func(yield func(Entry, error) bool) {
		runs, err := c.snap.NewIter(&pebble.IterOptions{UseL6Filters: true})
		if err != nil {
			yield(Entry{}, ReadFailed(err))
			return
		}
		defer func() { _ = runs.Close() }() // wasListed returns its errors
		if err := c.countRuns(); err != nil {
			yield(Entry{}, err)
			return
		}
		for e, err := range scan(c.snap, []byte{keys.State}) {
			isListed := bytes.HasPrefix(e.Key, chunksPrefix) || bytes.HasPrefix(e.Key, packedPrefix)
			if err == nil && !isListed {
				isListed, err = c.wasListed(runs, e.Key)
			}
			if isListed && err == nil {
				continue
			}
			if !yield(e, err) || err != nil {
				return
			}
		}
	})
}

func (c *Copier) countRuns() error {
	for _, o := range c.orders {
		for e, err := range scan(c.snap, o.prefixes[0]) {
			if err != nil {
				return err
			}
			o.unlisted[bucketOf(e.Key[len(o.prefixes[0]):])]++
		}
	}
	return nil
}

// wasListed reports whether Runs has yielded the entry with a key.
func (c *Copier) wasListed(it *pebble.Iterator, key []byte) (bool, error) {
	for _, o := range c.orders {
		for i, prefix := range o.prefixes {
			if entry, isInMap := bytes.CutPrefix(key, prefix); isInMap && len(entry) >= ledger.IDSize {
				return c.hasListed(it, o, i, entry[:ledger.IDSize])
			}
		}
	}
	return false, nil
}

// hasListed reports whether Runs has yielded the entries of a run in one of the maps of an order.
func (c *Copier) hasListed(it *pebble.Iterator, o *runOrder, inMap int, run []byte) (bool, error) {
	areAllListed := o.unlisted[bucketOf(run)] == 0
	if areAllListed && inMap == 0 {
		return true, nil
	}
	if !it.SeekPrefixGE(append(o.prefixes[0], run...)) {
		return false, ReadFailed(it.Error())
	}
	if o.Maps[inMap] == ledger.PartsMap.Field {
		if _, isSplit := ledger.SeriesOf(it.Value()); !isSplit { // the parts are those of an earlier series
			return false, nil
		}
	}
	if areAllListed || o.IndexKeyOf == nil { // without IndexKeyOf, a broken index leads to a second copy of some entries
		return areAllListed, nil
	}
	head, err := Head(it)
	if ledger.IsUnreadable(err) {
		return false, nil
	} else if err != nil {
		return false, err
	}
	listed, err := get(c.snap, append(o.index, o.IndexKeyOf(head)...))
	if listed == nil {
		return false, err
	}
	_, isRun := o.RunIn(o.IndexKeyOf(head), listed)
	return isRun, nil
}
