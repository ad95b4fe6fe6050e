package lines

import (
	"encoding/json"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/overlay"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// instance stands for an object in the application. The object has the fields; the instance
// has their changes from their arrival until they are recorded.
type instance struct {
	l      *link
	typ    *Type
	actor  engine.Actor
	number int64
	top    atomic.Pointer[run] // the innermost run that has not ended

	rehearsal *rehearsedCode // nil for an instance that is hosted

	// The turn of the actor guards these.
	state map[string]json.RawMessage // not sent yet
	stale bool                       // the fields of the object differ from the recorded ones

	mu struct {
		sync.Mutex
		known  bool // the application has the object
		fields []engine.Write
		maps   map[string]*overlay.Map
		logs   map[string]*logHead // by durable field
		sizes  fieldSizes          // as recorded
		// Adopted has the fields that were found under their present name, and not in their durable field.
		adopted []string
		// undone has the changes of a method that has failed, which the object no longer has. It is partial if the application could not send them all.
		undone          []engine.Write
		undoneIsPartial bool
		// Writes has returned so many of fields. Entries has the writes of entries since then.
		taken   int
		entries []engine.Write
	}
}

// Load implements dispatch.Instance.
func (i *instance) Load(fields []engine.Field) error {
	fields, err := i.loadLogs(fields)
	if err != nil {
		return err
	}
	i.state = make(map[string]json.RawMessage, len(fields))
	late := map[string]json.RawMessage{}
	var sizes fieldSizes
	for _, c := range fields {
		sizes = sizes.with(c.Field, len(c.Value))
		value, err := inline("the field "+c.Field, c.Value)
		if err != nil {
			return err
		}
		if name, ok := i.typ.field(c.Field); ok && len(value) > 0 {
			i.state[name] = value
		} else if len(value) > 0 {
			late[name] = value
		}
	}
	i.adopt(late)
	i.mu.Lock()
	defer i.mu.Unlock()
	i.mu.sizes = sizes
	return nil
}

// adopt takes the values that a release without was has recorded under the new names of fields.
// If the former name has a value too, that one counts, and both are kept.
func (i *instance) adopt(late map[string]json.RawMessage) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.mu.adopted = nil
	for name, value := range late {
		if _, both := i.state[name]; !both {
			i.state[name], i.mu.adopted = value, append(i.mu.adopted, name)
		} else if _, known := i.typ.conflicts.LoadOrStore(name, true); !known {
			i.l.log.Warn("a conflict of was: a field has values under its present and its former name. The former counts, and both are kept; "+
				"set the right value and delete the other with pawl state", "field", name, "was", i.typ.Was[name], "first_seen_at", i.actor)
		}
	}
}

// fresh returns the recorded state if the object does not have it, and otherwise nil.
func (i *instance) fresh(attempt *dispatch.Attempt) (map[string]json.RawMessage, error) {
	if i.stale {
		fields, err := attempt.Load(attempt)
		if err == nil {
			err = i.Load(fields)
		}
		if err != nil {
			return nil, err
		}
	}
	state := i.state
	i.state, i.stale = nil, false
	return state, nil
}

// change takes the changed fields of a message.
func (i *instance) change(m *Message) {
	i.mu.Lock()
	defer i.mu.Unlock()
	if m.Op == "end" && m.Error != nil {
		i.mu.undone, i.mu.undoneIsPartial = i.fieldWrites(nil, m), m.Discarded
	} else {
		i.mu.fields = i.fieldWrites(i.mu.fields, m)
	}
}

// fieldWrites appends the changed fields of a message. mu is held.
func (i *instance) fieldWrites(dst []engine.Write, m *Message) []engine.Write {
	for name, value := range m.Set {
		dst = append(dst, engine.Write{Key: engine.Key{Field: i.typ.Field(name)}, Value: value})
	}
	for _, name := range m.Unset {
		dst = append(dst, engine.Write{Op: engine.Delete, Key: engine.Key{Field: i.typ.Field(name)}})
	}
	for _, name := range i.mu.adopted {
		if _, set := m.Set[name]; set || slices.Contains(m.Unset, name) {
			dst = append(dst, engine.Write{Op: engine.Delete, Key: engine.Key{Field: name}})
		}
	}
	return dst
}

