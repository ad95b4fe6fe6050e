package exactjson

import (
	"reflect"
	"slices"
	"strings"
)

// Mismatch says how the members of some JSON values differ from the fields of a type.
type Mismatch struct {
	// Lost has the paths of the members that are not empty, and for which the type has no field. A path has no indexes and no keys of maps.
	Lost []string
	// Partial is true if the type has a field for which a value has no member.
	Partial bool
}

// Add compares a further value.
func (m *Mismatch) Add(value []byte, t reflect.Type) { m.add("", value, t) }

func (m *Mismatch) add(path string, value []byte, t reflect.Type) {
	if !mayHaveFields(t) {
		return
	}
	if t.Kind() != reflect.Struct {
		for _, part := range partsOf(value, t) {
			m.add(path, part, t.Elem())
		}
		return
	}
	if kindOf(value) != '{' {
		return
	}
	o, fields, found := membersOf(value), jsonFields(t), 0
	for _, name := range o.names {
		i := slices.IndexFunc(fields, func(f jsonField) bool { return !f.dropped && strings.EqualFold(f.member, name) })
		if i < 0 && !isEmptyValue(o.values[name]) {
			m.Lost = append(m.Lost, path+name)
		} else if i >= 0 {
			if found++; mayHaveFields(fields[i].Type) {
				m.add(path+name+".", o.values[name], fields[i].Type)
			}
		}
	}
	for _, f := range fields {
		if !f.dropped {
			found--
		}
	}
	m.Partial = m.Partial || found < 0
}

func mayHaveFields(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Struct, reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		return !ownUnmarshaler(t)
	}
	return false
}

// partsOf returns the values that a pointer, a list or a map of the type t has in a JSON value.
func partsOf(value []byte, t reflect.Type) (parts [][]byte) {
	switch kind := kindOf(value); {
	case t.Kind() == reflect.Pointer:
		return [][]byte{value}
	case kind == '[' && (t.Kind() == reflect.Slice || t.Kind() == reflect.Array):
		return elementsOf(value)
	case kind == '{' && t.Kind() == reflect.Map:
		o := membersOf(value)
		for _, name := range o.names {
			parts = append(parts, o.values[name])
		}
	}
	return parts
}
