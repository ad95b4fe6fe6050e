package local

import (
	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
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
