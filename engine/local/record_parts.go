package local

import (
	"bytes"
	"encoding/binary"

	"google.golang.org/protobuf/encoding/protowire"
)

// A record for the journal refers to its large values. They are copied once, by the journal, so
// encoding a record is short whatever its size, also under the mutex.

// largeValue is the size from which a record refers to a value.
const largeValue = 1 << 10

// insert is a value that belongs before encoder.b[at]. It must not change until the record is appended.
type insert struct {
	at    int
	value []byte
}

// bytes writes a field as putBytes does.
func (w *encoder) bytes(n protowire.Number, v []byte) {
	if len(v) < largeValue || !w.refers {
		w.b = putBytes(w.b, n, v)
		return
	}
	w.b = binary.AppendUvarint(putTag(w.b, n, protowire.BytesType), uint64(len(v)))
	w.insert(v)
}

// insert adds encoded bytes without copying them.
func (w *encoder) insert(v []byte) { w.inserts = append(w.inserts, insert{len(w.b), v}) }

// insertsAfter returns the inserts behind b[at].
func (w *encoder) insertsAfter(at int) []insert {
	i := len(w.inserts)
	for i > 0 && w.inserts[i-1].at > at {
		i--
	}
	return w.inserts[i:]
}

// cut removes b[at:] and the inserts behind b[at].
func (w *encoder) cut(at int) {
	gone := w.insertsAfter(at)
	clear(gone)
	w.b, w.inserts = w.b[:at], w.inserts[:len(w.inserts)-len(gone)]
}

// size returns the length of the record.
func (w *encoder) size() int { return len(w.b) + sizeOf(w.inserts) }

func sizeOf(inserts []insert) (n int) {
	for _, x := range inserts {
		n += len(x.value)
	}
	return n
}

// parts returns the pieces of the record, in order. They are valid until the encoder is used again.
func (w *encoder) parts() [][]byte {
	clear(w.pieces)
	w.pieces = w.pieces[:0]
	from := 0
	for _, x := range w.inserts {
		w.pieces, from = append(w.pieces, w.b[from:x.at], x.value), x.at
	}
	w.pieces = append(w.pieces, w.b[from:])
	return w.pieces
}

// whole returns a copy of the record.
func (w *encoder) whole() []byte { return bytes.Join(w.parts(), nil) }
