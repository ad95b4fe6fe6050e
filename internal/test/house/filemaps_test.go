package house

import (
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const fileMapHeading = "# The files"

var (
	// fileName also matches a path, so that a file of another package is not taken for one of this package.
	fileName = regexp.MustCompile(`[\w/]+\.go\b`)
	// otherMapHeading has the headings under which a map would escape the check.
	otherMapHeading = regexp.MustCompile(`(?m)^# Files\b.*$`)
)

// A reader trusts a package's map of its files, so the map names every file except doc.go and the tests, and no file that is gone.
func TestFileMapsAreComplete(t *testing.T) {
	files := map[string][]string{}
	sources(t, func(file string, _ []byte) {
		dir := strings.TrimPrefix(path.Dir(file), ".")
		files[dir] = append(files[dir], path.Base(file))
	})
	maps := 0
	for dir, p := range tree(t) {
		if heading := otherMapHeading.FindString(p.comment); heading != "" {
			t.Errorf("%s: rename the heading %q of the package comment to %q", dir, heading, fileMapHeading)
		}
		named, hasMap := filesInMap(p.comment)
		if !hasMap {
			continue
		}
		maps++
		for _, file := range files[dir] {
			if file != "doc.go" && !slices.Contains(named, file) {
				t.Errorf("%s: add %s to the section %q of the package comment", dir, file, fileMapHeading)
			}
		}
		for _, file := range named {
			if !slices.Contains(files[dir], file) {
				t.Errorf("%s: the section %q of the package comment names %s, which does not exist", dir, fileMapHeading, file)
			}
		}
	}
	if maps == 0 {
		t.Errorf("no package comment has the section %q", fileMapHeading)
	}
}

// filesInMap returns the package's own files that its map names.
func filesInMap(comment string) (files []string, hasMap bool) {
	_, section, hasMap := strings.Cut(comment, "\n"+fileMapHeading+"\n")
	section, _, _ = strings.Cut(section, "\n# ")
	isPath := func(name string) bool { return strings.Contains(name, "/") }
	return slices.DeleteFunc(fileName.FindAllString(section, -1), isPath), hasMap
}
