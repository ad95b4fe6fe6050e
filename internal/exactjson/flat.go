package exactjson

import (
	"reflect"
	"strconv"
	"strings"
)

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

// marshalFlat returns the JSON of a struct with these fields, or nil if one of its strings is not plain.
func marshalFlat(v reflect.Value, fields []flatField) []byte {
	var room [128]byte
	b := append(room[:0], '{')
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
			if !plainString(x.String()) {
				return nil
			}
			b = append(append(append(b, '"'), x.String()...), '"')
		default:
			b = strconv.AppendInt(b, x.Int(), 10)
		}
	}
	return copyOf(append(b, '}'))
}

// copyOf costs less than bytes.Clone, which grows an empty slice.
func copyOf(b []byte) []byte {
	c := make([]byte, len(b))
	copy(c, b)
	return c
}
