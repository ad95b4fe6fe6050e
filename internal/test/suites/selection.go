package main

import (
	"path"
	"regexp"
	"slices"
	"strings"
)

// selection is a set of Go tests in one module. If two selections of a tier have a test, the more specific selection runs that
// test: "internal/engine/local" before "engine", a named test before its folder, and a subtest before its test.
type selection struct {
	module string // its folder; empty for the root module
	// folders are separated by spaces, and include their subfolders. Their tests begin in this order, so the longest come first.
	folders string
	// names are tests or subtests of exactly those folders, separated by spaces, each of which must run. If empty, all tests run.
	names string
	// optional lets a named test skip itself, with its named subtests, on a machine that cannot run it.
	optional bool
	// quick selects the files without a build tag, with -short and with Go's cache of results.
	quick bool
}

// batch is one command go test.
type batch struct {
	packages  []string // folders of the module
	run, skip []string // names of tests and subtests
}

// batches divides the selection's share of the packages of its module into commands. The flag -skip applies to all packages of a command,
// and tests of different packages may share a name. So a package that leaves tests to other selections gets its own command.
func (s selection) batches(packages []string, tier []part) (all []batch) {
	others := s.rivals(tier)
	shared := batch{run: strings.Fields(s.names)}
	for _, pkg := range s.share(packages, others) {
		if skip := s.leaves(pkg, others); skip != nil {
			all = append(all, batch{[]string{pkg}, shared.run, skip})
		} else {
			shared.packages = append(shared.packages, pkg)
		}
	}
	if shared.packages != nil {
		all = append(all, shared)
	}
	return all
}

// rivals returns the selections of a tier with which s divides the tests, including s.
func (s selection) rivals(tier []part) (found []selection) {
	for _, p := range tier {
		for _, other := range p.tests {
			if other.module == s.module && other.quick == s.quick {
				found = append(found, other)
			}
		}
	}
	return found
}

// share returns the packages in which s runs tests.
func (s selection) share(packages []string, rivals []selection) (own []string) {
	if s.names != "" {
		return strings.Fields(s.folders)
	}
	var listed []string
	for _, other := range rivals {
		if other.names == "" {
			listed = append(listed, strings.Fields(other.folders)...)
		}
	}
	for folder := range strings.FieldsSeq(s.folders) {
		for _, pkg := range packages {
			if nearest(listed, pkg) == folder {
				own = append(own, pkg)
			}
		}
	}
	return own
}

// nearest returns the innermost of the folders that contains a package, or the root.
func nearest(folders []string, pkg string) string {
	for pkg != "." && !slices.Contains(folders, pkg) {
		pkg = path.Dir(pkg)
	}
	return pkg
}

// leaves returns the tests of a package that s leaves to more specific selections.
func (s selection) leaves(pkg string, rivals []selection) (names []string) {
	for _, other := range rivals {
		if !slices.Contains(strings.Fields(other.folders), pkg) {
			continue
		}
		for name := range strings.FieldsSeq(other.names) {
			isParent := func(own string) bool { return strings.HasPrefix(name, own+"/") }
			if s.names == "" || slices.ContainsFunc(strings.Fields(s.names), isParent) {
				names = append(names, name)
			}
		}
	}
	slices.Sort(names) // go test uses the first alternative that matches, so a test must stand before its subtests
	return names
}

// pattern returns the value of -run or -skip that matches exactly these tests and subtests.
func pattern(names []string) string {
	var alternatives []string
	for _, name := range names {
		alternatives = append(alternatives, "^"+strings.ReplaceAll(regexp.QuoteMeta(name), "/", "$/^")+"$")
	}
	return strings.Join(alternatives, "|")
}
