package exactjson

import (
	"bytes"
	"encoding/json"
	"reflect"
	"slices"
	"strings"
)

// Gaps returns the paths at which decoding a valid JSON value into t would make up a zero: the value is null or absent there, and the
// type cannot say so. The path of the whole value is empty. A field that is omitted when empty must be present too.
func Gaps(value []byte, t reflect.Type) []string {
	var compact bytes.Buffer
	_ = json.Compact(&compact, value) // an empty value stays empty
	var g gaps
	g.find("", compact.Bytes(), t)
	slices.Sort(g.paths)
	return slices.Compact(g.paths)
}

type gaps struct {
	paths []string
}

func (g *gaps) find(path string, value []byte, t reflect.Type) {
	switch {
	case len(value) == 0 || string(value) == "null":
		if !holdsNull(t) {
			g.paths = append(g.paths, strings.TrimPrefix(path, "."))
		}
	case !mayHaveFields(t):
	case t.Kind() == reflect.Pointer:
		g.find(path, value, t.Elem())
	case t.Kind() != reflect.Struct:
		for _, part := range partsOf(value, t) {
			g.find(path+"[]", part, t.Elem())
		}
	case kindOf(value) == '{':
		g.findInStruct(path, fieldsOf(value), t)
	}
}

func (g *gaps) findInStruct(path string, o object, t reflect.Type) {
	for _, f := range jsonFields(t) {
		field, mayBeAbsent := o.get(f.field), f.behindPointer || f.takesOthers
		if !f.dropped && (field != nil || !mayBeAbsent) {
			g.find(path+"."+f.field, field, f.Type)
		}
	}
}

// holdsNull reports whether null is a value of a type, or the type has only one value.
func holdsNull(t reflect.Type) bool {
	zero, _ := json.Marshal(reflect.New(t).Interface()) // a zero that cannot be encoded is not null
	return t.Size() == 0 || string(zero) == "null"
}
