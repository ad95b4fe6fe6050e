package tape

import (
	"slices"

	"github.com/pawl-go/pawl/internal/engine/tape/core"
	"github.com/pawl-go/pawl/queue"
)

// block holds consecutive entries, committed or pending: those of one frame, or one long entry that takes several.
type block struct {
	first   queue.Index
	n       int // entries
	tenure  core.Tenure
	number  uint64 // of its first frame
	last    uint64 // of its last frame
	place   int64  // of its first frame; below 0 while that is not known
	counted int    // the bytes of blocks.bytes for it
	buf     []byte // room for the header of a frame, then the entries, each behind its length
}

// data are the entries, each behind its length.
func (b *block) data() []byte { return b.buf[headerSize:] }

// end is the index behind the last entry.
func (b *block) end() queue.Index { return b.first + queue.Index(b.n) }

// blocks are the newest ones, in their order, up to a number of bytes of memory.
type blocks struct {
	list  []*block
	bytes int
}

// find returns the block that holds an entry, or the first one behind it; nil if there is none, or if older
// blocks than those in memory may hold it.
func (bs *blocks) find(i queue.Index) *block {
	k, _ := slices.BinarySearchFunc(bs.list, i, func(b *block, i queue.Index) int {
		if b.end() <= i {
			return -1
		}
		return 1
	})
	if k == len(bs.list) || k == 0 && bs.list[0].first > i {
		return nil
	}
	return bs.list[k]
}

// shrink lets go of the oldest blocks that count, down to a number of bytes.
func (bs *blocks) shrink(limit int, counted queue.Index) {
	n := 0
	for n < len(bs.list) && bs.bytes > limit && bs.list[n].end() <= counted {
		bs.bytes -= bs.list[n].counted
		n++
	}
	clear(bs.list[:n])
	bs.list = bs.list[n:]
}
