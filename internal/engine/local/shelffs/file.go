package shelffs

import (
	"io"
	"slices"
	"sync"

	"github.com/pawl-go/pawl/internal/engine/shelf"
)

// file is the content that a name refers to. FS.mu guards it.
type file struct {
	id      string
	isPack  bool
	saved   int64    // bytes that are on the shelf
	tail    []*piece // the bytes behind them
	unsaved int64    // is the size of the tail
}

func (f *file) size() int64 { return f.saved + f.unsaved }

// piece is the data of one change of the shelf: up to a chunk.
type piece struct {
	file    *file
	data    []byte
	isTaken bool // a write of the shelf has the data, so they grow no more
}

var pieces = sync.Pool{New: func() any { return new(piece) }}

// smallPiece is the size up to which a piece grows as a slice does. A larger piece gets room for a chunk.
const smallPiece = 64 << 10

// extend appends as much of p to a file as one piece takes, and returns the rest. The store writes several files at once, in
// small parts. These join the newest piece of their file, also ahead of other changes: without a sync, a disk keeps no order either. mu is held.
func (x *FS) extend(f *file, p []byte) (rest []byte) {
	if n := len(f.tail); n == 0 || f.tail[n-1].isTaken || len(f.tail[n-1].data) == chunk {
		next := pieces.Get().(*piece)
		*next = piece{file: f, data: next.data[:0]}
		f.tail, x.pending = append(f.tail, next), append(x.pending, step{shelf.Change{ID: f.id, IsOfPack: f.isPack}, next})
	}
	last := f.tail[len(f.tail)-1]
	n := min(len(p), chunk-len(last.data))
	if len(last.data)+n > max(smallPiece, cap(last.data)) {
		last.data = slices.Grow(last.data, chunk-len(last.data))
	}
	last.data, f.unsaved = append(last.data, p[:n]...), f.unsaved+int64(n)
	return p[n:]
}

// saveFirstPiece notes that the shelf has the first piece of the tail.
func (f *file) saveFirstPiece() {
	first := f.tail[0]
	f.tail, first.file = slices.Delete(f.tail, 0, 1), nil
	f.saved, f.unsaved = f.saved+int64(len(first.data)), f.unsaved-int64(len(first.data))
	pieces.Put(first)
}

// readTail reads from an offset in the tail, at most to the end of a piece.
func (f *file) readTail(p []byte, off int64) (int, error) {
	for _, piece := range f.tail {
		if off < int64(len(piece.data)) {
			return copy(p, piece.data[off:]), nil
		}
		off -= int64(len(piece.data))
	}
	return 0, io.EOF
}
