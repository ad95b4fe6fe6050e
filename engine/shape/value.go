package shape

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"math"
	"math/big"
	"slices"
	"strconv"
	"strings"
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

// value is a JSON value with its numbers as they are written, and all members in their order.
type value struct {
	kind  string
	text  string   // of a string, or the JSON of another scalar
	names []string // of an object's members
	parts []*value // the elements, or the values of the members
}

func parseValue(b []byte) (*value, error) {
	if !utf8.Valid(b) {
		return nil, errors.New("the text is not UTF-8")
	}
	if err := json.Unmarshal(b, new(json.RawMessage)); err != nil { // also bounds the depth
		return nil, err
	}
	d := json.NewDecoder(bytes.NewReader(b))
	d.UseNumber()
	return nextValue(d), nil
}

// nextValue reads a value from a decoder of valid JSON.
func nextValue(d *json.Decoder) *value {
	token, _ := d.Token()
	switch token := token.(type) {
	case bool:
		return &value{kind: kindBoolean, text: strconv.FormatBool(token)}
	case string:
		return &value{kind: kindString, text: token}
	case json.Number:
		if strings.ContainsAny(string(token), ".eE") {
			return &value{kind: kindNumber, text: string(token)}
		}
		return &value{kind: kindInteger, text: string(token)}
	case json.Delim:
		v := &value{kind: kindArray}
		if token == '{' {
			v.kind = kindObject
		}
		for d.More() {
			if v.kind == kindObject {
				v.names = append(v.names, nextValue(d).text)
			}
			v.parts = append(v.parts, nextValue(d))
		}
		_, _ = d.Token() // the closing bracket
		return v
	}
	return &value{kind: kindNull, text: "null"}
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
