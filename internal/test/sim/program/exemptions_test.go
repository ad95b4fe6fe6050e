package program

import (
	"os"
	"strings"
	"testing"
)

func TestEachExemptionIsDocumented(t *testing.T) {
	page, err := os.ReadFile("../../../../docs/reference/rare-cases.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range exemptions {
		if !strings.Contains(string(page), "\n| "+string(e)+" | ") {
			t.Errorf("the table of exemptions in rare-cases.md has no row for %q", e)
		}
	}
}
