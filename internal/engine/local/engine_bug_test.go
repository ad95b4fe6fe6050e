package local

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// A panic would leave the mutex locked, or unlock it twice.
func TestEveryHoldEndsWithADeferredCall(t *testing.T) {
	files, _ := filepath.Glob("*.go")
	undeferred := regexp.MustCompile(`(?m)(^\s*|\{ )(\w+\.)*e\.mu\.Unlock\(`)
	for _, name := range files {
		source, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.HasSuffix(name, "_test.go") && undeferred.Match(source) {
			t.Errorf("%s unlocks the engine's mutex without defer: use hold, read or without", name)
		}
	}
}
