package exactjson

import (
	"fmt"
	"reflect"
)

// jsonCheck finds parts of a type that encoding/json drops silently or rejects at run time:
// unexported fields, channels, functions, complex numbers, and interfaces that cannot be
// decoded.
type jsonCheck struct {
	seen     map[reflect.Type]bool
	mistakes []error
}

// Mistakes returns an error for each part of a type that JSON would lose, with its path.
func Mistakes(t reflect.Type) []error {
	c := jsonCheck{seen: map[reflect.Type]bool{}}
	c.check(t, TypeLabel(t))
	return c.mistakes
}

// TypeLabel names a type in a message.
func TypeLabel(t reflect.Type) string {
	if t.Name() != "" {
		return t.Name()
	}
	return t.String()
}

func (c *jsonCheck) mistake(path, format string, args ...any) {
	c.mistakes = append(c.mistakes, fmt.Errorf("%s: %w", path, fmt.Errorf(format, args...)))
}

func (c *jsonCheck) check(t reflect.Type, path string) {
	if c.seen[t] || ownMarshaler(t) {
		return
	}
	c.seen[t] = true
	switch t.Kind() {
	case reflect.Chan, reflect.Func, reflect.Complex64, reflect.Complex128, reflect.UnsafePointer:
		c.mistake(path, "%v cannot be encoded", t)
	case reflect.Interface:
		if t.NumMethod() > 0 {
			c.mistake(path, "the interface %v cannot be decoded: use a concrete type", t)
		}
	case reflect.Pointer, reflect.Slice, reflect.Array:
		c.check(t.Elem(), path)
	case reflect.Map:
		if !keyable(t.Key()) {
			c.mistake(path, "a map's key cannot be %v", t.Key())
		}
		c.check(t.Elem(), path)
	case reflect.Struct:
		for f := range t.Fields() {
			c.field(f, path)
		}
	default:
	}
}

func (c *jsonCheck) field(f reflect.StructField, path string) {
	tag := f.Tag.Get("json")
	if tag == "-" || f.Name == "_" {
		return // excluded by the program
	}
	path += "." + f.Name
	embedded := f.Type
	if embedded.Kind() == reflect.Pointer {
		embedded = embedded.Elem()
	}
	switch {
	case f.IsExported():
		c.check(f.Type, path)
	case f.Anonymous && embedded.Kind() == reflect.Struct:
		// JSON includes the exported fields of an embedded struct, even if its type is unexported.
		if f.Type.Kind() == reflect.Pointer {
			c.mistake(path, "an embedded pointer to the unexported %v cannot be decoded", embedded)
			return
		}
		c.check(f.Type, path)
	case f.Type.Size() > 0:
		c.mistake(path, "the unexported field would be dropped: export it, or tag it `json:\"-\"`")
	}
}

// keyable reports whether JSON can encode t as the key of a map.
func keyable(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.String,
		reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64,
		reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64, reflect.Uintptr:
		return true
	default:
		return writesText(t)
	}
}
