package flow

import (
	"iter"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// Snapshot holds the rows of the flow that one checkpoint writes. It is filled under the engine's mutex, and encoded without.
type Snapshot struct {
	changed  rowTracker      // has the changes up to the marker
	marker   []byte          // is the row of the marker
	requests Batches[Taken]  // are the requests as of the marker
	others   Batches[row]    // are the reminders and the pauses
	dropped  []ledger.Series // have had their last use before the marker
}

// BeginSnapshot begins a checkpoint at the newest record. From now on a request is copied before it changes.
func (f *Flow) BeginSnapshot() *Snapshot {
	return &Snapshot{changed: f.Rows.begin(), marker: f.EncodeMarker(), dropped: f.Parts.dropped}
}

// TakeRows completes a snapshot. It calls between after each row, and the flow may change then.
func (f *Flow) TakeRows(s *Snapshot, between func()) {
	for _, p := range f.Requests {
		f.Rows.take(p)
		between()
	}
	s.requests = f.Rows.end()
	takeReminder := func(k ReminderKey) {
		r := row{key: reminderRowKey(k)}
		if x := f.Reminders.Get(k.Actor, k.Name); x != nil {
			r.value = new(*x).Encode
		}
		s.others.Add(r)
		between()
	}
	takePause := func(id engine.Actor) {
		r := row{key: pausedRowKey(id)}
		if f.Paused[id] {
			r.value = func() []byte { return []byte{1} }
		}
		s.others.Add(r)
		between()
	}
	if s.changed.Full {
		for _, of := range f.Reminders.ByActor {
			for _, r := range of {
				takeReminder(ReminderKey{Actor: r.Actor, Name: r.Name})
			}
		}
		for id := range f.Paused {
			takePause(id)
		}
	}
	for k := range s.changed.reminders {
		takeReminder(k)
	}
	for id := range s.changed.pauses {
		takePause(id)
	}
}

// ReplacesAll reports whether the snapshot has all rows, so that the store must drop those that it has.
func (s *Snapshot) ReplacesAll() bool { return s.changed.Full }

// All yields the keys and values of the rows. A nil value removes its row. The removals come first, since an id may
// be there again.
func (s *Snapshot) All(yield func(key, value []byte) bool) {
	for _, id := range s.changed.removed {
		if !yield(requestRowKey(id), nil) {
			return
		}
	}
	parts := keys.AppendPrefix(keys.Actor(ledger.Actor), &ledger.PartsMap)
	for _, series := range s.dropped {
		for n := range series.Count {
			if !yield(append(parts, series.Key(n)...), nil) {
				return
			}
		}
	}
	for r := range s.requests.All {
		if !yield(requestRowKey(r.Request.ID), r.checkpointRow()) {
			return
		}
	}
	for r := range s.others.All {
		var value []byte
		if r.value != nil {
			value = r.value()
		}
		if !yield(r.key, value) {
			return
		}
	}
	yield([]byte{keys.Flow, RowMarker}, s.marker)
}

// SnapshotSaved notes that the store has the rows of a snapshot.
func (f *Flow) SnapshotSaved(s *Snapshot) {
	f.Parts.dropped = f.Parts.dropped[len(s.dropped):]
	if s.changed.Full {
		f.Rows.Full = false
	}
}

// SaveAllRows makes the next snapshot take all rows, since it is not known which rows the store has.
func (f *Flow) SaveAllRows() { f.Rows.Full = true }

// Restore reads the rows of a checkpoint, other than its marker, into the empty flow.
func (f *Flow) Restore(rows iter.Seq2[[]byte, []byte]) error {
	var saved []*SavedRequest
	for key, value := range rows {
		switch key[1] {
		case RowRequest:
			s := &SavedRequest{}
			row, err := f.withParts(value)
			if err == nil {
				err = s.Decode(row, &f.Names)
			}
			if err != nil {
				return err
			}
			s.p.indexKeeps()
			s.p.dependUpTo(f.Last) // a6e1fcd9 has saved restored rows as they were
			saved = append(saved, s)
		case rowReminder:
			r := &Reminder{}
			if err := r.decodeRow(value); err != nil {
				return err
			}
			f.schedule(r)
		case rowPaused:
			typ, id, ok := keys.CutPart(key[2:])
			if !ok {
				return record.ErrBad
			}
			f.Paused[engine.Actor{Type: typ, ID: string(id)}] = true
		}
	}
	f.Rows.reminders = nil
	return f.AdoptRows(saved)
}
