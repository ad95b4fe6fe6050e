package mesh_test

import (
	"os"
	"regexp"
	"strconv"
	"testing"

	"github.com/pawl-go/pawl/mesh"
)

func matches(t *testing.T, file, pattern string) [][]string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return regexp.MustCompile(pattern).FindAllStringSubmatch(string(text), -1)
}

// The mesh's page has a row for each error code, with the answer of OutcomeUnknown. TestErrors causes the errors on real nodes.
func TestThePageListsTheErrors(t *testing.T) {
	rows := map[string]string{}
	for _, m := range matches(t, "../docs/parts/mesh.md", "(?m)^\\| `([A-Z]\\w+)` \\|.*\\| ([a-z ]+) \\|$") {
		rows[m[1]] = m[2]
	}
	codes := matches(t, "errors.go", `(?m)^\t(\w+) (\w+)Code = "(\w+)"$`)
	if len(codes) != len(allCodes) || len(rows) != len(allCodes) {
		t.Errorf("errors.go has %d codes, the page %d, and the tests %d", len(codes), len(rows), len(allCodes))
	}
	for _, m := range codes {
		name, kind, code := m[1], m[2], m[3]
		err := map[string]error{
			"Send":    &mesh.SendError{Code: mesh.SendCode(code)},
			"Reply":   &mesh.ReplyError{Code: mesh.ReplyCode(code)},
			"Remote":  &mesh.ReplyError{Code: mesh.ReplyRemote, Err: &mesh.RemoteError{Code: mesh.RemoteCode(code)}},
			"Address": &mesh.AddressError{Code: mesh.AddressCode(code)},
		}[kind]
		want := strconv.FormatBool(mesh.OutcomeUnknown(err))
		if kind == "Op" || name == "ReplyRemote" || name == "AddressRemote" {
			want = "as its cause"
		}
		if rows[name] != want {
			t.Errorf("the page says %q of %s, want %q", rows[name], name, want)
		}
	}
}
