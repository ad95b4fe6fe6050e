package secret

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestRenewing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		own, also := filepath.Join(t.TempDir(), "token"), filepath.Join(t.TempDir(), "also")
		tokens := Token{Text: "old", File: own}.Renewing(also)
		for _, c := range []struct{ own, also, want string }{
			{"old\n", "\ufeff0123456789abcdef\r\n\r\nshort\r\n# a comment that is long\r\n", "old 0123456789abcdef"},
			{"new\n", "", "new"},
			{"", "", "new"}, // while an editor writes it
		} {
			os.WriteFile(own, []byte(c.own), 0o600)
			os.WriteFile(also, []byte(c.also), 0o600)
			time.Sleep(time.Second) //nolint:forbidigo // virtual time
			if got := strings.Join(tokens(), " "); got != c.want {
				t.Errorf("%+v: %q", c, got)
			}
		}
	})
}
