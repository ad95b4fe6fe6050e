//go:build packages

package sdk

import (
	"regexp"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/messages"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

func TestMessagesInJava(t *testing.T) {
	t.Parallel()
	invocationID := regexp.MustCompile(`\b[a-z0-9]{26}\b`)
	otherLanguage := regexp.MustCompile(`\b(Go|TypeScript|Python|RegisterError|pawl\.[A-Z]\w+\()`)
	golden := messages.Open(t, "java")
	env := []string{"PAWL_BIN=" + rig.Pawl(t), "PAWL_ENGINE=" + t.TempDir()}
	out := run(t, "testdata/messages", env, append(rig.Java(t, "testdata/messages"), "messages.JavaMessages")...)
	for _, entry := range strings.Split("\n"+out, "\n== ")[1:] {
		situation, text, _ := strings.Cut(entry, "\n")
		if otherLanguage.MatchString(text) {
			t.Errorf("%s: the message has advice for another language: %s", situation, text)
		}
		golden.Message(situation, invocationID.ReplaceAllString(text, "rw5zjvsnvgq2ermb4kxt72yagm"))
	}
}
