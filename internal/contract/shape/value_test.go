package shape

import (
	"bytes"
	"encoding/json"
	"reflect"
	"testing"
)

// decoded returns v as a json.Decoder with UseNumber does.
func (v *value) decoded() any {
	switch v.kind {
	case kindNull:
		return nil
	case kindBoolean:
		return v.text == "true"
	case kindString:
		return v.text
	case kindArray:
		list := []any{}
		for _, part := range v.parts {
			list = append(list, part.decoded())
		}
		return list
	case kindObject:
		fields := map[string]any{}
		for i, name := range v.names {
			fields[name] = v.parts[i].decoded()
		}
		return fields
	}
	return json.Number(v.text)
}

func FuzzValuesAreReadAsByPackageJSON(f *testing.F) {
	for _, text := range []string{
		`null`, ` -1.5e3 `, `"a,b:]"`, `"\\"`, `"\"\u00e4\ud800"`, `[]`, `{ }`, "[\n1\t,[true , false],{\"\":null}\r]",
		`{"a":{"b":[0,""]} , "a\n" : 1}`, `[1,`, ``,
	} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		v, err := parseValue(text)
		if err != nil {
			return
		}
		var want any
		d := json.NewDecoder(bytes.NewReader(text))
		d.UseNumber()
		if err := d.Decode(&want); err != nil || !reflect.DeepEqual(v.decoded(), want) {
			t.Errorf("%q is read as %#v, want %#v (%v)", text, v.decoded(), want, err)
		}
	})
}
