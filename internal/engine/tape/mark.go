package tape

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/engine/tape/core"
	"github.com/pawl-go/pawl/queue"
)

// Cycle is a stretch of the log. Indexes are dense in it; each tenure begins a new one.
type Cycle struct {
	Number  uint32      `json:"number"`
	Tenure  core.Tenure `json:"tenure"`
	Frame   uint64      `json:"frame"` // number of its first frame
	Place   int64       `json:"place"` // of its first frame
	Entries uint32      `json:"entries"`
	Bytes   int64       `json:"bytes"`
	Created time.Time   `json:"created"`
}

// end is the index behind the last entry.
func (c *Cycle) end() queue.Index { return queue.NewIndex(c.Number, c.Entries) }

// info describes the cycle as a queue would.
func (c *Cycle) info() queue.CycleInfo {
	i := queue.CycleInfo{Number: c.Number, Bytes: c.Bytes, Entries: c.Entries, Created: c.Created}
	if c.Entries > 0 {
		i.First, i.Last = queue.NewIndex(c.Number, 0), c.end()-1
	}
	return i
}

// Mark is a place in the log from which it can be read on, with all that a reader knows there. It is kept
// with the state of a checkpoint. The zero Mark is the beginning.
type Mark struct {
	core.View
	Place  int64   `json:"place"`
	Home   []byte  `json:"home"`   // how to reach the leader
	Cycles []Cycle `json:"cycles"` // up to the place, the oldest first
}

// MarkOf returns a mark from which every entry behind i can be read. The entry i counts.
func (l *Log) MarkOf(i queue.Index) Mark {
	l.mu.Lock()
	defer l.mu.Unlock()
	for n, c := range l.cycles {
		if c.Number < i.Cycle() {
			continue
		}
		m := Mark{View: core.View{Tenure: c.Tenure, Next: c.Frame}, Place: c.Place, Home: l.home, Cycles: slices.Clone(l.cycles[:n])}
		if b := l.recent.find(i); b != nil && b.first.Cycle() == c.Number && b.place >= 0 {
			m.View.Next, m.Place = b.number, b.place
			m.Cycles = append(m.Cycles, l.before(c, b))
		}
		return m
	}
	return Mark{View: l.w.View, Place: l.w.Place(), Home: l.home, Cycles: slices.Clone(l.cycles)}
}

// before returns a cycle as it was before a block of it.
func (l *Log) before(c Cycle, b *block) Cycle {
	c.Entries = b.first.Seq()
	for _, x := range l.recent.list {
		if x.first >= b.first && x.first.Cycle() == c.Number {
			c.Bytes -= int64(len(x.data()))
		}
	}
	return c
}
