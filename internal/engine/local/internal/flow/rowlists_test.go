package flow

import (
	"bytes"
	"testing"
)

func FuzzPatch(f *testing.F) {
	for _, newer := range []string{"", "abcdef", "abcdefg", "aXcdeYZ", "cf", "fedcba", "aab", "\x08\x01\x10\x09"} {
		f.Add([]byte("abcdef"), []byte(newer))
	}
	f.Fuzz(func(t *testing.T, a, b []byte) {
		old, newer := rowLists{bytes.Split(a, nil), bytes.Split(b, nil)}, rowLists{bytes.Split(b, nil), bytes.Split(a, nil)}
		if err := old.apply(old.patchTo(&newer)); err != nil || !bytes.Equal(old.join(nil), newer.join(nil)) {
			t.Errorf("got %q, %v; want %q", old, err, newer)
		}
		_ = old.apply(b) // it must not panic
	})
}
