// Package compressed compresses the results of actions and the chunks of large values, each into one frame of Zstandard. The process that has run the action
// makes the frame. The wire, the journal, the store and the backups all get those same bytes (decision 244).
package compressed

import (
	"bytes"
	"cmp"
	"fmt"
	"runtime"
	"sync"

	"github.com/klauspost/compress/zstd"
)

const (
	// Shortest is the size in bytes from which a value is worth compressing.
	Shortest = 1 << 10
	// longest bounds a value that is compressed, and so the memory that a damaged frame can claim.
	longest = 64 << 20
	// window is the distance at which repetitions are found. Each encoder holds that much memory.
	window = 512 << 10
)

// The codecs are made when the program starts, since their channels must not belong to the virtual time of one test.
var encoder, decoder = func() (*zstd.Encoder, *zstd.Decoder) {
	n := min(runtime.GOMAXPROCS(0), 8)
	e, _ := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(n), zstd.WithWindowSize(window),
		zstd.WithAllLitEntropyCompression(true)) // which shrinks base64 by a quarter. The options are valid
	e.EncodeAll([]byte{0}, nil) // makes its channel
	d, _ := zstd.NewReader(nil, zstd.WithDecoderConcurrency(n), zstd.WithDecoderMaxMemory(longest))
	return e, d
}()

var frameBuffers = sync.Pool{New: func() any { return new([]byte) }}

// Value is a value with its compressed form. Neither is ever changed, so goroutines may share a Value.
type Value struct {
	Plain []byte
	Frame []byte // is nil if it would save less than an eighth
}

// IsLarge reports whether a value has a size that is compressed. From replaces Shortest unless it is 0.
func IsLarge(plain []byte, from int) bool {
	return len(plain) >= cmp.Or(from, Shortest) && len(plain) <= longest
}

// Of compresses a value, and keeps that slice. With always, the result has a frame even if that saves nothing.
func Of(plain []byte, always bool) *Value {
	buffer := frameBuffers.Get().(*[]byte)
	defer frameBuffers.Put(buffer)
	if *buffer = encoder.EncodeAll(plain, (*buffer)[:0]); always || len(*buffer) <= len(plain)-len(plain)/8 {
		return &Value{plain, bytes.Clone(*buffer)}
	}
	return &Value{Plain: plain}
}

// Frame compresses some bytes, even if that saves nothing.
func Frame(plain []byte) []byte { return Of(plain, true).Frame }

// Expand decompresses a frame into room, which has the size of its content.
func Expand(room, frame []byte) error {
	if size := PlainSize(frame); size > len(room) {
		return fmt.Errorf("the frame has %d bytes in place of %d", size, len(room))
	}
	plain, err := decoder.DecodeAll(frame, room[:0:len(room)])
	if err == nil && len(plain) != len(room) {
		err = fmt.Errorf("the frame has %d bytes in place of %d", len(plain), len(room))
	}
	if err == nil && &plain[0] != &room[0] { // the decoder has wanted spare room
		copy(room, plain)
	}
	return err
}

// Open decompresses a frame, and keeps that slice. It returns an error if the frame is damaged.
func Open(frame []byte) (*Value, error) {
	plain, err := decoder.DecodeAll(frame, nil)
	if err != nil {
		return nil, fmt.Errorf("decompress a value: %w", err)
	}
	return &Value{plain, frame}, nil
}

// IsOf reports whether v was made from this very slice. So a value that has been replaced never gets the frame of another. v may be nil.
func (v *Value) IsOf(plain []byte) bool {
	return v != nil && len(plain) > 0 && len(plain) == len(v.Plain) && &plain[0] == &v.Plain[0]
}

// PlainSize returns the size of the value in a frame, or 0 if the frame does not state it.
func PlainSize(frame []byte) int {
	var h zstd.Header
	if h.Decode(frame) != nil {
		return 0
	}
	return int(min(h.FrameContentSize, longest))
}
