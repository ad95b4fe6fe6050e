package shape

import (
	"bytes"
	"cmp"
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"math"
	"math/big"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode/utf8"
)

// The kinds of values, by their names in JSON Schema.
const (
	kindNull    = "null"
	kindBoolean = "boolean"
	kindInteger = "integer"
	kindNumber  = "number"
	kindString  = "string"
	kindArray   = "array"
	kindObject  = "object"
)

var nouns = map[string]string{
	kindNull: "null", kindBoolean: "true or false", kindInteger: "an integer", kindNumber: "a number",
	kindString: "a string", kindArray: "an array", kindObject: "an object",
}

// value is a JSON value with its numbers as they are written, and all fields in their order.
type value struct {
	kind  string
	text  string   // of a string, or the JSON of another scalar
	names []string // of an object's fields
	parts []*value // the elements, or the values of the fields
}

// decoders spares each text the kilobytes of a new decoder.
var decoders = sync.Pool{New: func() any { return new(jsontext.Decoder) }}

func parseValue(b []byte) (*value, error) {
	if !utf8.Valid(b) {
		return nil, errors.New("the text is not UTF-8")
	}
	if !json.Valid(b) { // its error is the one that all other paths give
		return nil, json.Unmarshal(b, new(json.RawMessage))
	}
	d, _ := decoders.Get().(*jsontext.Decoder)
	defer decoders.Put(d)
	d.Reset(bytes.NewReader(b), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true)) // as encoding/json
	return readValue(d)
}

func readValue(d *jsontext.Decoder) (*value, error) {
	token, err := d.ReadToken()
	if err != nil {
		return nil, err
	}
	switch token.Kind() {
	case jsontext.KindBeginArray:
		return readParts(d, kindArray, jsontext.KindEndArray)
	case jsontext.KindBeginObject:
		return readParts(d, kindObject, jsontext.KindEndObject)
	case jsontext.KindString:
		return &value{kind: kindString, text: token.String()}, nil
	case jsontext.KindNull:
		return &value{kind: kindNull, text: token.String()}, nil
	case jsontext.KindTrue, jsontext.KindFalse:
		return &value{kind: kindBoolean, text: token.String()}, nil
	}
	number := &value{kind: kindInteger, text: token.String()}
	if strings.ContainsAny(number.text, ".eE") {
		number.kind = kindNumber
	}
	return number, nil
}

// readParts reads the rest of an array or an object.
func readParts(d *jsontext.Decoder, kind string, end jsontext.Kind) (*value, error) {
	v := &value{kind: kind}
	for d.PeekKind() != end {
		if kind == kindObject {
			name, err := d.ReadToken()
			if err != nil {
				return nil, err
			}
			v.names = append(v.names, name.String())
		}
		part, err := readValue(d)
		if err != nil {
			return nil, err
		}
		v.parts = append(v.parts, part)
	}
	_, err := d.ReadToken()
	return v, err
}

// String describes the value briefly, for an error.
func (v *value) String() string {
	if v.kind == kindArray || v.kind == kindObject {
		return nouns[v.kind]
	}
	return brief(v.json())
}

// json returns the JSON of a scalar, and null for an array or an object.
func (v *value) json() string {
	if v.kind == kindString {
		return quoted(v.text)
	}
	return cmp.Or(v.text, "null")
}

func quoted(s string) string {
	b, _ := json.Marshal(s) // a string always encodes
	return string(b)
}

func brief(s string) string {
	const most = 60
	if len(s) <= most {
		return s
	}
	return strings.ToValidUTF8(s[:most], "") + "..."
}

func (v *value) isNumber() bool { return v.kind == kindInteger || v.kind == kindNumber }

// equal reports whether v is the same JSON as w, which is a part of a schema.
func (v *value) equal(w *value) bool {
	switch {
	case v.isNumber() && w.kind == kindNumber:
		return compareNumbers(v.text, w.text) == 0
	case v.kind != w.kind || v.text != w.text || len(v.parts) != len(w.parts):
		return false
	}
	for i, part := range w.parts {
		if w.kind == kindObject {
			i = slices.Index(v.names, w.names[i])
		}
		if i < 0 || !v.parts[i].equal(part) {
			return false
		}
	}
	return true
}

// compareNumbers compares two JSON numbers as doubles, and exactly if both are integers.
func compareNumbers(a, b string) int {
	x, y := double(a), double(b)
	if x == y && !math.IsInf(x, 0) { // so neither has more than 309 digits
		m, okA := new(big.Int).SetString(a, 10)
		n, okB := new(big.Int).SetString(b, 10)
		if okA && okB {
			return m.Cmp(n)
		}
	}
	return cmp.Compare(x, y)
}

func double(number string) float64 {
	f, _ := strconv.ParseFloat(number, 64) // infinite if it is too large
	return f
}
