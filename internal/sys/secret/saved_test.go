package secret

import (
	"os"
	"path/filepath"
	"testing"
)

func TestTokensAsEditorsSaveThem(t *testing.T) {
	for _, saved := range []string{"\ufeffab\r\n", "\xff\xfea\x00b\x00\r\x00\n\x00", "\xfe\xff\x00a\x00b"} {
		file := filepath.Join(t.TempDir(), "token")
		if err := os.WriteFile(file, []byte(saved), 0o600); err != nil {
			t.Fatal(err)
		}
		var token Token
		if err := token.Read(file); err != nil || token.Text != "ab" {
			t.Errorf("%q: %q, %v", saved, token.Text, err)
		}
	}
}
