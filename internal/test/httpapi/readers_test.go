package httpapi_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/loghead"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
	"github.com/pawl-go/pawl/internal/test/kit/login"
	"github.com/pawl-go/pawl/internal/worker/live"
)

const (
	boxLog      = "/v1/actors/Box/a/follow/kept"
	viewerToken = "0123456789abcdef"
)

// boxConsole serves an application over TCP. The function appends to the log of a box.
func boxConsole(t *testing.T, admitted pawl.ConsoleOption) (url string, note func(box, text string)) {
	app, err := pawl.Open(t.Context(), "local:"+shortDir(t)+"?durability=process", pawl.Config{App: "boxes", Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	pawl.Register[Box](app)
	if err := app.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(app.Console(admitted))
	t.Cleanup(func() { server.CloseClientConnections(); server.Close(); app.Close() })
	return server.URL, func(box, text string) {
		if _, err := pawl.Call(app.Context(t.Context()), pawl.Actor[*Box](box), (*Box).Note, text); err != nil {
			t.Fatal(err)
		}
	}
}

// begin returns a response whose body has not been read.
func begin(t *testing.T, method, url, body string, header ...string) *http.Response {
	r, _ := http.NewRequestWithContext(t.Context(), method, url, strings.NewReader(body))
	if header != nil {
		r.Header.Set(header[0], header[1])
	}
	resp, err := (&http.Client{Timeout: longestAnswer}).Do(r)
	if err != nil {
		t.Error(err)
		return &http.Response{Body: http.NoBody}
	}
	t.Cleanup(func() { resp.Body.Close() })
	return resp
}

func firstField(resp *http.Response, name string) string {
	for lines := bufio.NewScanner(resp.Body); lines.Scan(); {
		if value, ok := strings.CutPrefix(lines.Text(), name+": "); ok {
			return value
		}
	}
	return ""
}

func TestAFollowerHasACursorAtOnce(t *testing.T) {
	t.Parallel()
	url, note := boxConsole(t, login.Anyone)
	for _, text := range []string{"into an empty log", "behind an entry"} {
		cursor := firstField(begin(t, "GET", url+boxLog+"?after=-0", ""), "id")
		note("a", text)
		if got := firstField(begin(t, "GET", url+boxLog+"?after=-0", "", "Last-Event-ID", cursor), "data"); !strings.Contains(got, text) {
			t.Errorf("%q leads to %q, not to %q", cursor, got, text)
		}
	}
}

// The command follows a log in this way. Its connection breaks before the first entry.
func TestTheClientKeepsACursorWithoutAnUpdate(t *testing.T) {
	t.Parallel()
	url, note := boxConsole(t, login.Anyone)
	breaking := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/event-stream")
		fmt.Fprintf(w, "id: %s\n\n", firstField(begin(t, "GET", url+r.URL.RequestURI(), ""), "id"))
	}))
	defer breaking.Close()
	cursor, got := "-0", ""
	for _, server := range []string{breaking.URL, url} {
		c, err := client.Open(server)
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), longestAnswer)
		c.Follow(ctx, engine.Actor{Type: "Box", ID: "a"}, "kept", &cursor, func(u *v1.Update) error { got = string(u.Value); return io.EOF })
		cancel()
		note("a", "missed")
	}
	if !strings.Contains(got, "missed") {
		t.Errorf("the cursor %q leads to %q", cursor, got)
	}
}

func TestFollowersThatDoNotReadHaveABudget(t *testing.T) {
	if testing.Short() {
		t.Skip("a test under load")
	}
	t.Parallel()
	const size, followers = 4_000_000, 50
	url, note := boxConsole(t, login.Anyone)
	for range 6 { // more than the buffers of a connection take
		note("a", strings.Repeat("x", size))
	}
	note("small", "served")
	statuses, served := make(chan int), 0
	get := func() { statuses <- begin(t, "GET", url+boxLog, "").StatusCode }
	for range live.ReaderBytes/size + 1 {
		go get()
	}
	for range live.ReaderBytes/size + 1 {
		<-statuses
	}
	for range followers {
		go get()
	}
	for range followers {
		if <-statuses != http.StatusTooManyRequests {
			served++
		}
	}
	if served == followers {
		t.Errorf("all %d further followers are served", served)
	}
	if got := firstField(begin(t, "GET", url+"/v1/actors/Box/small/follow/kept", ""), "data"); !strings.Contains(got, "served") {
		t.Errorf("a follower of small entries gets %q", got)
	}
}

// JSON has six bytes for a "<", so no buffer of a connection takes this entry.
func TestTheBudgetOfFollowersCountsEscapedText(t *testing.T) {
	if testing.Short() {
		t.Skip("a test under load")
	}
	t.Parallel()
	const size, followers = 4_000_000, 7
	url, note := boxConsole(t, login.Anyone)
	note("a", strings.Repeat("x", size))
	// Go would record the text escaped, unlike the other languages.
	if put := begin(t, "PUT", url+"/v1/actors/Box/a/state/kept/"+loghead.Key(1), `"`+strings.Repeat("<", size)+`"`); put.StatusCode != http.StatusNoContent {
		t.Fatal(put.Status)
	}
	statuses, held := make(chan int), 0
	for range followers {
		go func() { statuses <- begin(t, "GET", url+boxLog, "").StatusCode }()
	}
	for range followers {
		if <-statuses == http.StatusOK {
			held += 6 * size
		}
	}
	if held == 0 || held > live.ReaderBytes {
		t.Errorf("the followers hold %d MiB, and the bound is %d MiB", held>>20, live.ReaderBytes>>20)
	}
}

func TestStreamsEndWithTheRightToReadThem(t *testing.T) {
	t.Parallel()
	for name, later := range map[string]string{"removed": "", "replaced": "bo viewer fedcba9876543210", "demoted": "bo monitor " + viewerToken, "logout": "bo viewer " + viewerToken} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			file := filepath.Join(t.TempDir(), "people")
			write := func(text string) {
				if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			write("bo viewer " + viewerToken)
			url, _ := boxConsole(t, pawl.WithPeople(file))
			proof := []string{"Authorization", "Bearer " + viewerToken}
			if name == "logout" {
				cookie, _, _ := strings.Cut(begin(t, "POST", url+"/v1/session", fmt.Sprintf(`{"token":%q}`, viewerToken)).Header.Get("Set-Cookie"), ";")
				proof = []string{"Cookie", cookie}
			}
			streams := []*http.Response{begin(t, "GET", url+boxLog, "", proof...), begin(t, "GET", url+"/v1/events", "", proof...)}
			if write(later); name == "logout" {
				begin(t, "DELETE", url+"/v1/session", "", proof...)
			}
			for _, s := range streams {
				if text, err := io.ReadAll(s.Body); s.StatusCode != http.StatusOK || err != nil || !strings.Contains(string(text), `"code":"unauthorized"`) {
					t.Errorf("%s: %s %q, %v", s.Request.URL.Path, s.Status, text, err)
				}
			}
		})
	}
}

func TestAStreamEndsWithTheLoginOfTheApplication(t *testing.T) {
	t.Parallel()
	var out atomic.Bool
	url, _ := boxConsole(t, pawl.WithLogin(func(*http.Request) (name, role string) {
		if out.Load() {
			return "", ""
		}
		return "bo", "viewer"
	}))
	stream := begin(t, "GET", url+boxLog, "")
	out.Store(true)
	if got := firstField(stream, "data"); !strings.Contains(got, "unauthorized") {
		t.Error(got)
	}
}
