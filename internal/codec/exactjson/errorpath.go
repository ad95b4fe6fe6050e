package exactjson

import (
	"cmp"
	"encoding/json"
	"reflect"
	"strings"
)

// The path in an error of encoding/json has the keys of maps, which are the user's data, and must not reach logs.

// withoutKeys leaves only the names of fields in the path of an error from decoding into v. The error names the innermost struct.
func withoutKeys(err error, v any) error {
	if e, is := err.(*json.UnmarshalTypeError); is { //nolint:errorlint // a wrapped error has a path within another value
		owner, names, _ := fieldsOnPath(reflect.TypeOf(v), e.Field)
		e.Struct, e.Field = "", strings.Join(names, ".")
		if owner != nil {
			e.Struct = owner.Name()
		}
	}
	return err
}

// fieldsOnPath returns the fields that a path with dots passes within a type, and the struct of the last field. A key may contain dots.
func fieldsOnPath(t reflect.Type, path string) (owner reflect.Type, names []string, fits bool) {
	switch {
	case path == "":
		return nil, nil, true
	case !mayHaveFields(t):
		return nil, nil, false
	case t.Kind() == reflect.Pointer:
		return fieldsOnPath(t.Elem(), path)
	case t.Kind() != reflect.Struct:
		for !fits { // the empty path fits
			_, path, _ = strings.Cut(path, ".")
			owner, names, fits = fieldsOnPath(t.Elem(), path)
		}
		return owner, names, true
	}
	name, rest, _ := strings.Cut(path, ".")
	for _, f := range codingOf(t).fields {
		if !f.dropped && strings.EqualFold(name, f.field) {
			owner, names, _ = fieldsOnPath(f.Type, rest)
			return cmp.Or(owner, t), append([]string{f.field}, names...), true
		}
	}
	return nil, nil, false
}
