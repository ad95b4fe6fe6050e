// Package rotation spreads the variants of a test over commits. Variants make the same assertions about another engine,
// another version of a language, or another release of Pawl.
//
// The suites of the Makefile set PAWL_ROTATION to the number of commits in the history. Of n variants they run one,
// so n consecutive commits run all. Without the variable, or with PAWL_ROTATION=all, every variant runs.
package rotation

import (
	"fmt"
	"os"
	"strconv"
	"testing"
)

const variable = "PAWL_ROTATION"

// OneOf skips the test unless it is the one among n variants that this commit runs. Variants whose positions are equal
// modulo n run together.
func OneOf(t testing.TB, n, position int) {
	t.Helper()
	if !IsDue(t, n, position) {
		t.Skipf("another commit runs this variant, and so does %s=all", variable)
	}
}

// IsDue reports whether this commit runs a variant. It is OneOf for a variant that is only a part of a test.
func IsDue(t testing.TB, n, position int) bool {
	t.Helper()
	due, err := isDue(os.Getenv(variable), n, position)
	if err != nil {
		t.Fatal(err)
	}
	return due
}

func isDue(setting string, n, position int) (bool, error) {
	if setting == "" || setting == "all" {
		return true, nil
	}
	commits, err := strconv.ParseUint(setting, 10, 31)
	if err != nil {
		return false, fmt.Errorf("%s=%s: want a number of commits, or all", variable, setting)
	}
	return int(commits)%n == position%n, nil
}

// The variants of the engine suite that make test-long runs.
const (
	LocalWithoutFlushes = iota
	LocalWithBacklog
	ThreeHosts
	MemoryWithoutFlushes
	MemoryWithFlushes
	SocketWithFlushes
	TCPWithoutFlushes
	TCPWithFlushes
	WatchedWithoutFlushes
	WatchedWithFlushes
	engineVariants
)

// EngineSuite skips the test unless its variant is one of the two that this commit runs.
func EngineSuite(t testing.TB, variant int) {
	t.Helper()
	OneOf(t, engineVariants/2, variant)
}
