package chronicle

import (
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/fxamacker/cbor/v2"
	"github.com/klauspost/compress/zstd"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/sys/memory"
	"github.com/pawl-go/pawl/queue"
)

// Record is a record of the journal. Its data must not be changed.
type Record struct {
	At   queue.Index
	Data []byte
}

// Scan selects blocks.
type Scan struct {
	From, To queue.Index // with a record between them, both included; To 0: no bound
	Since    time.Time   // in segments that have ended since then
	Wants    func(*Block) bool
	Backward bool // the newest block first
}

func (s *Scan) covers(first, last queue.Index) bool {
	return last >= s.From && (s.To == 0 || first <= s.To)
}

func inOrder[T any](list []T, backward bool) iter.Seq2[int, T] {
	if backward {
		return slices.Backward(list)
	}
	return slices.All(list)
}

// Blocks yields the records of each selected block. After an error it continues with the next segment.
func (c *Chronicle) Blocks(ctx context.Context, scan Scan) iter.Seq2[[]Record, error] {
	return func(yield func([]Record, error) bool) {
		for _, s := range inOrder(c.Segments(), scan.Backward) {
			if s.Ended < scan.Since.Unix() || !scan.covers(queue.NewIndex(s.Cycle, 0), queue.NewIndex(s.Cycle, math.MaxUint32)) {
				continue
			}
			more, err := c.blocksOf(ctx, s, &scan, yield)
			if err != nil && slices.Contains(c.Segments(), s) {
				more = yield(nil, fmt.Errorf("read history %s: %w", c.path(s), err))
			}
			if !more {
				return
			}
		}
	}
}

func (c *Chronicle) blocksOf(ctx context.Context, s Segment, scan *Scan, yield func([]Record, error) bool) (more bool, err error) {
	table, err := load(ctx, c, frame{s, s.table, s.Bytes}, decodeTable)
	for i, b := range inOrder(table, scan.Backward) {
		if !scan.covers(b.First, b.Last) || scan.Wants != nil && !scan.Wants(&table[i]) {
			continue
		}
		records, err := load(ctx, c, frame{s, b.Offset, b.End}, decodeRecords)
		if err != nil || !yield(records, nil) {
			return err != nil, err
		}
	}
	return true, err
}

var errDamaged = errors.New("the segment is damaged")

func decodeTable(b []byte) (table []Block, err error) {
	err = cbor.Unmarshal(b, &table)
	return table, err
}

func decodeRecords(b []byte) (records []Record, err error) {
	for at := queue.Index(0); len(b) > 0; {
		distance, n := protowire.ConsumeVarint(b)
		data, m := protowire.ConsumeBytes(b[max(n, 0):])
		if n < 0 || m < 0 {
			return nil, errDamaged
		}
		at, b = at+queue.Index(distance), b[n+m:]
		records = append(records, Record{at, data})
	}
	return records, nil
}

// frame is a block or a table.
type frame struct {
	Segment
	offset, end int64
}

// load returns a decoded frame.
func load[T any](ctx context.Context, c *Chronicle, f frame, decode func([]byte) ([]T, error)) ([]T, error) {
	if list, ok := c.cache.get(f).([]T); ok || ctx.Err() != nil {
		return list, context.Cause(ctx)
	}
	b, err := c.read(ctx, f)
	if err != nil {
		return nil, err
	}
	unpacker, _ := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(1<<30)) // the options are valid
	defer unpacker.Close()
	if b, err = unpacker.DecodeAll(b, nil); err != nil {
		return nil, fmt.Errorf("%w: %w", errDamaged, err)
	}
	list, err := decode(b)
	if err != nil {
		return nil, err
	}
	c.cache.put(f, list, len(b))
	return list, nil
}

func (c *Chronicle) read(ctx context.Context, f frame) ([]byte, error) {
	if f.offset < 0 || f.end < f.offset || f.end > f.Bytes {
		return nil, errDamaged
	}
	b := make([]byte, f.end-f.offset)
	if c.vault != nil {
		receipt, err := c.receipt(f.Segment)
		if err != nil {
			return nil, err
		}
		return b, c.vault.ReadAt(ctx, receipt, b, f.offset)
	}
	file, err := c.fs.Open(c.path(f.Segment))
	if err != nil {
		return nil, err
	}
	defer file.Close()
	_, err = io.ReadFull(io.NewSectionReader(file, f.offset, int64(len(b))), b)
	return b, err
}

// cacheBytes bounds a cache, with the full budget of memory.
const cacheBytes = 16 << 20

// cache keeps decoded frames. It drops arbitrary ones, since a search reads all tables in a row.
type cache struct {
	sync.Mutex
	frames map[frame]cached
	bytes  int
}

type cached struct {
	value any
	bytes int
}

func (c *cache) get(f frame) any {
	c.Lock()
	defer c.Unlock()
	return c.frames[f].value
}

func (c *cache) put(f frame, value any, size int) {
	c.Lock()
	defer c.Unlock()
	if c.frames == nil {
		c.frames = map[frame]cached{}
	}
	most := memory.Current().Scale(cacheBytes)
	for other, x := range c.frames {
		if c.bytes+size <= most {
			break
		}
		delete(c.frames, other)
		c.bytes -= x.bytes
	}
	c.bytes += size - c.frames[f].bytes
	c.frames[f] = cached{value, size}
}
