package rig

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// Keeps fails the test for each line of a list in the folder api that is not among the names of
// today. With record, it first adds these names to the list.
func Keeps(t testing.TB, list string, today []string, record bool) {
	t.Helper()
	file := filepath.Join(Root(t), "api", list)
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	released := strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' || r == '\r' })
	if record {
		released = slices.Compact(slices.Sorted(slices.Values(append(released, today...))))
		if err := os.WriteFile(file, []byte(strings.Join(released, "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if len(released) == 0 {
		t.Fatalf("api/%s is empty", list)
	}
	slices.Sort(today)
	for _, line := range released {
		if _, found := slices.BinarySearch(today, line); !found {
			t.Errorf("api/%s: released programs may use this, and it is gone or has changed: %s", list, line)
		}
	}
}
