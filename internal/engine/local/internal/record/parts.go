package record

import (
	"bytes"
	"encoding/binary"

	"google.golang.org/protobuf/encoding/protowire"
)

// A record for the journal refers to its large values. They are copied once, by the journal, so
// encoding a record is short whatever its size, also under the mutex.

// LargeValue is the size from which a record refers to a value.
const LargeValue = 1 << 10

// insert is a value that belongs before encoder.b[at]. It must not change until the record is appended.
type insert struct {
	at    int
	value []byte
}

// Bytes writes a field as putBytes does.
func (w *Encoder) Bytes(n protowire.Number, v []byte) {
	if len(v) < LargeValue || !w.refers {
		w.Buf = PutBytes(w.Buf, n, v)
		return
	}
	w.Buf = binary.AppendUvarint(putTag(w.Buf, n, protowire.BytesType), uint64(len(v)))
	w.Insert(v)
}

// Insert adds encoded bytes without copying them.
func (w *Encoder) Insert(v []byte) { w.inserts = append(w.inserts, insert{len(w.Buf), v}) }

// insertsAfter returns the inserts behind b[at].
func (w *Encoder) insertsAfter(at int) []insert {
	i := len(w.inserts)
	for i > 0 && w.inserts[i-1].at > at {
		i--
	}
	return w.inserts[i:]
}

// cut removes b[at:] and the inserts behind b[at].
func (w *Encoder) cut(at int) {
	gone := w.insertsAfter(at)
	clear(gone)
	w.Buf, w.inserts = w.Buf[:at], w.inserts[:len(w.inserts)-len(gone)]
}

// Size returns the length of the record.
func (w *Encoder) Size() int { return len(w.Buf) + sizeOf(w.inserts) }

func sizeOf(inserts []insert) (n int) {
	for _, x := range inserts {
		n += len(x.value)
	}
	return n
}

// Parts returns the pieces of the record, in order. They are valid until the encoder is used again.
func (w *Encoder) Parts() [][]byte {
	clear(w.pieces)
	w.pieces = w.pieces[:0]
	from := 0
	for _, x := range w.inserts {
		w.pieces, from = append(w.pieces, w.Buf[from:x.at], x.value), x.at
	}
	w.pieces = append(w.pieces, w.Buf[from:])
	return w.pieces
}

// Whole returns a copy of the record.
func (w *Encoder) Whole() []byte { return bytes.Join(w.Parts(), nil) }
