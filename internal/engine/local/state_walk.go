package local

import (
	"cmp"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/internal/contract/overlay"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
)

// walk goes through the durable fields of a part in the store, and finds those that count.
type walk struct {
	g      *glance
	it     *pebble.Iterator
	prefix []byte // begins the keys of the part
	on     bool   // the iterator is at a durable field
	found  bool   // that durable field counts
	name   string // is the name of that durable field

	passed int    // durable fields that do not count, since the beginning or the last that counts
	begin  string // is the first name of those durable fields, or the name before them if past is true
	past   bool
}

// manyPassed is the number of durable fields in a row from which a walk notes that they do not
// count, so that the next one need not pass them.
const manyPassed = 64

func (g *glance) walk(from string) (*walk, error) {
	w := &walk{g: g, prefix: keys.AppendPrefix(keys.Actor(g.actor), &g.part), begin: from}
	end := keys.After(w.prefix)
	if g.end != "" {
		end = append(slices.Clip(w.prefix), g.end...)
	}
	var err error
	w.it, err = g.snap.NewIter(&pebble.IterOptions{LowerBound: w.prefix, UpperBound: end})
	if err == nil {
		w.seek(from)
	}
	return w, err
}

func (w *walk) close() error { return w.it.Close() } // with the error that ended the walk

// seek goes to the first durable field from a name on that may count.
func (w *walk) seek(name string) {
	w.on = true
	for i := range w.g.layers {
		name, w.on = w.g.layers[i].Below(name)
		if !w.on {
			return
		}
	}
	w.on = w.it.SeekGE(append(slices.Clip(w.prefix), name...))
}

// find continues to the next durable field that counts, unless it is at one.
func (w *walk) find() bool {
	for w.on && !w.found {
		w.name = string(w.it.Key()[len(w.prefix):])
		w.found = !hides(w.g.layers, w.name)
		if !w.found {
			w.pass()
		}
	}
	if w.passed >= manyPassed && w.it.Error() == nil {
		w.note()
	}
	w.passed = 0
	return w.found
}

// pass continues from a durable field that does not count.
func (w *walk) pass() {
	w.passed++
	for i := range w.g.layers {
		if next, more := w.g.layers[i].Below(w.name); !more || next != w.name {
			w.seek(w.name)
			return
		}
	}
	w.on = w.it.Next()
}

// next continues from a durable field that counts.
func (w *walk) next() {
	w.begin, w.past, w.found = w.name, true, false
	w.on = w.it.Next()
}

// note records the skipped entries in the actor's changes, if these still hide them.
func (w *walk) note() {
	begin, end := w.begin, cmp.Or(w.g.end, overlay.End)
	if w.past {
		begin += "\x00"
	}
	if w.found {
		end = w.name
	}
	e := w.g.e
	e.mu.Lock()
	defer e.mu.Unlock()
	x := e.mu.flow.Actors.Get(w.g.actor)
	if x == nil || x.Changes == nil || x.Changes != w.g.newest || x.Changes.Saving {
		return
	}
	if m := x.Changes.Part(&w.g.part); m != nil {
		m.Void(begin, end)
	}
}
