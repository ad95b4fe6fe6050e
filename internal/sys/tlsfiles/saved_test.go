package tlsfiles_test

import (
	"os"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/tlsfiles"
	"github.com/pawl-go/pawl/internal/sys/tlsfiles/tlstest"
)

func TestFilesAsEditorsSaveThem(t *testing.T) {
	ca := tlstest.New(t, "ca")
	pair := ca.Pair(t, "host")
	for _, file := range []string{pair.Cert, pair.Key, string(ca.Authority())} {
		b, _ := os.ReadFile(file)
		if err := os.WriteFile(file, []byte("\ufeff"+strings.ReplaceAll(string(b), "\n", "\r")), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := tlsfiles.Server(pair, ca.Authority()); err != nil {
		t.Error(err)
	}
}
