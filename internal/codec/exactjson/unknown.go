package exactjson

import (
	"reflect"
	"slices"
	"strings"
)

// Unknown is a member of a JSON value that is not empty, and for which a type has no field.
type Unknown struct {
	Member string
	// Field is a field of the same struct to which the member may belong, or "". The object has no value for that field,
	// unless Both is true: then the member has a former name of the field, whose own value hides it.
	Field string
	Both  bool
}

// FindUnknown returns an unknown member at any depth of a value with present names, or the zero Unknown. It prefers a member with a Field.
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
		u.searchStruct(membersOf(value), codingOf(t).fields)
	}
}

func (u *Unknown) searchStruct(o object, fields []jsonField) {
	for _, name := range o.names {
		owner := slices.IndexFunc(fields, func(f jsonField) bool { return !f.dropped && f.hasName(name) })
		switch {
		case owner >= 0 && strings.EqualFold(fields[owner].member, name):
			u.search(o.values[name], fields[owner].Type)
		case u.Field != "" || isEmptyValue(o.values[name]):
		case owner >= 0:
			*u = Unknown{Member: name, Field: fields[owner].member, Both: true}
		case !hasPlaceForAll(fields):
			*u = Unknown{Member: name, Field: fieldWithoutValue(o, fields)}
		}
	}
}

// fieldWithoutValue returns the name of a field for which an object has no member, or "". A field that may be omitted is the last choice.
func fieldWithoutValue(o object, fields []jsonField) (name string) {
	for _, f := range fields {
		if f.dropped || o.get(f.member) != nil {
			continue
		}
		if name = f.member; !f.optional() {
			break
		}
	}
	return name
}
