package local

import (
	"errors"
	"math"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/overlay"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/store"
	"github.com/pawl-go/pawl/internal/sys/tripwire"
)

// enterRead keeps the engine's files open, until reads.Done.
func (e *Engine) enterRead() error {
	e.mu.Lock()
	defer e.mu.endRead()
	return e.reading()
}

// reading is enterRead with mu held.
func (e *Engine) reading() error {
	if e.mu.closing {
		return unavailable(errClosed)
	}
	e.reads.Add(1)
	return nil
}

// load reads the flat durable fields of an actor.
func (e *Engine) load(a engine.Actor) ([]engine.Field, error) {
	return e.read(a, engine.Key{}, "", math.MaxInt)
}

// scan reads entries of a map durable field.
func (e *Engine) scan(a engine.Actor, field, from string, limit int) ([]engine.Field, error) {
	return e.read(a, engine.Key{Field: field, InMap: true}, from, limit)
}

// lookup reads one value.
func (e *Engine) lookup(a engine.Actor, k engine.Key) ([]byte, bool, error) {
	return e.lookupWith(a, k, store.Value)
}

func (e *Engine) lookupWith(a engine.Actor, k engine.Key, read store.Read) ([]byte, bool, error) {
	value, exists, hidden, err := e.lookupChange(a, &k)
	if err != nil || hidden {
		return value, exists, err
	}
	defer e.reads.Done()
	// Without a snapshot: a checkpoint may have written the key since, but then with all
	// that was recorded with it.
	value, err = e.st.Get(keys.AppendField(keys.Actor(a), &k), read)
	e.noteUnreadable(a, err)
	return value, value != nil, err
}

// lookupChange looks for a key in the changes of an actor. If it is not hidden by them,
// the store counts, which stays open until reads.Done is called.
func (e *Engine) lookupChange(a engine.Actor, k *engine.Key) (value []byte, exists, hidden bool, err error) {
	e.mu.lockAhead()
	defer e.mu.endRead()
	x := e.settled(a)
	if err := e.reading(); err != nil {
		return nil, false, false, err
	}
	if x != nil {
		for c := x.Changes; c != nil; c = c.Under {
			value, exists, hidden = c.Part(k).Get(overlay.Name(k))
			if hidden || c.Wiped {
				e.reads.Done()
				return value, exists, true, nil
			}
		}
	}
	return nil, false, false, nil
}

// settled gives the entry of an actor of which all changes are made; nil if there is none.
// mu is held.
func (e *Engine) settled(id engine.Actor) *flow.ActorEntry {
	a := e.mu.flow.Actors.Get(id)
	if a == nil || a.Changes == nil || len(a.Changes.Late) == 0 {
		return a
	}
	e.catchUp(a)
	return e.settled(id) // a checkpoint may have taken them meanwhile, and the entry gone
}

// glance is a consistent look at a map of an actor, or at its flat durable fields: the changes
// above a snapshot of the store.
type glance struct {
	e      *Engine
	actor  engine.Actor
	part   engine.Key       // without an entry
	end    string           // the name before which a read ends; "": none
	newest *flow.Changes    // are the actor's changes; nil if there are older ones too
	layers []overlay.Map    // newest first
	snap   *pebble.Snapshot // nil: nothing in the store counts
}

// read reads up to limit durable fields of a part of an actor's state, from a name on.
func (e *Engine) read(a engine.Actor, part engine.Key, from string, limit int) ([]engine.Field, error) {
	g := glance{e: e, actor: a, part: part}
	return g.scan(from, limit)
}

// scan takes the glance, reads, and closes it.
func (g *glance) scan(from string, limit int) (_ []engine.Field, err error) {
	if limit <= 0 {
		return nil, nil
	}
	if err := g.take(); err != nil {
		return nil, err
	}
	defer func() {
		err = errors.Join(err, g.close())
		g.e.noteUnreadable(g.actor, err)
	}()
	return g.read(from, limit)
}

// take takes the layers and the snapshot. It costs the same whatever is in them.
func (g *glance) take() error {
	g.e.mu.lockAhead()
	defer g.e.mu.endRead()
	return g.takeLocked()
}

