package pawl

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/exactjson"
)

// cellSpec describes a cell of an actor type.
type cellSpec struct {
	name   string   // state key
	was    []string // former keys, newest first
	path   string   // Type.field, for error messages
	offset uintptr  // in the actor's struct
	typ    reflect.Type
	refs   bool // whether copies of a decoded value share memory
	inMap  bool
	log    bool // it is a map, and has a flat cell too
	// members says that a value is JSON with structs, which may lack a recorded member.
	members bool
}

// durable is implemented by pointers to cells.
type durable interface {
	bind(i *instance, s *cellSpec) error
	// encoded appends the writes for the cell's changes, and returns its encoded value.
	encoded(dst []write) ([]write, []byte, error)
	recorded(rec []byte)
	discard()
	// forget drops a decoded value to which the application may still have a reference.
	forget()
	// touched reports whether a decoded value was changed in place.
	touched() bool
	// contents returns the types that the codec has to encode.
	contents() []reflect.Type
	isMap() bool
}

var durableType = reflect.TypeFor[durable]()

// scanCells finds the cells in the actor's struct and in nested structs.
func (r *registration) scanCells() {
	r.scanStruct(r.t.goType.Elem(), "", r.t.goName(), 0)
	r.checkKeys()
}

func (r *registration) scanStruct(t reflect.Type, prefix, path string, offset uintptr) {
	for f := range t.Fields() {
		tag, err := parseCellTag(f.Tag)
		fieldPath := path + "." + f.Name
		if err != nil {
			r.mistake("field %s: %w", fieldPath, err)
			continue
		}
		at := offset + f.Offset
		switch {
		case isCell(f.Type):
			tag.name = cmp.Or(tag.name, f.Name)
			r.addCell(f.Type, prefix, tag, fieldPath, at)
		case tag.index:
			r.mistake("field %s: only a pawl.Value can have an index", fieldPath)
		case f.Type.Kind() == reflect.Struct:
			below := prefix
			if tag.name != "" || !f.Anonymous {
				below += cmp.Or(tag.name, f.Name) + "."
			}
			r.scanStruct(f.Type, below, fieldPath, at)
		default:
			if cell := cellWithin(f.Type, map[reflect.Type]bool{}); cell != nil {
				r.mistake("field %s: a cell (%v) in a slice, array or map, or behind a pointer, is not supported: "+
					"use a field, or a pawl.Map", fieldPath, cell)
			}
		}
	}
}

func isCell(t reflect.Type) bool {
	return t.Kind() == reflect.Struct && reflect.PointerTo(t).Implements(durableType)
}

// cellWithin returns a cell type that t contains in a place where cells are not allowed, or
// nil.
func cellWithin(t reflect.Type, seen map[reflect.Type]bool) reflect.Type {
	if seen[t] {
		return nil
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Chan:
		return cellWithin(t.Elem(), seen)
	case reflect.Map:
		if cell := cellWithin(t.Key(), seen); cell != nil {
			return cell
		}
		return cellWithin(t.Elem(), seen)
	case reflect.Struct:
		if isCell(t) {
			return t
		}
		for f := range t.Fields() {
			if cell := cellWithin(f.Type, seen); cell != nil {
				return cell
			}
		}
	default:
	}
	return nil
}

func (r *registration) addCell(t reflect.Type, prefix string, tag cellTag, path string, offset uintptr) {
	cell := reflect.New(t).Interface().(durable) // isCell has checked it
	s := cellSpec{
		name: prefix + tag.name, path: path, offset: offset, typ: t, inMap: cell.isMap(),
	}
	if _, s.log = cell.(interface{ isLog() }); s.log && len(tag.was) > 0 {
		r.mistake("field %s: a pawl.Log has no former names: keep its state key with the tag `pawl:%q`", path, tag.was[0])
	}
	for _, old := range tag.was {
		s.was = append(s.was, prefix+old)
	}
	for _, c := range cell.contents() {
		s.refs = s.refs || hasReferences(c)
		if _, ok := r.t.codec.(exactjson.Codec); !ok {
			continue
		}
		s.members = hasMembers(c)
		for _, m := range exactjson.Mistakes(c) {
			r.mistake("field %s: %w", path, m)
		}
	}
	if tag.index {
		r.addIndex(&s, cell.contents()[0])
	}
	r.t.cells = append(r.t.cells, s)
}

// checkKeys reports state keys, including former ones, that belong to two cells.
func (r *registration) checkKeys() {
	r.t.keys = map[string]keyOwner{}
	owners := map[string]string{}
	for i, s := range r.t.cells {
		for rank, key := range slices.Concat([]string{s.name}, s.was) {
			if err := engine.CheckName("state key", key, engine.KeyLimit); err != nil {
				r.mistake("field %s: %v", s.path, errors.Unwrap(err))
			}
			if other, taken := owners[key]; taken {
				r.mistake("fields %s and %s have the same state key %q", other, s.path, key)
				continue
			}
			owners[key] = s.path
			if !s.inMap || s.log {
				r.t.keys[key] = keyOwner{cell: i, rank: rank}
			}
		}
	}
}

// keyOwner is the cell that a recorded key belongs to. rank is 0 for its current name, and
// rises with the age of former ones.
type keyOwner struct{ cell, rank int }

// String returns the field and its state key.
func (s *cellSpec) String() string { return fmt.Sprintf("%s (state key %q)", s.path, s.name) }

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

// cellTag is the tag `pawl:"name,index,was=old,was=older"`.
type cellTag struct {
	name  string
	was   []string
	index bool
}

func parseCellTag(tag reflect.StructTag) (cellTag, error) {
	name, rest, _ := strings.Cut(tag.Get("pawl"), ",")
	t := cellTag{name: name}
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
