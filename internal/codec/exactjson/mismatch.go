package exactjson

import (
	"reflect"
	"slices"
	"strings"
)

// Mismatch says how the JSON fields of some JSON values differ from the fields of a type.
type Mismatch struct {
	// Lost has the paths of the JSON fields that are not empty, and for which the type has no field. A path has no indexes and no keys of maps.
	Lost []string
	// Partial is true if the type has a field for which a value has no JSON field.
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
	o, fields, found := fieldsOf(value), jsonFields(t), 0
	for _, name := range o.names {
		i := slices.IndexFunc(fields, func(f jsonField) bool { return !f.dropped && strings.EqualFold(f.field, name) })
		if i < 0 && !isEmptyValue(o.values[name]) && !hasPlaceForAll(fields) {
			m.Lost = append(m.Lost, path+name)
		} else if i >= 0 {
			if found++; mayHaveFields(fields[i].Type) {
				m.add(path+name+".", o.values[name], fields[i].Type)
			}
		}
	}
	for _, f := range fields {
		if !f.dropped && !f.takesOthers {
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
		o := fieldsOf(value)
		for _, name := range o.names {
			parts = append(parts, o.values[name])
		}
	}
	return parts
}

// LostField returns the name of a field of a JSON value, at any depth, that is not empty and for which t has no field; "" for none.
func LostField(value []byte, t reflect.Type) string {
	return LostFieldExcept(value, t, false, func(string) bool { return false })
}

// LostFieldExcept is LostField for the JSON fields whose names are not accepted.
// With onlyRenamed a JSON field counts only if its struct also has a field for which the value has no JSON field.
func LostFieldExcept(value []byte, t reflect.Type, onlyRenamed bool, accepted func(name string) bool) string {
	if ownUnmarshaler(t) {
		return ""
	}
	if kindOf(value) == '{' && t.Kind() == reflect.Struct {
		return lostOfStruct(fieldsOf(value), t, onlyRenamed, accepted)
	}
	for _, part := range partsOf(value, t) {
		if name := LostFieldExcept(part, t.Elem(), onlyRenamed, accepted); name != "" {
			return name
		}
	}
	return ""
}

// emptyValues are the zero values of Go's types, of times and of UUIDs.
var emptyValues = []string{"null", "false", "0", "0.0", `""`, "[]", `"0001-01-01T00:00:00Z"`, `"00000000-0000-0000-0000-000000000000"`}

// isEmptyValue is also true for an object whose fields are all empty.
func isEmptyValue(value []byte) bool {
	if kindOf(value) != '{' {
		return slices.Contains(emptyValues, string(value))
	}
	o := fieldsOf(value)
	return !slices.ContainsFunc(o.names, func(name string) bool { return !isEmptyValue(o.values[name]) })
}

func lostOfStruct(o object, t reflect.Type, onlyRenamed bool, accepted func(string) bool) string {
	fields := slices.DeleteFunc(slices.Clone(jsonFields(t)), func(f jsonField) bool { return f.dropped })
	counts := !onlyRenamed || slices.ContainsFunc(fields, func(f jsonField) bool { return o.get(f.field) == nil })
	counts = counts && !hasPlaceForAll(fields)
	for _, name := range o.names {
		i := slices.IndexFunc(fields, func(f jsonField) bool { return strings.EqualFold(f.field, name) })
		if i >= 0 {
			if lost := LostFieldExcept(o.values[name], fields[i].Type, onlyRenamed, accepted); lost != "" {
				return lost
			}
		} else if counts && !isEmptyValue(o.values[name]) && !accepted(name) {
			return name
		}
	}
	return ""
}
