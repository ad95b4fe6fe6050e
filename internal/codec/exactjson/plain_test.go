package exactjson

import (
	"encoding/json"
	"fmt"
	"reflect"
	"testing"
	"time"
	"unicode/utf8"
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
		`"a long text,\nwith \"é\", \u003c\u2028 and \\"`, `{"n":"\\","A":1}`, `{"n":"x"1}`, `"\ud83d\ude00\/"`, `"\u+123"`, "\"\xff\"", "\"\n\"", `"\`, `"x" `,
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
			err, wantErr := Codec{}.Unmarshal(b, got), withoutKeys(json.Unmarshal(b, want), want)
			if fmt.Sprint(err) != fmt.Sprint(wantErr) || err == nil && !reflect.DeepEqual(got, want) {
				t.Errorf("%s as %T: %+v, %v; want %+v, %v", b, kind, got, err, want, wantErr)
			}
		}
	})
}

// FuzzFlatStructs checks that the codec encodes as encoding/json does.
func FuzzFlatStructs(f *testing.F) {
	type flat struct {
		Amount int64  `json:"a,omitzero"`
		Note   string `json:"n,omitempty"`
		Paid   bool   `json:",omitempty"`
	}
	type always struct {
		N    int
		Note string
		Paid bool `json:"omitempty"`
	}
	type quoted struct {
		N int64 `json:",string"`
	}
	if codingOf(reflect.TypeFor[flat]()).flat == nil {
		f.Fatal("the usual case is left to encoding/json")
	}
	f.Add(int64(0), "", false)
	f.Add(int64(-1<<63), "x", true)
	f.Add(int64(0), `<"é">`, true)
	for c := range rune(0x81) { // in a word of eight bytes, and behind the last word
		f.Add(int64(0), "a long "+string(c)+"line\u2028\ufffd"+string(c), true)
	}
	f.Fuzz(func(t *testing.T, n int64, text string, on bool) {
		for _, v := range []any{n, text, flat{n, text, on}, always{int(n), text, on}, quoted{n}, struct{ D time.Month }{1}, struct{}{}} {
			want, _ := json.Marshal(v)
			if got, err := (Codec{}).Marshal(v); utf8.ValidString(text) && (err != nil || string(got) != string(want)) {
				t.Errorf("%+v: %s, %v; want %s", v, got, err, want)
			}
		}
	})
}
