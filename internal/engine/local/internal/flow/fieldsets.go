package flow

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// Code that meets a stored field which it lacks cannot tell an addition by later code from its own rename. The order in which the sets of
// fields have appeared tells them apart. See decision 248.

// FieldSets has the durable fields that the hosts of one type have declared. Its JSON is stored.
type FieldSets struct {
	// Sets has each different declaration, in the order of their first appearance.
	Sets [][]engine.FieldName `json:"sets"`
	// Activated has the fields that the hook Activate has written.
	Activated []string `json:"activated,omitempty"`
	// OtherNames is engine.Type.OtherNames of the host that has joined last. A search needs it while no host lives.
	OtherNames map[string][]string `json:"other_names,omitempty"`
}

// mostFieldSets bounds FieldSets.Sets. Beyond it the oldest two count as one.
const mostFieldSets = 256

// fieldFieldSets is the field of the marker for each type.
const fieldFieldSets = 52

func (s FieldSets) position(set []engine.FieldName) int {
	return slices.IndexFunc(s.Sets, func(known []engine.FieldName) bool { return slices.Equal(known, set) })
}

func (s FieldSets) with(set []engine.FieldName) FieldSets {
	if s.Sets = append(slices.Clone(s.Sets), set); len(s.Sets) > mostFieldSets {
		onlyOldest := slices.DeleteFunc(slices.Clone(s.Sets[0]), func(n engine.FieldName) bool { return slices.Contains(s.Sets[1], n) })
		s.Sets[1] = append(onlyOldest, s.Sets[1]...)
		s.Sets = s.Sets[1:]
	}
	return s
}

// Foreign returns the fields that the code of t must not ignore. A field that no set has was removed before sets were kept, or is raw state.
func (s FieldSets) Foreign(t *engine.Type) (foreign []engine.ForeignField) {
	own, seen := s.position(t.Fields), map[engine.FieldName]bool{}
	if !t.StatesFields || own < 0 {
		return nil
	}
	for i, set := range s.Sets {
		for _, n := range set {
			if seen[n] || reads(t, n) {
				continue
			}
			seen[n] = true
			switch isAdded := i > own && hasAllOf(t, set, n); {
			case n.Member != "" && hasSibling(t, n):
				foreign = append(foreign, engine.ForeignField{FieldName: n, IsAdded: isAdded})
			case n.Member == "" && (!isAdded || slices.Contains(s.Activated, n.Name)):
				foreign = append(foreign, engine.ForeignField{FieldName: n})
			}
		}
	}
	return foreign
}

