package main

import "testing"

func TestChangesAreThoseOfOneVersion(t *testing.T) {
	const changelog = "# Changelog\n## [Unreleased]\nnext\n## 1.7\n### Security\nseven\n## [1.6.1] - 2026-01-02\nsix"
	for version, want := range map[string]string{"v1.8.0": "next", "v1.7.1": "next", "v1.7.0": "### Security\nseven", "v1.6.1": "six"} {
		if got, err := sectionOf(changelog, version); got != want || err != nil {
			t.Errorf("%s: %q, %v; want %q", version, got, err, want)
		}
	}
	if _, err := sectionOf("# Changelog\n## 1.7\nseven", "v1.8.0"); err == nil {
		t.Error("a version without a section has no error")
	}
}
