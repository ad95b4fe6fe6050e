package console

import (
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
)

func TestSizeAndSources(t *testing.T) {
	forbidden := regexp.MustCompile(`(?i)innerHTML|outerHTML|insertAdjacentHTML|document\.write|\beval\(|https?://`)
	packed, plain := 0, 0
	for name, f := range files() {
		packed, plain = packed+min(len(f.packed), len(f.plain)), plain+len(f.plain)
		if found := forbidden.Find(f.plain); found != nil && !strings.HasPrefix(name, "lib/") && name != "icon.svg" {
			t.Errorf("%s contains %s", name, found)
		}
	}
	if t.Logf("%d bytes as sent, %d unpacked", packed, plain); packed >= 250_000 {
		t.Error("the console has 250 KB or more")
	}
}

func TestContentPolicy(t *testing.T) {
	for _, address := range []string{"/ui/", "/ui/index.html", "/ui/actors/File/app.js"} {
		w := httptest.NewRecorder()
		Serve(w, httptest.NewRequestWithContext(t.Context(), "GET", address, nil))
		if p := w.Header().Get("Content-Security-Policy"); !strings.HasPrefix(p, "default-src 'none'") || strings.Contains(p, "unsafe") || w.Header().Get("X-Content-Type-Options") != "nosniff" {
			t.Errorf("%s has the headers %v", address, w.Header())
		}
	}
}