// Flat returns the sorted names of the fields in any set that are no maps.
func (s FieldSets) Flat() []string {
	names := map[string]bool{}
	for _, set := range s.Sets {
		for _, n := range set {
			if !n.IsMap {
				names[n.Name] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(names))
}

// StoredNames returns the names under which an actor may have a field that some release calls name.
func (s FieldSets) StoredNames(name string, hosts []*engine.Type) []string {
	renames := []map[string][]string{s.OtherNames}
	for _, t := range hosts {
		renames = append(renames, t.OtherNames)
	}
	for _, others := range renames {
		for _, own := range slices.Sorted(maps.Keys(others)) {
			if slices.Contains(others[own], name) {
				return append([]string{own}, others[own]...)
			}
		}
		if others[name] != nil {
			return append([]string{name}, others[name]...)
		}
	}
	return []string{name}
}

// isNameOf reports whether the code of t reads its field own under the name n.
func isNameOf(t *engine.Type, own, n engine.FieldName) bool {
	return own.IsMap == n.IsMap && own.Member == n.Member && (own.Name == n.Name || slices.Contains(t.OtherNames[own.Name], n.Name))
}

func reads(t *engine.Type, n engine.FieldName) bool {
	return slices.ContainsFunc(t.Fields, func(own engine.FieldName) bool { return isNameOf(t, own, n) })
}

// hasAllOf reports whether a set has all durable fields of t, and for a member n also all members of that field.
func hasAllOf(t *engine.Type, set []engine.FieldName, n engine.FieldName) bool {
	return !slices.ContainsFunc(t.Fields, func(own engine.FieldName) bool {
		counts := own.Member == "" || n.Member != "" && own.Name == n.Name
		return counts && !slices.ContainsFunc(set, func(other engine.FieldName) bool { return isNameOf(t, own, other) })
	})
}

// hasSibling reports whether t states another member of the object that has the member n. Otherwise its first value says nothing of that object.
func hasSibling(t *engine.Type, n engine.FieldName) bool {
	object := func(member string) string { return member[:strings.LastIndexByte(member, '.')+1] }
	return slices.ContainsFunc(t.Fields, func(own engine.FieldName) bool {
		return own.Name == n.Name && own.Member != "" && object(own.Member) == object(n.Member)
	})
}

func (s FieldSets) op(typ string) *record.ProgressOp {
	body, _ := json.Marshal(s) // texts always encode
	return &record.ProgressOp{Name: typ, Body: body, Workflow: record.DescribesFields}
}

// WriteNewFieldSets adds to the record of a join the sets that have not appeared before, and changed names. It returns false if there are none.
func (f *Flow) WriteNewFieldSets(w *record.Encoder, m *Member) (written bool) {
	for i := range m.Types {
		t := &m.Types[i]
		s := f.FieldSets[t.Name]
		isNew := t.StatesFields && s.position(t.Fields) < 0
		if isNew {
			s = s.with(t.Fields)
		}
		if isNew || !maps.EqualFunc(s.OtherNames, t.OtherNames, slices.Equal) {
			s.OtherNames = t.OtherNames
			w.Progress(record.OpWorkflow, s.op(t.Name))
			written = true
		}
	}
	return written
}

// WriteActivated adds the op for those fields that Activate has not written before. It returns false if there are none.
func (f *Flow) WriteActivated(w *record.Encoder, a *engine.ActivatedFields) bool {
	s := f.FieldSets[a.Type]
	known := len(s.Activated)
	for _, name := range a.Names {
		isNamed := func(n engine.FieldName) bool { return n.Name == name }
		isDeclared := slices.ContainsFunc(s.Sets, func(set []engine.FieldName) bool { return slices.ContainsFunc(set, isNamed) })
		if isDeclared && !slices.Contains(s.Activated, name) {
			s.Activated = append(slices.Clip(s.Activated), name)
		}
	}
	if len(s.Activated) > known {
		w.Progress(record.OpWorkflow, s.op(a.Type))
	}
	return len(s.Activated) > known
}

// FieldSetOps returns the ops that record the sets of all types as they are, for a checkpoint or a backup.
func (f *Flow) FieldSetOps() (ops []*record.ProgressOp) {
	for _, typ := range slices.Sorted(maps.Keys(f.FieldSets)) {
		ops = append(ops, f.FieldSets[typ].op(typ))
	}
	return ops
}

func (f *Flow) applyFieldSets(x *record.ProgressOp) error {
	var s FieldSets
	if err := json.Unmarshal(x.Body, &s); err != nil {
		return record.ErrBad
	}
	if f.FieldSets == nil {
		f.FieldSets = map[string]FieldSets{}
	}
	f.FieldSets[x.Name] = s
	return nil
}

func (f *Flow) decodeFieldSets(b []byte) error {
	x, err := record.DecodeProgress(b)
	if err != nil {
		return err
	}
	return f.applyFieldSets(x)
}

// NoteForeign computes the foreign fields of a worker's types. It is called when the worker joins, and when the sets change.
func (f *Flow) NoteForeign(m *Member) {
	byType := map[string][]byte{}
	for i := range m.Types {
		t := &m.Types[i]
		if foreign := f.FieldSets[t.Name].Foreign(t); foreign != nil {
			byType[t.Name], _ = json.Marshal(foreign) // texts always encode
		}
	}
	m.foreign.Store(&byType)
}

// ForeignOf returns the value of engine.ForeignKey for a type, or nil. It needs no mutex.
func (m *Member) ForeignOf(typ string) []byte {
	if byType := m.foreign.Load(); byType != nil {
		return (*byType)[typ]
	}
	return nil
}
