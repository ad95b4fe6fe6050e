package v1

import (
	"bytes"
	"maps"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/server/httpapi/access"
	"github.com/pawl-go/pawl/internal/sys/memory"
)

// documents shares answers among the clients that accept one of some age:
//
//	Cache-Control: max-age=3, max-stale=30
//
// Such a client gets an answer that is up to max-age seconds old. An answer that was expensive may
// be up to max-stale seconds older. Other clients always get a new one.
type documents struct {
	mu   sync.Mutex
	kept map[string]*slot // by role and address
	size int              // of the documents made since kept was emptied
}

const (
	// reuseFactor times the time that an answer took is the time for which it may be stale.
	reuseFactor = 500
	mostKept    = 32 << 20 // bytes, with the full budget of memory
)

type slot struct {
	turn chan struct{} // full while a request reads or replaces last
	last *recorded
}

// recorded is an answer with status 200.
type recorded struct {
	bytes.Buffer
	header http.Header
	began  time.Time
	took   time.Duration
}

func (d *recorded) Header() http.Header { return d.header }
func (d *recorded) WriteHeader(int)     {}

// record makes a new answer, without the payloads that its reader may not see.
func record(do serve, r *http.Request) (*recorded, error) {
	d := &recorded{header: http.Header{}, began: time.Now()}
	if err := do(d, withGaps(d, r)); err != nil {
		return nil, err
	}
	if visitorOf(r).Role == access.Monitor {
		b, err := withoutPayloads(d.Bytes())
		if err != nil {
			return nil, err
		}
		d.Reset()
		d.Write(b)
	}
	d.header.Set("Content-Length", strconv.Itoa(d.Len()))
	d.header.Set("Cache-Control", "no-store")
	d.header.Set("ETag", etag(d.Bytes()))
	d.took = time.Since(d.began)
	return d, nil
}

// share returns the handler of a route whose answers are JSON documents.
func (ds *documents) share(do serve) serve {
	return func(w http.ResponseWriter, r *http.Request) error {
		d, err := ds.get(do, r)
		if err != nil {
			return err
		}
		maps.Copy(w.Header(), d.header)
		if r.Header.Get("If-None-Match") == d.header.Get("ETag") {
			w.WriteHeader(http.StatusNotModified)
			return nil
		}
		send(w, d.Bytes())
		return nil
	}
}

func (ds *documents) get(do serve, r *http.Request) (*recorded, error) {
	control := r.Header.Get("Cache-Control")
	if !strings.Contains(control, "max-age=") {
		return record(do, r)
	}
	asked, s := time.Now(), ds.slot(string(visitorOf(r).Role)+r.Header.Get(HeaderPartial)+r.URL.RequestURI())
	select {
	case s.turn <- struct{}{}:
		defer func() { <-s.turn }()
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}
	if d := s.last; d != nil && asked.Sub(d.began) < seconds(control, "max-age=")+min(seconds(control, "max-stale="), reuseFactor*d.took) {
		return d, nil
	}
	d, err := record(do, r)
	if s.last = d; err == nil {
		ds.mu.Lock()
		ds.size += d.Len()
		ds.mu.Unlock()
	}
	return d, err
}

func (ds *documents) slot(key string) *slot {
	ds.mu.Lock()
	defer ds.mu.Unlock()
	if ds.kept == nil || ds.size > memory.Current().Scale(mostKept) {
		ds.kept, ds.size = map[string]*slot{}, 0
	}
	if ds.kept[key] == nil {
		ds.kept[key] = &slot{turn: make(chan struct{}, 1)}
		ds.size += len(key) + 1024
	}
	return ds.kept[key]
}

// seconds returns the value of a directive of Cache-Control, or 0.
func seconds(control, directive string) time.Duration {
	_, rest, _ := strings.Cut(control, directive)
	rest, _, _ = strings.Cut(rest, ",")
	n, _ := strconv.ParseUint(strings.TrimSpace(rest), 10, 16)
	return time.Duration(n) * time.Second
}
