package secret

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/platform"
)

func TestExposed(t *testing.T) {
	top := platform.OpenTempDir(t)
	dir, file := filepath.Join(top, "data"), filepath.Join(top, "data", "token")
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte("x"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		top, dir, file os.FileMode
		path, want     string
	}{
		{0o755, 0o755, 0o600, dir, "chmod -R go= " + dir},
		{0o755, 0o750, 0o600, dir, "chmod -R go= " + dir}, // a group is others, too
		{0o755, 0o755, 0o644, file, "chmod go= " + file},
		{0o755, 0o755, 0o600, file, ""},
		{0o755, 0o700, 0o644, file, ""},
		{0o755, 0o700, 0o644, dir, ""},
		{0o700, 0o755, 0o644, file, ""},
		{0o755, 0o755, 0o644, filepath.Join(dir, "none"), ""},
	} {
		for path, mode := range map[string]os.FileMode{top: c.top, dir: c.dir, file: c.file} {
			if err := os.Chmod(path, mode); err != nil {
				t.Fatal(err)
			}
		}
		err := Exposed(c.path)
		if c.want == "" && err != nil || c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%v %v %v: %v, want %q", c.top, c.dir, c.file, err, c.want)
		}
	}
}

func TestRead(t *testing.T) {
	file := filepath.Join(t.TempDir(), "token")
	if new(Token).Read(file) == nil {
		t.Error("a file that is not there is read")
	}
	for text, want := range map[string]string{"open sesame\n": "open sesame", " \n": ""} {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		var token Token
		if err := token.Read(file); token.Text != want || (err == nil) != (want != "") {
			t.Errorf("%q: %+v, %v", text, token, err)
		}
	}
}

func TestTokens(t *testing.T) {
	file := filepath.Join(t.TempDir(), "token")
	const long = "0123456789abcdef"
	for _, c := range []struct {
		token Token
		want  string
	}{
		{Token{Text: long, File: file, Host: "127.0.0.1"}, "[]"},
		{Token{Text: long, File: file, Host: "10.0.0.1", TLS: true}, "[]"},
		{Token{Host: "10.0.0.1"}, "[]"},
		{Token{Text: long[1:], Host: "localhost"}, "15 characters"},
		{Token{Text: long, Host: "pawl.example.com"}, "in the clear"},
		{Token{Text: long}, "in the clear"},
	} {
		if got := fmt.Sprint(c.token.Exposed()); !strings.Contains(got, c.want) {
			t.Errorf("%+v: %s, want %s", c.token, got, c.want)
		}
	}
}
