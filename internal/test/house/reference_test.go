package house

import (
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

// The reference of each SDK names its functions. That of Go is go doc.
func TestReferencesNameFunctions(t *testing.T) {
	for _, sdk := range []struct{ page, file, function string }{
		{"typescript", "sdk/typescript/src/index.ts", ` ([a-z]\w*)(?:,| \})`},
		{"python", "sdk/python/pawl/__init__.py", `"([a-z_]+)"`},
		{"java", "sdk/java/src/pawl/Pawl.java", `(?m)^  public static [^(=]* (\w+)\(`},
	} {
		page, found := read(t, "docs/reference/"+sdk.page+".md"), 0
		for _, m := range regexp.MustCompile(sdk.function).FindAllStringSubmatch(read(t, sdk.file), -1) {
			if found++; !names(page, m[1]) {
				t.Errorf("docs/reference/%s.md lacks %s", sdk.page, m[1])
			}
		}
		if found < 15 {
			t.Errorf("found %d functions in %s: has their form changed?", found, sdk.file)
		}
	}
}

func TestReferencesNameCodes(t *testing.T) {
	for _, m := range regexp.MustCompile(`(Err\w+) +Code = "(\w+)"`).FindAllStringSubmatch(read(t, "pawltype/errors.go"), -1) {
		if !names(read(t, "docs/reference/errors.md"), m[2]) {
			t.Errorf("docs/reference/errors.md lacks %s", m[2])
		}
	}
}
