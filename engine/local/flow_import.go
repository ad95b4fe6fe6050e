package local

import (
	"encoding/binary"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/testkit/mutant"
)

// replayImported applies the op imported.
func (f *flow) replayImported(b []byte, at engine.Position) error {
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
	case step == importBegin && f.importing == nil:
		f.importing = &importing{}
	case step == importRow && f.importing != nil:
		s := &savedRequest{}
		if err := s.decode(row, &f.names); err != nil {
			return err
		}
		s.p.rest(at)
		f.places = max(f.places, s.p.place)
		if s.p.stop != nil && !mutant.Is(mutant.PlacesForgotten) { // a backup of format 40 does not state its newest place
			f.places = max(f.places, s.p.stop.place)
		}
		f.importing.rows = append(f.importing.rows, s)
	case step == importReminder && f.importing != nil:
		r := &reminder{}
		if err := r.decodeRow(row); err != nil {
			return err
		}
		f.schedule(r)
	case step == importQuestions && f.importing != nil:
		return f.questions.decode(row)
	case step == importBacklog && f.importing != nil:
		return f.decodeBacklog(row)
	case step == importEnd && f.importing != nil:
		if places, _ := binary.Uvarint(row); !mutant.Is(mutant.PlacesForgotten) {
			f.places = max(f.places, places)
		}
		rows := f.importing.rows
		f.importing = nil
		for _, s := range rows {
			f.rows.add(s.p)
		}
		return f.adoptRows(rows)
	default:
		return record.ErrBad
	}
	return nil
}

// rest makes a request of another journal rest on a record of this one.
func (p *pending) rest(at engine.Position) {
	p.at, p.asked = at, at
	for i := range p.keeps {
		p.keeps[i].at = at
	}
}

// importedRequest returns the request in an op imported if that is the row of an invocation, or else nil.
func importedRequest(b []byte, id engine.ID) (*engine.Request, error) {
	var step uint64
	for d := (record.Decoder{Rest: b}); d.Next(); {
		if d.Field == 1 {
			step = d.Num
		} else if d.Field == 2 && step == importRow {
			var s savedRequest
			if err := s.decode(d.Body, &record.Names{}); err != nil || s.p.req.ID != id {
				return nil, err
			}
			return s.op.LooseRequest(id), nil
		}
	}
	return nil, nil
}
