package record

import (
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/compressed"
)

// A large result of an action is compressed once, before the engine's mutex is locked. The journal, the rows of the store and
// the backups all get the same compressed bytes.

// FieldCompressed replaces the field of the value, in an op of progress and in an entry of a row. It has one frame of Zstandard.
const FieldCompressed protowire.Number = 110

// Compressed is a value with its compressed form. Those of records and rows always have a frame.
type Compressed = compressed.Value

// UseCompressed makes the encoder write the frame of c, if c has one and an op of progress has its value. The effect outlasts Reset.
func (w *Encoder) UseCompressed(c *Compressed) {
	if c.Frame != nil {
		w.compressed = append(w.compressed, c)
	}
}

// CompressedBytes returns the number of bytes that the calls of UseCompressed save.
func (w *Encoder) CompressedBytes() (saved int) {
	for _, c := range w.compressed {
		saved += len(c.Plain) - len(c.Frame)
	}
	return saved
}

// compressedFormOf returns the argument of UseCompressed for a value, or nil.
func (w *Encoder) compressedFormOf(value []byte) *Compressed {
	for _, c := range w.compressed {
		if c.IsOf(value) {
			return c
		}
	}
	return nil
}

// WriteCompressed writes FieldCompressed and returns true, if c is the compressed form of a value. c may be nil.
func (w *Encoder) WriteCompressed(c *Compressed, value []byte) bool {
	if !c.IsOf(value) {
		return false
	}
	w.Bytes(FieldCompressed, c.Frame)
	return true
}

// Decompress returns the value of FieldCompressed, and its form for WriteCompressed. It sets Err if the field is damaged.
func (d *Decoder) Decompress() ([]byte, *Compressed) {
	c, err := compressed.Open(d.Bytes())
	if err != nil {
		d.Err = fmt.Errorf("%w: %w", err, ErrBad)
		return nil, nil
	}
	return c.Plain, c
}
