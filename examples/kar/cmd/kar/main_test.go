package main

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/test/crash"
	"github.com/pawl-go/pawl/internal/test/examples/karrun"
)

func TestMain(m *testing.M) {
	crash.Main(karrun.Children)
	os.Exit(m.Run())
}

// Each command of the page prints what the page shows, with real processes that are killed.
func TestTheCommandsOfThePage(t *testing.T) {
	page, err := os.ReadFile("../../../../docs/coming-from/kar.md")
	if err != nil {
		t.Fatal(err)
	}
	commands := regexp.MustCompile("(?s)```console\n\\$ go run ./examples/kar/cmd/kar (\\w+)\n(.*?)```").FindAllStringSubmatch(string(page), -1)
	if blocks := strings.Count(string(page), "```console"); len(commands) != blocks || blocks != len(karrun.Scenes) {
		t.Errorf("the page has %d commands, %d of them for the %d scenes", blocks, len(commands), len(karrun.Scenes))
	}
	for _, m := range commands {
		t.Run(m[1], func(t *testing.T) {
			var out strings.Builder
			if err := run(t.Context(), m[1], &out); err != nil || out.String() != m[2] {
				t.Errorf("the command prints (%v)\n%s\nand the page says\n%s", err, &out, m[2])
			}
		})
	}
}

func TestAnUnknownSceneNamesTheOthers(t *testing.T) {
	if err := run(t.Context(), "", t.Output()); err == nil || !strings.Contains(err.Error(), "accumulator, callback") {
		t.Errorf("without a scene: %v", err)
	}
}
