package cron

import (
	"flag"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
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
		amend               bool
	}{
		{"", t.TempDir(), "built in", true},
		{"", old, "built-in changes", true},
		{"", system("+VERSION", "2999a\n"), "release 2999a in", false},
		{old, old, "release 2025b in", false},
	} {
		if s := choose(c.named, c.system); s.amend != c.amend || !strings.Contains(s.says, c.says) {
			t.Errorf("%+v: %+v", c, s)
		}
	}
}

var newest = flag.String("zones", "", "a directory with the newest compiled time zones, to compare the amendments with")

// TestAmendments finds the zones that have changed since the amendments were last renewed.
func TestAmendments(t *testing.T) {
	if *newest == "" {
		t.Skip("needs -zones DIRECTORY")
	}
	compared := 0
	fs.WalkDir(os.DirFS(*newest), ".", func(name string, _ fs.DirEntry, _ error) error {
		data, _ := os.ReadFile(filepath.Join(*newest, name))
		want, err := time.LoadLocationFromTZData(name, data)
		if err != nil {
			return nil //nolint:nilerr // it is no zone
		}
		compared++
		z, err := load(name)
		for at := utc(2026, 1, 1, 0); err == nil && at.Year() < 2031; at = at.Add(time.Hour) {
			if !wall(z.in(at)).Equal(wall(at.In(want))) {
				t.Errorf("%s differs from %v on", name, at)
				break
			}
		}
		if err != nil {
			t.Error(err)
		}
		return nil
	})
	if compared == 0 {
		t.Errorf("%s has no zones", *newest)
	}
}
