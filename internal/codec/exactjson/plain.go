package exactjson

import (
	"bytes"
	"cmp"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"sync"
)

// Most arguments and results are plain (an integer, a boolean, a string) or flat
// (a struct of those). This file handles them, since that shows in the CPU time of a whole order.
// It leaves everything else to encoding/json, including all errors. FuzzPlainJSON compares the two.

// MarshalPlain returns nil if v is not plain.
func MarshalPlain(v any) []byte {
	var room [20]byte // for any int64
	switch v := v.(type) {
	case int64:
		return copyOf(strconv.AppendInt(room[:0], v, 10))
	case int:
		return copyOf(strconv.AppendInt(room[:0], int64(v), 10))
	case bool:
		return strconv.AppendBool(nil, v)
	case string:
		return appendString(nil, v)
	}
	return nil
}

// UnmarshalPlain reports whether it has decoded b into v. If not, v is unchanged.
func UnmarshalPlain(b []byte, v any) (ok bool) {
	var n int64
	switch v := v.(type) {
	case *int64:
		if n, ok = smallInt(b); ok {
			*v = n
		}
	case *int:
		if n, ok = smallInt(b); ok {
			*v = int(n)
		}
	case *bool:
		if ok = string(b) == "true" || string(b) == "false"; ok {
			*v = b[0] == 't'
		}
	case *string:
		s, rest, isString := cutString(b)
		if ok = isString && len(rest) == 0; ok {
			*v = s
		}
	}
	return ok
}

// unmarshalFlat reports whether it has decoded b into the struct to which v points. The JSON fields
// must be plain, in the order of the fields, and without spaces. If it returns false, it may have
// set some fields to the values that encoding/json gives them too.
func unmarshalFlat(b []byte, v any) bool {
	p := reflect.ValueOf(v)
	if len(b) < 3 || b[0] != '{' || b[len(b)-1] != '}' || p.Kind() != reflect.Pointer || p.Elem().Kind() != reflect.Struct {
		return false
	}
	b = b[1 : len(b)-1]
	for i, key := range flatKeysOf(p.Type()) {
		rest, found := bytes.CutPrefix(b, key)
		if !found {
			continue
		}
		rest, more, ok := cutField(rest, p.Elem().Field(i).Addr().Interface())
		if !ok || !more {
			return ok
		}
		b = rest
	}
	return false
}

// cutField decodes the plain value at the beginning of b into v. More is true if a comma follows, and rest is what follows that comma.
func cutField(b []byte, v any) (rest []byte, more, ok bool) {
	text, isText := v.(*string)
	if !isText {
		value, rest, more := bytes.Cut(b, []byte{','})
		return rest, more, UnmarshalPlain(value, v)
	}
	s, rest, ok := cutString(b)
	rest, more = bytes.CutPrefix(rest, []byte{','})
	if ok = ok && (more || len(rest) == 0); ok {
		*text = s
	}
	return rest, more, ok
}

var (
	flatKeys sync.Map // the results of findFlatKeys, by type
	plainTag = regexp.MustCompile(`^\w*(,omitempty|,omitzero)*$`)
)

func flatKeysOf(pointer reflect.Type) [][]byte {
	keys, known := flatKeys.Load(pointer)
	if !known {
		keys = findFlatKeys(pointer)
		flatKeys.Store(pointer, keys)
	}
	return keys.([][]byte)
}

// findFlatKeys returns `"name":` for each field of a struct, or nil if any special rule of
// encoding/json applies to it.
func findFlatKeys(pointer reflect.Type) (keys [][]byte) {
	if ownUnmarshaler(pointer.Elem()) {
		return nil
	}
	taken := map[string]bool{}
	for f := range pointer.Elem().Fields() {
		tag := f.Tag.Get("json")
		name, _, _ := strings.Cut(tag, ",")
		if name = cmp.Or(name, f.Name); taken[name] || f.Anonymous || !f.IsExported() || !plainTag.MatchString(tag) {
			return nil
		}
		taken[name], keys = true, append(keys, []byte(`"`+name+`":`))
	}
	return keys
}

// smallInt parses a JSON integer of at most nine digits, which fits every int.
func smallInt(b []byte) (int64, bool) {
	digits := b
	if len(b) > 0 && b[0] == '-' {
		digits = b[1:]
	}
	if len(digits) == 0 || len(digits) > 9 || (digits[0] == '0' && len(digits) > 1) {
		return 0, false
	}
	var n int64
	for _, c := range digits {
		if c < '0' || c > '9' {
			return 0, false
		}
		n = n*10 + int64(c-'0')
	}
	if len(digits) != len(b) {
		n = -n
	}
	return n, true
}

// flatField is a field of a struct that marshalFlat can write.
type flatField struct {
	key       []byte // `"name":`
	omitsZero bool
}

// flatFieldsOf returns the fields of a struct, or nil unless all are integers, booleans and strings without methods.
func flatFieldsOf(t reflect.Type) (fields []flatField) {
	if t.Kind() != reflect.Struct || ownMarshaler(t) {
		return nil
	}
	for i, key := range findFlatKeys(reflect.PointerTo(t)) {
		f := t.Field(i)
		switch f.Type {
		case reflect.TypeFor[int](), reflect.TypeFor[int64](), reflect.TypeFor[bool](), reflect.TypeFor[string]():
			fields = append(fields, flatField{key, strings.Contains(f.Tag.Get("json"), ",omit")})
		default:
			return nil
		}
	}
	return fields
}

// marshalFlat returns the JSON of a struct with these fields, or nil if one of its strings is not valid UTF-8.
func marshalFlat(v reflect.Value, fields []flatField) []byte {
	size := len("{}")
	for i, field := range fields {
		if size += len(field.key) + len(","); v.Field(i).Kind() == reflect.String {
			size += likelySize(v.Field(i).String())
		} else {
			size += len("1234567890")
		}
	}
	b := append(make([]byte, 0, size), '{')
	for i, field := range fields {
		x := v.Field(i)
		if field.omitsZero && x.IsZero() {
			continue
		}
		if len(b) > 1 {
			b = append(b, ',')
		}
		b = append(b, field.key...)
		switch x.Kind() {
		case reflect.Bool:
			b = strconv.AppendBool(b, x.Bool())
		case reflect.String:
			if b = appendString(b, x.String()); b == nil {
				return nil
			}
		default:
			b = strconv.AppendInt(b, x.Int(), 10)
		}
	}
	return append(b, '}')
}

// copyOf costs less than bytes.Clone, which grows an empty slice.
func copyOf(b []byte) []byte {
	c := make([]byte, len(b))
	copy(c, b)
	return c
}
