package config

import (
	"encoding/binary"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"
)

func TestABinarySecretIsNotDecoded(t *testing.T) {
	for _, secret := range []string{"a\x00b\x00c\x00d\x00e\x00f\x00g\x00h\x00", "\xff\xfe0123456789abcdef"} {
		file := filepath.Join(t.TempDir(), "secret")
		if err := os.WriteFile(file, []byte(secret+"\r\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := readSecret(file); string(got) != secret {
			t.Errorf("the secret %q is read as %q, %v", secret, got, err)
		}
	}
}

func TestAFileInUTF16NeedsItsMark(t *testing.T) {
	const text = "\ufeffhosts:\r\n  one: { hostId: 1, connectUri: one.example:7001 }\r\n"
	wide, _ := binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune(text)))
	_, plain := Parse("hosts.yaml", []byte(text))
	if _, err := Parse("hosts.yaml", wide); (err == nil) != (plain == nil) || err != nil && err.Error() != plain.Error() {
		t.Errorf("in UTF-16 the error is %v, and in UTF-8 %v", err, plain)
	}
	if _, err := Parse("hosts.yaml", wide[2:]); err == nil || !strings.Contains(err.Error(), "UTF-16") {
		t.Errorf("without the mark the error is %v", err)
	}
}