// takeLocked is take with mu held.
func (g *glance) takeLocked() error {
	e := g.e
	x := e.settled(g.actor)
	if err := e.reading(); err != nil {
		return err
	}
	hidden := e.st.Empty
	if x != nil {
		if c := x.Changes; c != nil && c.Under == nil {
			g.newest = c
		}
		for c := x.Changes; c != nil; c = c.Under {
			m := c.Part(&g.part)
			if m != nil {
				g.layers = append(g.layers, m.Snapshot())
			}
			if c.Wiped || m != nil && m.Cleared() {
				hidden = true
				break
			}
		}
	}
	if !hidden && !g.hasWholeMap() {
		g.snap = e.st.DB.NewSnapshot()
	}
	return nil
}

// hasWholeMap reports whether the newest layer has all entries of a map of the ledger, so that the store has none that count. mu is held.
func (g *glance) hasWholeMap() bool {
	f := g.e.mu.flow
	return g.actor == ledger.Actor && f.Live && len(g.layers) > 0 && f.Ledger.Offers.AreAll(g.part.Field, g.layers[0].Len())
}

func (g *glance) close() error {
	defer g.e.reads.Done()
	if g.snap == nil {
		return nil
	}
	return g.snap.Close()
}

// field makes a durable field of the part.
func (g *glance) field(name string, value []byte) engine.Field {
	return engine.Field{Key: overlay.KeyIn(g.part, name), Value: value}
}

func compareFields(x, y engine.Field) int {
	return strings.Compare(overlay.Name(&x.Key), overlay.Name(&y.Key))
}

// read reads up to limit durable fields, from a name on.
func (g *glance) read(from string, limit int) ([]engine.Field, error) {
	tripwire.Pass(tripwire.Read, "")
	changed := g.changed(from, limit)
	if g.snap == nil {
		return changed, nil
	}
	return g.merge(changed, from, limit)
}

// changed lists up to limit durable fields that the layers set, in byte order of their names.
func (g *glance) changed(from string, limit int) []engine.Field {
	var fields []engine.Field
	for i := range g.layers {
		if g.end == "" { // a range with an end mostly has few durable fields
			fields = slices.Grow(fields, min(limit, g.layers[i].Len()))
		}
		n := 0
		for name, value := range g.layers[i].Puts(from) {
			if g.end != "" && name >= g.end {
				break
			}
			if hides(g.layers[:i], name) {
				continue
			}
			fields = append(fields, g.field(name, value))
			n++
			if n == limit {
				break
			}
		}
	}
	if len(g.layers) > 1 {
		slices.SortFunc(fields, compareFields)
	}
	return fields[:min(len(fields), limit)]
}

// hides reports whether one of the layers overrides a durable field below them.
func hides(layers []overlay.Map, name string) bool {
	for i := range layers {
		if _, _, hides := layers[i].Get(name); hides {
			return true
		}
	}
	return false
}

// merge merges changed durable fields and those of the store that count, up to limit.
func (g *glance) merge(changed []engine.Field, from string, limit int) (_ []engine.Field, err error) {
	w, err := g.walk(from)
	if err != nil {
		return nil, store.ReadFailed(err)
	}
	defer func() { err = errors.Join(err, store.ReadFailed(w.close())) }()
	var fields []engine.Field
	for len(fields) < limit && w.find() {
		if len(changed) > 0 && overlay.Name(&changed[0].Key) < w.name {
			fields, changed = append(fields, changed[0]), changed[1:]
			continue
		}
		value, err := store.Scanned(w.it)
		if err != nil {
			return nil, err
		}
		if value != nil {
			fields = append(fields, g.field(w.name, value))
		}
		w.next()
	}
	return append(fields, changed[:min(len(changed), limit-len(fields))]...), nil
}

// catchUp makes the writes to an actor that were left for later, and shares the mutex meanwhile. A
// function that records writes calls it before returning, since its caller owns them. A
// function that reads the changes of an actor calls it first. mu is held.
func (e *Engine) catchUp(a *flow.ActorEntry) {
	defer e.mu.breakOnPanic()
	for a != nil && a.Changes != nil && len(a.Changes.Late) > 0 {
		e.mu.flow.Seen += a.Changes.WriteLate(flow.LeastPerHold)
		e.shareMutex()
	}
}
