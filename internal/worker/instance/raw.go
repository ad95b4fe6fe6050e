package instance

import (
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/overlay"
	"github.com/pawl-go/pawl/internal/rules/stateversion"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/misuse"
	"github.com/pawl-go/pawl/pawltype"
)

// Raw is the content of a pawl.RawState.
type Raw struct {
	attempt *dispatch.Attempt
	inst    *Instance
	action  Action // nil outside of actions
}

// RawOf returns the state of the actor whose method ctx belongs to. It panics with ErrNotInMethod outside of methods.
func RawOf(ctx context.Context) Raw {
	attempt := misuse.InMethod(ctx, "State")
	inst, ok := attempt.Instance().(*Instance)
	if !ok {
		panic(misuse.New(pawltype.ErrNotInMethod, misuse.ErrNeedsMethod))
	}
	return Raw{attempt, inst, actionOf(ctx)}
}

// Get implements the method of pawl.RawState.
func (s *Raw) Get(ctx context.Context, key string) (value []byte, ok bool, err error) {
	if err := s.check(false, key); err != nil {
		return nil, false, err
	}
	if c := s.field(key); c != nil {
		return c.rawGet()
	}
	if l := s.inst.loose; l != nil {
		if v, exists, hides := l.flat.Get(key); hides {
			return v, exists, nil
		}
	}
	return s.attempt.Lookup(ctx, engine.Key{Field: key})
}

// Set implements the method of pawl.RawState.
func (s *Raw) Set(key string, value []byte) error {
	if err := s.check(true, key); err != nil {
		return err
	}
	if err := engine.CheckName("state key", key, engine.KeyLimit); err != nil {
		return err
	}
	if err := engine.CheckValue(stateName(key), len(value), s.inst.t.PayloadLimit); err != nil {
		return err
	}
	if c := s.field(key); c != nil {
		return c.rawSet(value)
	}
	s.inst.looseFlat().Set(key, value)
	return nil
}

// Delete implements the method of pawl.RawState.
func (s *Raw) Delete(key string) error {
	if err := s.check(true, key); err != nil {
		return err
	}
	if c := s.field(key); c != nil {
		c.drop()
		return nil
	}
	s.inst.looseFlat().Delete(key)
	return nil
}

// Keys implements the method of pawl.RawState.
func (s *Raw) Keys(ctx context.Context) ([]string, error) {
	if err := s.check(false, ""); err != nil {
		return nil, err
	}
	recorded, err := s.attempt.Load(ctx)
	if err != nil {
		return nil, fmt.Errorf("list state of %v: %w", s.attempt.Self(), err)
	}
	has := map[string]bool{}
	for _, c := range recorded {
		has[c.Field] = true
	}
	if l := s.inst.loose; l != nil {
		for k := range l.flat.Deleted() {
			has[k] = false
		}
		for k := range l.flat.Puts("") {
			has[k] = true
		}
	}
	for n := range s.inst.t.Fields {
		if c, ok := s.inst.at(n).(interface{ presence(map[string]bool) }); ok {
			c.presence(has)
		}
	}
	var keys []string
	for k, yes := range has {
		if yes {
			keys = append(keys, k)
		}
	}
	slices.Sort(keys)
	return keys, nil
}

// Entry implements the method of pawl.RawState.
func (s *Raw) Entry(ctx context.Context, mapName, key string) (value []byte, ok bool, err error) {
	if err := s.check(false, mapName); err != nil {
		return nil, false, err
	}
	return s.entries(mapName).get(ctx, key)
}

// SetEntry implements the method of pawl.RawState.
func (s *Raw) SetEntry(mapName, key string, value []byte) error {
	if err := s.check(true, mapName); err != nil {
		return err
	}
	if err := engine.CheckName("state key", mapName, engine.KeyLimit); err != nil {
		return err
	}
	if err := s.inst.checkEntry(stateName(mapName), key, value); err != nil {
		return err
	}
	s.overlay(mapName).Set(key, value)
	s.replaced(mapName, key)
	return nil
}

// DeleteEntry implements the method of pawl.RawState.
func (s *Raw) DeleteEntry(mapName, key string) error {
	if err := s.check(true, mapName); err != nil {
		return err
	}
	s.overlay(mapName).Delete(key)
	s.replaced(mapName, key)
	return nil
}

