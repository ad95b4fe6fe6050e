package house

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The first program of the README is one that runs: examples/hello, without its
// package comment.
func TestReadmeProgramIsTheExample(t *testing.T) {
	readme := read(t, "README.md")
	_, rest, ok := strings.Cut(readme, "```go\npackage main\n")
	program, _, ok2 := strings.Cut(rest, "```\n")
	if !ok || !ok2 {
		t.Fatal("README.md shows no program")
	}
	_, example, ok := strings.Cut(read(t, "examples/hello/main.go"), "package main\n")
	if !ok {
		t.Fatal("examples/hello/main.go is no program")
	}
	_, rest, _ = strings.Cut(readme, "```go\n")
	excerpt, _, _ := strings.Cut(rest, "```\n")
	for line := range strings.Lines(excerpt) {
		if !strings.Contains(example, strings.TrimSpace(line)) {
			t.Errorf("the excerpt in README.md has a line that the program lacks: %s", line)
		}
	}
	if program != example {
		t.Error("the program in README.md is not that of examples/hello/main.go: copy it")
	}
}

func read(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("../..", file))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
