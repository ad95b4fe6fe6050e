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

// value is a JSON value with its numbers as they are written, and all fields in their order.
type value struct {
	kind  string
	text  string   // of a string, or the JSON of another scalar
	names []string // of an object's fields
	parts []*value // the elements, or the values of the fields
}

func parseValue(b []byte) (*value, error) {
	if !utf8.Valid(b) {
		return nil, errors.New("the text is not UTF-8")
	}
	if !json.Valid(b) { // also bounds the depth
		return nil, json.Unmarshal(b, new(json.RawMessage))
	}
	return (*validJSON)(&b).value(), nil
}

// validJSON is the unread part of a text that json.Valid has accepted. The tokens of a json.Decoder would cost kilobytes of memory for each text.
type validJSON []byte

// next skips white space and separators, and returns the next byte.
func (in *validJSON) next() byte {
	*in = bytes.TrimLeft(*in, " \t\r\n,:")
	return (*in)[0]
}

// take reads n bytes.
func (in *validJSON) take(n int) (taken []byte) {
	taken, *in = (*in)[:n], (*in)[n:]
	return taken
}

func (in *validJSON) value() *value {
	switch in.next() {
	case '"':
		return &value{kind: kindString, text: in.text()}
	case '[':
		return in.parts(kindArray, ']')
	case '{':
		return in.parts(kindObject, '}')
	}
	end := bytes.IndexAny(*in, " \t\r\n,]}")
	if end < 0 {
		end = len(*in)
	}
	v := &value{kind: kindInteger, text: string(in.take(end))}
	switch {
	case v.text == "null":
		v.kind = kindNull
	case v.text == "true", v.text == "false":
		v.kind = kindBoolean
	case strings.ContainsAny(v.text, ".eE"):
		v.kind = kindNumber
	}
	return v
}

// parts reads an array or an object.
func (in *validJSON) parts(kind string, closing byte) *value {
	v := &value{kind: kind}
	for in.take(1); in.next() != closing; v.parts = append(v.parts, in.value()) {
		if kind == kindObject {
			v.names = append(v.names, in.text())
		}
	}
	in.take(1)
	return v
}

// text reads a string.
func (in *validJSON) text() string {
	end, escapes := 1, false
	for ; (*in)[end] != '"'; end++ {
		if (*in)[end] == '\\' {
			end, escapes = end+1, true
		}
	}
	literal := in.take(end + 1)
	if !escapes {
		return string(literal[1:end])
	}
	var text string
	_ = json.Unmarshal(literal, &text) // it is valid
	return text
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
