package views

import (
	"sync"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/pace"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/sys/memory"
)

// One record may have the requests or the outcomes of thousands of invocations. A list or a backup
// reads each of them by the position of that record, so such a record is split once, and kept for a
// while.

const (
	wholeOps   = 16       // a record with more ops is split
	splitBytes = 64 << 20 // bounds the size of all split records, with the full budget of memory
	entryBytes = 64       // is the size of an entry of a split record, without its ops
)

// splitRecords holds the records that were split.
type splitRecords struct {
	sync.Mutex
	records map[engine.Position]map[engine.ID][]byte
	bytes   int
}

// readAbout is ReadRecord for the ops about one invocation. The result may have other ops too.
func (v *Views) readAbout(id engine.ID, at engine.Position) ([]byte, error) {
	c := &v.split
	c.Lock()
	parts := c.records[at]
	c.Unlock()
	if parts != nil {
		return parts[id], nil
	}
	b, err := v.ReadRecord(at)
	ops := 0
	for d := (record.Decoder{Rest: b}); ops <= wholeOps && d.Next(); {
		ops++
	}
	if err != nil || ops <= wholeOps {
		return b, err
	}
	if parts, err = split(b); err == nil {
		c.add(at, parts)
	}
	return parts[id], err
}

// split returns the ops of a record that begin, continue or end an invocation, by its id.
func split(rec []byte) (map[engine.ID][]byte, error) {
	parts := map[engine.ID][]byte{}
	var pacer pace.Pacer
	d := record.Decoder{Rest: rec}
	for d.Next() {
		var ids []engine.ID
		pacer.Step()
		switch d.Field {
		case record.OpRequest, record.OpOutcome, record.OpLoaded:
			ids = append(ids, idIn(d.Body, 1))
		case record.OpLost:
			var l record.Losses
			d.Err = l.Decode(d.Body)
			ids = l.Orphans
		}
		for _, id := range ids {
			parts[id] = record.PutBytes(parts[id], d.Field, d.Body)
		}
	}
	return parts, d.Err
}

func (c *splitRecords) add(at engine.Position, parts map[engine.ID][]byte) {
	size := 0
	for _, ops := range parts {
		size += entryBytes + len(ops)
	}
	c.Lock()
	defer c.Unlock()
	if c.records == nil || c.bytes+size > memory.Current().Scale(splitBytes) {
		c.records, c.bytes = map[engine.Position]map[engine.ID][]byte{}, 0
	}
	c.records[at], c.bytes = parts, c.bytes+size
}

// forget drops all records, some of which may have been deleted.
func (c *splitRecords) forget() {
	c.Lock()
	defer c.Unlock()
	c.records = nil
}

// ForgetRecords drops the cached records, some of which may have been deleted.
func (v *Views) ForgetRecords() { v.split.forget() }
