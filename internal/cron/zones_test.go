package cron

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestTheLaterZonesApply(t *testing.T) {
	system := func(file, text string) string {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, file), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return dir
	}
	old := system("tzdata.zi", "# version 2025b\nR d 2999a")
	for _, c := range []struct {
		named, system, says string
		builtIn             bool
	}{
		{"", t.TempDir(), "built in", true},
		{"", old, "built in", true},
		{"", system("+VERSION", "2999a\n"), "release 2999a in", false},
		{old, old, "release 2025b in", false},
	} {
		if s := choose(c.named, c.system); s.builtIn != c.builtIn || !strings.Contains(s.says, c.says) {
			t.Errorf("%+v: %+v", c, s)
		}
	}
}
