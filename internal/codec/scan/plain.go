package scan

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"unsafe"
)

// Plain is an ordinary field of an actor that holds data, and lacks the tag for a cache. A value that a method puts there would be lost.
type Plain struct {
	Path         string // Type.field
	Type         reflect.Type
	offset, size uintptr
}

// Bytes returns the memory of the field in an actor.
func (p *Plain) Bytes(actor any) []byte {
	return unsafe.Slice((*byte)(unsafe.Add(reflect.ValueOf(actor).UnsafePointer(), p.offset)), p.size)
}

// Advice says what to write in place of the field.
func (p *Plain) Advice() string {
	return fmt.Sprintf("%s is not stored, so its value is lost when the actor leaves memory. Make it a pawl.Value[%v], or tag it `pawl:\"cache\"` if it may be lost",
		p.Path, strings.ReplaceAll(p.Type.String(), "interface {}", "any"))
}

// Plain returns the plain fields of the actor's struct, and of the application's structs inside it.
func (r *Fields) Plain(t reflect.Type, name string) []Plain {
	return r.plainIn(t, t.PkgPath(), name, 0)
}

func (r *Fields) plainIn(t reflect.Type, home, path string, offset uintptr) (found []Plain) {
	for f := range t.Fields() {
		p := Plain{path + "." + f.Name, f.Type, offset + f.Offset, f.Type.Size()}
		switch kind := f.Type.Kind(); {
		case f.Tag.Get("pawl") == "cache" || f.Name == "_" || p.size == 0 || kind == reflect.Interface || r.TypeOf(f.Type) != nil:
		case r.isData(f.Type, home, map[reflect.Type]bool{}):
			found = append(found, p)
		case kind == reflect.Struct && (isOf(f.Type, home) || r.fieldWithin(f.Type, map[reflect.Type]bool{}) != nil):
			found = append(found, r.plainIn(f.Type, home, p.Path, p.offset)...)
		}
	}
	return found
}

// isData reports whether a type is made only of values. The others are dependencies: they have a function, a channel, a lock or an interface with
// methods, or they point to an object of another package.
func (r *Fields) isData(t reflect.Type, home string, seen map[reflect.Type]bool) bool {
	if seen[t] || t.PkgPath() == "time" && t.Name() == "Time" {
		return true
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Func, reflect.Chan, reflect.UnsafePointer:
		return false
	case reflect.Interface:
		return t.NumMethod() == 0
	case reflect.Pointer:
		return !isObject(t.Elem(), home) && r.isData(t.Elem(), home, seen)
	case reflect.Slice, reflect.Array, reflect.Map:
		return r.isData(t.Elem(), home, seen)
	case reflect.Struct:
		if r.TypeOf(t) != nil || t.PkgPath() == "sync" || t.PkgPath() == "sync/atomic" {
			return false
		}
		return !hasField(t, func(f reflect.StructField) bool { return !r.isData(f.Type, home, seen) })
	default:
		return true
	}
}

// isObject reports whether t is a struct of another package that hides all its fields, as a client does. Times and large numbers are data.
func isObject(t reflect.Type, home string) bool {
	isNumberOrTime := t.PkgPath() == "math/big" || t.PkgPath() == "time" && t.Name() == "Time"
	return t.Kind() == reflect.Struct && !isOf(t, home) && !isNumberOrTime && !hasField(t, reflect.StructField.IsExported)
}

// isOf reports whether a struct has no name, or belongs to the package home.
func isOf(t reflect.Type, home string) bool { return t.PkgPath() == "" || t.PkgPath() == home }

func hasField(t reflect.Type, is func(reflect.StructField) bool) bool {
	return slices.ContainsFunc(slices.Collect(t.Fields()), is)
}
