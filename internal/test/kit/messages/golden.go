// Package messages lets tests check the texts that Pawl shows to its users.
//
// A test causes a mistake or a failure as a user would, and adds the resulting text to a [Golden] file in internal/test/messages. A reviewer
// thus reads each message whole, with real names, and sees each change in a diff.
package messages

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pawl-go/pawl/internal/sys/spawn"
)

var update = flag.Bool("messages", false, "write the golden files in internal/test/messages")

// MaxWords bounds one message. The aim is 50 words; the rest is room for names, commands and the user's own error.
const MaxWords = 70

// Golden collects the texts of one file in internal/test/messages. It is safe for concurrent use.
type Golden struct {
	t     *testing.T
	mu    sync.Mutex
	texts map[string]string // by situation
}

// Open returns the collection for the file NAME.txt in internal/test/messages. When the test and its subtests end, the collection is compared with that file,
// or written to it under the flag -messages. So one test must add all texts of a file.
func Open(t *testing.T, name string) *Golden {
	t.Helper()
	root, err := spawn.Root()
	if err != nil {
		t.Fatal(err)
	}
	g := &Golden{t: t, texts: map[string]string{}}
	t.Cleanup(func() { g.compare(filepath.Join(root, "internal", "test", "messages", name+".txt")) })
	return g
}

// Message adds one error, log line, report or hint. The situation says in one sentence what the user did, or what happened.
func (g *Golden) Message(situation, text string) {
	g.t.Helper()
	if n := len(strings.Fields(text)); n > MaxWords {
		g.t.Errorf("%s: the message has %d words, and may have %d. Move rarer remedies to pawl runs show or the manual:\n%s", situation, n, MaxWords, text)
	}
	g.Screen(situation, text)
}

// Screen adds a text of any length, such as the whole output of a command.
func (g *Golden) Screen(situation, text string) {
	g.t.Helper()
	g.mu.Lock()
	defer g.mu.Unlock()
	if _, isAdded := g.texts[situation]; isAdded || strings.TrimSpace(text) == "" {
		g.t.Errorf("%s: a situation needs exactly one text, and got %q", situation, text)
	}
	g.texts[situation] = strings.TrimRight(stabilize(text), " \n")
}

// varying has the parts of a text that differ between two runs of a test, each with an example of the same form.
var varying = []struct {
	pattern *regexp.Regexp
	example string
}{
	{regexp.MustCompile(`\d{4}-\d\d-\d\d([T ])\d\d:\d\d:\d\d(?:\.\d+)?`), "2026-03-01${1}12:00:00"},
	{regexp.MustCompile(`(127\.0\.0\.1|localhost):\d{5}\b`), "$1:40000"},
	{regexp.MustCompile(regexp.QuoteMeta(filepath.Clean(os.TempDir())) + `/Test[^/\s]*/\d+`), "/srv/shop"},
	{regexp.MustCompile(`(\w\.(?:go|py|[cm]?[jt]s|java)):\d+(?::\d+)?`), "$1:42"},
	{regexp.MustCompile(`(?m)[ \t]+$`), ""},
}

func stabilize(text string) string {
	for _, v := range varying {
		text = v.pattern.ReplaceAllString(text, v.example)
	}
	return text
}

func (g *Golden) compare(file string) {
	if g.t.Failed() || g.t.Skipped() {
		return
	}
	var entries []string
	for situation, text := range g.texts {
		entries = append(entries, fmt.Sprintf("== %s\n%s\n", situation, text))
	}
	slices.Sort(entries) // parallel subtests add them in any order
	got := strings.Join(entries, "\n")
	if *update {
		if err := os.WriteFile(file, []byte(got), 0o644); err != nil {
			g.t.Error(err)
		}
		return
	}
	want, err := os.ReadFile(file)
	if diff := cmp.Diff(strings.Split(string(want), "\n"), strings.Split(got, "\n")); err != nil || diff != "" {
		g.t.Errorf("%s differs from the messages (error: %v). If the new texts read well, run this test with -messages.\n%s", file, err, diff)
	}
}
