package house

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"text/template"

	"github.com/google/go-cmp/cmp"
)

var writePages = flag.Bool("pages", false, "write the tutorials and the tours from docs/sources")

const pagesCommand = "go test ./internal/test/house -run TestGeneratedPages -pages"

// The tutorials have one source, and so do the tours. In docs/sources, SET.tmpl has the text that all languages share, and
// SET-LANGUAGE.tmpl defines the parts of one language, which the shared text inserts as {{.name}}.
func TestGeneratedPages(t *testing.T) {
	for set, folder := range map[string]string{"tutorial": "docs/", "tour": "docs/tour/"} {
		for _, l := range languages {
			language := strings.ToLower(l.name)
			page := folder + language + ".md"
			want := generatePage(t, "docs/sources/"+set+".tmpl", "docs/sources/"+set+"-"+language+".tmpl")
			if shownSnippet.MatchString(want) {
				t.Errorf("the sources of %s have the marks of a snippet, so -snippets and -pages would overwrite each other", page)
			}
			if *writePages {
				if err := os.WriteFile("../../../"+page, []byte(want), 0o600); err != nil {
					t.Error(err)
				}
			} else if diff := cmp.Diff(want, read(t, page)); diff != "" {
				t.Errorf("%s differs from its sources. Make the change in docs/sources, and run %s\n(-sources +page)\n%s", page, pagesCommand, diff)
			}
		}
	}
}

// generatePage fills the shared text with the parts of one language.
func generatePage(t *testing.T, sharedFile, partsFile string) string {
	shared, parts := parseSource(t, sharedFile), map[string]string{}
	for _, part := range parseSource(t, partsFile).Templates() {
		if part.Name() == partsFile {
			continue // the text between the definitions
		}
		parts[part.Name()] = strings.TrimSpace(executeSource(t, part, nil))
		if !regexp.MustCompile(`[{ ]\.` + part.Name() + `[} ]`).MatchString(shared.Root.String()) {
			t.Errorf("%s defines %s, which %s does not use", partsFile, part.Name(), sharedFile)
		}
	}
	notice := fmt.Sprintf("<!-- Generated: do not edit. Edit %s or %s, and run: %s -->\n\n", sharedFile, partsFile, pagesCommand)
	return notice + closeGaps(executeSource(t, shared, parts))
}

func parseSource(t *testing.T, file string) *template.Template {
	source, err := template.New(file).Option("missingkey=error").Parse(read(t, file))
	if err != nil {
		t.Fatal(err)
	}
	return source
}

func executeSource(t *testing.T, source *template.Template, parts map[string]string) string {
	var text strings.Builder
	if err := source.Execute(&text, parts); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

var codeOrGap = regexp.MustCompile(code.String() + `| *\n+|[.:] {2,}`)

// closeGaps removes the spaces and blank lines that empty parts leave, so that the shared text needs no condition around such a part.
func closeGaps(page string) string {
	return codeOrGap.ReplaceAllStringFunc(page, func(found string) string {
		switch {
		case strings.HasPrefix(found, "```"):
			return found
		case strings.HasSuffix(found, " "):
			return found[:2]
		}
		return strings.Repeat("\n", min(strings.Count(found, "\n"), 2))
	})
}
