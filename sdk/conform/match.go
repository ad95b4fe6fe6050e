package main

import (
	"encoding/json"
	"maps"
	"math/big"
	"reflect"
	"slices"
	"strings"
)

// variables holds the values of "$name" in a case.
type variables map[string]any

// large replaces the word LARGE. It stands for a text that needs many reads, with characters that a read can split.
var large = strings.Repeat("é😀", 100_000)

// parse returns nil for a line that is not a JSON object.
func parse(line string) (m map[string]any) {
	d := json.NewDecoder(strings.NewReader(strings.ReplaceAll(line, "LARGE", large)))
	d.UseNumber()
	_ = d.Decode(&m)
	return m
}

// fill returns the line to send. A run gets the members that it lacks; null removes one.
func (vs variables) fill(line string) []byte {
	m := parse(line)
	for name, v := range m {
		if s, ok := v.(string); ok && vs[s] != nil {
			m[name] = vs[s]
		}
	}
	if m["op"] == "run" {
		given := m
		m = parse(`{"obj":1,"to":["Suite","a"],"inv":"1-1","step":1,"try":1}`)
		if given["method"] == "@workflow" {
			maps.Copy(m, parse(`{"seed":"S","now":4000000000000,"unique_id":"a"}`))
		} else if given["read"] == nil {
			maps.Copy(m, parse(`{"method_seed":"S","now":4000000000000}`))
		}
		maps.Copy(m, given)
		if m["obj"] == nil {
			delete(m, "obj")
		}
	}
	b, _ := json.Marshal(m) // it was parsed
	return append(b, '\n')
}

// accepts reports whether a line matches one of the alternatives of a pattern.
func (vs variables) accepts(pattern, line string) bool {
	got := parse(line)
	delete(got, "marks") // each SDK has its own
	return slices.ContainsFunc(strings.Split(pattern, " | "), func(want string) bool {
		return json.Valid([]byte(line)) && vs.match(parse(want), got)
	})
}

func (vs variables) match(want, got any) bool {
	switch want := want.(type) {
	case map[string]any:
		got, ok := got.(map[string]any)
		found := 0
		for name, w := range want {
			name, optional := strings.CutSuffix(name, "?")
			g, present := got[name]
			if present {
				found++
			}
			ok = ok && (present && vs.match(w, g) || !present && optional)
		}
		return ok && found == len(got)
	case []any:
		got, ok := got.([]any)
		return ok && slices.EqualFunc(want, got, vs.match)
	case json.Number:
		got, _ := got.(json.Number)
		a, _ := new(big.Rat).SetString(string(want))
		b, ok := new(big.Rat).SetString(string(got))
		return ok && a.Cmp(b) == 0
	case string:
		return vs.matchText(want, got)
	}
	return want == got
}

func (vs variables) matchText(want string, got any) bool {
	switch text, _ := got.(string); {
	case strings.HasPrefix(want, "~"):
		return strings.Contains(text, want[1:])
	case strings.HasPrefix(want, "$"):
		if vs[want] == nil {
			vs[want] = got
		}
		return reflect.DeepEqual(vs[want], got)
	}
	return want == "*" || want == got
}
