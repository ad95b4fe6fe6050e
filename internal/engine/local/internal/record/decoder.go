package record

import (
	"bytes"
	"fmt"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Decoder steps through the fields of a message.
//
//	for d.Next() { switch d.Field { case 1: d.Num ...; case 2: d.Body ... } }
//	if d.Err != nil { ... }
type Decoder struct {
	Rest  []byte
	Field protowire.Number
	Num   uint64 // of a varint or a fixed64
	Body  []byte // of a length-delimited field; a part of the message
	Err   error
}

// Next moves to the next field. It returns false at the end, and after an error.
func (d *Decoder) Next() bool {
	b := d.Rest
	if len(b) == 0 || d.Err != nil {
		return false
	}
	tag, l := varint(b)
	if l < 0 {
		return d.bad(l)
	}
	n, t := protowire.DecodeTag(tag)
	if n < protowire.MinValidNumber || n > protowire.MaxValidNumber {
		return d.bad(-1)
	}
	b = b[l:]
	d.Field, d.Num, d.Body = n, 0, nil
	switch t {
	case protowire.VarintType:
		d.Num, l = varint(b)
	case protowire.Fixed64Type:
		d.Num, l = protowire.ConsumeFixed64(b)
	case protowire.BytesType:
		d.Body, l = protowire.ConsumeBytes(b)
	default:
		d.Err = fmt.Errorf("decode field %d: wire type %d: %w", n, t, ErrBad)
		return false
	}
	if l < 0 {
		return d.bad(l)
	}
	d.Rest = b[l:]
	return true
}

// varint reads a varint; most are one byte.
func varint(b []byte) (v uint64, n int) {
	if len(b) > 0 && b[0] < 0x80 {
		return uint64(b[0]), 1
	}
	return protowire.ConsumeVarint(b)
}

func (d *Decoder) bad(l int) bool {
	d.Err = fmt.Errorf("decode field: %w: %w", protowire.ParseError(l), ErrBad)
	return false
}

// Bytes returns a copy, since decoded values outlive the buffer.
func (d *Decoder) Bytes() []byte {
	if d.Body == nil {
		return []byte{}
	}
	return bytes.Clone(d.Body)
}

// Time returns the field as a time.
func (d *Decoder) Time() time.Time { return time.Unix(0, int64(d.Num)) }

// ID takes part i (0 or 1) of an id.
func (d *Decoder) ID(id *engine.ID, part protowire.Number) {
	if part == 0 {
		id.Hi = d.Num
	} else {
		id.Lo = d.Num
	}
}

// Names keeps one copy of each type and method name seen.
type Names struct{ m map[string]*string }

// Of returns b as a string. A nil n keeps nothing.
func (n *Names) Of(b []byte) string {
	if n == nil {
		return string(b)
	}
	if s, ok := n.m[string(b)]; ok {
		return *s
	}
	return *n.keep(string(b))
}

// Same gives the one copy of a name.
func (n *Names) Same(name string) *string {
	if s, ok := n.m[name]; ok {
		return s
	}
	return n.keep(name)
}

func (n *Names) keep(s string) *string {
	if n.m == nil || len(n.m) > 10_000 {
		n.m = map[string]*string{}
	}
	n.m[s] = &s
	return &s
}
