package initcmd

import (
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

var update = flag.Bool("update", false, "write the folder generated from the tutorials")

var (
	// program matches a block of code, whose first line is a comment with the name of its file.
	program = regexp.MustCompile("(?s)```(?:go|ts|python|java|ini|xml|properties)\n\\S+ (\\S+)[^\n]*\n(.*?)```")
	// repair matches the diff that fixes the tutorial's deliberate bug. The programs after that diff are optional extras.
	repair = regexp.MustCompile("Fix the line:\n\n```diff\n-(.*\n)\\+(.*\n)```")
)

// tutorialFiles returns the programs of a tutorial, without its deliberate bug.
func tutorialFiles(t *testing.T, language string) files {
	page := read(t, checkout, "docs/"+language+".md")
	diff := repair.FindStringSubmatch(page)
	if diff == nil {
		t.Fatalf("the tutorial of %s has no match for %q", language, repair)
	}
	page, _, _ = strings.Cut(page, diff[0])
	edits := strings.NewReplacer(diff[1], diff[2],
		// Maven rejects the POM until the README's command has defined these properties.
		"/path/to/pawl/dist/packages/maven", "${pawl.repository}", "<version>0.0.0<", "<version>${pawl.sdk}<")
	programs := files{}
	for _, block := range program.FindAllStringSubmatch(page, -1) {
		programs[block[1]] = edits.Replace(block[2])
	}
	return programs
}

func TestProgramsMatchTheTutorials(t *testing.T) {
	for _, language := range languages {
		folder, want, got := "generated/"+language, tutorialFiles(t, language), files{}
		if *update {
			must(t, os.RemoveAll(folder))
			for name, text := range want {
				must(t, create(filepath.Join(folder, name+".txt"), text))
			}
			continue
		}
		must(t, got.addFolder(folder))
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s differs from its tutorial. Edit the tutorial in docs/sources, regenerate its page, and run go generate ./cmd/pawl/internal/initcmd\n%s", folder, diff)
		}
	}
}
