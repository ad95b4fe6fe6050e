package rig

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/spawn"
)

const namesFolder = "internal/test/api"

// ReleasedNames returns the lines of a list in namesFolder.
func ReleasedNames(t testing.TB, list string) []string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(Root(t), namesFolder, list))
	must(t, err)
	return strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' || r == '\r' })
}

// Keeps fails the test for each line of a list in namesFolder that is not among the names of
// today. With record, it first adds these names to the list.
func Keeps(t testing.TB, list string, today []string, record bool) {
	t.Helper()
	released := ReleasedNames(t, list)
	if record {
		released = slices.Compact(slices.Sorted(slices.Values(append(released, today...))))
		if err := os.WriteFile(filepath.Join(Root(t), namesFolder, list), []byte(strings.Join(released, "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if len(released) == 0 {
		t.Fatalf("%s/%s is empty", namesFolder, list)
	}
	slices.Sort(today)
	for _, line := range released {
		if _, found := slices.BinarySearch(today, line); !found {
			t.Errorf("%s/%s: released programs may use this, and it is gone or has changed: %s", namesFolder, list, line)
		}
	}
}

// Released is spawn.Released, for a test. Without the history of the repository the test is skipped, except in
// continuous integration.
func Released(t testing.TB, commit string) string {
	t.Helper()
	skipIfShort(t)
	name, err := spawn.Released(t.Context(), commit)
	if errors.Is(err, spawn.ErrNoHistory) && os.Getenv("CI") == "" {
		t.Skip(err)
	}
	if err != nil {
		t.Fatal(err)
	}
	return name
}

// BuildReleased is spawn.BuildReleased, for a test that has called Released.
func BuildReleased(t testing.TB, commit, pkg string) string {
	t.Helper()
	name, err := spawn.BuildReleased(t.Context(), commit, pkg, t.TempDir())
	must(t, err)
	return name
}
