package runindex

import (
	"errors"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/overlay"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/pace"
	"github.com/pawl-go/pawl/internal/engine/local/internal/store"
)

// head says what the index has: the runs whose keys in the ledger are below builtBelow.
type head struct {
	record     int64 // the newest record of which the store has something
	builtBelow string
	version
}

// version changes whenever the ended runs of the store, or their places, may have changed.
type version struct {
	first int64 // the first head.record of this index
	began int64 // see Rules.Began
	saves int64 // counts the batches with changes of the ledger
}

// everything is above the keys of all runs.
const everything = "\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff"

var headKey = []byte{keys.Runs, rowOfHead}

// readHead returns the head of a store. If isStale, the rows of the index do not count. An index without runs needs no Build.
func readHead(r pebble.Reader, s saved, rules Rules) (h head, isStale bool, _ error) {
	_, newest, err := store.RecordsOf(r)
	if err != nil {
		return h, false, err
	}
	value, err := s.get(headKey)
	if err != nil || value != nil && decode(value, &h.builtBelow, &h.record, &h.first, &h.began, &h.saves) == nil && h.record == int64(newest) {
		return h, false, err
	}
	h = head{record: int64(newest), version: version{first: int64(newest), began: rules.Began()}}
	hasRuns, err := ledger.NewReader(s).AnyEndedRun()
	if !hasRuns {
		h.builtBelow = everything
	}
	return h, true, err
}

// write puts the changes that find notes into a batch, with the head as find leaves it.
func write(db *pebble.DB, b *pebble.Batch, rules Rules, find func(saved, *head, difference) error) (err error) {
	s, err := openSaved(db)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.it.Close()) }()
	h, isStale, err := readHead(db, s, rules)
	if err != nil {
		return err
	}
	d := difference{}
	if err := find(s, &h, d); err != nil {
		return err
	}
	if isStale {
		if err := dropRows(s, b); err != nil {
			return err
		}
	}
	if err := d.deleteRemoved(b); err != nil {
		return err
	}
	for _, p := range d.buckets() {
		fits, err := d[p].write(s, b, p, isStale)
		if err != nil {
			return err
		}
		if !fits { // a release with another Describe has indexed the run
			return Drop(b)
		}
	}
	return b.Set(headKey, encode(h.builtBelow, h.record, h.first, h.began, h.saves), nil)
}

// Drop deletes the index with a batch.
func Drop(b *pebble.Batch) error { return b.DeleteRange([]byte{keys.Runs}, []byte{keys.Runs + 1}, nil) }

// dropRows spares a new store the deletion of a range, which slows down reads until a compaction removes it.
func dropRows(s saved, b *pebble.Batch) error {
	if !s.it.SeekGE([]byte{keys.Runs}) || s.it.Key()[0] != keys.Runs {
		return store.ReadFailed(s.it.Error())
	}
	return Drop(b)
}

// deleteRemoved precedes the writes of all buckets, since a run that changes its bucket keeps the keys of its terms.
func (d difference) deleteRemoved(b *pebble.Batch) (err error) {
	for _, p := range d.buckets() {
		for _, r := range d[p].removed {
			err = errors.Join(err, b.Delete(r.place().key(p.key(rowOfRun)), nil))
			for _, term := range r.Terms {
				err = errors.Join(err, b.Delete(r.place().key(term.rows()), nil))
			}
		}
	}
	return err
}

// write reports whether the bucket has as many runs as are removed.
func (x *bucketChange) write(s saved, b *pebble.Batch, p bucketID, isNew bool) (fits bool, _ error) {
	var sum Bucket
	value, err := s.get(p.key(rowOfBucket))
	if value != nil && !isNew {
		err = sum.decode(value)
	}
	if sum.Count -= len(x.removed); sum.Count < 0 || err != nil {
		return false, err
	}
	for _, r := range x.added {
		err = errors.Join(err, b.Set(r.place().key(p.key(rowOfRun)), r.encode(r.Actor), nil))
		for _, term := range r.Terms {
			err = errors.Join(err, b.Set(r.place().key(term.rows()), r.encode(string(p[:])), nil))
		}
	}
	if sum.merge(&x.Bucket); sum.Count == 0 {
		return true, errors.Join(err, b.Delete(p.key(rowOfBucket), nil))
	}
	return true, errors.Join(err, b.Set(p.key(rowOfBucket), sum.encode(), nil))
}

// Save adds the index's part to a batch of a checkpoint, which has the changes of the ledger or nil, and calls store.WriteAhead with a record.
func Save(db *pebble.DB, b *pebble.Batch, changes *flow.Changes, ahead engine.Position, rules Rules) error {
	return write(db, b, rules, func(s saved, h *head, d difference) error {
		if h.record = int64(ahead); changes != nil {
			h.saves++
		}
		now := changed{s, unsavedOf(changes, func(m *overlay.Map) *overlay.Map { return m })}
		entries, err := now.entries(s)
		var pacer pace.Pacer
		for i := 0; i < len(entries) && entries[i] < h.builtBelow && err == nil; i++ {
			var c change
			pacer.Step()
			c, err = now.changeOf(entries[i], rules, h)
			d.note(c)
		}
		return err
	})
}

// Build indexes up to limit runs that the index lacks, and reports whether it then has all. No checkpoint may run meanwhile.
func Build(db *pebble.DB, limit int, rules Rules) (isBuilt bool, _ error) {
	b := db.NewBatch()
	defer func() { _ = b.Close() }()
	err := write(db, b, rules, func(s saved, h *head, d difference) error {
		fields, err := s.Scan(ledger.EndedMaps[0], h.builtBelow, "", limit)
		var pacer pace.Pacer
		var scanned overlay.Map // spares each run a look-up
		reader := changed{s, unsaved{ledger.EndedMaps[0]: {&scanned}}}
		for i := 0; i < len(fields) && err == nil; i++ {
			var c change
			pacer.Step()
			scanned.Set(fields[i].Entry, fields[i].Value)
			if c.after, err = rules.runIn(reader, fields[i].Entry, h); ledger.IsUnreadable(err) { // Save drops the index when that run goes
				err = nil
			}
			d.note(c)
			h.builtBelow = fields[i].Entry + "\x00"
		}
		if isBuilt = len(fields) < limit; isBuilt {
			h.builtBelow = everything
		}
		return err
	})
	if err != nil {
		return false, err
	}
	return isBuilt, b.Commit(pebble.NoSync)
}

// IsBuilt reports whether the index has all runs of the store.
func IsBuilt(db *pebble.DB, rules Rules) (_ bool, err error) {
	snapshot := db.NewSnapshot()
	defer func() { err = errors.Join(err, snapshot.Close()) }()
	s, err := openSaved(snapshot)
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, s.close()) }()
	h, _, err := readHead(snapshot, s, rules)
	return h.builtBelow == everything, err
}
