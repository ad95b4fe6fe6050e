package exactjson

import (
	"encoding/json"
	"fmt"
	"reflect"
	"testing"
)

type flatOrder struct {
	Amount int64  `json:"a"`
	Note   string `json:"n,omitempty"`
	Paid   bool
	A      int
	Weight float64
}

type selfDecoded struct{ A int }

func (s *selfDecoded) UnmarshalJSON(b []byte) error {
	s.A = len(b)
	return nil
}

// FuzzPlainJSON checks that the codec decodes as encoding/json does.
func FuzzPlainJSON(f *testing.F) {
	const usual = `{"a":-5,"n":"x","Paid":true,"A":1}`
	if !unmarshalFlat([]byte(usual), &flatOrder{}) {
		f.Fatal("the usual case is left to encoding/json")
	}
	for _, seed := range []string{
		usual, `{"A":1}`, `{"a":1,}`, `{"n":"x,y"}`, `{"n":"x\",\"A\":1"}`, `{"a":1,"a":2}`, `{"a":01}`, `{"-":1}`,
		`{"a":1,"Weight":2}`, `{"a":null}`, `{"paid":true}`, `{"a":1}}`, `{}`, `true`, `"`, `"x"`, `-0`,
	} {
		f.Add([]byte(seed))
	}
	kinds := []any{0, int64(0), "", false, flatOrder{}, selfDecoded{}, struct{ flatOrder }{}, struct{ a int }{}, struct {
		A int `json:",string"`
	}{}, struct {
		A int `json:"-"`
	}{}, struct {
		A int
		B int `json:"A"`
	}{}}
	f.Fuzz(func(t *testing.T, b []byte) {
		for _, kind := range kinds {
			got, want := reflect.New(reflect.TypeOf(kind)).Interface(), reflect.New(reflect.TypeOf(kind)).Interface()
			err, wantErr := Codec{}.Unmarshal(b, got), json.Unmarshal(b, want)
			if fmt.Sprint(err) != fmt.Sprint(wantErr) || err == nil && !reflect.DeepEqual(got, want) {
				t.Errorf("%s as %T: %+v, %v; want %+v, %v", b, kind, got, err, want, wantErr)
			}
		}
	})
}
