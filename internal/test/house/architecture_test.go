package house

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var functionLink = regexp.MustCompile("\\[`(?:\\w+\\.)?(\\w+)`\\]\\((\\.\\./[^)]+\\.go)\\)")

// The functions that docs/architecture.md names are in the files it says.
func TestArchitectureNamesFunctions(t *testing.T) {
	found := functionLink.FindAllStringSubmatch(read(t, "docs/architecture.md"), -1)
	if len(found) < 10 {
		t.Fatalf("found %d functions in docs/architecture.md: has its form changed?", len(found))
	}
	for _, m := range found {
		file, err := os.ReadFile(filepath.Join("../../../docs", m[2]))
		if err != nil {
			t.Error(err)
			continue
		}
		declared := regexp.MustCompile(`(?m)^func (\([^)]*\) )?` + m[1] + `[\[(]`)
		if !declared.Match(file) {
			t.Errorf("docs/architecture.md: no function %s in %s", m[1], m[2])
		}
	}
}

// The picture of the parts in docs/architecture.md fits a screen and has every folder at the top.
func TestArchitectureNamesPackages(t *testing.T) {
	_, rest, _ := strings.Cut(read(t, "docs/architecture.md"), "\n```\n")
	parts, _, ok := strings.Cut(rest, "\n```\n")
	if !ok {
		t.Fatal("docs/architecture.md shows no parts: has its form changed?")
	}
	if n := strings.Count(parts, "\n"); n > 30 {
		t.Errorf("docs/architecture.md: the parts take %d lines", n)
	}
	names := func(text, word string) bool {
		return regexp.MustCompile(`\b` + regexp.QuoteMeta(word) + `\b`).MatchString(text)
	}
	for dir := range tree(t) {
		kind, _, _ := strings.Cut(dir, "/")
		if !names(parts, kind) {
			t.Errorf("docs/architecture.md: the parts are without %s", kind)
		}
	}
}

// Each guarantee in docs/concepts/guarantees.md has a name, which leads to the code that keeps it: a comment
// outside of package spec, whose functions check it.
func TestGuaranteesAreFound(t *testing.T) {
	_, rest, _ := strings.Cut(read(t, "docs/concepts/guarantees.md"), "\n## Guarantees\n")
	guarantees, _, _ := strings.Cut(rest, "\n## ")
	names := regexp.MustCompile("(?m)^- \\*\\*[^*]+\\*\\* \\(`(\\w+)`\\)").FindAllStringSubmatch(guarantees, -1)
	if n := strings.Count(guarantees, "\n- **"); n == 0 || len(names) != n {
		t.Fatalf("docs/concepts/guarantees.md has %d guarantees, %d of them with a name", n, len(names))
	}
	kept := map[string]bool{}
	sources(t, func(file string, text []byte) {
		for _, m := range names {
			if !strings.HasPrefix(file, "internal/spec/") && regexp.MustCompile(`(?m)^\s*//.*\b`+m[1]+`\b`).Match(text) {
				kept[m[1]] = true
			}
		}
	})
	for _, m := range names {
		if !kept[m[1]] {
			t.Errorf("docs/concepts/guarantees.md: no comment names the guarantee %s where the code keeps it", m[1])
		}
	}
}

var decisionTitle = regexp.MustCompile(`^# (\d{4}): (.+)\n`)

// The index of decisions lists each record by its number, with its title. None is superseded.
func TestDecisionsAreListed(t *testing.T) {
	_, rest, _ := strings.Cut(read(t, "docs/decisions/README.md"), "| --- | --- |\n")
	index := strings.Split(strings.TrimSpace(rest), "\n")
	records, err := filepath.Glob("../../../docs/decisions/[0-9]*.md")
	if err != nil || len(records) != len(index) {
		t.Fatalf("%d decisions, %d in the index: %v", len(records), len(index), err)
	}
	for i, file := range records {
		name := filepath.Base(file)
		text := read(t, "docs/decisions/"+name)
		title := decisionTitle.FindStringSubmatch(text)
		switch {
		case title == nil || title[1] != name[:4] || !strings.Contains(text, "\nStatus: accepted"):
			t.Errorf("docs/decisions/%s: want a title with its number, and the status accepted; fold a superseded record into its successor", name)
		case !strings.HasPrefix(index[i], "| ["+title[1]+"]("+name+") | "+title[2]+" |"):
			t.Errorf("docs/decisions/README.md: row %d is not that of %s, %q", i+1, name, title[2])
		}
	}
}
