package flow

import (
	"bytes"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// WriteIndexed writes an op, unless it is nil or there has never been an index.
func WriteIndexed(w *record.Encoder, n protowire.Number, op *IndexedOp) {
	if op == nil || op.Newest == 0 {
		return
	}
	at := w.Open(n)
	w.Uint(1, op.Newest)
	for _, x := range op.List {
		from := w.Open(2)
		w.Uint(1, x.Number)
		w.Str(2, x.Type)
		writeColumn(w, x.columns[0])
		for _, c := range x.More {
			inner := w.Open(7)
			writeColumn(w, c)
			w.Shut(inner)
		}
		w.Shut(from)
	}
	w.Shut(at)
}

func writeColumn(w *record.Encoder, c engine.Column) {
	w.Str(3, c.Name)
	for _, field := range c.Fields {
		w.Bytes(4, []byte(field))
	}
	w.Str(5, string(c.Unset))
	w.Str(6, string(c.Equals))
}

// Replay applies an encoded op.
func (xs *Indexes) Replay(b []byte) error {
	d, op := record.Decoder{Rest: b}, &IndexedOp{}
	for d.Next() {
		switch d.Field {
		case 1:
			op.Newest = d.Num
		case 2:
			x, err := decodeIndex(d.Body)
			op.List, d.Err = append(op.List, x), err
		}
	}
	if d.Err == nil {
		xs.Declare(op)
	}
	return d.Err
}

func decodeIndex(b []byte) (*Index, error) {
	first, err := decodeColumn(b)
	x := Index{Name: first.Name, Fields: first.Fields, Unset: first.Unset}
	d := record.Decoder{Rest: b, Err: err}
	for d.Next() {
		switch d.Field {
		case 1:
			x.Number = d.Num
		case 2:
			x.Type = string(d.Body)
		case 7:
			c, err := decodeColumn(d.Body)
			x.More, d.Err = append(x.More, c), err
		}
	}
	return NewIndex(x.Index, x.Type, x.Number), d.Err
}

func decodeColumn(b []byte) (c engine.Column, _ error) {
	d := record.Decoder{Rest: b}
	for d.Next() {
		switch d.Field {
		case 3:
			c.Name = string(d.Body)
		case 4:
			c.Fields = append(c.Fields, string(d.Body))
		case 5:
			c.Unset = bytes.Clone(d.Body)
		case 6:
			c.Equals = bytes.Clone(d.Body)
		}
	}
	return c, d.Err
}
