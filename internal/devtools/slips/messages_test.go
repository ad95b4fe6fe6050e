package slips

import (
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/messages"
)

// TestMessages compares the alphabetically first finding of each kind with internal/test/messages/pawlvet.txt.
func TestMessages(t *testing.T) {
	golden, first := messages.Open(t, "pawlvet"), map[string]string{}
	for _, result := range analyzed(t, "shop") {
		for _, d := range result.Diagnostics {
			if known, ok := first[d.Category]; !ok || d.Message < known {
				first[d.Category] = d.Message
			}
		}
	}
	for category, message := range first {
		golden.Message("A workflow is not deterministic: "+category, message)
	}
}
