package exactjson

import (
	"encoding/json/jsontext"
	"reflect"
	"testing"
)

// streamed has only the methods of encoding/json/v2.
type streamed struct{ text string }

func (s streamed) MarshalJSONTo(e *jsontext.Encoder) error {
	return e.WriteToken(jsontext.String(s.text))
}

func (s *streamed) UnmarshalJSONFrom(d *jsontext.Decoder) error {
	token, err := d.ReadToken()
	s.text = token.String()
	return err
}

// masking has only plain fields, and an encoder that drops them.
type masking struct{ Card string }

func (masking) MarshalJSONTo(e *jsontext.Encoder) error { return e.WriteValue([]byte("{}")) }

type appending struct{ N int }

func (appending) AppendText(b []byte) ([]byte, error) { return append(b, "n"...), nil }

func TestTypesWithTheMethodsOfJSONv2(t *testing.T) {
	if mistakes := Mistakes(reflect.TypeFor[streamed]()); mistakes != nil {
		t.Errorf("a type that codes itself is refused: %v", mistakes)
	}
	var back streamed
	if b, err := (Codec{}).Marshal(streamed{"a"}); err != nil || (Codec{}).Unmarshal(b, &back) != nil || back.text != "a" {
		t.Errorf("%s, %v comes back as %+v", b, err, back)
	}
	for _, v := range []any{masking{"4242"}, []masking{{"4242"}}, []appending{{7}}} {
		if b, err := (Codec{}).Marshal(v); err == nil {
			t.Errorf("%+v is accepted as %s", v, b)
		}
	}
}

func TestFieldsWithTheOptionEmbed(t *testing.T) {
	type address struct{ City string }
	type customer struct {
		Name    string
		Address address        `json:",embed"`
		Others  map[string]int `json:",embed"`
	}
	typ, v := reflect.TypeFor[customer](), customer{"Ann", address{"Oslo"}, map[string]int{"age": 7}}
	b, err := Codec{}.Marshal(v)
	if err != nil || string(b) != `{"Name":"Ann","City":"Oslo","age":7}` {
		t.Fatalf("%s, %v", b, err)
	}
	var m Mismatch
	if m.Add(b, typ); m.Lost != nil || m.Partial {
		t.Errorf("the type does not fit its own JSON: %+v", m)
	}
	if unknown, lost := Unknowns(b, typ), LostField(b, typ); unknown != nil || lost != "" {
		t.Errorf("the type lacks a member of its own JSON: %+v, %q", unknown, lost)
	}
	v.Others["City"] = 1
	if b, err := (Codec{}).Marshal(v); err == nil {
		t.Errorf("a key with the name of a field is accepted: %s", b)
	}
}
