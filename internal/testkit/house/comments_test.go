package house

import (
	"go/parser"
	"go/token"
	"regexp"
	"strings"
	"testing"
)

// bareClause matches a clause that begins with a bare "who" or "what", up to its end. The
// clause begins the comment, or follows a full stop, a colon or a semicolon.
var bareClause = regexp.MustCompile(`(?i)(?:^|[.:;] )(?:who|whoever|what) [^.;?]*\??`)

// TestBareClauses checks a rule of CONTRIBUTING.md, section Language: no clause of a
// comment begins with a bare "who" or "what". Questions are permitted.
func TestBareClauses(t *testing.T) {
	goFiles(t, func(file string, text []byte) {
		for _, clause := range bareClauses(t, file, text) {
			t.Errorf("%s: name the subject of this clause", clause)
		}
	})
}

// bareClauses returns the clauses in the comments of a file that bareClause matches, each
// with the position of its comment.
func bareClauses(t *testing.T, file string, text []byte) []string {
	t.Helper()
	fset := token.NewFileSet()
	f, err := parser.ParseFile(fset, file, text, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	var clauses []string
	for _, comment := range f.Comments {
		line := strings.Join(strings.Fields(comment.Text()), " ")
		for _, clause := range bareClause.FindAllString(line, -1) {
			if !strings.HasSuffix(clause, "?") {
				clauses = append(clauses, fset.Position(comment.Pos()).String()+": "+strings.TrimLeft(clause, ".:; "))
			}
		}
	}
	return clauses
}
