package exactjson

import (
	"reflect"
	"slices"
	"strings"
)

// Unknown is a field of a JSON value that is not empty, and for which a type has no field.
type Unknown struct {
	Name string
	// Field is a field of the same struct to which the JSON field may belong, or "". The object has no value for that field,
	// unless Both is true: then the JSON field has a former name of the field, whose own value hides it.
	Field string
	Both  bool
}

// FindUnknown returns an unknown field at any depth of a value with present names, or the zero Unknown. It prefers a field with a Field.
func FindUnknown(value []byte, t reflect.Type) (found Unknown) {
	found.search(value, t)
	return found
}

func (u *Unknown) search(value []byte, t reflect.Type) {
	switch {
	case u.Field != "" || !mayHaveFields(t):
	case t.Kind() != reflect.Struct:
		for _, part := range partsOf(value, t) {
			u.search(part, t.Elem())
		}
	case kindOf(value) == '{':
		u.searchStruct(fieldsOf(value), codingOf(t).fields)
	}
}

func (u *Unknown) searchStruct(o object, fields []jsonField) {
	for _, name := range o.names {
		owner := slices.IndexFunc(fields, func(f jsonField) bool { return !f.dropped && f.hasName(name) })
		switch {
		case owner >= 0 && strings.EqualFold(fields[owner].field, name):
			u.search(o.values[name], fields[owner].Type)
		case u.Field != "" || isEmptyValue(o.values[name]):
		case owner >= 0:
			*u = Unknown{Name: name, Field: fields[owner].field, Both: true}
		case !hasPlaceForAll(fields):
			*u = Unknown{Name: name, Field: fieldWithoutValue(o, fields)}
		}
	}
}

// fieldWithoutValue returns the name of a field for which an object has no JSON field, or "". A field that may be omitted is the last choice.
func fieldWithoutValue(o object, fields []jsonField) (name string) {
	for _, f := range fields {
		if f.dropped || o.get(f.field) != nil {
			continue
		}
		if name = f.field; !f.optional() {
			break
		}
	}
	return name
}
