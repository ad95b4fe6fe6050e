// Package scan finds the durable fields and the methods of an actor type in Go by reflection, and reports the mistakes in them.
package scan

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Field describes a durable field of an actor type.
type Field struct {
	Name   string   // state key
	Was    []string // former keys, newest first
	Path   string   // Type.field, for error messages
	Offset uintptr  // in the actor's struct
	Type   reflect.Type
	Refs   bool // whether copies of a decoded value share memory
	InMap  bool
	Log    bool // it is a map, and has a flat durable field too
	// HasJSONFields says that a value is JSON with structs, which may lack a recorded field.
	HasJSONFields bool
}

// FieldType describes a Go type that is a durable field.
type FieldType struct {
	Contents   []reflect.Type // the codec has to encode these
	InMap, Log bool
}

// Fields finds the durable fields of an actor type.
type Fields struct {
	TypeOf  func(reflect.Type) *FieldType // returns nil for a type that is no durable field
	IsJSON  bool                          // the codec is that of package exactjson
	Index   func(c *Field)
	Mistake func(format string, args ...any)

	found []Field
}

// Scan returns the durable fields in the actor's struct and in nested structs, and the owner of each state key that is no map.
func (r *Fields) Scan(t reflect.Type, name string) ([]Field, map[string]KeyOwner) {
	r.scanStruct(t, "", name, 0)
	return r.found, r.checkKeys()
}

func (r *Fields) scanStruct(t reflect.Type, prefix, path string, offset uintptr) {
	for f := range t.Fields() {
		tag, err := parseFieldTag(f.Tag)
		fieldPath := path + "." + f.Name
		if err != nil {
			r.Mistake("field %s: %w", fieldPath, err)
			continue
		}
		at := offset + f.Offset
		switch {
		case r.TypeOf(f.Type) != nil:
			tag.name = cmp.Or(tag.name, f.Name)
			r.addField(f.Type, prefix, tag, fieldPath, at)
		case tag.index:
			r.Mistake("field %s: only a pawl.Value can have an index", fieldPath)
		case f.Type.Kind() == reflect.Struct:
			below := prefix
			if tag.name != "" || !f.Anonymous {
				below += cmp.Or(tag.name, f.Name) + "."
			}
			r.scanStruct(f.Type, below, fieldPath, at)
		default:
			if field := r.fieldWithin(f.Type, map[reflect.Type]bool{}); field != nil {
				r.Mistake("field %s: a durable field (%v) in a slice, array or map, or behind a pointer, is not supported: "+
					"put it directly into a struct, or use a pawl.Map", fieldPath, field)
			}
		}
	}
}

// fieldWithin returns a durable field type that t contains in a place where fields are not allowed, or
// nil.
func (r *Fields) fieldWithin(t reflect.Type, seen map[reflect.Type]bool) reflect.Type {
	if seen[t] {
		return nil
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Chan:
		return r.fieldWithin(t.Elem(), seen)
	case reflect.Map:
		if field := r.fieldWithin(t.Key(), seen); field != nil {
			return field
		}
		return r.fieldWithin(t.Elem(), seen)
	case reflect.Struct:
		if r.TypeOf(t) != nil {
			return t
		}
		for f := range t.Fields() {
			if field := r.fieldWithin(f.Type, seen); field != nil {
				return field
			}
		}
	default:
	}
	return nil
}

func (r *Fields) addField(t reflect.Type, prefix string, tag fieldTag, path string, offset uintptr) {
	field := r.TypeOf(t)
	s := Field{
		Name: prefix + tag.name, Path: path, Offset: offset, Type: t, InMap: field.InMap, Log: field.Log,
	}
	if s.Log && len(tag.was) > 0 {
		r.Mistake("field %s: a pawl.Log has no former names: keep its state key with the tag `pawl:%q`", path, tag.was[0])
	}
	for _, old := range tag.was {
		s.Was = append(s.Was, prefix+old)
	}
	for _, c := range field.Contents {
		s.Refs = s.Refs || hasReferences(c)
		if !r.IsJSON {
			if exactjson.HasFormerNames(c) {
				r.Mistake("field %s: only the default codec reads a tag was= inside a value: let your codec read the former name, and remove the tag", path)
			}
			continue
		}
		s.HasJSONFields = HasJSONFields(c)
		for _, m := range exactjson.Mistakes(c) {
			r.Mistake("field %s: %w", path, m)
		}
		for _, reason := range exactjson.UnusableFormerNames(c) {
			r.Mistake("field %s: %s", path, reason)
		}
	}
	if tag.index {
		r.Index(&s)
	}
	r.found = append(r.found, s)
}

// checkKeys reports state keys, including former ones, that belong to two durable fields.
func (r *Fields) checkKeys() map[string]KeyOwner {
	keys := map[string]KeyOwner{}
	owners := map[string]string{}
	for i, s := range r.found {
		for rank, key := range slices.Concat([]string{s.Name}, s.Was) {
			if err := engine.CheckName("state key", key, engine.KeyLimit); err != nil {
				r.Mistake("field %s: %v", s.Path, errors.Unwrap(err))
			}
			if other, taken := owners[key]; taken {
				r.Mistake("fields %s and %s have the same state key %q", other, s.Path, key)
				continue
			}
			owners[key] = s.Path
			if !s.InMap || s.Log {
				keys[key] = KeyOwner{Field: i, Rank: rank}
			}
		}
	}
	return keys
}

// KeyOwner is the durable field that a recorded key belongs to. Rank is 0 for its current name, and
// rises with the age of former ones.
type KeyOwner struct{ Field, Rank int }

// String returns the field and its state key.
func (s *Field) String() string { return fmt.Sprintf("%s (state key %q)", s.Path, s.Name) }

// hasReferences reports whether copies of a value of type t share memory, so that a change of
// one is visible in the other. Strings do not count, since they never change.
func hasReferences(t reflect.Type) bool {
	if t.PkgPath() == "time" && t.Name() == "Time" {
		return false // its location never changes
	}
	switch t.Kind() {
	case reflect.Struct:
		for f := range t.Fields() {
			if hasReferences(f.Type) {
				return true
			}
		}
		return false
	case reflect.Array:
		return t.Len() > 0 && hasReferences(t.Elem())
	case reflect.Pointer, reflect.Slice, reflect.Map, reflect.Chan, reflect.Func, reflect.Interface, reflect.UnsafePointer:
		return true
	default:
		return false
	}
}

// fieldTag is the tag `pawl:"name,index,was=old,was=older"`.
type fieldTag struct {
	name  string
	was   []string
	index bool
}

func parseFieldTag(tag reflect.StructTag) (fieldTag, error) {
	name, rest, _ := strings.Cut(tag.Get("pawl"), ",")
	t := fieldTag{name: name}
	for rest != "" {
		var part string
		part, rest, _ = strings.Cut(rest, ",")
		switch old, ok := strings.CutPrefix(part, "was="); {
		case part == "index":
			t.index = true
		case ok && old != "":
			t.was = append(t.was, old)
		default:
			return t, fmt.Errorf("the tag pawl:%q contains %q: want was=NAME or index", tag.Get("pawl"), part)
		}
	}
	return t, nil
}

// HasJSONFields reports whether the values of a type can contain structs.
func HasJSONFields(t reflect.Type) bool {
	for range 8 { // a type such as []T may contain itself
		switch t.Kind() {
		case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
			t = t.Elem()
		default:
			return t.Kind() == reflect.Struct && t.PkgPath() != "time"
		}
	}
	return true
}
