package flow

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Moment lets a search read durable fields as they were at one record, although it learns only later whose it needs. The flow keeps the
// fields of an actor here before it changes or drops the actor's Changes. The rest is in a snapshot of the store at that record.
type Moment struct {
	Type   string
	Fields []string
	kept   map[string][][]byte // by id
}

// Of returns the values that the changes of an actor had at the moment: nil for a field that they do not decide, and empty for one
// that they delete. The entry is nil if the flow has none. The caller must not change the result.
func (m *Moment) Of(id string, a *ActorEntry) [][]byte {
	values, isKept := m.kept[id]
	if !isKept {
		values = make([][]byte, len(m.Fields))
		for i := 0; a != nil && i < len(values); i++ {
			values[i] = a.Changes.flat(m.Fields[i])
		}
	}
	return values
}

// Keep has to precede each change of an actor's Changes. The moment may be nil.
func (m *Moment) Keep(a *ActorEntry) {
	if m == nil || *a.Type != m.Type {
		return
	}
	if m.kept == nil {
		m.kept = map[string][][]byte{}
	}
	m.kept[a.ID] = m.Of(a.ID, a)
}

// flat returns the newest value of a durable field that is no map, as Moment.Of does. The changes may be nil.
func (c *Changes) flat(field string) []byte {
	for ; c != nil; c = c.Under {
		for _, ws := range slices.Backward(c.Late) {
			for _, w := range slices.Backward(ws) {
				if w.Field == field && !w.InMap && w.Op != engine.Clear {
					return decided(w.Value, w.Op == engine.Put)
				}
			}
		}
		if value, exists, hides := c.Flat.Get(field); hides || c.Wiped {
			return decided(value, exists)
		}
	}
	return nil
}

func decided(value []byte, exists bool) []byte {
	if !exists || value == nil {
		return []byte{}
	}
	return value
}
