package house

import (
	"regexp"
	"strings"
	"testing"
)

var (
	wordOfOldPrograms = regexp.MustCompile(`(?i)edition|deprecated`)
	writtenByHand     = regexp.MustCompile(`(\.(go|md|tmpl|txt|proto|m?[jt]s|py|java|kt|rb|ya?ml|sh)|Makefile)$`)
	// mayNameOldPrograms matches the changelog, and the readers of old data with their page and tests.
	mayNameOldPrograms = regexp.MustCompile(`^(` + strings.Join([]string{
		`CHANGELOG\.md`, `docs/internals/old-data\.md`, `internal/test/house/oneversion_test\.go`,
		`internal/engine/local/internal/(record/workflow|flow/(parkedcalls|partlydone|runreleases))\.go`,
		`internal/(contract/engine/savedrun|engine/local/flow_parked|engine/local/internal/flow/atmostonce)_test\.go`, `internal/test/untidy/.*`, `internal/test/suites/gate\.go`,
	}, "|") + `)$`)
)

// Pawl has one set of rules, and keeps no name only for old programs (decision 247).
func TestNoCodeIsKeptForOldPrograms(t *testing.T) {
	for _, file := range filesEndingIn(t, "") {
		if !writtenByHand.MatchString(file) || mayNameOldPrograms.MatchString(file) {
			continue
		}
		if word := wordOfOldPrograms.FindString(file + "\n" + read(t, file)); word != "" {
			t.Errorf("%s says %q: delete what only old programs need, or list a reader of old data in this test", file, word)
		}
	}
}
