package house

import (
	"path"
	"regexp"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/testkit/messages"
)

// The pages for users have the field's words. The words of commands, metrics and released names stand in code marks.
func TestDialectInPages(t *testing.T) {
	for _, page := range append(filesEndingIn(t, ".md"), filesEndingIn(t, ".tmpl")...) {
		find := messages.Dialect
		if pageForContributors.MatchString(page) && page != "SECURITY.md" || strings.HasPrefix(page, "test/") {
			find = messages.Phrases
		}
		for paragraph := range strings.SplitSeq(prose(t, page), "\n\n") {
			for _, complaint := range find(paragraph) {
				t.Errorf("%s: %s", page, complaint)
			}
		}
	}
}

var (
	// notShipped has the files whose strings no user sees: tests, test tools, models and vendored libraries.
	notShipped = regexp.MustCompile(`_test\.go$|(^|/)(tests?|testdata|vendor|soak|lint|pack|enginetest|keepertest|tapetest|shelftest)/|` +
		`^(spec|bench|tools|api|conformance|sdk/conform|internal/testkit|internal/errmark)/`)
	// readByUsers has the files whose comments users read, in an editor, in generated documentation or as an example.
	readByUsers = regexp.MustCompile(`^([^/]+\.go|(pawltest|database|outbox|otelpawl|examples|sdk/(typescript|python|java))/.*)$`)

	// cLikeText matches comments and strings, and the closing tag of the console's templates, which begins no comment.
	cLikeText  = regexp.MustCompile(`(?s)<//>|(?://[^\n]*\n[ \t]*)+|/\*.*?\*/|""".*?"""|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|` + "`[^`]*`")
	pythonText = regexp.MustCompile(`(?s)(?:#[^\n]*\n[ \t]*)+|""".*?"""|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'`)
	textsOf    = map[string]*regexp.Regexp{".go": cLikeText, ".ts": cLikeText, ".js": cLikeText, ".mjs": cLikeText, ".java": cLikeText, ".py": pythonText}

	commentMarks = regexp.MustCompile(`(?m)^[ \t]*(?://|/?\*+/?|#)|\\n`)
)

// storedText marks a string that cannot change, because stored data have it or a replay must produce it again. The mark stands in a
// comment on the string's line or on the line above, which also gives the reason.
const storedText = "stored text:"

// Errors, log lines, help texts and the comments that users read have the field's words.
func TestDialectInCode(t *testing.T) {
	for _, file := range filesEndingIn(t, "") {
		pattern := textsOf[path.Ext(file)]
		if pattern == nil || strings.Contains(file, "vendor/") || strings.HasPrefix(file, "internal/testkit/messages/") {
			continue
		}
		source, isShipped := read(t, file), !notShipped.MatchString(file)
		lines, line, counted := strings.Split("\n"+source, "\n"), 1, 0 // lines has an empty line 0
		for _, span := range pattern.FindAllStringIndex(source, -1) {
			line, counted = line+strings.Count(source[counted:span[0]], "\n"), span[0]
			text := source[span[0]:span[1]]
			isComment, isStored := text[0] == '/' || text[0] == '#', strings.Contains(lines[line-1]+lines[line], storedText)
			words := commentMarks.ReplaceAllString(strings.Trim(text, "\"'`"), " ")
			var complaints []string
			switch {
			case isComment && isShipped && readByUsers.MatchString(file):
				complaints = messages.Dialect(withoutDeclaredName(words, source[span[1]:]))
			case isComment:
				complaints = messages.Phrases(words)
			case isShipped && !isStored && isSentence(words):
				complaints = messages.Dialect(words)
			case isShipped && !isStored:
				complaints = messages.Phrases(words)
			}
			for _, complaint := range complaints {
				t.Errorf("%s:%d: %s", file, line, complaint)
			}
		}
	}
}

// isSentence tells a message from a key, a name or the value of a field.
func isSentence(text string) bool { return len(strings.Fields(text)) >= 3 }

// withoutDeclaredName removes the first word of a comment if the code below declares that word, since a released name cannot change.
func withoutDeclaredName(comment, codeBelow string) string {
	name, rest, _ := strings.Cut(strings.TrimSpace(comment), " ")
	if declaration, _, _ := strings.Cut(codeBelow, "\n"); strings.Contains(declaration, name) {
		return rest
	}
	return comment
}