// peek returns the writes so far, with the changed fields of a message. It takes nothing, since the application sends those changes again.
func (i *instance) peek(m *Message) []engine.Write {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.entryWrites(i.logWrites(i.fieldWrites(slices.Clone(i.mu.fields), m)))
}

var errUnsentChanges = errorf(engine.ErrBadPayload, "the method has failed with a change of a field that the application cannot send")

// Writes implements dispatch.Instance. Before a call comes back to the actor, it asks the
// application for the changes of the method that waits.
func (i *instance) Writes(dst []engine.Write) ([]engine.Write, error) {
	if r := i.top.Load(); r != nil {
		if err := r.flush(); err != nil {
			return nil, err
		}
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.mu.undoneIsPartial {
		return nil, errUnsentChanges
	}
	if err := i.mu.sizes.after(i.mu.fields).check(); err != nil && len(i.mu.fields) > 0 {
		return nil, err
	}
	i.mu.taken, i.mu.entries = len(i.mu.fields), nil
	for _, h := range i.mu.logs {
		h.taken = h.present
	}
	return i.entryWrites(i.logWrites(append(append(dst, i.mu.fields...), i.mu.undone...))), nil
}

// entryWrites appends the writes of the entries of maps and logs. mu is held.
func (i *instance) entryWrites(dst []engine.Write) []engine.Write {
	if len(i.mu.maps) == 0 {
		return dst
	}
	for _, name := range slices.Sorted(maps.Keys(i.mu.maps)) {
		dst = i.mu.maps[name].AppendWrites(dst, engine.Key{Field: name, InMap: true})
	}
	return dst
}

// HasWrites implements dispatch.WriteTracker.
func (i *instance) HasWrites() bool {
	i.mu.Lock()
	defer i.mu.Unlock()
	for _, h := range i.mu.logs {
		if h.present != h.recorded {
			return true
		}
	}
	return i.mu.undoneIsPartial || len(i.mu.fields)+len(i.mu.undone)+len(i.mu.maps) > 0
}

// Recorded implements dispatch.Instance. A method that waits for a call may have written
// since Writes, in another branch of its code.
func (i *instance) Recorded() {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.mu.sizes = i.mu.sizes.after(i.mu.fields[:i.mu.taken])
	i.mu.fields = slices.Delete(i.mu.fields, 0, i.mu.taken)
	i.stale = i.stale || len(i.mu.undone) > 0 // an operator has kept them
	i.mu.taken, i.mu.maps, i.mu.undone = 0, nil, nil
	for _, h := range i.mu.logs {
		h.recorded = h.taken
	}
	for _, w := range i.mu.entries {
		i.overlay(w)
	}
}

// Discard implements dispatch.Instance. The application undoes only the changes that a failed method has made since its last flush.
func (i *instance) Discard() {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.stale = i.stale || len(i.mu.fields) > 0
	i.mu.fields, i.mu.taken, i.mu.maps, i.mu.entries = nil, 0, nil, nil
	i.mu.undone, i.mu.undoneIsPartial = nil, false
	for _, h := range i.mu.logs {
		h.present, h.taken = h.recorded, h.recorded
	}
}

// Leave implements dispatch.Leaver.
func (i *instance) Leave() {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.mu.known {
		i.mu.known = false
		i.l.send(&Message{Op: "drop", Obj: i.number})
	}
}

// The application runs its own hooks: with the first run of an object, and at a drop.
func (*instance) Activate(*dispatch.Attempt) error { return nil }
func (*instance) Deactivate()                      {}
func (*instance) Settle()                          {}
