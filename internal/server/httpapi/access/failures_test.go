package access

import (
	"bytes"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestFailedLoginsAreLogged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log bytes.Buffer
		d, _ := NewDoor("the-right-token", "", slog.New(slog.NewTextHandler(&log, nil)))
		r := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/v1/session", nil)
		login := func(token string) { _, _ = d.Login(httptest.NewRecorder(), r, token) }
		if login("the-right-token"); log.Len() > 0 {
			t.Errorf("after a login the log has %s", &log)
		}
		for range 100 {
			login("s3cret")
		}
		time.Sleep(2 * time.Minute) //nolint:forbidigo // virtual time
		login("s3cret")
		text := log.String()
		if strings.Count(text, "a login has failed") != 61 || !strings.Contains(text, "address=192.0.2.1") || !strings.Contains(text, "not_logged=40") || strings.Contains(text, "s3cret") {
			t.Errorf("the log is\n%s", text)
		}
	})
}
