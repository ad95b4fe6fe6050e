// Package fields checks that a function which copies a struct field by field forgets no field.
package fields

import (
	"reflect"
	"strings"
	"testing"
)

// Copied sets each field of From alone, and fails the test unless the result of convert has just the field with that name.
// Each field of To must have such a source, except the named ones. The caller checks the unexported fields of From.
func Copied[From, To any](t *testing.T, convert func(From) To, except ...string) {
	t.Helper()
	unset := map[string]bool{}
	for f := range reflect.TypeFor[To]().Fields() {
		unset[f.Name] = true
	}
	for f := range reflect.TypeFor[From]().Fields() {
		if !f.IsExported() {
			continue
		}
		var from From
		fill(reflect.ValueOf(&from).Elem().FieldByIndex(f.Index))
		if got := setIn(convert(from)); got != f.Name {
			t.Errorf("a %T with only %s is converted to one with %q", from, f.Name, got)
		}
		delete(unset, f.Name)
	}
	for _, name := range except {
		delete(unset, name)
	}
	for name := range unset {
		t.Errorf("%v lacks the field %s of %v", reflect.TypeFor[From](), name, reflect.TypeFor[To]())
	}
}

// fill gives a boolean, a number or a function a value other than zero.
func fill(v reflect.Value) {
	switch v.Kind() {
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Func:
		v.Set(reflect.MakeFunc(v.Type(), nil))
	default:
		v.Set(reflect.ValueOf(1).Convert(v.Type()))
	}
}

// setIn returns the names of the fields of a struct that are not zero.
func setIn(s any) string {
	var names []string
	for f, v := range reflect.ValueOf(s).Fields() {
		if !v.IsZero() {
			names = append(names, f.Name)
		}
	}
	return strings.Join(names, ", ")
}
