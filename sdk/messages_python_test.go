//go:build packages

package sdk

import (
	"encoding/json"
	"regexp"
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/messages"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// The errors and warnings that a Python user meets are those of internal/test/messages/python.txt, and give no advice for another language.
func TestMessagesInPython(t *testing.T) {
	t.Parallel()
	otherLanguage := regexp.MustCompile(`\b(Go|Java|TypeScript|FormerStep|RegisterError)\b`)
	env := append(sources(t), "PAWL_ENGINE=local:"+t.TempDir()+"?durability=process")
	var texts map[string]string // by situation
	if err := json.Unmarshal([]byte(run(t, "", env, rig.Python(t), "testdata/messages/python_messages.py")), &texts); err != nil {
		t.Fatal(err)
	}
	golden := messages.Open(t, "python")
	for situation, text := range texts {
		if word := otherLanguage.FindString(text); word != "" {
			t.Errorf("%s: the message names %s:\n%s", situation, word, text)
		}
		golden.Message(situation, text)
	}
}
