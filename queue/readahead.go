package queue

import (
	"encoding/binary"
	"math"
	"slices"
)

// A tailer that is behind takes its entries from bytes that it has read ahead. This path knows only
// whole messages. It leaves everything else, and every error, to cursor.next.

const (
	aheadBytes = 32 << 10 // are copied from a mapping at a time, and stay in the processor's cache
	fewAhead   = 8        // a tailer that is not more entries behind copies them one by one
)

// nextAhead checks the message at the cursor, and moves behind it. The slice is valid until the next read.
func (c *cursor) nextAhead() (p []byte, ok bool) {
	if !c.holds(entryHeader) && !c.copyAhead() {
		return nil, false
	}
	b := c.win[c.off-c.winOff:]
	e, err := decodeEntry(binary.LittleEndian.Uint64(b), binary.LittleEndian.Uint64(b[8:]), c.s.salt, c.off)
	if err != nil || e.kind() != kindData || e.size() > int64(len(b)) {
		return nil, false
	}
	p = slices.Clip(b[entryHeader : entryHeader+e.length])
	if checksum(p) != e.crc {
		return nil, false
	}
	c.off, c.seq = c.off+e.size(), c.seq+1
	return p, true
}

// copyAhead fills the window from a mapped cycle, and reports whether it holds a header. It copies
// no further than to the last published entry in the sparse index. A reader outside of the
// appender's process copies nothing, since entries may be set aside meanwhile.
func (c *cursor) copyAhead() bool {
	last := Index(c.q.last.Load())
	if c.m == nil || c.q.readOnly || last < NewIndex(c.s.cycle, c.seq+fewAhead) {
		return false
	}
	_, end := c.s.index.find(min(last, NewIndex(c.s.cycle, math.MaxUint32)).Seq())
	if end <= c.off {
		return false
	}
	n := int(min(end-c.off, aheadBytes))
	c.win, c.winOff = slices.Grow(c.win[:0], n)[:n], c.off
	if c.copyAt(c.win, c.off) != nil {
		c.win = c.win[:0]
	}
	return c.holds(entryHeader)
}
