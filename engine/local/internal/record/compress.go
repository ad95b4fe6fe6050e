package record

import (
	"bytes"
	"cmp"
	"fmt"
	"runtime"
	"sync"

	"github.com/klauspost/compress/zstd"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/engine"
)

// A large result of an action is compressed once, before the engine's mutex is locked. The journal, the rows of the store and
// the backups all get the same compressed bytes. Builds below FormatOf(OpCompressed) would skip the field, and so lose the value.

const (
	// OpCompressed is the kind of op that guards a record with a compressed value.
	OpCompressed = OpAtMostOnce
	// FieldCompressed replaces the field of the value, in an op of progress and in an entry of a row. It has one frame of Zstandard.
	FieldCompressed protowire.Number = 110

	// longestCompressed bounds a value that is compressed, and so the memory that a damaged frame can claim.
	longestCompressed = 64 << 20
	// compressionWindow is the distance at which repetitions are found. Each encoder holds that much memory.
	compressionWindow = 512 << 10
)

// The codecs are made when the program starts, since their channels must not belong to the virtual time of one test.
var compressor, decompressor = func() (*zstd.Encoder, *zstd.Decoder) {
	n := min(runtime.GOMAXPROCS(0), 8)
	e, _ := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(n), zstd.WithWindowSize(compressionWindow),
		zstd.WithAllLitEntropyCompression(true)) // which shrinks base64 by a quarter. The options are valid
	e.EncodeAll([]byte{0}, nil) // makes its channel
	d, _ := zstd.NewReader(nil, zstd.WithDecoderConcurrency(n), zstd.WithDecoderMaxMemory(longestCompressed))
	return e, d
}()

var frameBuffers = sync.Pool{New: func() any { return new([]byte) }}

// Compressed is a value with its compressed form. Neither is ever changed.
type Compressed struct{ value, frame []byte }

// isOf reports whether c was made from this very slice. So a value that has been replaced is never written with the frame of another. c may be nil.
func (c *Compressed) isOf(value []byte) bool {
	return c != nil && len(value) > 0 && len(value) == len(c.value) && &value[0] == &c.value[0]
}

// Compresses reports whether Compress tries to compress a result. From is as for that function.
func Compresses(r *engine.Result, from int) bool {
	n := len(r.Outcome.Value)
	return r.Note == 0 && n >= cmp.Or(from, LargeValue) && n <= longestCompressed
}

// Compress makes the encoder write a value in compressed form, if an op of progress has that slice. The effect outlasts Reset. With
// always, a value is compressed even if that saves less than an eighth.
func (w *Encoder) Compress(value []byte, always bool) {
	buffer := frameBuffers.Get().(*[]byte)
	defer frameBuffers.Put(buffer)
	if *buffer = compressor.EncodeAll(value, (*buffer)[:0]); always || len(*buffer) <= len(value)-len(value)/8 {
		w.compressed = append(w.compressed, &Compressed{value, bytes.Clone(*buffer)})
	}
}

// CompressedBytes returns the number of bytes that the calls of Compress save.
func (w *Encoder) CompressedBytes() (saved int) {
	for _, c := range w.compressed {
		saved += len(c.value) - len(c.frame)
	}
	return saved
}

// compressedFormOf returns the result of Compress for a value, or nil.
func (w *Encoder) compressedFormOf(value []byte) *Compressed {
	for _, c := range w.compressed {
		if c.isOf(value) {
			return c
		}
	}
	return nil
}

// WriteCompressed writes FieldCompressed and returns true, if c is the compressed form of a value. c may be nil.
func (w *Encoder) WriteCompressed(c *Compressed, value []byte) bool {
	if !c.isOf(value) {
		return false
	}
	w.Bytes(FieldCompressed, c.frame)
	return true
}

// Decompress returns the value of FieldCompressed, and its form for WriteCompressed. It sets Err if the field is damaged.
func (d *Decoder) Decompress() ([]byte, *Compressed) {
	value, err := decompressor.DecodeAll(d.Body, nil)
	if err != nil {
		d.Err = fmt.Errorf("decompress a value: %w: %w", err, ErrBad)
		return nil, nil
	}
	return value, &Compressed{value, d.Bytes()}
}

// decompressedSize returns the size of the value in a frame, or 0 if the frame does not state it.
func decompressedSize(frame []byte) int {
	var h zstd.Header
	if h.Decode(frame) != nil {
		return 0
	}
	return int(min(h.FrameContentSize, longestCompressed))
}
