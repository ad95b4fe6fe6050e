package tutorial

import (
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	_ "github.com/pawl-go/pawl/pawltest" // so that a change of Pawl invalidates the cached result
)

var (
	block    = regexp.MustCompile("(?s)```(go|console)\n(.*?)```")
	testFunc = regexp.MustCompile(`(?m)^func (Test\w+)\(`)
)

// module holds the programs of the pages as packages of one command, since linking takes most of the time.
type module struct {
	*testing.T
	dir            string
	imports, cases strings.Builder
	imported       map[string]bool
	steps          []step
}

// step is a command of a page, as "run DIR" or "test DIR", with the output that the page shows.
type step struct {
	entry, want string
	verbose     bool
}

func (m *module) read(file string) string {
	text, err := os.ReadFile(filepath.Join("../..", file))
	if err != nil {
		m.Fatal(err)
	}
	return string(text)
}

func (m *module) write(file, text string) {
	file = filepath.Join(m.dir, file)
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		m.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		m.Fatal(err)
	}
}

// follow saves the files of a page, and notes its commands. It returns their number of directories.
func (m *module) follow(page string) int {
	before := len(m.imported)
	for _, b := range block.FindAllStringSubmatch(m.read(page), -1) {
		if b[1] == "go" {
			m.save(strings.Fields(b[2])[1], b[2])
			continue
		}
		for _, text := range strings.Split(b[2], "$ go ")[1:] {
			command, want, _ := strings.Cut(text, "\n")
			_, dir, _ := strings.Cut(command, " ./")
			m.steps = append(m.steps, step{strings.Fields(command)[0] + " " + dir, want, strings.Contains(command, " -v ")})
		}
	}
	return len(m.imported) - before
}

// save writes a file, and makes its function main or its test an entry of the command.
func (m *module) save(file, text string) {
	dir, entry := path.Dir(file), ""
	if name := testFunc.FindStringSubmatch(text); name != nil {
		entry = fmt.Sprintf("case \"test %s\": testing.Main(regexp.MatchString, []testing.InternalTest{{%q, %[1]s.%[2]s}}, nil, nil)\n", dir, name[1])
	} else if strings.Contains(text, "\nfunc main() {") {
		entry = fmt.Sprintf("case \"run %s\": %[1]s.Main()\n", dir)
	}
	if m.cases.WriteString(entry); entry != "" && !m.imported[dir] {
		m.imported[dir] = true
		fmt.Fprintf(&m.imports, "import \"tour/%s\"\n", dir)
	}
	text = strings.NewReplacer("\npackage main\n", "\npackage "+dir+"\n", "\nfunc main() {", "\nfunc Main() {").Replace(text)
	m.write(strings.Replace(file, "_test.go", "_case.go", 1), text)
}

func (m *module) build() string {
	root, err := filepath.Abs("../..")
	if err != nil {
		m.Fatal(err)
	}
	// In a workspace Pawl's packages keep their build ids. With a replace directive they would be compiled again.
	version := regexp.MustCompile(`(?m)^go .*\n`).FindString(m.read("go.mod"))
	m.write("go.mod", "module tour\n"+version)
	m.write("go.work", version+fmt.Sprintf("use .\nuse %q\n", root))
	m.write("all/main.go", fmt.Sprintf("package main\nimport (\"os\"; \"regexp\"; \"testing\")\n%s\nfunc main() { switch os.Getenv(\"ENTRY\") {\n%s} }\n", &m.imports, &m.cases))
	command := filepath.Join(m.dir, "all.exe")
	if out, err := exec.CommandContext(m.Context(), "go", "-C", m.dir, "build", "-buildvcs=false", "-ldflags=-s", "-o", command, "./all").CombinedOutput(); err != nil {
		m.Fatalf("%v\n%s", err, out)
	}
	return command
}

// matches reports whether the output is that of the page, where "..." stands for any lines and indentation does not count.
func matches(got, want string) bool {
	pattern := `\A`
	for line := range strings.Lines(want) {
		if line = strings.TrimSpace(line); line == "..." {
			pattern += `(?s:.*)`
		} else {
			pattern += `\s*` + regexp.QuoteMeta(line) + `\n`
		}
	}
	return regexp.MustCompile(pattern + `\z`).MatchString(got)
}

func TestPages(t *testing.T) {
	if testing.Short() {
		t.Skip("runs the go command, whose inputs the cache of test results does not see")
	}
	m := &module{T: t, dir: t.TempDir(), imported: map[string]bool{}}
	if n := m.follow("docs/tour/go.md"); n != 9 {
		t.Errorf("docs/tour/go.md has %d programs", n)
	}
	for _, guide := range []string{"retries", "cancel", "many", "live", "agent"} {
		m.save(guide+"/main.go", m.read("examples/guides/"+guide+"/main.go"))
		m.steps = append(m.steps, step{entry: "run " + guide, want: m.read("examples/guides/" + guide + "/output.txt")})
	}
	if len(m.steps) <= len(m.imported) {
		t.Errorf("%d commands for %d programs: has their form changed?", len(m.steps), len(m.imported))
	}
	command := m.build()
	for _, s := range m.steps {
		cmd := exec.CommandContext(t.Context(), command, fmt.Sprint("-test.v=", s.verbose))
		cmd.Dir, cmd.Env = m.dir, append(os.Environ(), "ENTRY="+s.entry)
		var log strings.Builder
		cmd.Stderr = &log
		out, err := cmd.Output()
		if fails := strings.Contains(s.want, "FAIL"); (err != nil) != fails || !matches(string(out), s.want) {
			t.Errorf("go %s prints (%v)\n%s\nand the page says\n%s\nlog:\n%s", s.entry, err, out, s.want, &log)
		}
	}
}
