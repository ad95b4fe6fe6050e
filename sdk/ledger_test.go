//go:build packages

package sdk

import (
	"cmp"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// ledger is a bank outside of the application. It books each POST once for its Idempotency-Key, and a POST without a key every time.
type ledger struct {
	t   *testing.T
	url string

	mu      sync.Mutex
	changed chan struct{}   // closed and replaced at each change
	keys    map[string]bool // the keys that are booked
	entries map[string]int  // the number of entries, by the path of their POST without the first slash
	losing  map[string]bool // the paths whose requests are lost, each with whether a request has come
	status  map[string]int  // the paths that are booked, and then answered with an error
}

func newLedger(t *testing.T) *ledger {
	l := &ledger{t: t, changed: make(chan struct{}), keys: map[string]bool{}, entries: map[string]int{}, losing: map[string]bool{}, status: map[string]int{}}
	server := httptest.NewServer(l)
	t.Cleanup(func() {
		server.CloseClientConnections() // a lost request waits for its client's end
		server.Close()
	})
	l.url = server.URL
	return l
}

func (l *ledger) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	_, _ = io.Copy(io.Discard, r.Body) // the server notices a closed connection only after the body
	status, lost := l.book(strings.TrimPrefix(r.URL.Path, "/"), r.Header.Get("Idempotency-Key"))
	if lost {
		<-r.Context().Done()
		return
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_, _ = io.WriteString(w, "{}")
}

func (l *ledger) book(path, key string) (status int, lost bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if _, lost = l.losing[path]; lost {
		l.losing[path] = true
	} else if key == "" || !l.keys[key] {
		l.keys[key] = true
		l.entries[path]++
	}
	close(l.changed)
	l.changed = make(chan struct{})
	return cmp.Or(l.status[path], http.StatusOK), lost
}

// answer gives the requests for a path a status, although they are booked, until the returned function is called.
func (l *ledger) answer(path string, status int) (stop func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.status[path] = status
	return func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		delete(l.status, path)
	}
}

// lose leaves the requests for a path unbooked and unanswered, until the returned function is called.
func (l *ledger) lose(path string) (stop func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.losing[path] = false
	return func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		delete(l.losing, path)
	}
}

// await waits until a request has come for one of the paths.
func (l *ledger) await(paths ...string) {
	l.t.Helper()
	patience := time.After(rig.Patience)
	for {
		l.mu.Lock()
		changed := l.changed
		hasCome := slices.ContainsFunc(paths, func(path string) bool { return l.entries[path] > 0 || l.losing[path] })
		l.mu.Unlock()
		if hasCome {
			return
		}
		select {
		case <-changed:
		case <-patience:
			l.t.Fatalf("the ledger has had no request for %q, and has %q", paths, l.list())
		}
	}
}

// list returns the path of each entry, sorted.
func (l *ledger) list() (paths []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, path := range slices.Sorted(maps.Keys(l.entries)) {
		paths = append(paths, slices.Repeat([]string{path}, l.entries[path])...)
	}
	return paths
}

// has requires exactly these entries.
func (l *ledger) has(paths ...string) {
	l.t.Helper()
	if got, want := l.list(), slices.Sorted(slices.Values(paths)); !slices.Equal(got, want) {
		l.t.Errorf("the ledger has %q, want %q", got, want)
	}
}
