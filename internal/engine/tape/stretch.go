package tape

import (
	"context"
	"slices"
	"sort"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/queue"
)

const (
	// fetchedShare multiplies Config.CacheBytes for the stretches, which take memory only while old entries are looked up.
	fetchedShare = 6
	// fetchedFor is the age at which a stretch gives way to the next one, however much room is left. The history reads a few in each cycle, and never again.
	fetchedFor = 10 * time.Second
)

// stretch is the blocks of one cycle that came with a read of the tape.
type stretch struct {
	first, end  queue.Index // it has the entries from first to before end
	place, next int64       // of its first block, and from which the following blocks are read
	blocks      []*block    // nil once they have left memory
	bytes       int
	kept        time.Time
}

func (s *stretch) add(b *block) {
	if s.blocks == nil {
		s.first, s.place = b.first, b.place
	}
	s.blocks, s.end, s.bytes = append(s.blocks, b), b.end(), s.bytes+len(b.buf)
}

func (s *stretch) width() int64 { return s.next - s.place }

// find returns the block with an entry, or nil.
func (s *stretch) find(i queue.Index) *block {
	if b := (&blocks{list: s.blocks}).find(i); b != nil && b.first <= i {
		return b
	}
	return nil
}

// stretches remembers the places of all stretches that searches have read, and the blocks of the latest ones. It is
// safe for concurrent use.
type stretches struct {
	limit int           // bounds bytes
	reads atomic.Uint64 // counts the stretches that were read

	mu      sync.Mutex
	list    []*stretch // by their first entries
	filled  []*stretch // those with blocks, the oldest first
	bytes   int        // of these blocks
	loading map[int64]*loading
}

// loading is a read in progress.
type loading struct {
	done chan struct{}
	stretch
}

// after returns the index in list of the first stretch that begins behind an entry. mu is held.
func (k *stretches) after(i queue.Index) int {
	return sort.Search(len(k.list), func(n int) bool { return k.list[n].first > i })
}

// around returns the last stretch of an entry's cycle that does not begin behind the entry, and the following stretch.
// Either may be zero.
func (k *stretches) around(i queue.Index) (before, after stretch) {
	k.mu.Lock()
	defer k.mu.Unlock()
	n := k.after(i)
	if n > 0 && k.list[n-1].first.Cycle() == i.Cycle() {
		before = *k.list[n-1]
	}
	if n < len(k.list) && k.list[n].first.Cycle() == i.Cycle() {
		after = *k.list[n]
	}
	return before, after
}

// load calls read for the stretch at a place, and remembers the result. Concurrent callers share a read that finds blocks.
func (k *stretches) load(ctx context.Context, place int64, read func() (stretch, error)) (stretch, error) {
	k.mu.Lock()
	x, shared := k.loading[place]
	if !shared {
		x = &loading{done: make(chan struct{})}
		k.loading[place] = x
	}
	k.mu.Unlock()
	if shared {
		select {
		case <-x.done:
		case <-ctx.Done():
			return stretch{}, context.Cause(ctx)
		}
		if x.blocks == nil { // the other caller may have given up, or have known a shorter log
			return read()
		}
		return x.stretch, nil
	}
	defer close(x.done)
	k.reads.Add(1)
	s, err := read()
	x.stretch = s
	k.mu.Lock()
	defer k.mu.Unlock()
	delete(k.loading, place)
	if s.blocks != nil {
		k.keep(new(s))
	}
	return s, err
}

// keep adds a stretch, and drops the oldest blocks above the limit or their age. mu is held.
func (k *stretches) keep(s *stretch) {
	if n := k.after(s.first); n > 0 && k.list[n-1].first == s.first {
		k.list[n-1] = s
	} else {
		k.list = slices.Insert(k.list, n, s)
	}
	k.filled, k.bytes = append(k.filled, s), k.bytes+s.bytes
	for s.kept = time.Now(); len(k.filled) > 1 && (k.bytes > k.limit || s.kept.Sub(k.filled[0].kept) > fetchedFor); {
		k.bytes -= k.filled[0].bytes
		k.filled[0].blocks, k.filled = nil, k.filled[1:]
	}
}

// forget removes the stretches of the cycles before that of an entry.
func (k *stretches) forget(i queue.Index) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.list = slices.DeleteFunc(k.list, func(s *stretch) bool { return s.first.Cycle() < i.Cycle() })
}
