package jsonstream_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf8"

	"github.com/pawl-go/pawl/internal/codec/jsonstream"
)

func FuzzReader(f *testing.F) {
	for _, text := range []string{
		"", " ", "0", "-0.5e+3", "01", "-", "1.", "1e", "1E5 ", ".5", "+1", "1 2", "true", "nul", "falsey", "[]", "[1,]", "[,1]", "[1}", "]", "1,2", "\x00",
		`{}`, `{"a"}`, `{"a":}`, `{"a":1,}`, `{1:1}`, " {\n\t\"a b\" : [ 1 , { } ] , \"c\" : null }\r\n", `"\u00e9\n\ud800"`, `"\u00g0"`, `"\x"`, "\"\n\"", `"a`,
		`"é€😀"`, "\"\xc0\x80\"", "\"\xe0\x80\x80\"", "\"\xed\xa0\x80\"", "\"\xf4\x90\x80\x80\"", "\"\xe2\x82\"", "\xff",
		strings.Repeat("[", 10_000) + strings.Repeat("]", 10_000), strings.Repeat("[", 10_001) + strings.Repeat("]", 10_001),
	} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		var compact bytes.Buffer
		isJSON := json.Compact(&compact, text) == nil
		for mode := range 8 {
			source, want := io.Reader(bytes.NewReader(text)), text
			if mode&1 != 0 {
				source = iotest.OneByteReader(source)
			}
			r := jsonstream.NewReader(source)
			if r.AnyBytes, r.Compact = mode&2 != 0, mode&4 != 0; r.Compact {
				want = compact.Bytes()
			}
			got, err := io.ReadAll(r)
			switch isValid := isJSON && (r.AnyBytes || utf8.Valid(text)); {
			case !isValid && !errors.Is(err, jsonstream.ErrInvalid):
				t.Fatalf("mode %d accepts %q: %v", mode, text, err)
			case isValid && (err != nil || !bytes.Equal(got, want)):
				t.Fatalf("mode %d reads %q as %q, %v", mode, text, got, err)
			}
		}
	})
}

func TestReaderStopsAtMembers(t *testing.T) {
	const text = `{"a": 12 ,"b":{"c": [1]},"d":"}", "e":0}`
	for _, source := range []io.Reader{strings.NewReader(text), iotest.OneByteReader(strings.NewReader(text))} {
		r := jsonstream.NewReader(source)
		var parts []string
		for r.Members = true; !r.IsAtEnd(); {
			if r.InMember() != (len(parts)%2 == 1) {
				t.Errorf("after %q, InMember is %v", parts, r.InMember())
			}
			part, err := io.ReadAll(r)
			if err != nil {
				t.Fatal(err)
			}
			parts = append(parts, string(part))
		}
		if want := []string{`{"a": `, `12`, ` ,"b":`, `{"c": [1]}`, `,"d":`, `"}"`, `, "e":`, `0`, `}`}; !slices.Equal(parts, want) || r.Deepest() != 3 {
			t.Errorf("got %q with %d levels", parts, r.Deepest())
		}
	}
}
