package house

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// filesEndingIn returns the files of the checkout whose names have a suffix, without hidden, fetched and built ones.
func filesEndingIn(t *testing.T, suffix string) (files []string) {
	t.Helper()
	notOurs := []string{"node_modules", "dist", "target", "chaos-results"}
	err := fs.WalkDir(os.DirFS("../../.."), ".", func(file string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && file != "." && (d.Name()[0] == '.' || slices.Contains(notOurs, d.Name())):
			return fs.SkipDir
		case strings.HasSuffix(file, suffix):
			files = append(files, file)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

var (
	link        = regexp.MustCompile(`\]\(([^)#\s]*)(?:#([^)]*))?\)`)
	code        = regexp.MustCompile("(?s)```.*?```")
	inlineCode  = regexp.MustCompile("`[^`]*`")
	heading     = regexp.MustCompile(`(?m)^#+ (.+)$`)
	punctuation = regexp.MustCompile(`[^\pL\pN _-]`)
)

// prose returns the text of a page without its blocks of code.
func prose(t *testing.T, page string) string { return code.ReplaceAllString(read(t, page), "") }

// anchors returns the ids that GitHub gives to the headings of a page.
func anchors(t *testing.T, page string) (ids []string) {
	for _, m := range heading.FindAllStringSubmatch(prose(t, page), -1) {
		ids = append(ids, strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(m[1]), ""), " ", "-"))
	}
	return ids
}

// Links within the tree lead to a file, and to a heading that it has. The READMEs of the packages
// link to the tree by its address on GitHub.
func TestLinks(t *testing.T) {
	for _, page := range filesEndingIn(t, ".md") {
		for _, m := range link.FindAllStringSubmatch(inlineCode.ReplaceAllString(prose(t, page), ""), -1) {
			target, ours := strings.CutPrefix(m[1], "https://"+module+"/blob/main/")
			switch {
			case ours:
			case strings.Contains(target, ":"):
				continue
			case target == "":
				target = page
			default:
				target = path.Join(path.Dir(page), target)
			}
			if _, err := os.Stat("../../../" + target); err != nil {
				t.Errorf("%s links to %s: %v", page, m[1], err)
			} else if m[2] != "" && path.Ext(target) == ".md" && !slices.Contains(anchors(t, target), m[2]) {
				t.Errorf("%s links to %s#%s, which is no heading there", page, target, m[2])
			}
		}
	}
}

var pageName = regexp.MustCompile(`\bdocs/[\w/-]+\.md\b`)

// The pages that comments, help texts and errors name exist.
func TestCodeNamesPages(t *testing.T) {
	sources(t, func(file string, text []byte) {
		for _, page := range pageName.FindAll(text, -1) {
			if _, err := os.Stat("../../../" + string(page)); err != nil {
				t.Errorf("%s names %s: %v", file, page, err)
			}
		}
	})
}

// The index lists every page, so the menu of the site does too. Decisions have their own index.
func TestIndexIsComplete(t *testing.T) {
	index := read(t, "docs/README.md")
	for _, page := range filesEndingIn(t, ".md") {
		name, ok := strings.CutPrefix(page, "docs/")
		if ok && name != "README.md" && path.Dir(name) != "decisions" && !strings.Contains(index, "]("+name+") |") {
			t.Errorf("docs/README.md has no row for %s", name)
		}
	}
}

var testName = regexp.MustCompile("`((?:Test|Fuzz)[A-Z]\\w*)`")

// Guides name no tests. The pages that give evidence or address contributors name only tests that exist.
func TestPagesNameTests(t *testing.T) {
	var tests strings.Builder
	for _, file := range filesEndingIn(t, "_test.go") {
		tests.WriteString(read(t, file))
	}
	mayName := regexp.MustCompile(`^(SECURITY|CONTRIBUTING|docs/(architecture|compatibility|coming-from/.*|internals/.*|decisions/.*))\.md$`)
	named := 0
	for _, page := range filesEndingIn(t, ".md") {
		for _, m := range testName.FindAllStringSubmatch(prose(t, page), -1) {
			named++
			if !mayName.MatchString(page) {
				t.Errorf("%s names %s: a guide says what holds, and not which test shows it", page, m[1])
			} else if !strings.Contains(tests.String(), "\nfunc "+m[1]+"(") {
				t.Errorf("%s names %s, which is nowhere", page, m[1])
			}
		}
	}
	if named < 20 {
		t.Errorf("found %d tests in the pages: has their form changed?", named)
	}
}

// Where Pawl is not installed, a plain npx downloads and runs whichever package has the name pawl in the registry.
func TestNoPageLetsNpxFetchPawl(t *testing.T) {
	for _, page := range filesEndingIn(t, ".md") {
		if strings.Contains(read(t, page), "npx pawl") {
			t.Errorf("%s has the command npx pawl: write npx --no-install pawl", page)
		}
	}
}
