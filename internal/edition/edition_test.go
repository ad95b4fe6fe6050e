package edition

import "testing"

// A rule that the table lacks would hold for all released programs.
func TestEdition1HasNoRule(t *testing.T) {
	for r := range rules {
		if Number(1).Has(r) {
			t.Errorf("the table lacks the rule %d", r)
		}
	}
}
