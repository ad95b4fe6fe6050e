package record

import (
	"encoding/binary"
	"sync"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Encoder builds one record: ops in the order in which they are applied. It
// is used before the engine's lock is taken, as far as possible.
type Encoder struct {
	Buf   []byte
	Asked int // offset of the outcome's request position, patched under the lock; 0: none
	Maker Maker
	Call  *SessionOp // numbers the record, if a worker may send its call again

	Effected int    // length of Buf after the effects
	Timed    bool   // an op has the time of the record
	Person   string // see engine.Effects

	refers  bool     // Buf lacks the large values: see parts.go
	inserts []insert // those values, in order
	pieces  [][]byte // the result of Parts

	compressed []*Compressed // see Compress

	Progressed []*ProgressOp // the ops of progress, to be applied
	Chore      []byte        // the chore that AddChore has written, to be applied

	// ParcelsTo and ParcelFrom are sets of shards, with the bit 1<<shard for each: those to which the record sends a parcel, and
	// the one from which it takes a parcel.
	ParcelsTo, ParcelFrom uint16
}

var encoders = sync.Pool{New: func() any { return &Encoder{Buf: make([]byte, 0, 512), refers: true} }}

// NewEncoder returns an encoder for a record of the journal.
func NewEncoder() *Encoder {
	w := encoders.Get().(*Encoder)
	w.Maker, w.Call = Maker{}, nil
	return w
}

// Free gives the encoder back; one that a large record has blown up is dropped.
func (w *Encoder) Free() {
	if cap(w.Buf) <= 64<<10 {
		w.Reset()
		w.compressed = nil
		encoders.Put(w)
	}
}

var values = sync.Pool{New: func() any { return &Encoder{Buf: make([]byte, 0, 512), refers: true} }}

// NewValue returns an encoder for an entry of the store. The caller must call Value.
func NewValue() *Encoder { return values.Get().(*Encoder) }

// Value returns the bytes of an encoder from NewValue, and gives the encoder back.
func (w *Encoder) Value() []byte {
	value := w.Whole()
	if value == nil { // nil would remove the entry
		value = []byte{}
	}
	if cap(w.Buf) <= 64<<10 {
		w.Reset()
		values.Put(w)
	}
	return value
}

// Reset empties the record.
func (w *Encoder) Reset() {
	if len(w.inserts) > 0 { // the pool must not keep the values alive
		clear(w.inserts)
		clear(w.pieces)
		w.inserts = w.inserts[:0]
	}
	clear(w.Progressed)
	w.Chore = nil
	w.Buf, w.Asked, w.Timed, w.Person, w.Progressed = w.Buf[:0], 0, false, "", w.Progressed[:0]
	w.ParcelsTo, w.ParcelFrom = 0, 0
}

// Empty reports whether the record has no op.
func (w *Encoder) Empty() bool { return w.Size() == 0 }

// The put functions append one field to b, by the rules of protobuf; zero
// values are left out. They take and return the slice, so that it stays in
// registers on the hot path.

func putTag(b []byte, n protowire.Number, t protowire.Type) []byte {
	return binary.AppendUvarint(b, uint64(n)<<3|uint64(t)) // unlike protowire.AppendTag, it lets the compiler inline the put functions
}

// PutUint appends a number.
func PutUint(b []byte, n protowire.Number, v uint64) []byte {
	if v == 0 {
		return b
	}
	return binary.AppendUvarint(putTag(b, n, protowire.VarintType), v)
}

func putFixed(b []byte, n protowire.Number, v uint64) []byte {
	return binary.LittleEndian.AppendUint64(putTag(b, n, protowire.Fixed64Type), v)
}

// PutString appends a string.
func PutString(b []byte, n protowire.Number, s string) []byte {
	if s == "" {
		return b
	}
	return append(binary.AppendUvarint(putTag(b, n, protowire.BytesType), uint64(len(s))), s...)
}

// PutBytes leaves out nil only: an empty value is a value.
func PutBytes(b []byte, n protowire.Number, v []byte) []byte {
	if v == nil {
		return b
	}
	return append(binary.AppendUvarint(putTag(b, n, protowire.BytesType), uint64(len(v))), v...)
}

// putID writes an id as two fields, n and n+1.
func putID(b []byte, n protowire.Number, id engine.ID) []byte {
	return PutUint(PutUint(b, n, id.Hi), n+1, id.Lo)
}

func putTime(b []byte, n protowire.Number, t time.Time) []byte {
	if t.IsZero() {
		return b
	}
	return putFixed(b, n, uint64(Nanos(t)))
}

// Open begins a length-delimited field and returns where its body starts.
func (w *Encoder) Open(n protowire.Number) int {
	w.Buf = append(putTag(w.Buf, n, protowire.BytesType), 0)
	return len(w.Buf)
}

// Shut ends the field whose body starts at from: the length takes the byte
// that was left for it, and pushes the body on if it needs more.
func (w *Encoder) Shut(from int) {
	inside := w.insertsAfter(from)
	own := len(w.Buf) - from
	n := own + sizeOf(inside)
	if n < 0x80 {
		w.Buf[from-1] = byte(n)
		return
	}
	more := protowire.SizeVarint(uint64(n)) - 1
	w.Buf = append(w.Buf, make([]byte, more)...)
	copy(w.Buf[from+more:], w.Buf[from:from+own])
	protowire.AppendVarint(w.Buf[:from-1], uint64(n))
	for i := range inside {
		inside[i].at += more
	}
	if w.Asked >= from {
		w.Asked += more
	}
}

// Uint writes a number, unless it is 0.
func (w *Encoder) Uint(n protowire.Number, v uint64) { w.Buf = PutUint(w.Buf, n, v) }

// Str writes a string, unless it is empty.
func (w *Encoder) Str(n protowire.Number, s string) { w.Buf = PutString(w.Buf, n, s) }

// Time writes a time, unless it is zero.
func (w *Encoder) Time(n protowire.Number, t time.Time) { w.Buf = putTime(w.Buf, n, t) }

// ID writes an id as the fields 1 and 2.
func (w *Encoder) ID(id engine.ID) { w.Buf = putID(w.Buf, 1, id) }

// Flag writes a true value.
func (w *Encoder) Flag(n protowire.Number, v bool) {
	if v {
		w.Uint(n, 1)
	}
}

// Nanos is t in nanoseconds since 1970, and the nearest there is for a time
// that does not fit.
func Nanos(t time.Time) int64 {
	switch s := t.Unix(); {
	case s > 9_223_372_035:
		return 1<<63 - 1
	case s < -9_223_372_035:
		return -1<<63 + 1
	}
	return t.UnixNano()
}

// Actor writes an actor as the fields n and n+1.
func (w *Encoder) Actor(n protowire.Number, a engine.Actor) {
	w.Str(n, a.Type)
	w.Str(n+1, a.ID)
}

// Maker identifies the author of a record, for the trace: the journal does not say it.
type Maker struct {
	Session   uint64
	By, Under engine.Attempt
	Replayed  bool
}
