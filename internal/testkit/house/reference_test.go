package house

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// names reports whether a page has a word within code marks.
func names(page, word string) bool {
	for i, part := range strings.Split(page, "`") {
		if i%2 == 1 && regexp.MustCompile(`\b`+word+`\b`).MatchString(part) {
			return true
		}
	}
	return false
}

// The reference of each SDK names its functions, other than deprecated ones.
func TestReferencesNameFunctions(t *testing.T) {
	deprecated := regexp.MustCompile(`(?m)^// Deprecated: .*\n(//.*\n)*func `)
	for _, sdk := range []struct{ page, files, function string }{
		{"go", "*.go", `(?m)^func ([A-Z]\w*)[\[(]`},
		{"typescript", "sdk/typescript/src/index.ts", ` ([a-z]\w*)(?:,| \})`},
		{"python", "sdk/python/pawl/__init__.py", `"([a-z_]+)"`},
		{"java", "sdk/java/src/pawl/Pawl.java", `(?m)^  public static [^(=]* (\w+)\(`},
	} {
		page, found := read(t, "docs/reference/"+sdk.page+".md"), 0
		files, _ := filepath.Glob("../../../" + sdk.files) // the pattern is valid
		for _, file := range files {
			if strings.HasSuffix(file, "_test.go") {
				continue
			}
			text := deprecated.ReplaceAllString(read(t, filepath.ToSlash(file)[len("../../../"):]), "// ")
			for _, m := range regexp.MustCompile(sdk.function).FindAllStringSubmatch(text, -1) {
				if found++; !names(page, m[1]) {
					t.Errorf("docs/reference/%s.md lacks %s", sdk.page, m[1])
				}
			}
		}
		if found < 15 {
			t.Errorf("found %d functions in %s: has their form changed?", found, sdk.files)
		}
	}
}

func TestReferencesNameCodes(t *testing.T) {
	for _, m := range regexp.MustCompile(`(Err\w+) +Code = "(\w+)"`).FindAllStringSubmatch(read(t, "engine/errors.go"), -1) {
		if !names(read(t, "docs/reference/go.md"), m[1]) || !names(read(t, "docs/reference/errors.md"), m[2]) {
			t.Errorf("docs/reference/go.md lacks %s, or errors.md lacks %s", m[1], m[2])
		}
	}
}
