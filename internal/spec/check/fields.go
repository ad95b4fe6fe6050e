package check

import (
	"fmt"
	"maps"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/trace"
)

// fields is the recorded state S: the hashes of the values of each actor's durable fields, with
// the earlier versions that a concurrent reader may see.
type fields map[string]*actorFields

type actorFields struct {
	now map[key]string
	// past are the newest changes, oldest first.
	past []change
}

// key identifies a piece of state.
type key struct {
	field, entry string
	inMap        bool
}

// change is the change of one durable field by one record.
type change struct {
	at       uint64
	key      key
	old, new string
}

// versions is the number of changes kept per actor.
const versions = 256

func keyOf(c *trace.Field) key { return key{c.Field, c.Entry, c.InMap} }

func (s fields) of(actor string) *actorFields {
	a := s[actor]
	if a == nil {
		a = &actorFields{now: map[key]string{}}
		s[actor] = a
	}
	return a
}

// write applies the writes of a record. It returns a function that undoes them.
func (a *actorFields) write(at uint64, writes []trace.Field) (undo func()) {
	before := len(a.past)
	for i := range writes {
		w := &writes[i]
		if !w.Clear {
			a.set(at, keyOf(w), w.Hash)
			continue
		}
		for k := range a.now {
			if k.inMap && k.field == w.Field {
				a.set(at, k, "")
			}
		}
	}
	made := slices.Clone(a.past[before:])
	if drop := len(a.past) - versions; drop > 0 {
		a.past = slices.Clone(a.past[drop:])
	}
	return func() { a.revert(made) }
}

// clear deletes all durable fields, at a purge.
func (a *actorFields) clear(at uint64) (undo func()) {
	before := len(a.past)
	for k := range a.now {
		a.set(at, k, "")
	}
	made := slices.Clone(a.past[before:])
	return func() { a.revert(made) }
}

func (a *actorFields) set(at uint64, k key, hash string) {
	a.past = append(a.past, change{at, k, a.now[k], hash})
	a.put(k, hash)
}

func (a *actorFields) put(k key, hash string) {
	if hash == "" {
		delete(a.now, k)
	} else {
		a.now[k] = hash
	}
}

func (a *actorFields) revert(made []change) {
	for _, c := range slices.Backward(made) {
		a.put(c.key, c.old)
	}
	a.past = a.past[:max(0, len(a.past)-len(made))]
}

// holds returns nil if a version of the actor's state, as of a record from at on,
// agrees with the durable fields read. If whole is true, read must hold all fields that are not
// entries of maps.
func (s fields) holds(actor string, at uint64, read []trace.Field, whole bool) error {
	a := s.of(actor)
	view := maps.Clone(a.now)
	first := agrees(view, read, whole)
	if first == nil {
		return nil
	}
	for i := len(a.past) - 1; i >= 0 && a.past[i].at > at; i-- {
		c := &a.past[i]
		if view[c.key] = c.old; c.old == "" {
			delete(view, c.key)
		}
		if i > 0 && a.past[i-1].at == c.at {
			continue // within a record
		}
		if agrees(view, read, whole) == nil {
			return nil
		}
	}
	return first
}

// agrees compares the durable fields read with a version of the state.
func agrees(view map[key]string, read []trace.Field, whole bool) error {
	flat := 0
	for i := range read {
		k := keyOf(&read[i])
		if view[k] != read[i].Hash {
			return fmt.Errorf("cell %q is recorded as %s, but was read as %s", name(k), shown(view[k]), shown(read[i].Hash))
		}
		if !k.inMap && read[i].Hash != "" {
			flat++
		}
	}
	if !whole {
		return nil
	}
	for k := range view {
		if !k.inMap {
			flat--
		}
	}
	if flat < 0 {
		return fmt.Errorf("%d recorded cells were not read", -flat)
	}
	return nil
}

func name(k key) string {
	if k.inMap {
		return k.field + "[" + k.entry + "]"
	}
	return k.field
}

func shown(hash string) string {
	if hash == "" {
		return "nothing"
	}
	return hash
}
