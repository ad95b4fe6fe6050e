package completed

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/engine/local/internal/storefs"
	"github.com/pawl-go/pawl/queue"
)

// Journal is what an Index reads of the journal when it is loaded.
type Journal struct {
	Last   queue.Index
	Cycles []queue.CycleInfo
	Tail   func(from queue.Index) Tailer
}

// Tailer reads records in order, as queue.Tailer does.
type Tailer interface {
	TryNext() (queue.Index, []byte, bool, error)
	Close()
}

// Load prepares for the cycles that the journal keeps: from their files, or from the
// journal. The replay adds the outcomes behind the marker.
func (c *Index) Load(q Journal, marker engine.Position) error {
	if err := c.dropBeyond(queue.Index(marker), q.Last); err != nil {
		return err
	}
	for _, ci := range q.Cycles {
		if ci.Entries == 0 || ci.First > queue.Index(marker) {
			continue
		}
		y := &cycleIndex{cycle: ci.Number}
		from := ci.First
		f, err := openIndex(c.fs, c.path(ci.Number), ci.Number)
		if err == nil {
			f.checkWith(c.fs, ci.Number, func() ([]Entry, error) {
				again := &cycleIndex{cycle: ci.Number}
				err := again.scan(q, ci.First, min(queue.Index(f.upto), ci.Last))
				return slices.Concat(again.chunks...), err
			})
		}
		switch {
		case err != nil: // made again
		case f.upto >= complete(ci.Number):
			y.file = f
		case f.upto <= marker:
			all, err := f.all()
			if err == nil {
				for _, x := range all {
					y.add(x.ID, x.At)
				}
				from = queue.Index(f.upto) + 1
			}
			_ = f.close() // only read
		default:
			_ = f.close()
		}
		if y.file == nil {
			if err := y.scan(q, from, min(queue.Index(marker), ci.Last)); err != nil {
				return err
			}
		}
		c.mu.cycles = append(c.mu.cycles, y)
	}
	return nil
}

// dropBeyond removes the files that know of more than the journal has: it has lost its end,
// or is a copy that was made earlier than theirs. Other records will stand in those places.
func (c *Index) dropBeyond(marker, last queue.Index) error {
	names, _ := c.fs.List(c.dir) // if there are none yet
	for _, name := range names {
		if index, isSums := strings.CutSuffix(name, sumsEnding); isSums && !slices.Contains(names, index) {
			_ = c.fs.Remove(c.fs.PathJoin(c.dir, name)) // a crash, or release 0.9, has removed only the index
		}
		digits, ok := strings.CutSuffix(name, ".idx")
		cycle, err := strconv.ParseUint(digits, 16, 32)
		if !ok || err != nil || uint32(cycle) < last.Cycle() {
			continue
		}
		if f, err := openIndex(c.fs, c.path(uint32(cycle)), uint32(cycle)); err == nil {
			upto := queue.Index(f.upto)
			_ = f.close() // only read
			if upto <= marker {
				continue
			}
		}
		if err := c.removeForGood(uint32(cycle)); err != nil {
			return fmt.Errorf("remove index: %w", err)
		}
	}
	return nil
}

// removeForGood removes the file of a cycle so that no crash brings it back.
func (c *Index) removeForGood(cycle uint32) error {
	return errors.Join(c.fs.Remove(c.path(cycle)), storefs.Dir(c.fs, c.dir).Sync())
}

// scan finds the outcomes in the records from one to another.
func (y *cycleIndex) scan(q Journal, from, to queue.Index) error {
	if from > to {
		return nil
	}
	t := q.Tail(from)
	defer t.Close()
	for {
		i, b, ok, err := t.TryNext()
		if err != nil {
			return fmt.Errorf("read journal: %w", err)
		}
		if !ok || i > to {
			return nil
		}
		if err := y.scanRecord(b, engine.Position(i)); err != nil {
			return fmt.Errorf("read record %v: %w", i, err)
		}
	}
}

func (y *cycleIndex) scanRecord(b []byte, at engine.Position) error {
	d := record.Decoder{Rest: b}
	for d.Next() {
		switch d.Field {
		case record.OpOutcome:
			var x record.OutcomeOp
			if err := x.Decode(d.Body); err != nil {
				return err
			}
			if x.Tail == nil {
				y.add(x.ID, at)
			}
		case record.OpLost:
			var l record.Losses
			if err := l.Decode(d.Body); err != nil {
				return err
			}
			for _, id := range l.Orphans {
				y.add(id, at)
			}
		}
	}
	return d.Err
}
