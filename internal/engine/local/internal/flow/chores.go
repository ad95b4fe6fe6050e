package flow

import (
	"cmp"
	"maps"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// addChore puts a chore at the end of the sweep's queue.
func (f *Flow) addChore(c ledger.Chore) {
	switch c.Kind {
	case ledger.JoinCanceled:
		f.cancelDelegates(c.Join, c.Text, c.Lost)
	case ledger.JoinClosed:
		f.cancelDelegates(c.Join, UnwantedReason, false)
		f.UntoldJoins[c.Join] = struct{}{}
	}
	f.Ledger.Chores.Add(&c)
	f.callSweep()
}

// callSweep makes the clock begin a sweep. The end of a running sweep wakes the clock anyway.
func (f *Flow) callSweep() {
	if !f.Sweeping {
		f.Alarm()
	}
}

// HasChores reports whether the sweep has work that waits for no time.
func (f *Flow) HasChores() bool {
	return f.Ledger.Chores.Any() || len(f.Nudged)+len(f.Turns.Due) > 0 || f.hasDueWatches()
}

// ApplyBooked applies the op booked, which has the decisions of the sweep.
func (f *Flow) ApplyBooked(x *record.BookedOp) {
	f.Ledger.Apply(x, func(join engine.ID) {
		delete(f.canceledJoins, join)
		delete(f.UntoldJoins, join)
	})
	if x.Chore != nil {
		c, _ := ledger.DecodeChore(x.Chore) // the sweep reports a chore that has no kind
		f.addChore(c)
	}
	f.Ledger.Chores.Remove(x.Done)
}

// fieldCanceledJoin is the field of EncodeLedger for an entry of canceledJoins.
const fieldCanceledJoin = 13

// EncodeLedger returns the counts of the ledger and the canceled joins, for a checkpoint or a backup.
func (f *Flow) EncodeLedger() []byte {
	var w record.Encoder
	f.Ledger.EncodeCounts(&w)
	f.encodeRunLimits(&w)
	if f.Ledger.Stored.Len() > 0 && !f.StoredRuns.Unknown {
		f.StoredRuns.encode(&w)
	}
	for _, join := range slices.SortedFunc(maps.Keys(f.canceledJoins), engine.ID.Compare) {
		at := w.Open(fieldCanceledJoin)
		w.ID(join)
		f.canceledJoins[join].encode(&w)
		w.Shut(at)
	}
	return w.Buf
}

func (f *Flow) decodeLedger(b []byte) error {
	d, err := record.Decoder{Rest: b}, f.Ledger.DecodeCounts(b)
	f.StoredRuns.Unknown = f.Ledger.Stored.Len() > 0
	for d.Next() {
		switch d.Field {
		case fieldCanceledJoin:
			d.Err = f.decodeCanceledJoin(d.Body)
		case fieldRunLimit:
			d.Err = f.replayProgress(record.OpWorkflow, d.Body, 0)
		case fieldStoredRuns:
			d.Err = f.StoredRuns.decode(d.Body)
		}
	}
	return cmp.Or(d.Err, err)
}

func (f *Flow) decodeCanceledJoin(b []byte) error {
	var join engine.ID
	d := record.Decoder{Rest: b}
	for d.Next() {
		switch d.Field {
		case 1, 2:
			d.ID(&join, d.Field-1)
		case record.OpStop:
			f.canceledJoins[join], d.Err = decodeCancelMark(d.Body)
		}
	}
	return d.Err
}

func (f *Flow) replayBooked(b []byte) error {
	var x record.BookedOp
	err := x.Decode(b)
	if err == nil {
		f.ApplyBooked(&x)
	}
	return err
}
