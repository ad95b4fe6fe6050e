//go:build packages

package console

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/spawn"
)

// Each vendored file is that of its package, and has its checksum and its licence.
func TestVendoredFiles(t *testing.T) {
	if os.Getenv("PAWL_SKIP_NODE") != "" {
		t.Skip("PAWL_SKIP_NODE is set")
	}
	if err := spawn.NPM(t.Context(), "testdata"); err != nil { // package rig imports this one
		t.Fatal(err)
	}
	listed := map[string]bool{"lib/CHECKSUMS.txt": true, "lib/LICENSES.txt": true}
	for line := range strings.Lines(string(files()["lib/CHECKSUMS.txt"].plain)) {
		sum, source, _ := strings.Cut(strings.TrimSpace(line), "  ")
		name, pkg := "lib/"+path.Base(source), regexp.MustCompile(`(@[^/]+/)?[^/]+`).FindString(source)
		listed[name] = true
		published, _ := os.ReadFile("testdata/node_modules/" + source)
		licence, err := os.ReadFile("testdata/node_modules/" + pkg + "/LICENSE")
		if b := files()[name].plain; fmt.Sprintf("%x", sha256.Sum256(b)) != sum || !bytes.Equal(b, published) {
			t.Errorf("%s differs from %s: run vendor.sh", name, source)
		}
		if err != nil || !bytes.Contains(files()["lib/LICENSES.txt"].plain, licence) {
			t.Errorf("the licence of %s is missing (%v)", pkg, err)
		}
	}
	for name := range files() {
		if strings.HasPrefix(name, "lib/") && !listed[name] {
			t.Errorf("%s has no checksum", name)
		}
	}
}
