package main

import "testing"

func TestChangesAreThoseOfOneVersion(t *testing.T) {
	const changelog = "# Changelog\n## [Unreleased]\nnext\n## 0.7\n### Security\nseven\n## [0.6.1] - 2026-01-02\nsix"
	for version, want := range map[string]string{"v0.8.0": "next", "v0.7.1": "next", "v0.7.0": "### Security\nseven", "v0.6.1": "six"} {
		if got, err := sectionOf(changelog, version); got != want || err != nil {
			t.Errorf("%s: %q, %v; want %q", version, got, err, want)
		}
	}
	if _, err := sectionOf("# Changelog\n## 0.7\nseven", "v0.8.0"); err == nil {
		t.Error("a version without a section has no error")
	}
}
