package mesh_test

import (
	"strings"
	"testing"

	"github.com/fxamacker/cbor/v2"

	"github.com/pawl-go/pawl/mesh"
)

type chain struct{ Next *chain }

func chainOf(levels int) (c chain) {
	for range levels - 1 {
		inner := c
		c = chain{Next: &inner}
	}
	return c
}

// TestCBOREncodesWhatItDecodes: the sender rejects exactly the values that a receiver would.
func TestCBOREncodesWhatItDecodes(t *testing.T) {
	for name, c := range map[string]struct {
		value any
		err   string
	}{
		"32 levels":          {chainOf(32), ""},
		"33 levels":          {chainOf(33), "nested"},
		"many flat values":   {make([]chain, 100), ""},
		"bytes":              {[]any{[]byte("\x61\xff"), 0x61ff, -0x61ff61ff, 1.5e300, "café", strings.Repeat("é", 70_000)}, ""},
		"Latin-1 in a value": {[]any{[]byte{1}, 1 << 40, strings.Repeat("x", 300) + "\xe9"}, "UTF-8"},
		"indefinite lengths": {cbor.RawMessage("\x9f\x7f\x61a\xff\x5f\x41\xe9\xff\xff"), ""},
		"Latin-1 in a part":  {cbor.RawMessage("\x7f\x61\xe9\xff"), "UTF-8"},
		"Latin-1 in a key":   {map[string]int{"caf\xe9": 1}, "UTF-8"},
	} {
		header := []byte{0x61, 0xff}
		b, err := mesh.CBOR().Append(header, c.value)
		if c.err != "" {
			if err == nil || !strings.Contains(err.Error(), c.err) {
				t.Errorf("%s: %v, want an error with %q", name, err, c.err)
			}
			continue
		}
		if err == nil {
			err = mesh.CBOR().Decode(b[len(header):], new(any))
		}
		if err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}
