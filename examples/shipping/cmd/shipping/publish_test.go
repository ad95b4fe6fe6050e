package main

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/pawl-go/pawl/examples/shipping/results"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

func TestGuideShowsTheResults(t *testing.T) {
	docs := filepath.Join(rig.Root(t), "docs", "reference")
	files, err := guide(results.Kept, docs)
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range files {
		if got, _ := os.ReadFile(filepath.Join(docs, name)); !bytes.Equal(got, want) {
			t.Errorf("docs/reference/%s differs from the results: go run ./examples/shipping/cmd/shipping publish", name)
		}
	}
}
