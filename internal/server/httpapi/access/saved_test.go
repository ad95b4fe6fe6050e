package access

import (
	"log/slog"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestPeopleAsEditorsSaveThem(t *testing.T) {
	const token = "0123456789abcdef"
	const text = "# people\nann viewer " + token + "\n"
	for _, saved := range []string{"\ufeff" + text, strings.ReplaceAll(text, "\n", "\r"), "\xff\xfe" + strings.Join(strings.Split(text, ""), "\x00") + "\x00"} {
		file := filepath.Join(t.TempDir(), "people")
		if err := os.WriteFile(file, []byte(saved), 0o600); err != nil {
			t.Fatal(err)
		}
		d, err := NewDoor("", file, slog.Default())
		r := httptest.NewRequestWithContext(t.Context(), "GET", "/", nil)
		r.Header.Set("Authorization", "Bearer "+token)
		if p, _ := d.Identify(r); err != nil || p != (Person{"ann", Viewer}) {
			t.Errorf("%q: %v, %v", saved, p, err)
		}
	}
}
