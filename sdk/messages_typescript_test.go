//go:build packages

package sdk

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/messages"
)

// TestMessagesInTypeScript keeps the errors and warnings that a user of the TypeScript package meets in internal/test/messages/typescript.txt.
func TestMessagesInTypeScript(t *testing.T) {
	t.Parallel()
	golden := messages.Open(t, "typescript")
	env := append(sources(t), "PAWL_ENGINE=local:"+t.TempDir()+"?durability=process")
	invocationID := regexp.MustCompile(`\b[0-9a-z]{26}\b`)
	otherLanguage := regexp.MustCompile(`\b(Go|Python|Java|FormerStep|RegisterError)\b`)
	for line := range strings.Lines(run(t, "testdata/messages", env, "node", "typescript.mjs")) {
		var m struct{ Situation, Text string }
		if err := json.Unmarshal([]byte(line), &m); err != nil {
			t.Fatalf("%v: %s", err, line)
		}
		if otherLanguage.MatchString(m.Text) {
			t.Errorf("%s The message has advice for another language: %s", m.Situation, m.Text)
		}
		text := invocationID.ReplaceAllString(strings.ReplaceAll(m.Text, "typescript.mjs", "order.ts"), "ID")
		golden.Message(m.Situation, text)
	}
}
