package args

import (
	"slices"
	"testing"
)

func FuzzCutMarks(f *testing.F) {
	f.Add([]byte("1 \t"))
	f.Add(WithMarks([]byte("1"), "0d"))
	f.Fuzz(func(t *testing.T, recorded []byte) {
		if value, marks := CutMarks(recorded); marks != "" && len(value) > 0 && string(WithMarks(slices.Clone(value), marks)) != string(recorded) {
			t.Errorf("%q is cut into %q and %q", recorded, value, marks)
		}
	})
}