// Clear implements the method of pawl.RawState.
func (s *Raw) Clear(mapName string) error {
	if err := s.check(true, mapName); err != nil {
		return err
	}
	s.overlay(mapName).Clear()
	if m := s.mapField(mapName); m != nil {
		s.inst.cleared(m.spec)
	}
	return nil
}

// Entries iterates over the entries of a map, and begins with the first key that is not less than from.
func (s *Raw) Entries(ctx context.Context, mapName, from string) iter.Seq2[engine.Field, error] {
	if s.attempt.Check() == nil { // otherwise the iteration returns that error
		s.collect()
	}
	return s.entries(mapName).all(ctx, from)
}

// looseState holds changes of keys and maps that have no field in the actor's struct.
type looseState struct {
	flat overlay.Map
	maps map[string]*overlay.Map
}

func (l *looseState) writes(dst []write) []write {
	if l == nil {
		return dst
	}
	dst = l.flat.AppendWrites(dst, engine.Key{})
	for _, name := range slices.Sorted(maps.Keys(l.maps)) {
		dst = l.maps[name].AppendWrites(dst, engine.Key{Field: name, InMap: true})
	}
	return dst
}

// stateName names a key or a map in error messages.
type stateName string

func (n stateName) String() string { return fmt.Sprintf("state %q", string(n)) }

// flatField is implemented by all types of Value.
type flatField interface {
	Field
	rawGet() ([]byte, bool, error)
	rawSet([]byte) error
}

// field returns the field with the given key, or nil if there is none.
func (s *Raw) field(key string) flatField {
	if owner, ok := s.inst.t.Keys[key]; ok && owner.Rank == 0 {
		f, _ := s.inst.at(owner.Field).(flatField)
		return f
	}
	return nil
}

// mapField returns the Map with the given name, or nil if there is none.
func (s *Raw) mapField(name string) *mapField {
	for n := range s.inst.t.Fields {
		if spec := &s.inst.t.Fields[n]; spec.InMap && spec.Name == name {
			m, _ := s.inst.at(n).(interface{ core() *mapField })
			return m.core()
		}
	}
	return nil
}

func (s *Raw) check(write bool, what string) error {
	if err := s.attempt.Check(); err != nil {
		return err
	}
	if write && what == stateversion.Key {
		return misuse.New(pawltype.ErrBadPayload, fmt.Errorf("the state key %s is reserved: choose another one", what))
	}
	if write && s.action != nil {
		return s.action.RefuseChange(stateName(what))
	}
	if write && s.attempt.ReadOnly() {
		return readOnly(s.attempt, stateName(what))
	}
	s.collect()
	return nil
}

// collect lets raw state see the changes in place of its method.
func (s *Raw) collect() {
	if s.action == nil {
		s.inst.collect(false)
	}
}

// replaced says that an entry of a map, which need not have a field, was written.
func (s *Raw) replaced(mapName, key string) {
	if m := s.mapField(mapName); m != nil {
		s.inst.replaced(m.spec, key)
	}
}

// entries returns the entries of a map for reading, whether or not it has a field.
func (s *Raw) entries(name string) *entries {
	e := &entries{inst: s.inst, attempt: s.attempt, names: []string{name}}
	if m := s.mapField(name); m != nil {
		e.names = append(e.names, m.spec.Was...)
		e.overlay = func() *overlay.Map { return m.pending }
		return e
	}
	e.overlay = func() *overlay.Map {
		if s.inst.loose == nil {
			return nil
		}
		return s.inst.loose.maps[name]
	}
	return e
}

// overlay returns the pending changes of a map, for writing.
func (s *Raw) overlay(name string) *overlay.Map {
	if m := s.mapField(name); m != nil {
		return m.changed()
	}
	l := s.inst.looseState()
	if l.maps == nil {
		l.maps = map[string]*overlay.Map{}
	}
	if l.maps[name] == nil {
		l.maps[name] = &overlay.Map{}
	}
	return l.maps[name]
}

func (i *Instance) looseState() *looseState {
	if i.loose == nil {
		i.loose = &looseState{}
	}
	return i.loose
}

func (i *Instance) looseFlat() *overlay.Map { return &i.looseState().flat }
