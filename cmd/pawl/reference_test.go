package main

import (
	"flag"
	"go/doc/comment"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
)

var renewReference = flag.Bool("reference", false, "write the generated parts of docs/reference")

var (
	generatedPart = regexp.MustCompile(`(?s)<!-- generated from (\S+) -->.*?<!-- end of the generated part -->`)
	columnGap     = regexp.MustCompile(`\s{2,}`)
	cellText      = strings.NewReplacer("|", `\|`, "<", `\<`, "*", `\*`)
	// readParameter finds the names of the parameters of a URL in the code of an engine.
	readParameter = regexp.MustCompile(`(?m)(?:Take\(|^\t)"([a-z_]+)"(?:\)|: +func\(s \*settings)`)
)

// The parameters of URLs come from the package comments of the engines.
func TestReferenceIsCurrent(t *testing.T) {
	const page = "docs/reference/engines.md"
	file := filepath.Join("../..", page)
	old, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	text := generatedPart.ReplaceAllStringFunc(string(old), func(part string) string {
		source := generatedPart.FindStringSubmatch(part)[1]
		return "<!-- generated from " + source + " -->\n\n" + parameterTable(t, filepath.Join("../..", source)) + "\n<!-- end of the generated part -->"
	})
	switch {
	case !generatedPart.Match(old):
		t.Errorf("%s has no generated part", page)
	case *renewReference:
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	case text != string(old):
		t.Errorf("%s is stale: go test ./cmd/pawl -run TestReferenceIsCurrent -reference", page)
	}
}

// pawl help is the list of the commands, and shows each in a group.
func TestEachCommandHasAGroup(t *testing.T) {
	pawl := root(&cli.CLI{Getenv: func(string) string { return "" }})
	groupCommands(pawl)
	pawl.InitDefaultHelpCmd()
	pawl.InitDefaultCompletionCmd()
	for _, cmd := range pawl.Commands() {
		if !cmd.Hidden && cmd.GroupID == "" {
			t.Errorf("pawl %s is in no group: add it to groups.go", cmd.Name())
		}
	}
}

// parameterTable makes a table of the indented blocks before the first heading of a package comment. A line is a name and its
// meaning, which lines with a deeper indentation continue. The table must name each parameter that the package reads.
func parameterTable(t *testing.T, dir string) string {
	files, _ := filepath.Glob(filepath.Join(dir, "*.go")) // the pattern is valid
	var doc, code string
	for _, file := range files {
		if strings.HasSuffix(file, "_test.go") {
			continue
		}
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		parsed, err := parser.ParseFile(token.NewFileSet(), file, text, parser.PackageClauseOnly|parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		doc, code = doc+parsed.Doc.Text(), code+string(text)
	}
	doc, _, _ = strings.Cut(doc, "\n# ")
	var rows [][2]string
	for _, block := range new(comment.Parser).Parse(doc).Content {
		indented, ok := block.(*comment.Code)
		if !ok {
			continue
		}
		for line := range strings.Lines(indented.Text) {
			if line[0] == ' ' && len(rows) > 0 {
				rows[len(rows)-1][1] += " " + strings.TrimSpace(line)
			} else if cells := append(columnGap.Split(strings.TrimSpace(line), 2), ""); cells[0] != "" {
				rows = append(rows, [2]string{cells[0], cells[1]})
			}
		}
	}
	table := "| parameter | meaning |\n| --- | --- |\n"
	for _, row := range rows {
		if !strings.Contains(row[0], ":") { // the forms of the URL are in the text of the page
			table += "| `" + strings.ReplaceAll(row[0], ", ", "`, `") + "` | " + cellText.Replace(strings.TrimSpace(row[1])) + " |\n"
		}
	}
	for _, m := range readParameter.FindAllStringSubmatch(code, -1) {
		if !regexp.MustCompile("`" + m[1] + "[` ]").MatchString(table) {
			t.Errorf("the package comment of %s does not list the parameter %s", dir, m[1])
		}
	}
	return table
}
