package counter

import (
	"os"
	"path/filepath"
	"testing"
)

func TestStoreReportsADamagedFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "store")
	if err := os.WriteFile(path, []byte("{"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := NewStore(path).Get("a"); err == nil {
		t.Error("a damaged store reads as empty")
	}
}
