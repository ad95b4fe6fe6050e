package main

import (
	"encoding/json"
	"fmt"
	"log"
	"net/http"
	"strings"
	"sync"
	"time"
)

const creditLimit = 100_000 // cents

// The time from a request to its effect. A refund can overtake its charge.
const (
	chargeTime = time.Second
	usualTime  = 100 * time.Millisecond
)

// books holds what the partners have done.
type books struct {
	log     *log.Logger
	answers sync.Map // by idempotency key

	mu      sync.Mutex
	effects int
	charges map[string]int // cents that are not refunded, by the key of the charge
}

// request has the fields of all operations.
type request struct {
	Cents                     int
	Charge, Label, Name, Text string

	path, key string
}

type answer struct {
	ID    string `json:"id,omitempty"`
	Error string `json:"error,omitempty"`

	status int
	to     request
}

type operation func(request) answer

func handler(do operation) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		req := request{path: r.URL.Path, key: r.Header.Get("Idempotency-Key")}
		if err := json.NewDecoder(r.Body).Decode(&req); err != nil {
			writeJSON(w, http.StatusBadRequest, answer{Error: "read the body as JSON: " + err.Error()})
			return
		}
		a := do(req)
		writeJSON(w, a.status, a)
	}
}

func writeJSON(w http.ResponseWriter, status int, body any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body) // fails only if the client has left
}

// after runs an operation with mu held, after a delay. It does so even if the client has left.
func (b *books) after(delay time.Duration, do operation) operation {
	return func(r request) answer {
		time.Sleep(delay)
		b.mu.Lock()
		defer b.mu.Unlock()
		return do(r)
	}
}

func (b *books) oncePerKey(do operation) operation {
	return func(r request) answer {
		if r.key == "" {
			return answer{status: http.StatusBadRequest, Error: "send the header Idempotency-Key"}
		}
		inUse := answer{status: http.StatusConflict, Error: "a request with this Idempotency-Key is in progress", to: r}
		stored, known := b.answers.LoadOrStore(r.key, inUse)
		a := stored.(answer)
		switch {
		case !known:
			a = do(r)
			a.to = r
			b.answers.Store(r.key, a)
		case a.to != r:
			return answer{status: http.StatusUnprocessableEntity, Error: "this Idempotency-Key has served another request"}
		}
		return a
	}
}

// record prints an effect, and returns the answer with its id.
func (b *books) record(r request, effect string) answer {
	b.effects++
	b.log.Printf("%s: %s", partnerOf(r.path), effect)
	return answer{status: http.StatusOK, ID: fmt.Sprint("P", b.effects)}
}

func (b *books) decline(r request, subject any) answer {
	b.log.Printf("%s: declined %v", partnerOf(r.path), subject)
	return answer{status: http.StatusPaymentRequired, Error: "declined"}
}

func partnerOf(path string) string {
	partner, _, _ := strings.Cut(strings.TrimPrefix(path, "/"), "/")
	return partner
}

func (b *books) charge(r request) answer {
	if r.Cents > creditLimit {
		return b.decline(r, r.Cents)
	}
	b.charges[r.key] = r.Cents
	return b.record(r, fmt.Sprint("charged ", r.Cents))
}

// refund pays nothing for a charge that is still on its way, and does not stop it.
func (b *books) refund(r request) answer {
	cents := b.charges[r.Charge]
	delete(b.charges, r.Charge)
	return b.record(r, fmt.Sprint("refunded ", cents))
}

func (b *books) ship(r request) answer {
	if r.Label == "" {
		return answer{status: http.StatusBadRequest, Error: "the label is empty"}
	}
	return b.record(r, "shipped to "+r.Label)
}

func (b *books) screen(r request) answer {
	if r.Name == "Eve Il" {
		return b.decline(r, r.Name)
	}
	return b.record(r, "screened "+r.Name)
}

func (b *books) mail(r request) answer { return b.record(r, r.Text) }
