package exactjson

import (
	"fmt"
	"reflect"
)

// jsonCheck finds parts of a type that encoding/json drops silently or rejects at run time:
// unexported fields, channels, functions, complex numbers, interfaces that cannot be
// decoded, and texts of AppendText that nothing reads.
type jsonCheck struct {
	seen     map[reflect.Type]bool
	advised  map[string]bool
	mistakes []error
}

// Mistakes returns an error for each part of a type that JSON would lose, with its path.
func Mistakes(t reflect.Type) []error {
	c := jsonCheck{seen: map[reflect.Type]bool{}, advised: map[string]bool{}}
	c.check(t, TypeLabel(t), false)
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

// advise adds a mistake unless the advice is empty, or was given before.
func (c *jsonCheck) advise(path, advice string) {
	if advice != "" && !c.advised[advice] {
		c.advised[advice] = true
		c.mistake(path, "%s", advice)
	}
}

// check examines a part. Only if that has an address does encoding/json call methods with a pointer receiver.
func (c *jsonCheck) check(t reflect.Type, path string, hasAddress bool) {
	if ownMarshaler(t) {
		c.advise(path, adviceForValues(t, hasAddress))
		return
	}
	if c.seen[t] {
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
		c.check(t.Elem(), path, hasAddress || t.Kind() != reflect.Array)
	case reflect.Map:
		if !keyable(t.Key()) {
			c.mistake(path, "a map's key cannot be %v", t.Key())
		}
		c.advise(path, adviceForKeys(t.Key()))
		c.check(t.Elem(), path, false)
	case reflect.Struct:
		for f := range t.Fields() {
			c.field(f, path, hasAddress)
		}
		c.tags(t, path)
	default:
	}
}

// tags finds the tags that worked before Go 1.27, and with which a field cannot be stored.
func (c *jsonCheck) tags(t reflect.Type, path string) {
	coding := codingOf(t)
	for _, f := range coding.fields {
		if f.formatted && f.IsExported() {
			c.advise(path+"."+f.Name, fmt.Sprintf("encoding/json rejects the tag `json:%q`: remove the option format", f.Tag.Get("json")))
		}
		if stored := sameField(&f, coding.fieldsInGo126); f.dropped && stored != nil {
			c.advise(path+"."+f.Name, fmt.Sprintf("the field would be dropped, since another one has the name %q: give it the tag `json:%q`, "+
				"which is its name in stored values", f.field, stored.field))
		}
	}
}

func (c *jsonCheck) field(f reflect.StructField, path string, hasAddress bool) {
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
		c.check(f.Type, path, hasAddress)
	case f.Anonymous && embedded.Kind() == reflect.Struct:
		// JSON includes the exported fields of an embedded struct, even if its type is unexported.
		if f.Type.Kind() == reflect.Pointer {
			c.mistake(path, "an embedded pointer to the unexported %v cannot be decoded", embedded)
			return
		}
		c.check(f.Type, path, hasAddress)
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
