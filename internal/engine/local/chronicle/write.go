package chronicle

import (
	"cmp"
	"hash/fnv"
	"iter"
	"slices"
	"time"

	"github.com/fxamacker/cbor/v2"
	"github.com/klauspost/compress/zstd"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/queue"
)

const (
	blockBytes = 256 << 10 // before compression

	// A filter is wrong for about one of 2,000 keys that it does not have.
	filterBytes  = 2 // for each key
	filterHashes = 8
)

// Key is the hash of a name by which blocks are found.
type Key uint64

// KeyOf returns the key of a name of some kind.
func KeyOf(kind byte, name string) Key {
	h := fnv.New64a()
	h.Write([]byte{kind})
	h.Write([]byte(name))
	return Key(h.Sum64())
}

// bits yields the bits of the key in a filter: the byte and the mask of each.
func (k Key) bits(filter []byte) iter.Seq2[*byte, byte] {
	return func(yield func(*byte, byte) bool) {
		for i, h := 0, uint64(k); i < filterHashes && len(filter) > 0; i++ {
			h = (h ^ h>>29 + 1) * 0x9e3779b97f4a7c15
			if !yield(&filter[h>>32*uint64(len(filter))>>32], 1<<(h>>29&7)) {
				return
			}
		}
	}
}

// Block describes records that are compressed together.
type Block struct {
	First, Last      queue.Index
	Offset, End      int64
	Earliest, Latest int64 // of the spans that were counted, in seconds since 1970
	Counted          int
	Filter           []byte
}

// MayHave reports whether the block may be marked with a key.
func (b *Block) MayHave(k Key) bool {
	for at, mask := range k.bits(b.Filter) {
		if *at&mask == 0 {
			return false
		}
	}
	return true
}

// FilterOf returns the [Block.Filter] of a block that is marked with the keys.
func FilterOf(keys map[Key]struct{}) []byte {
	filter := make([]byte, filterBytes*len(keys))
	for k := range keys {
		for at, mask := range k.bits(filter) {
			*at |= mask
		}
	}
	return filter
}

// Writer makes a segment in memory.
type Writer struct {
	segment Segment
	packer  *zstd.Encoder
	content []byte
	table   []Block

	block   Block // that is being filled
	records []byte
	keys    map[Key]struct{}
}

// NewWriter returns a writer for a cycle that lasted from one time to another.
func NewWriter(cycle uint32, began, ended time.Time) *Writer {
	packer, _ := zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1), zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithWindowSize(blockBytes)) // the options are valid
	return &Writer{segment: Segment{Cycle: cycle, Began: began.Unix(), Ended: ended.Unix()}, packer: packer, keys: map[Key]struct{}{}}
}

// Mark marks the block of the next record with keys.
func (w *Writer) Mark(keys ...Key) {
	for _, k := range keys {
		w.keys[k] = struct{}{}
	}
}

// Count counts a span of time, such as an invocation, that the next record ends.
func (w *Writer) Count(from, to time.Time) {
	w.block.Count(from, to)
	w.segment.Counted++
}

// Count counts a span of time that ends in the block.
func (b *Block) Count(from, to time.Time) {
	if b.Counted++; b.Counted == 1 {
		b.Earliest = from.Unix()
	}
	b.Earliest, b.Latest = min(b.Earliest, from.Unix(), to.Unix()), max(b.Latest, from.Unix(), to.Unix())
}

// Append adds a copy of a record. Indexes must rise.
func (w *Writer) Append(at queue.Index, record []byte) {
	if w.add(at, record); len(w.records) >= blockBytes {
		w.endBlock()
	}
}

func (w *Writer) add(at queue.Index, record []byte) {
	w.records = protowire.AppendBytes(protowire.AppendVarint(w.records, uint64(at-w.block.Last)), record)
	w.block.First, w.block.Last = cmp.Or(w.block.First, at), at
}

func (w *Writer) endBlock() {
	b := w.block
	b.Offset, b.Filter = int64(len(w.content)), FilterOf(w.keys)
	if len(w.content)+len(w.records) > cap(w.content) { // append would add only a quarter, and so copy each byte five times
		w.content = slices.Grow(w.content, len(w.content)+len(w.records))
	}
	w.content = w.packer.EncodeAll(w.records, w.content)
	b.End = int64(len(w.content))
	clear(w.keys)
	w.table, w.block, w.records = append(w.table, b), Block{}, w.records[:0]
}

// finish returns the content of the segment; nil if it has no records.
func (w *Writer) finish() ([]byte, error) {
	if len(w.records) > 0 {
		w.endBlock()
	}
	table, err := cbor.Marshal(w.table)
	if err != nil || w.table == nil {
		return nil, err
	}
	content := w.packer.EncodeAll(table, w.content)
	w.segment.table, w.segment.Bytes = int64(len(w.content)), int64(len(content))
	return content, nil
}
