package exactjson

import (
	"bytes"
	"cmp"
	"encoding"
	"encoding/json"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"sync"
)

// Most arguments and results are plain (an integer, a boolean, a string without escapes) or flat
// (a struct of those). This file and flat.go handle them, and leave everything else to encoding/json,
// including all errors. FuzzPlainJSON compares the two.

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
		if plainString(v) {
			return append(append(append(make([]byte, 0, len(v)+2), '"'), v...), '"')
		}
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
		last := len(b) - 1
		if ok = last > 0 && b[0] == '"' && b[last] == '"' && plainString(b[1:last]); ok {
			*v = string(b[1:last])
		}
	}
	return ok
}

// unmarshalFlat reports whether it has decoded b into the struct to which v points. The members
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
		value, rest, more := bytes.Cut(rest, []byte{','}) // a string that is cut is not plain
		if ok := UnmarshalPlain(value, p.Elem().Field(i).Addr().Interface()); !ok || !more {
			return ok
		}
		b = rest
	}
	return false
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
	if pointer.Implements(reflect.TypeFor[json.Unmarshaler]()) || pointer.Implements(reflect.TypeFor[encoding.TextUnmarshaler]()) {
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

// plainString reports whether the JSON encoding of s is s between quotes.
func plainString[S string | []byte](s S) bool {
	for i := range len(s) {
		if c := s[i]; c < ' ' || c >= 0x7f || c == '"' || c == '\\' || c == '<' || c == '>' || c == '&' {
			return false
		}
	}
	return true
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
