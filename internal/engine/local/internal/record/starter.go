package record

import (
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Starter writes the maker of a start, which may be nil.
func (w *Encoder) Starter(field protowire.Number, s *engine.Starter) {
	if s == nil {
		return
	}
	at := w.Open(field)
	w.ID(s.Invocation)
	w.Uint(3, uint64(s.Step))
	w.Str(4, s.Type)
	w.Str(5, s.Group)
	w.Shut(at)
}

// Starter reads the current field, which Encoder.Starter has written.
func (d *Decoder) Starter() *engine.Starter {
	s, in := &engine.Starter{}, Decoder{Rest: d.Body}
	for in.Next() {
		switch in.Field {
		case 1, 2:
			in.ID(&s.Invocation, in.Field-1)
		case 3:
			s.Step = uint32(in.Num)
		case 4:
			s.Type = string(in.Body)
		case 5:
			s.Group = string(in.Body)
		}
	}
	d.Err = in.Err
	return s
}
