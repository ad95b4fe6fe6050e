package shape

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
)

// order is a schema in the form that Pydantic writes.
const order = `{"type":"object","title":"Order","required":["ok","lines"],"properties":{
	"ok":{"type":"boolean"},
	"lines":{"type":"array","items":{"$ref":"#/$defs/Line"},"maxItems":2},
	"comment":{"anyOf":[{"type":"string","maxLength":3},{"type":"null"}],"default":null},
	"level":{"enum":["low","high"]},
	"at":{"type":"string","format":"date-time"},
	"pair":{"type":"array","prefixItems":[{"type":"number","exclusiveMinimum":0},{"type":"string","pattern":"^a"}],"items":false},
	"stock":{"type":"object","propertyNames":{"contentSchema":{"type":"integer"}},"additionalProperties":{"type":"string","contentEncoding":"base64"}},
	"next":{"anyOf":[{"type":"null"},{"$ref":"#"}]}},
	"$defs":{"Line":{"type":"object","required":["cents"],"additionalProperties":false,
		"properties":{"cents":{"type":"integer","minimum":0,"maximum":9223372036854775807}}}}}`

func TestCheck(t *testing.T) {
	s, err := Parse([]byte(order))
	if err != nil {
		t.Fatal(err)
	}
	const least = `{"ok":true,"lines":[]`
	for answer, want := range map[string]string{
		least + `}`: "",
		least + `,"event":7,"comment":null,"level":"low","at":"2026-03-01T09:30:00+01:00","pair":[1,"a"],"stock":{"7":"AA=="}}`: "",
		`{"ok":true,"lines":[{"cents":9223372036854775807}]}`:                                                                   "",
		`{"ok":true,"lines":[{"cents":9223372036854775808}]}`:                                                                   "lines[0].cents: want at most 9223372036854775807, not 9223372036854775808",
		`{"ok":true,"lines":[{"cents":1},{"cents":12.50}]}`:                                                                     "lines[1].cents: want an integer, not 12.50",
		`{"ok":true,"lines":[{"cents":1e2}]}`:                                                                                   "lines[0].cents: want an integer, not 1e2",
		`{"ok":true,"lines":[{"cents":1,"tax":2}]}`:                                                                             "lines[0].tax: it is not expected",
		`{"ok":true,"lines":[{"cents":1},{"cents":1},{"cents":1}]}`:                                                             "lines: want at most 2 elements, not 3",
		`{"ok":null,"lines":[]}`:                                                                                                "ok: want true or false, not null",
		`{"lines":[]}`:                                                                                                          "ok: it is missing",
		`{"lines":[],"fine":true}`:                                                                                              `ok: it is missing, and there is no field "fine"`,
		`{"OK":true,"lines":[]}`:                                                                                                `OK: there is no such field: did you mean "ok"?`,
		least + `,"commnet":""}`:                                                                                                `commnet: there is no such field: did you mean "comment"?`,
		least + `,"ok":false}`:                                                                                                  "ok: it occurs twice",
		least + `,"comment":7}`:                                                                                                 "comment: want a string or null, not 7",
		least + `,"comment":"four"}`:                                                                                            "comment: want at most 3 characters, not 4",
		least + `,"level":"mid"}`:                                                                                               `level: want "low" or "high", not "mid"`,
		least + `,"at":"today"}`:                                                                                                `at: want a time such as 2026-03-01T09:30:00Z, not "today"`,
		least + `,"pair":[0]}`:                                                                                                  "pair[0]: want more than 0, not 0",
		least + `,"pair":[1e999]}`:                                                                                              "pair[0]: want a smaller number, not 1e999",
		least + `,"pair":[1,"b"]}`:                                                                                              `pair[1]: want a string that matches ^a, not "b"`,
		least + `,"stock":{"x":""}}`:                                                                                            `stock.x: want an integer, not "x"`,
		least + `,"stock":{"7":"A"}}`:                                                                                           `stock["7"]: want base64, not "A"`,
		least + `,"next":` + least + `,"next":{"ok":1}}}`:                                                                       "next.next.ok: want true or false, not 1",
		`[]`: "want an object, not an array",
		`{`:  "it is not JSON: unexpected end of JSON input",
	} {
		if got := fmt.Sprint(s.Check([]byte(answer))); got != want && (want != "" || got != "<nil>") {
			t.Errorf("%s: %s, want %q", answer, got, want)
		}
	}
	const example = `{"ok":false,"lines":[],"comment":"","level":"low","at":"","pair":[],"stock":{},"next":null}`
	if got := string(s.Example()); got != example {
		t.Errorf("the example is %s", got)
	}
}

func TestMalformedShapes(t *testing.T) {
	for _, schema := range []string{`7`, `{"type":"int"}`, `{"$ref":"#/$defs/gone"}`, `{"$ref":"other.json"}`, `{"required":[1]}`, `{"minimum":"0"}`, `{"properties":[]}`} {
		if _, err := Parse([]byte(schema)); err == nil {
			t.Errorf("%s is accepted", schema)
		}
	}
}

// Without the memory of results, this check takes 2^200 steps.
func TestAlternativesAreCheckedOnce(t *testing.T) {
	s, _ := Parse([]byte(`{"anyOf":[{"type":"array","items":{"$ref":"#"}},{"type":"array","items":{"$ref":"#"}}]}`))
	if err := s.Check([]byte(strings.Repeat("[", 200) + "1" + strings.Repeat("]", 200))); err == nil {
		t.Error("the number is accepted")
	}
}

func FuzzShape(f *testing.F) {
	f.Add(order, `{"ok":true,"lines":[{"cents":1}]}`)
	f.Add(`{"$ref":"#"}`, `1`)
	f.Add(`{"contentSchema":{"$ref":"#"},"propertyNames":{"$ref":"#"},"const":{"a":[1.0]}}`, `{"a":[1]}`)
	f.Fuzz(func(t *testing.T, schema, answer string) {
		s, err := Parse([]byte(schema))
		if err != nil {
			return
		}
		if s.Check([]byte(answer)) == nil && !json.Valid([]byte(answer)) || !json.Valid(s.Example()) {
			t.Errorf("%s accepts %s, or its example %s is not JSON", schema, answer, s.Example())
		}
	})
}
