package shell

import (
	"encoding/hex"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestPowerShellGetsEachWord(t *testing.T) {
	script, want := "\ufefffunction show([string]$word) { [BitConverter]::ToString([Text.Encoding]::UTF8.GetBytes($word)) }\n", ""
	for text, word := range map[string]string{
		"order/ann-1":      `order/ann-1`,
		`C:\shop\data`:     `C:\shop\data`,
		`C:\my shop`:       `'C:\my shop'`,
		"":                 `''`,
		"it's":             `'it''s'`,
		"'; echo x; '":     `'''; echo x; '''`,
		"\u2019; echo x":   "'\u2019\u2019; echo x'",
		"$(echo x)`n":      "'$(echo x)`n'",
		"a,b":              `'a,b'`,
		"@a":               `'@a'`,
		"ann@example.com":  `ann@example.com`,
		"-a.b":             `'-a.b'`,
		"a\n\"$x":          `"a$([char]10)$([char]34)$([char]36)x"`,
		"\u202e\U0001f600": `"$([char]8238)$([char]55357)$([char]56832)"`,
		"a\x00b":           `"a\000b"`,
	} {
		if got := WordOn("windows", text); got != word {
			t.Errorf("%q is written as %s, want %s", text, got, word)
		}
		script += "show " + WordOn("windows", text) + "\n"
		want += hex.EncodeToString([]byte(strings.ReplaceAll(text, "\x00", `\000`))) + "\n"
	}
	t.Run("pwsh", func(t *testing.T) {
		if _, err := exec.LookPath("pwsh"); err != nil {
			t.Skip(err)
		}
		file := filepath.Join(t.TempDir(), "words.ps1")
		if err := os.WriteFile(file, []byte(script), 0o600); err != nil {
			t.Fatal(err)
		}
		out, err := exec.CommandContext(t.Context(), "pwsh", "-NoProfile", "-File", file).CombinedOutput()
		if got := strings.NewReplacer("-", "", "\r", "").Replace(strings.ToLower(string(out))); got != want || err != nil {
			t.Errorf("PowerShell reads\n%s\nas\n%s\nwant\n%s\n%v", script, got, want, err)
		}
	})
}
