package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// changes writes the section of the changelog for this version.
func (r *release) changes() error {
	log, err := r.git("show", "HEAD:CHANGELOG.md")
	if err != nil {
		return err
	}
	section, err := sectionOf(log, r.version)
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(r.out, "CHANGES.md"), []byte("# Pawl "+r.version+"\n"+section+"\n"), 0o644)
}

// sectionOf returns the changes of a version, or the unreleased changes if the changelog lacks that version.
// The heading of v1.7.0 begins with 1.7.0 or 1.7, with or without brackets.
func sectionOf(changelog, version string) (string, error) {
	number := strings.TrimPrefix(version, "v")
	for _, wanted := range []string{number, strings.TrimSuffix(number, ".0"), "Unreleased"} {
		for _, section := range strings.Split(changelog, "\n## ")[1:] {
			heading, changes, _ := strings.Cut(section, "\n")
			if name, _, _ := strings.Cut(heading, " "); strings.Trim(name, "[]") == wanted {
				return changes, nil
			}
		}
	}
	return "", fmt.Errorf("CHANGELOG.md has neither a section for %s nor an Unreleased one", version)
}
