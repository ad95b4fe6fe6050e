package flow

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// CopyRecord is what a restore into shards has to know of a record of a copy. It refers to the record.
type CopyRecord struct {
	// Step and Row are those of the op imported. Step is 0 if the record has none.
	Step uint64
	Row  []byte
	// Shared has the encoded ops that belong to the whole application.
	Shared []byte
	// Actor is the actor of a record of state, of a pause, or of an ended invocation. For the latter it may be unknown.
	Actor engine.Actor
	// Ended is the request of an ended invocation, or nil.
	Ended *engine.Request

	outcome, writes []byte
}

// DecodeCopyRecord reads a record of a copy.
func DecodeCopyRecord(b []byte) (*CopyRecord, error) {
	x, d := &CopyRecord{}, record.Decoder{Rest: b}
	for rest := b; d.Next(); rest = d.Rest {
		switch d.Field {
		case record.OpImported:
			d.Err = x.decodeImported(d.Body)
		case record.OpRequest:
			var op record.RequestOp
			d.Err = op.Decode(d.Body, nil)
			x.Ended, x.Actor = op.Request, op.Request.Actor
		case record.OpOutcome:
			x.outcome = d.Body
		case record.OpWrites:
			x.writes = d.Body
			x.Actor, d.Err = writtenActor(d.Body)
		case record.OpPurged, record.OpPaused:
			op, err := record.DecodeActorOp(d.Body)
			x.Actor, d.Err = op.Actor, err
		case record.OpOpened, record.OpJoined, record.OpIndexed, record.OpOverride, record.OpWorkflow:
			x.Shared = append(x.Shared, rest[:len(rest)-len(d.Rest)]...)
		case record.OpBooked: // a chunk, which each shard gets. Its sweep deletes those without an owner there
		default:
			if !record.IsGuard(d.Field) {
				d.Err = fmt.Errorf("a copy has no op %d: %w", d.Field, record.ErrBad)
			}
		}
	}
	return x, d.Err
}

func (x *CopyRecord) decodeImported(b []byte) error {
	d := record.Decoder{Rest: b}
	for d.Next() {
		switch d.Field {
		case 1:
			x.Step = d.Num
		case 2:
			x.Row = d.Body
		}
	}
	return d.Err
}

// writtenActor returns the actor of an op writes, and does not decode the writes.
func writtenActor(b []byte) (a engine.Actor, _ error) {
	d := record.Decoder{Rest: b}
	for d.Next() && d.Field < 5 {
		switch d.Field {
		case 3:
			a.Type = string(d.Body)
		case 4:
			a.ID = string(d.Body)
		}
	}
	return a, d.Err
}

// Shard returns the shard whose copy begins with the record, and the number of all shards. It refuses a copy of a later format.
func (x *CopyRecord) Shard() (shard, shards int, _ error) {
	w, err := decodeWriter(x.Row)
	return w.Shard, max(1, w.Shards), err
}

// Ending returns the outcome of an ended invocation.
func (x *CopyRecord) Ending() (*record.Ending, error) {
	op := &record.OutcomeOp{}
	err := op.Decode(x.outcome)
	return &op.Ending, err
}

// Entries returns the changes of the ledger in a record of ledger.Actor, and whether the record is one of record.Encoder.SavedWrites.
func (x *CopyRecord) Entries() (_ []record.Entry, areSaved bool, _ error) {
	var op record.WritesOp
	err := op.Decode(x.writes, &record.Names{})
	entries := make([]record.Entry, len(op.Writes))
	for i, w := range op.Writes {
		if entries[i] = (record.Entry{Map: w.Field, Key: w.Entry}); !w.InMap || w.Op == engine.Clear {
			return nil, false, fmt.Errorf("the ledger has the cell %q, which this release cannot divide", w.Field)
		}
		if w.Op == engine.Put {
			entries[i].Value = append([]byte{}, w.Value...)
		}
	}
	return entries, op.AreSaved, err
}

// ReminderActor returns the actor of the step ImportReminder.
func (x *CopyRecord) ReminderActor() (engine.Actor, error) {
	var r Reminder
	err := r.decodeRow(x.Row)
	return r.Actor, err
}

// Counts are the numbers that a copy states beside its rows and entries.
type Counts struct{ f *Flow }

// NewCounts returns the counts of an empty engine.
func NewCounts() Counts { return Counts{New(nil)} }

// Ledger returns the counts of the ledger.
func (c Counts) Ledger() *ledger.Ledger { return c.f.Ledger }

// Read takes the numbers from a record, if it has any.
func (c Counts) Read(x *CopyRecord) error {
	switch x.Step {
	case ImportQuestions:
		return c.f.decodeLedger(x.Row)
	case ImportBacklog:
		return c.f.decodeBacklog(x.Row)
	case ImportEnd:
		places, _ := binary.Uvarint(x.Row)
		c.f.Places = max(c.f.Places, places)
	}
	return nil
}

// NotePlace raises the newest place to that of an invocation, since a backup of format 40 does not state it.
func (c Counts) NotePlace(p *Pending) {
	c.f.Places = max(c.f.Places, p.Place, cmp.Or(p.CancelMark, &cancelMark{}).place)
}

// Share returns the counts of a shard that has no entries yet. Owns reports whether the shard gets a join.
func (c Counts) Share(owns func(join engine.ID) bool) Counts {
	share := NewCounts()
	share.f.Ledger.BeginShare(c.f.Ledger)
	share.f.Places, share.f.StoredRuns.Unknown = c.f.Places, c.f.StoredRuns.Unknown
	share.f.runLimits = c.f.runLimits
	for join, mark := range c.f.canceledJoins {
		if owns(join) {
			share.f.canceledJoins[join] = mark
		}
	}
	return share
}

// CountStored counts a stored invocation that a shard gets.
func (c Counts) CountStored(p *Pending) {
	switch {
	case p.Status <= Scheduled:
		c.f.Ledger.Backlog.CountTell(p.Request, p.Status == Scheduled)
	case p.Suspended():
		c.f.StoredRuns.Count(p, 1)
	}
}

// Records returns the records that state the counts.
func (c Counts) Records() [][]byte {
	var counts, backlog record.Encoder
	counts.Imported(ImportQuestions, c.f.EncodeLedger())
	row := c.f.Ledger.Backlog.Encode(c.f.Places)
	if row == nil {
		return [][]byte{counts.Buf}
	}
	backlog.Imported(ImportBacklog, row)
	return [][]byte{counts.Buf, backlog.Buf}
}

// LastRecord returns the record that ends a shard's copy, given the one that ends the whole copy.
func (c Counts) LastRecord(whole *CopyRecord) []byte {
	w := record.Encoder{Buf: bytes.Clone(whole.Shared)}
	w.Imported(ImportEnd, binary.AppendUvarint(nil, c.f.Places))
	return w.Buf
}
