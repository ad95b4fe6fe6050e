package exactjson

import (
	"reflect"
	"slices"
	"strings"
)

// Unknown is a field of a JSON value that is not empty, and for which a type has no field.
type Unknown struct {
	// Path has no indexes and no keys of maps.
	Path string
	// MayBeRenamed is true if the struct has a field for which the object has no value, or if the object also has a newer name of this field.
	MayBeRenamed bool
}

// Unknowns returns the different unknown fields, at any depth, of a value with present names.
func Unknowns(value []byte, t reflect.Type) []Unknown {
	var found unknowns
	found.search("", value, t)
	return found
}

type unknowns []Unknown

func (u *unknowns) search(path string, value []byte, t reflect.Type) {
	switch {
	case !mayHaveFields(t):
	case t.Kind() != reflect.Struct:
		for _, part := range partsOf(value, t) {
			u.search(path, part, t.Elem())
		}
	case kindOf(value) == '{':
		u.searchStruct(path, fieldsOf(value), codingOf(t).fields)
	}
}

func (u *unknowns) searchStruct(path string, o object, fields []jsonField) {
	for _, name := range o.names {
		switch own := slices.IndexFunc(fields, func(f jsonField) bool { return !f.dropped && strings.EqualFold(f.field, name) }); {
		case own >= 0:
			u.search(path+name+".", o.values[name], fields[own].Type)
		case !isEmptyValue(o.values[name]) && !hasPlaceForAll(fields):
			mayBeIts := func(f jsonField) bool { return !f.dropped && (o.get(f.field) == nil || f.hasName(name)) }
			if found := (Unknown{path + name, slices.ContainsFunc(fields, mayBeIts)}); !slices.Contains(*u, found) {
				*u = append(*u, found)
			}
		}
	}
}

// HasMember reports whether a JSON value has a field that is not empty at the end of a path of names.
func HasMember(value []byte, path []string) bool {
	for _, name := range path {
		if kindOf(value) != '{' {
			return false
		}
		value = fieldsOf(value).values[name]
	}
	return value != nil && !isEmptyValue(value)
}
