package local

import (
	"strconv"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/queue"
)

// fanOut has one method tell n actors, and ends the tells.
func (w *world) fanOut(n int) {
	s, _ := w.join("c", "A", "B")
	r, ef := call(s, "A", "a"), &engine.Effects{}
	w.send(s, engine.Attempt{}, r)
	for i := range n {
		ef.Requests = append(ef.Requests, tell(s, "B", strconv.Itoa(i)))
	}
	w.finish(s, attempt(r, 1), ef, value(""))
	for _, told := range ef.Requests {
		w.finish(s, attempt(told, 1), nil, value(""))
	}
}

// filters has a query for each filter, and the number of invocations that it finds after a fanOut.
var filters = map[string]struct {
	q     engine.Query
	found int
}{
	"id":     {engine.Query{Type: "B", ID: "7"}, 1},
	"type":   {engine.Query{Type: "A"}, 1},
	"prefix": {engine.Query{Prefix: "a"}, 1},
	"form":   {engine.Query{Kinds: 1 << engine.KindCall}, 1},
	"method": {engine.Query{Method: "other"}, 0},
	"status": {engine.Query{Status: engine.StatusFailed}, 0},
	"error":  {engine.Query{Error: "x"}, 0},
	"cause":  {engine.Query{Cause: "x"}, 0},
	"root":   {engine.Query{Root: engine.ID{Hi: 1}}, 0},
	"key":    {engine.Query{Key: "k"}, 0},
	"since":  {engine.Query{Since: time.Unix(1<<32, 0)}, 0},
	"until":  {engine.Query{Until: time.Time{}.Add(-1)}, 0},
	"oldest": {engine.Query{Order: engine.OrderOldest, Limit: 5}, 5},
}

func (w *world) count(q engine.Query) (n int) {
	for _, err := range (operator{e: w.e}).Invocations(bg, q) {
		if n++; err != nil {
			w.t.Fatal(err)
		}
	}
	return n
}

// countedReads counts the bytes that are read by their position.
type countedReads struct {
	Journal
	bytes int
}

func (c *countedReads) Read(i queue.Index) ([]byte, error) {
	b, err := c.Journal.Read(i)
	c.bytes += len(b)
	return b, err
}

func TestListsReadALargeRecordOnce(t *testing.T) {
	t.Parallel()
	const tells = 1000
	w := newWorld(t, "durability=process")
	w.fanOut(tells)
	w.e.mu.Lock()
	reads := &countedReads{Journal: w.e.log}
	w.e.log = reads
	w.e.mu.Unlock()
	for name, f := range filters {
		reads.bytes = 0
		if n := w.count(f.q); n != f.found || reads.bytes > 300*tells {
			t.Errorf("%s: %d found, want %d; %d bytes were read", name, n, f.found, reads.bytes)
		}
	}
}

func BenchmarkListAfterFanOut(b *testing.B) {
	for _, n := range []int{4000, 40_000} {
		w := newWorld(b, "durability=process")
		w.fanOut(n)
		for name, f := range filters {
			b.Run(name+"/"+strconv.Itoa(n), func(b *testing.B) {
				for b.Loop() {
					w.count(f.q)
				}
			})
		}
	}
}
