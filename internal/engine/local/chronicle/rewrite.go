package chronicle

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/engine/local/internal/storefs"
	"github.com/pawl-go/pawl/queue"
)

// Rewrite replaces each record by the result of change. It reads all segments, and writes those in which a
// record differs. Blocks keep their keys and counts. It is not for a chronicle with a vault, and must not overlap
// with Add or Trim.
func (c *Chronicle) Rewrite(ctx context.Context, change func(at queue.Index, record []byte) []byte) error {
	for i, old := range c.Segments() {
		w, changed, err := c.rewritten(ctx, old, change)
		if err == nil && changed {
			err = c.replace(i, w)
		}
		if err != nil {
			return fmt.Errorf("rewrite history %s: %w", c.path(old), err)
		}
	}
	return nil
}

func (c *Chronicle) rewritten(ctx context.Context, s Segment, change func(queue.Index, []byte) []byte) (w *Writer, changed bool, err error) {
	table, err := load(ctx, c, frame{s, s.table, s.Bytes}, decodeTable)
	if err != nil {
		return nil, false, err
	}
	w = NewWriter(s.Cycle, time.Unix(s.Began, 0), time.Unix(s.Ended, 0))
	w.segment.Counted = s.Counted
	for _, b := range table {
		records, err := load(ctx, c, frame{s, b.Offset, b.End}, decodeRecords)
		if err != nil {
			return nil, false, err
		}
		w.block = Block{Earliest: b.Earliest, Latest: b.Latest, Counted: b.Counted}
		for _, r := range records {
			data := change(r.At, r.Data)
			changed = changed || !bytes.Equal(data, r.Data)
			w.add(r.At, data)
		}
		w.endBlock()
		w.table[len(w.table)-1].Filter = b.Filter
	}
	return w, changed, nil
}

// replace puts the segment of a writer in the place of another. After a crash in between, Open keeps one of the two.
func (c *Chronicle) replace(i int, w *Writer) error {
	content, err := w.finish()
	if err == nil {
		err = c.writeFile(c.path(w.segment), content)
	}
	if err != nil {
		return err
	}
	list := slices.Clone(c.Segments())
	old := list[i]
	list[i] = w.segment
	c.segments.Store(&list)
	c.cache.clear() // the name may be the same
	if old == w.segment {
		return nil
	}
	if err := c.fs.Remove(c.path(old)); err != nil {
		return err
	}
	return storefs.Dir(c.fs, c.dir).Sync()
}

func (c *cache) clear() {
	c.Lock()
	defer c.Unlock()
	c.frames, c.bytes = nil, 0
}
