//go:build packages

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/spawn"
)

func TestJarsHaveWhatCentralRequires(t *testing.T) {
	p := packer{out: t.TempDir(), version: "0.0.0", binary: "main.go", only: "jars", key: "test@example.com"}
	gpg := func(args ...string) {
		if out, err := exec.CommandContext(t.Context(), "gpg", args...).CombinedOutput(); err != nil {
			t.Fatalf("gpg %s: %v\n%s", args, err, out)
		}
	}
	if _, err := exec.LookPath("gpg"); err != nil {
		t.Skip("needs gpg")
	}
	t.Setenv("GNUPGHOME", t.TempDir()) // its agent ends when the directory is removed
	t.Setenv("JAVA_TOOL_OPTIONS", strings.Join(spawn.QuickJVM, " "))
	gpg("--batch", "--passphrase", "", "--quick-generate-key", p.key, "ed25519")
	if err := p.run(t.Context(), []string{"linux/amd64"}); err != nil {
		t.Fatal(err)
	}
	library := []string{".pom", ".jar", "-sources.jar", "-javadoc.jar"}
	for artifact, suffixes := range map[string][]string{"pawl": library, starter: library, fixture: library, "pawl-engine": {".pom", "-linux-amd64.jar"}} {
		base := filepath.Join(p.out, "maven/io/github/pawl-go", artifact, "0.0.0", artifact+"-0.0.0")
		for _, suffix := range suffixes {
			gpg("--verify", base+suffix+".asc")
			for sum, digits := range map[string]int{".md5": 32, ".sha1": 40} {
				if b, err := os.ReadFile(base + suffix + sum); len(b) != digits {
					t.Errorf("%s: %q, %v", artifact+suffix+sum, b, err)
				}
			}
		}
		pom, _ := os.ReadFile(base + ".pom")
		for element := range strings.FieldsSeq("name description url licenses developers scm") {
			if !strings.Contains(string(pom), "<"+element+">") {
				t.Errorf("the POM of %s has no %s", artifact, element)
			}
		}
	}
}
