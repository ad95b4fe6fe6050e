package exactjson

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"
	"strings"
)

// ErrElementsChanged is the error of [Keep] for an array whose elements it cannot tell apart.
var ErrElementsChanged = errors.New("several neighboring elements of a list have changed, so it is unknown which element the field belongs to")

// Keep returns next with the fields of recorded that a type lacks. known is recorded after it was
// decoded into that type and encoded again, and next is a later value of the type. All are valid JSON.
//
// A field stays with its object, and goes when that is removed. An element of an array is recognized
// if it is unchanged, or if it is the only changed one between unchanged ones.
func Keep(recorded, known, next []byte) ([]byte, error) {
	if bytes.Equal(recorded, known) {
		return next, nil
	}
	switch kind := kindOf(recorded); {
	case kind != kindOf(known) || kind != kindOf(next):
		return next, nil
	case kind == '{':
		return keepFields(fieldsOf(recorded), fieldsOf(known), fieldsOf(next))
	case kind == '[':
		return keepElements(elementsOf(recorded), elementsOf(known), elementsOf(next))
	}
	return next, nil
}

func kindOf(text []byte) byte {
	if text = bytes.TrimSpace(text); len(text) == 0 {
		return 0
	}
	return text[0]
}

// object holds the fields of a JSON object in their order.
type object struct {
	names  []string
	values map[string]json.RawMessage
	folded map[string]json.RawMessage // by names in lower case
}

func fieldsOf(text []byte) object {
	var o object
	d := json.NewDecoder(bytes.NewReader(text))
	_, _ = d.Token() // the opening brace
	for d.More() {
		token, _ := d.Token()
		name, _ := token.(string)
		var value json.RawMessage
		if d.Decode(&value) != nil {
			break
		}
		o.set(name, value)
	}
	return o
}

// set adds a field, or replaces its value.
func (o *object) set(name string, value []byte) {
	if o.values == nil {
		o.values, o.folded = map[string]json.RawMessage{}, map[string]json.RawMessage{}
	}
	if o.values[name] == nil {
		o.names = append(o.names, name)
	}
	o.values[name], o.folded[strings.ToLower(name)] = value, value
}

func (o object) text() []byte {
	fields := make([][]byte, len(o.names))
	for i, name := range o.names {
		fields[i] = field(name, o.values[name])
	}
	return enclosed("{", fields, "}")
}

// get returns the value of a field, or nil. Like encoding/json, it falls back to a name in another case.
func (o object) get(name string) []byte {
	if value, exact := o.values[name]; exact {
		return value
	}
	return o.folded[strings.ToLower(name)]
}

func keepFields(recorded, known, next object) ([]byte, error) {
	var fields [][]byte
	for _, name := range next.names {
		value, err := Keep(recorded.get(name), known.values[name], next.values[name])
		if err != nil {
			return nil, err
		}
		fields = append(fields, field(name, value))
	}
	for _, name := range recorded.names {
		if known.get(name) == nil && next.get(name) == nil {
			fields = append(fields, field(name, recorded.values[name]))
		}
	}
	return enclosed("{", fields, "}"), nil
}

func elementsOf(text []byte) [][]byte {
	var raw []json.RawMessage
	_ = json.Unmarshal(text, &raw) // it is a valid array
	elements := make([][]byte, len(raw))
	for i := range raw {
		elements[i] = raw[i]
	}
	return elements
}

func keepElements(recorded, known, next [][]byte) ([]byte, error) {
	if len(recorded) != len(known) { // the type's own decoder has changed the array
		return enclosed("[", next, "]"), nil
	}
	unmatched := map[string][]int{}
	for i, text := range known {
		unmatched[string(text)] = append(unmatched[string(text)], i)
	}
	// added holds the indexes of new or changed elements, by the index in known behind the last unchanged one.
	stays, added, gap := make([]bool, len(known)), map[int][]int{}, 0
	for j, text := range next {
		if same := unmatched[string(text)]; len(same) > 0 {
			unmatched[string(text)], next[j], stays[same[0]], gap = same[1:], recorded[same[0]], true, same[0]+1
		} else {
			added[gap] = append(added[gap], j)
		}
	}
	for from, changed := range added {
		to := from
		for to < len(known) && !stays[to] {
			to++
		}
		if to-from == 1 && len(changed) == 1 {
			var err error
			if next[changed[0]], err = Keep(recorded[from], known[from], next[changed[0]]); err != nil {
				return nil, err
			}
			continue
		}
		for i := from; i < to; i++ {
			if lacks(recorded[i], known[i]) {
				return nil, ErrElementsChanged
			}
		}
	}
	return enclosed("[", next, "]"), nil
}

// lacks reports whether recorded has a field, at any depth, that known has not.
func lacks(recorded, known []byte) bool {
	switch kind := kindOf(recorded); {
	case kind != kindOf(known):
	case kind == '{':
		r, k := fieldsOf(recorded), fieldsOf(known)
		return slices.ContainsFunc(r.names, func(name string) bool { return k.get(name) == nil || lacks(r.values[name], k.get(name)) })
	case kind == '[':
		r, k := elementsOf(recorded), elementsOf(known)
		for i := range min(len(r), len(k)) {
			if lacks(r[i], k[i]) {
				return true
			}
		}
	}
	return false
}

func field(name string, value []byte) []byte {
	key, _ := json.Marshal(name) // a string always encodes
	return slices.Concat(key, []byte(":"), value)
}

func enclosed(open string, parts [][]byte, closing string) []byte {
	return slices.Concat([]byte(open), bytes.Join(parts, []byte(",")), []byte(closing))
}
