package exactjson

import (
	"encoding/json"
	"math"
	"reflect"
	"strings"
	"testing"
)

type document struct {
	Name  string
	Tags  map[string][]string
	Any   any
	Raw   json.RawMessage
	Bytes []byte
	inner
}

type inner struct{ More []any }

// Values that JSON would change silently are rejected with their paths, and no others.
func TestTextThatIsNotUTF8(t *testing.T) {
	const bad = "a\xff"
	for want, v := range map[string]any{
		"text that is not":       bad,
		"Name: ":                 document{Name: bad},
		`Tags["x"][1]: `:         &document{Tags: map[string][]string{"x": {"", bad}}},
		`Tags["a\xff"]: `:        document{Tags: map[string][]string{bad: nil}},
		`Any["k"]: `:             document{Any: map[string]any{"k": bad}},
		"inner.More[0]: ":        document{inner: inner{More: []any{bad}}},
		"text that is not UTF-8": document{Raw: json.RawMessage(`"` + bad + `"`)},
	} {
		if b, err := (Codec{}).Marshal(v); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%+v: %s, %v, want %q", v, b, err, want)
		}
	}
	for _, v := range []any{"\ufffd", `\ufffd`, document{Name: "é\ufffd", Raw: json.RawMessage(`"\ufffd"`), Bytes: []byte(bad)}} {
		b, err := Codec{}.Marshal(v)
		got := reflect.New(reflect.TypeOf(v))
		if err == nil {
			err = Codec{}.Unmarshal(b, got.Interface())
		}
		if err != nil || !reflect.DeepEqual(got.Elem().Interface(), v) {
			t.Errorf("%+v comes back as %+v, %v", v, got.Elem(), err)
		}
	}
}

// An integer in an interface is decoded exactly: as a float64 if that does not round it, as
// encoding/json does, and otherwise as a json.Number.
func TestIntegersInInterfaces(t *testing.T) {
	for text, want := range map[string]any{
		"9007199254740992":     float64(1 << 53),
		"9007199254740993":     json.Number("9007199254740993"),
		"-9007199254740993":    json.Number("-9007199254740993"),
		"1152921504606846976":  float64(1 << 60),
		"18446744073709551615": json.Number("18446744073709551615"),
		"0.12345678901234567":  0.12345678901234567,
		`"9007199254740993"`:   "9007199254740993",
		"7":                    7.0,
	} {
		for _, b := range []string{`{"Any":` + text + `}`, `{"Any":` + text + `,"Tags":{"` + strings.Repeat("x", 20) + `":null}}`} {
			var d document
			if err := (Codec{}).Unmarshal([]byte(b), &d); err != nil || d.Any != want {
				t.Errorf("%s: %T %v, %v, want %T %v", b, d.Any, d.Any, err, want, want)
			}
		}
	}
	var d document
	in := `{"More":[{"k":[9007199254740993,1234567890123456]}]}`
	want := []any{map[string]any{"k": []any{json.Number("9007199254740993"), 1234567890123456.0}}}
	if err := (Codec{}).Unmarshal([]byte(in), &d); err != nil || !reflect.DeepEqual(d.More, want) {
		t.Errorf("%v, %v", d.More, err)
	}
	var n int64
	if err := (Codec{}).Unmarshal([]byte("9223372036854775807"), &n); n != math.MaxInt64 || err != nil {
		t.Errorf("%d, %v", n, err)
	}
	if err := (Codec{}).Unmarshal([]byte("1234567890123456 7"), &n); err == nil {
		t.Error("what follows a value is let through")
	}
}
