//go:build packages

package dunningrun

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// entry is a request to the bank or the mail service.
type entry struct {
	Path, Invoice, To, Subject, Payment string
	Cents                               int
}

// booking is an entry with the time of its first request.
type booking struct {
	entry
	at time.Time
}

// partners are the bank and the mail service. They book the first request with each idempotency key.
type partners struct {
	t   *testing.T
	url string
	// trap takes a request that is booked, and whose answer is held back until its sender has died.
	trap chan struct{}

	mu       sync.Mutex
	books    map[string][]booking // by invoice
	keys     map[string]entry
	requests map[[2]string]bool // by key and by life of the server
	changed  chan struct{}      // is closed and replaced at each booking
}

func newPartners(t *testing.T) *partners {
	p := &partners{
		t: t, trap: make(chan struct{}), changed: make(chan struct{}),
		books: map[string][]booking{}, keys: map[string]entry{}, requests: map[[2]string]bool{},
	}
	mux := http.NewServeMux()
	mux.HandleFunc("POST /{life}/{path...}", p.serve)
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	p.url = server.URL
	return p
}

// urlFor returns the URL for one life of the server, so that each request shows which process has sent it.
func (p *partners) urlFor(life int) string { return fmt.Sprintf("%s/%d", p.url, life) }

func (p *partners) serve(w http.ResponseWriter, r *http.Request) {
	e := entry{Path: "/" + r.PathValue("path")}
	if err := json.NewDecoder(r.Body).Decode(&e); err != nil { // the sender was killed
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	p.book(r.Header.Get("Idempotency-Key"), r.PathValue("life"), e)
	select {
	case p.trap <- struct{}{}:
		<-r.Context().Done()
	default:
	}
}

func (p *partners) book(key, life string, e entry) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.requests[[2]string{key, life}] {
		p.t.Errorf("%+v is sent twice with the key %q, without a kill in between", e, key)
	}
	p.requests[[2]string{key, life}] = true
	if first, repeated := p.keys[key]; repeated {
		if first != e {
			p.t.Errorf("the key %q is used for %+v and for %+v", key, first, e)
		}
		return
	}
	p.keys[key], p.books[e.Invoice] = e, append(p.books[e.Invoice], booking{e, time.Now()}) //nolint:forbidigo // the server is another process, on the real clock
	close(p.changed)
	p.changed = make(chan struct{})
}

// mails returns the mails for an invoice, and a channel that is closed at the next booking.
func (p *partners) mails(invoice string) ([]booking, <-chan struct{}) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(p.books[invoice]), func(b booking) bool { return !strings.HasPrefix(b.Path, "/mail") }), p.changed
}

// entries returns the books of an invoice.
func (p *partners) entries(invoice string) (all []entry) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, b := range p.books[invoice] {
		all = append(all, b.entry)
	}
	return all
}

// counts returns the numbers of invoices in the books, of bookings and of requests.
func (p *partners) counts() (invoices, bookings, requests int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.books), len(p.keys), len(p.requests)
}
