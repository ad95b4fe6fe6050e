package exactjson

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"unicode/utf8"
)

// encoding/json changes values silently: it drops fields, replaces invalid UTF-8 in strings by
// U+FFFD, and rounds an integer to a float64 when it decodes it into an interface. The functions
// below keep the exact integer, and return an error for the others.

var errNotUTF8 = errors.New("text that is not UTF-8: use []byte")

// Marshal is like json.Marshal, but returns an error if the reader would not get the value
// back. It also calls the encoders that have a pointer receiver.
func Marshal(v any, r Reader) ([]byte, error) {
	x := reflect.ValueOf(v)
	if !x.IsValid() {
		return marshalText(v)
	}
	c := codingOf(x.Type())
	if c.flat != nil {
		if b := marshalFlat(x, c.flat); b != nil {
			return b, nil
		}
	}
	if c.safe {
		return marshalText(v)
	}
	var first error
	if c.byAddress {
		p := addressable(x)
		b, err := marshalWhole(p.Addr().Interface(), p, r)
		if first = err; err == nil {
			return b, nil
		}
	}
	b, err := marshalWhole(v, x, r) // a decoder may read only the JSON of the fields
	if err != nil {
		return nil, cmp.Or(first, err)
	}
	return b, nil
}

// Show is like json.Marshal, but also calls the encoders that have a pointer receiver, such as that of
// big.Int. Unlike [Marshal] it accepts a value that loses a part, such as an unexported field.
func Show(v any) ([]byte, error) {
	x := reflect.ValueOf(v)
	if !x.IsValid() || !codingOf(x.Type()).byAddress {
		return json.Marshal(v)
	}
	if b, err := Marshal(v, SameType); err == nil {
		return b, nil
	}
	return json.Marshal(addressable(x).Addr().Interface())
}

// ShowUnescaped is like [Show], but may leave out the escapes for HTML, which have six bytes for a "<".
func ShowUnescaped(v any) ([]byte, error) {
	if t := reflect.TypeOf(v); t != nil && codingOf(t).byAddress {
		return Show(v)
	}
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	err := e.Encode(v)
	return bytes.TrimSpace(b.Bytes()), err
}

// marshalWhole encodes v, which is x or points to it, and returns an error for a loss.
func marshalWhole(v any, x reflect.Value, r Reader) ([]byte, error) {
	b, err := marshalText(v)
	if err != nil {
		return nil, err
	}
	if l := lossOf(x, r); l != nil {
		return nil, l
	}
	return b, nil
}

// maxDepth is the deepest nesting that encoding/json encodes and decodes.
const maxDepth = 10000

var errTooDeep = fmt.Errorf("the value is nested more than %d deep", maxDepth)

// marshalText is like json.Marshal, but returns an error for strings that are not valid UTF-8, and
// for JSON that is too deep to decode.
func marshalText(v any) ([]byte, error) {
	b, err := json.Marshal(v)
	switch {
	case err != nil && strings.HasSuffix(err.Error(), "exceeded max depth"): // that error has no type
		return nil, errTooDeep
	case err != nil:
		return nil, err
	case !utf8.Valid(b): // from a json.RawMessage or a MarshalJSON
		return nil, errNotUTF8
	case bytes.Contains(b, []byte("\ufffd")): // either replaced bytes or a real U+FFFD
		switch path := notUTF8(reflect.ValueOf(v), ""); {
		case path == nil:
		case *path == "":
			return nil, errNotUTF8
		default:
			return nil, fmt.Errorf("%s: %w", strings.TrimPrefix(*path, "."), errNotUTF8)
		}
	}
	return b, nil
}

// notUTF8 returns the path of a string that is not valid UTF-8, or nil. It does not examine
// types that encode themselves.
func notUTF8(v reflect.Value, path string) *string {
	if !v.IsValid() || ownMarshaler(v.Type()) {
		return nil
	}
	switch v.Kind() {
	case reflect.String:
		if !utf8.ValidString(v.String()) {
			return &path
		}
	case reflect.Pointer, reflect.Interface:
		return notUTF8(v.Elem(), path)
	case reflect.Slice, reflect.Array:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			return nil
		}
		for i := range v.Len() {
			if p := notUTF8(v.Index(i), fmt.Sprintf("%s[%d]", path, i)); p != nil {
				return p
			}
		}
	case reflect.Map:
		for k, x := range v.Seq2() {
			at := fmt.Sprintf("%s[%q]", path, k)
			if p := notUTF8(k, at); p != nil {
				return p
			}
			if p := notUTF8(x, at); p != nil {
				return p
			}
		}
	case reflect.Struct:
		for f, x := range v.Fields() {
			if f.Tag.Get("json") == "-" || !f.IsExported() && !f.Anonymous {
				continue
			}
			if p := notUTF8(x, path+"."+f.Name); p != nil {
				return p
			}
		}
	default:
	}
	return nil
}

// Unmarshal is like json.Unmarshal, but decodes an integer into an interface as a
// json.Number if a float64 would round it. It also reads what Go 1.26 wrote for the type.
func Unmarshal(b []byte, v any) error {
	if v != nil {
		b = FromGo126(b, reflect.TypeOf(v))
	}
	if !hasLongNumber(b) || !json.Valid(b) {
		return withoutKeys(json.Unmarshal(b, v), v)
	}
	d := json.NewDecoder(bytes.NewReader(b))
	d.UseNumber()
	err := d.Decode(v)
	useFloats(reflect.ValueOf(v))
	return withoutKeys(err, v)
}

// longNumber is the number of digits from which on an integer may exceed 2^53.
const longNumber = 16

// hasLongNumber reports whether b contains longNumber digits in a row. One of them is at an
// index of the form n*longNumber-1, so only these are examined.
func hasLongNumber(b []byte) bool {
	digit := func(i int) bool { return b[i]-'0' <= 9 }
	for i := longNumber - 1; i < len(b); i += longNumber {
		if !digit(i) {
			continue
		}
		from, to := i, i+1
		for from > 0 && digit(from-1) {
			from--
		}
		for to < len(b) && digit(to) {
			to++
		}
		if to-from >= longNumber {
			return true
		}
	}
	return false
}

// useFloats replaces json.Numbers in interfaces by float64s, unless that would round them.
func useFloats(v reflect.Value) {
	switch v.Kind() {
	case reflect.Interface:
		if n, ok := reflect.TypeAssert[json.Number](v); ok {
			if f, exact := floatOf(n); exact && v.CanSet() {
				v.Set(reflect.ValueOf(f))
			}
			return
		}
		useFloats(v.Elem())
	case reflect.Pointer:
		useFloats(v.Elem())
	case reflect.Slice, reflect.Array:
		for i := range v.Len() {
			useFloats(v.Index(i))
		}
	case reflect.Map:
		for k, x := range v.Seq2() {
			changed := reflect.New(x.Type()).Elem()
			changed.Set(x)
			useFloats(changed)
			v.SetMapIndex(k, changed)
		}
	case reflect.Struct:
		for f, x := range v.Fields() {
			if f.IsExported() || f.Anonymous {
				useFloats(x)
			}
		}
	default:
	}
}

// floatOf returns n as encoding/json would decode it. exact is false if that rounds an integer.
func floatOf(n json.Number) (f float64, exact bool) {
	f, err := n.Float64()
	if err != nil {
		return 0, false
	}
	if strings.ContainsAny(n.String(), ".eE") {
		return f, true
	}
	return f, strconv.FormatFloat(f, 'f', 0, 64) == n.String()
}
