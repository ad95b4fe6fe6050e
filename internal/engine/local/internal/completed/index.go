// Package completed is the index of the invocations that have ended: it finds the record of an outcome by its
// id, and lists outcomes in the order of the journal. Its files can be made again from the journal.
package completed

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/queue"
)

// Index finds the record of the outcome of an invocation that has ended,
// as long as the journal keeps it. Those of the cycle being written are in
// memory; those of a cycle that is over are in a sorted file of their own,
// DIR/journal-index/<cycle>.idx, which goes with the cycle. The files can be
// made again from the journal, and are if they are missing.
type Index struct {
	fs      vfs.FS
	dir     string
	writing sync.Mutex // one file is written at a time; guards nothing else
	mu      struct {
		sync.Mutex
		cycles []*cycleIndex // oldest first
	}
	wake func() // a cycle is over: seal is to be called
}

// cycleIndex are the invocations whose outcomes stand in one cycle of the
// journal: in chunks, in the order of the journal, and the derived ids in a map
// too, since they are looked up while calls wait; or all in a file.
type cycleIndex struct {
	cycle   uint32
	chunks  [][]Entry
	derived map[engine.ID]engine.Position
	file    *indexFile // nil while in memory
}

// Entry is an ended invocation and the record of its outcome.
type Entry struct {
	ID engine.ID
	At engine.Position
}

// len is the number of invocations.
func (y *cycleIndex) len() int {
	if y.file != nil {
		return y.file.n
	}
	if n := len(y.chunks); n > 0 {
		return (n-1)*completedChunk + len(y.chunks[n-1])
	}
	return 0
}

// nth gives the i-th, in the order of the journal.
func (y *cycleIndex) nth(i int) (Entry, error) {
	if y.file != nil {
		return y.file.nth(i)
	}
	return y.chunks[i/completedChunk][i%completedChunk], nil
}

const completedChunk = 4096

// NewIndex returns an empty index with its files in dir. It calls wake when Seal has work to do.
func NewIndex(fs vfs.FS, dir string, wake func()) *Index {
	return &Index{fs: fs, dir: dir, wake: wake}
}

// Add notes an outcome. Positions rise.
func (c *Index) Add(id engine.ID, at engine.Position) {
	c.mu.Lock()
	defer c.mu.Unlock()
	n := len(c.mu.cycles)
	if cy := queue.Index(at).Cycle(); n == 0 || c.mu.cycles[n-1].cycle < cy {
		if n > 0 {
			c.wake()
		}
		c.mu.cycles = append(c.mu.cycles, &cycleIndex{cycle: cy})
		n++
	}
	c.mu.cycles[n-1].add(id, at)
}

func (y *cycleIndex) add(id engine.ID, at engine.Position) {
	n := len(y.chunks)
	if n == 0 || len(y.chunks[n-1]) == completedChunk {
		y.chunks = append(y.chunks, make([]Entry, 0, completedChunk))
		n++
	}
	y.chunks[n-1] = append(y.chunks[n-1], Entry{id, at})
	if id.Derived() {
		if y.derived == nil {
			y.derived = map[engine.ID]engine.Position{}
		}
		y.derived[id] = at
	}
}

// snapshot lists the cycles, newest first, with their entries in memory.
func (c *Index) snapshot() []cycleIndex {
	c.mu.Lock()
	defer c.mu.Unlock()
	list := make([]cycleIndex, 0, len(c.mu.cycles))
	for _, y := range slices.Backward(c.mu.cycles) {
		// Chunks are only appended to, so that a copied header stays good.
		list = append(list, cycleIndex{cycle: y.cycle, chunks: slices.Clone(y.chunks), file: y.file})
	}
	return list
}

