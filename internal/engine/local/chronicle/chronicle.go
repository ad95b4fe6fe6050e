// Package chronicle stores the history of an engine: records that have left the journal, under
// their old indexes, compressed and bounded by age and size. It does not interpret them.
//
// Each cycle of the journal becomes a segment, which is written and deleted as a whole:
//
//	block ... block | table     each is one frame of Zstandard, with a checksum
//	block: (distance to the index before, length, record) ...
//	table: the Blocks, as CBOR
//
// The writer marks each block with keys, such as the ids in it. The table has a Bloom filter of
// them, so a search reads the tables and few blocks. The name of a segment's file describes it,
// so opening reads no file. With a [Vault], the file only says where the content is.
package chronicle

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/pawl-go/pawl/internal/engine/local/internal/storefs"
	"github.com/pawl-go/pawl/internal/sys/durable"
)

// Vault keeps the content of segments outside of the file system. Its methods may be called
// concurrently.
type Vault interface {
	// Put stores content, and returns a receipt for it.
	Put(ctx context.Context, content []byte) (receipt []byte, err error)
	// ReadAt fills p with a part of the content.
	ReadAt(ctx context.Context, receipt, p []byte, offset int64) error
	// Drop deletes the content, and all that was put before it.
	Drop(ctx context.Context, receipt []byte) error
}

// ErrVault matches the error of Add if the vault has not taken the content.
var ErrVault = errors.New("write history")

// Segment describes the records of one cycle.
type Segment struct {
	Cycle        uint32
	Began, Ended int64 // of the cycle, in seconds since 1970
	Counted      int   // see Writer.Count
	Bytes        int64
	table        int64 // offset
}

const nameFormat = "%08x-%d-%d-%d-%d-%d.zst"

func (s Segment) name() string {
	return fmt.Sprintf(nameFormat, s.Cycle, s.Began, s.Ended, s.Counted, s.Bytes, s.table)
}

// ParseName returns the segment with a file name.
func ParseName(name string) (s Segment, ok bool) {
	_, err := fmt.Sscanf(name, nameFormat, &s.Cycle, &s.Began, &s.Ended, &s.Counted, &s.Bytes, &s.table)
	return s, err == nil && s.name() == name
}

// Chronicle is the segments in a directory. Calls of Add, Skip and Trim must not overlap; the other
// methods may be called at any time.
type Chronicle struct {
	fs       vfs.FS
	dir      string
	vault    Vault                     // may be nil
	segments atomic.Pointer[[]Segment] // the oldest first
	holes    atomic.Pointer[[]Hole]
	cache    cache
}

// Open lists the segments. It deletes those from a cycle on, which the journal has yet to complete.
func Open(fs vfs.FS, dir string, vault Vault, unfinished uint32) *Chronicle {
	c := &Chronicle{fs: fs, dir: dir, vault: vault}
	names, _ := fs.List(dir) // if there are none yet
	slices.Sort(names)
	var list []Segment
	for _, name := range names {
		if s, ok := ParseName(name); ok && s.Cycle < unfinished && (list == nil || list[len(list)-1].Cycle != s.Cycle) { // else Rewrite was interrupted
			list = append(list, s)
		} else if ok {
			_ = fs.Remove(c.path(s)) // else the next opening tries again
		}
	}
	c.segments.Store(&list)
	c.holes.Store(new(c.listHoles(names, unfinished)))
	return c
}

func (c *Chronicle) path(s Segment) string { return c.fs.PathJoin(c.dir, s.name()) }

// Segments returns the segments, the oldest first. The slice must not be changed.
func (c *Chronicle) Segments() []Segment { return *c.segments.Load() }

// Reaches reports whether there is a segment of a cycle or of a later one.
func (c *Chronicle) Reaches(cycle uint32) bool {
	list := c.Segments()
	return len(list) > 0 && list[len(list)-1].Cycle >= cycle
}

// Add stores the records of a writer durably, as the newest segment. Without records it does nothing.
func (c *Chronicle) Add(ctx context.Context, w *Writer) error {
	content, err := w.finish()
	if content == nil {
		return err
	}
	if c.vault != nil {
		if content, err = c.vault.Put(ctx, content); err != nil {
			return fmt.Errorf("%w: %w", ErrVault, err)
		}
	}
	if err := c.writeFile(c.path(w.segment), content); err != nil {
		return fmt.Errorf("write history: %w", err)
	}
	c.segments.Store(new(append(slices.Clip(c.Segments()), w.segment)))
	return nil
}

func (c *Chronicle) writeFile(path string, content []byte) error {
	if err := c.fs.MkdirAll(c.dir, 0o700); err != nil {
		return err
	}
	err := durable.Replace(storefs.Dir(c.fs, c.dir), "new", c.fs.PathBase(path), func(w io.Writer) error {
		for part := range slices.Chunk(content, 1<<20) { // a shelf takes each write as a whole
			if _, err := w.Write(part); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	return storefs.Dir(c.fs, c.fs.PathDir(c.dir)).Sync()
}

// Trim deletes the oldest segments, until the others have ended after a time and fit into a size. The holes
// before them go too.
func (c *Chronicle) Trim(ctx context.Context, after time.Time, size int64) error {
	list := c.Segments()
	for _, s := range list {
		size -= s.Bytes
	}
	var removed uint32 // the last cycle
	for i, s := range list {
		if size >= 0 && s.Ended > after.Unix() {
			break
		}
		size += s.Bytes
		c.segments.Store(new(list[i+1:])) // first, so that a reader can tell why its segment is gone
		if err := c.remove(ctx, s); err != nil && !errors.Is(err, os.ErrNotExist) {
			c.segments.Store(new(list[i:]))
			return fmt.Errorf("delete old history: %w", err)
		}
		removed = s.Cycle
	}
	return c.trimHoles(func(h Hole) bool { return h.Last < removed || h.Ended <= after.Unix() })
}

func (c *Chronicle) remove(ctx context.Context, s Segment) error {
	if c.vault != nil {
		receipt, err := c.receipt(s)
		if err == nil {
			err = c.vault.Drop(ctx, receipt)
		}
		if err != nil {
			return err
		}
	}
	return c.fs.Remove(c.path(s))
}

func (c *Chronicle) receipt(s Segment) ([]byte, error) {
	f, err := c.fs.Open(c.path(s))
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(f)
}
