package exactjson

import (
	"encoding/json"
	"reflect"
	"slices"
)

// Pawl 0.9 and earlier were built with Go 1.26, whose encoding/json gave some values another form:
//
//   - It ignored a name with a symbol or a quote, such as "rent_€", and used the name of the field.
//   - It ignored the option "embed", and an option with a stray character behind it.
//   - It never called AppendText, and it decoded the keys of maps with UnmarshalJSON: see appendtext.go.
//
// This file converts between the two forms. Values are always written in the present form.

// FromGo126 returns a stored value of a type in the present form. A field that is stored in both forms has the value of the present
// one, unless that is empty. The other JSON field then stays as it is, and so becomes a JSON field that t lacks.
func FromGo126(value []byte, t reflect.Type) []byte {
	if !codingOf(t).differsInGo126 || !json.Valid(value) {
		return value
	}
	return conversion{}.of(value, t, reflect.Value{})
}

// AsGo126 returns what Go 1.26 wrote for v, whose present encoding is value, apart from the order of fields. It returns nil if
// the type of no part of v has another form there.
func AsGo126(value []byte, v any) []byte {
	x := reflect.ValueOf(v)
	if !differsInGo126(x) {
		return nil
	}
	return conversion{toGo126: true}.of(value, x.Type(), x)
}

// differsInGo126 also looks into interfaces, unless a type that encodes itself holds them: that type may have cycles.
func differsInGo126(v reflect.Value) bool {
	if !v.IsValid() {
		return false
	}
	c := codingOf(v.Type())
	if c.differsInGo126 || !c.hasInterface || c.encodes {
		return c.differsInGo126
	}
	switch v.Kind() {
	case reflect.Struct:
		return slices.ContainsFunc(c.fields, func(f jsonField) bool { return !f.dropped && differsInGo126(fieldOf(v, f.Index)) })
	case reflect.Slice, reflect.Array, reflect.Map:
		for _, part := range v.Seq2() {
			if differsInGo126(part) {
				return true
			}
		}
		return false
	default:
		return differsInGo126(v.Elem())
	}
}

// conversion changes valid JSON from one form to the other.
type conversion struct{ toGo126 bool }

// of converts a value of a type. v is the Go value if that is known, and otherwise invalid.
func (c conversion) of(value []byte, t reflect.Type, v reflect.Value) []byte {
	coding := codingOf(t)
	mayDiffer := coding.differsInGo126 || coding.hasInterface && v.IsValid()
	switch kind := kindOf(value); {
	case !mayDiffer || kind == 'n':
	case t.Kind() == reflect.Interface && !v.IsNil():
		return c.of(value, v.Elem().Type(), v.Elem())
	case t.Kind() == reflect.Pointer:
		return c.of(value, t.Elem(), elemOf(v))
	case kind == '[' && (t.Kind() == reflect.Slice || t.Kind() == reflect.Array):
		return c.ofList(elementsOf(value), t, v)
	case kind == '{' && t.Kind() == reflect.Map:
		return c.ofMap(fieldsOf(value), t, v).text()
	case kind == '{' && t.Kind() == reflect.Struct:
		return c.ofStruct(fieldsOf(value), t, v).text()
	}
	return value
}

func elemOf(pointer reflect.Value) reflect.Value {
	if !pointer.IsValid() {
		return pointer
	}
	return pointer.Elem()
}

func (c conversion) ofList(elements [][]byte, t reflect.Type, v reflect.Value) []byte {
	for i := range elements {
		var element reflect.Value
		if v.IsValid() && i < v.Len() {
			element = v.Index(i)
		}
		elements[i] = c.of(elements[i], t.Elem(), element)
	}
	return enclosed("[", elements, "]")
}

func (c conversion) ofMap(o object, t reflect.Type, v reflect.Value) (out object) {
	keys := map[string]reflect.Value{}
	if v.IsValid() {
		for key := range v.Seq() {
			keys[nameOfKey(key)] = key
		}
	}
	hasOtherKeys := keysDifferInGo126(t.Key())
	for _, name := range o.names {
		key, known := keys[name]
		var entry reflect.Value
		if known {
			entry = v.MapIndex(key)
		}
		value := c.of(o.values[name], t.Elem(), entry)
		if hasOtherKeys && known {
			name = keyInGo126(key)
		} else if hasOtherKeys {
			name = presentKey(name, t.Key())
		}
		out.set(name, value)
	}
	return out
}