// Find gives the position of the newest outcome of id, 0 if it is not known.
func (c *Index) Find(id engine.ID) (engine.Position, error) {
	inMemory := c.findDerived(id)
	for _, y := range c.snapshot() {
		// A file may be newer than a cycle in memory, if a crash has lost the file of that cycle.
		if inMemory != 0 && y.cycle <= queue.Index(inMemory).Cycle() {
			break
		}
		if y.file != nil {
			at, err := y.file.find(id)
			if at != 0 || err != nil {
				return at, err
			}
			continue
		}
		if id.Derived() {
			continue // was not in the map
		}
		for _, ch := range slices.Backward(y.chunks) {
			for _, x := range slices.Backward(ch) {
				if x.ID == id {
					return x.At, nil
				}
			}
		}
	}
	return inMemory, nil
}

// findDerived looks a derived id up in memory.
func (c *Index) findDerived(id engine.ID) engine.Position {
	if !id.Derived() {
		return 0
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, y := range slices.Backward(c.mu.cycles) {
		if at, ok := y.derived[id]; ok {
			return at
		}
	}
	return 0
}

// Recent reports whether a derived id is among those in memory.
func (c *Index) Recent(id engine.ID) bool { return c.findDerived(id) != 0 }

// errEnough ends an iteration.
var errEnough = errors.New("enough")

// complete is the reach of an index that has all of its cycle.
func complete(cycle uint32) engine.Position {
	return engine.Position(queue.NewIndex(cycle, math.MaxUint32))
}

// Seal writes the files of the cycles that are over, and frees their entries in memory.
func (c *Index) Seal() error {
	c.writing.Lock()
	defer c.writing.Unlock()
	c.mu.Lock()
	var over []*cycleIndex
	for i, y := range c.mu.cycles {
		if y.file == nil && i < len(c.mu.cycles)-1 {
			over = append(over, y)
		}
	}
	c.mu.Unlock()
	for _, y := range over {
		f, err := c.write(y.cycle, slices.Concat(y.chunks...), complete(y.cycle))
		if err != nil {
			return err
		}
		c.mu.Lock()
		y.file, y.chunks, y.derived = f, nil, nil
		c.mu.Unlock()
	}
	return nil
}

// Save writes the entries up to a position of the cycle being written, so that opening need
// not read the cycle for it.
func (c *Index) Save(upto engine.Position) error {
	c.writing.Lock()
	defer c.writing.Unlock()
	for _, y := range c.snapshot() {
		if y.file != nil || y.cycle != queue.Index(upto).Cycle() {
			continue
		}
		all := slices.Concat(y.chunks...)
		n, _ := slices.BinarySearchFunc(all, upto+1, func(x Entry, at engine.Position) int { return cmp.Compare(x.At, at) })
		f, err := c.write(y.cycle, all[:n], upto)
		if err != nil {
			return err
		}
		return f.close()
	}
	return nil
}

func (c *Index) path(cycle uint32) string {
	return filepath.Join(c.dir, fmt.Sprintf("%08x.idx", cycle))
}

func (c *Index) write(cycle uint32, all []Entry, upto engine.Position) (*indexFile, error) {
	if err := c.fs.MkdirAll(c.dir, 0o700); err != nil {
		return nil, fmt.Errorf("write index: %w", err)
	}
	return writeIndex(c.fs, c.path(cycle), cycle, all, upto)
}

// Release forgets the cycles before a number; their files are deleted.
func (c *Index) Release(before uint32) {
	c.mu.Lock()
	var gone []*cycleIndex
	c.mu.cycles = slices.DeleteFunc(c.mu.cycles, func(y *cycleIndex) bool {
		old := y.cycle < before
		if old {
			gone = append(gone, y)
		}
		return old
	})
	c.mu.Unlock()
	for _, y := range gone {
		if y.file != nil {
			_ = y.file.close() // only read
		}
		_ = c.fs.Remove(c.path(y.cycle)) // a file that stays is overwritten, or ignored
		_ = c.fs.Remove(c.path(y.cycle) + sumsEnding)
	}
}

// Close lets go of the files.
func (c *Index) Close() (err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, y := range c.mu.cycles {
		if y.file != nil {
			err = errors.Join(err, y.file.close())
		}
	}
	c.mu.cycles = nil
	return err
}
