package exactjson

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
)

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

func elementsOf(text []byte) [][]byte {
	var raw []json.RawMessage
	_ = json.Unmarshal(text, &raw) // it is a valid array
	elements := make([][]byte, len(raw))
	for i := range raw {
		elements[i] = raw[i]
	}
	return elements
}

func field(name string, value []byte) []byte {
	key, _ := json.Marshal(name) // a string always encodes
	return slices.Concat(key, []byte(":"), value)
}

func enclosed(open string, parts [][]byte, closing string) []byte {
	return slices.Concat([]byte(open), bytes.Join(parts, []byte(",")), []byte(closing))
}
