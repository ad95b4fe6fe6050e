package house

import (
	"flag"
	"fmt"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var renew = flag.Bool("snippets", false, "write the snippets of examples into the pages")

// languages are those of a snippet, in the order of a page.
var languages = []struct{ name, fence, files string }{
	{"Go", "go", `\.go$`}, {"TypeScript", "ts", `\.(ts|mjs)$`}, {"Python", "python", `\.py$`}, {"Java", "java", `\.java$`},
}

var (
	shownSnippet = regexp.MustCompile(`(?ms)^<!-- snippet: ([\w-]+)( in [\w, ]+)? -->\n.*?^<!-- end of snippet -->\n`)
	snippetMark  = regexp.MustCompile(`(?m)^[ \t]*(?://|#) (?:snippet: ([\w-]+)|end of snippet)\n`)
)

// cutSnippets returns the parts of each snippet in the examples whose names match a pattern. A part ends at the next mark.
func cutSnippets(t *testing.T, pattern string) map[string][]string {
	parts := map[string][]string{}
	names := regexp.MustCompile("^examples/.*" + pattern)
	for _, file := range filesEndingIn(t, "") {
		if !names.MatchString(file) {
			continue
		}
		text := read(t, file)
		marks := snippetMark.FindAllStringSubmatchIndex(text, -1)
		for i, mark := range marks {
			if mark[2] < 0 {
				continue
			} else if i+1 == len(marks) {
				t.Fatalf("the last snippet of %s has no end", file)
			}
			name := text[mark[2]:mark[3]]
			parts[name] = append(parts[name], outdent(text[mark[1]:marks[i+1][0]]))
		}
	}
	return parts
}

// outdent removes the indentation of the first line from all lines, and the blank lines around them.
func outdent(text string) string {
	text = strings.Trim(text, "\n")
	indent := text[:len(text)-len(strings.TrimLeft(text, " \t"))]
	return regexp.MustCompile(`(?m)^`+indent).ReplaceAllString(text, "")
}

// The pages show each snippet in all languages, as the programs in examples have it. GitHub shows the first language and folds
// the others, and the site shows the language that the reader has chosen. For a feature that some languages lack, the page names
// the others.
func TestSnippets(t *testing.T) {
	var cut []map[string][]string
	for _, l := range languages {
		cut = append(cut, cutSnippets(t, l.files))
	}
	var shown []string
	for _, page := range filesEndingIn(t, ".md") {
		if path.Dir(page) == "examples/manual" {
			continue // it explains the marks
		}
		text := read(t, page)
		want := shownSnippet.ReplaceAllStringFunc(text, func(old string) string {
			m := shownSnippet.FindStringSubmatch(old)
			name, only := m[1], m[2]
			shown = append(shown, name)
			snippet, open := "<!-- snippet: "+name+only+" -->\n", " open"
			for i, l := range languages {
				wanted := only == "" || strings.Contains(only, l.name)
				if has := cut[i][name] != nil; has != wanted {
					t.Errorf("the snippet %s in %s: %s shows it: %t, and the examples have it: %t", name, l.name, page, wanted, has)
				}
				block := fmt.Sprintf("```%s\n%s\n```\n", l.fence, strings.Join(cut[i][name], "\n\n"))
				switch {
				case only == " in "+l.name:
					snippet += block
				case wanted:
					snippet += fmt.Sprintf("<details%s><summary>%s</summary>\n\n%s\n</details>\n", open, l.name, block)
					open = ""
				}
			}
			return snippet + "<!-- end of snippet -->\n"
		})
		switch {
		case want == text:
		case !*renew:
			t.Errorf("%s differs from its programs: run go test ./internal/test/house -run TestSnippets -snippets", page)
		default:
			if err := os.WriteFile("../../../"+page, []byte(want), 0o600); err != nil {
				t.Error(err)
			}
		}
	}
	for _, snippets := range cut {
		for name := range snippets {
			if !slices.Contains(shown, name) {
				t.Errorf("no page shows the snippet %s", name)
			}
		}
	}
}

// A tutorial shows whole files, so it has a copy of the function that examples/manual tests.
func TestTutorialsHaveTheFunctionForStatuses(t *testing.T) {
	for _, l := range languages {
		page := "docs/" + strings.ToLower(l.name) + ".md"
		if code := cutSnippets(t, l.files)["statuses"][0]; !strings.Contains(read(t, page), code) {
			t.Errorf("%s lacks\n%s", page, code)
		}
	}
}
