package pawl

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"

	"github.com/pawl-go/pawl/engine"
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
	for _, old := range tag.was {
		s.was = append(s.was, prefix+old)
	}
	for _, c := range cell.contents() {
		s.refs = s.refs || hasReferences(c)
		if _, ok := r.t.codec.(jsonCodec); !ok {
			continue
		}
		s.members = hasMembers(c)
		for _, m := range jsonMistakes(c) {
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
			if !s.inMap {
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
