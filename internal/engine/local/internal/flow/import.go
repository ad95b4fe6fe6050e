package flow

import (
	"encoding/binary"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// replayImported applies the op imported.
func (f *Flow) replayImported(b []byte, at engine.Position) error {
	d := record.Decoder{Rest: b}
	var step uint64
	var row []byte
	for d.Next() {
		switch d.Field {
		case 1:
			step = d.Num
		case 2:
			row = d.Body
		}
	}
	switch {
	case d.Err != nil:
		return d.Err
	case step == ImportBegin && f.Importing == nil:
		f.Importing = &Importing{}
	case step == ImportRow && f.Importing != nil:
		s := &SavedRequest{}
		if err := s.Decode(row, &f.Names); err != nil {
			return err
		}
		s.p.rebase(at)
		f.Places = max(f.Places, s.p.Place)
		if s.p.CancelMark != nil && !mutant.Is(mutant.PlacesForgotten) { // a backup of format 40 does not state its newest place
			f.Places = max(f.Places, s.p.CancelMark.place)
		}
		f.Importing.Rows = append(f.Importing.Rows, s)
	case step == ImportReminder && f.Importing != nil:
		r := &Reminder{}
		if err := r.decodeRow(row); err != nil {
			return err
		}
		f.schedule(r)
	case step == ImportQuestions && f.Importing != nil:
		return f.decodeLedger(row)
	case step == ImportBacklog && f.Importing != nil:
		return f.decodeBacklog(row)
	case step == ImportEnd && f.Importing != nil:
		if places, _ := binary.Uvarint(row); !mutant.Is(mutant.PlacesForgotten) {
			f.Places = max(f.Places, places)
		}
		rows := f.Importing.Rows
		f.Importing = nil
		f.StoredRuns.Follow(false)
		for _, s := range rows {
			f.Rows.add(s.p)
		}
		return f.AdoptRows(rows)
	default:
		return record.ErrBad
	}
	return nil
}

// rebase makes a request of another journal rest on a record of this one.
func (p *Pending) rebase(at engine.Position) {
	p.At, p.Asked = at, at
	for i := range p.Keeps {
		p.Keeps[i].At = at
	}
}

// The rows of the ledger are restored as they are, with the positions of the old journal. An answer that waited for the
// commit of such a position would block its connection. So a row depends on no later record than the one that brings it
// into memory, or than the newest record while the row is stored.

// dependUpTo bounds the positions of the outcomes that p keeps.
func (p *Pending) dependUpTo(at engine.Position) {
	for i := range p.Keeps {
		p.Keeps[i].At = min(p.Keeps[i].At, at)
	}
}

// RecordOf returns the record that an answer about p depends on. p may be a copy of a stored invocation.
func (f *Flow) RecordOf(p *Pending) engine.Position { return min(p.At, f.Last) }

// ImportedRequest returns the request in an op imported if that is the row of an invocation, or else nil.
func ImportedRequest(b []byte, id engine.ID) (*engine.Request, error) {
	var step uint64
	for d := (record.Decoder{Rest: b}); d.Next(); {
		if d.Field == 1 {
			step = d.Num
		} else if d.Field == 2 && step == ImportRow {
			var s SavedRequest
			if err := s.Decode(d.Body, &record.Names{}); err != nil || s.p.Request.ID != id {
				return nil, err
			}
			return s.op.LooseRequest(id), nil
		}
	}
	return nil, nil
}

// The steps of an import: its first record, the row of an invocation that has not ended,
// its last record, the row of a reminder, and the counts of the ledger and of the backlog.
const (
	ImportBegin = iota + 1
	ImportRow
	ImportEnd
	ImportReminder
	ImportQuestions
	ImportBacklog
)

// Importing holds the rows of an import that cannot be applied before its end.
type Importing struct {
	Rows []*SavedRequest // are applied together, since they refer to each other
}
