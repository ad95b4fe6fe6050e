//go:build packages

package paymentsrun

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path"
	"strings"
	"sync"
)

// A fault is the fate of one request.
type fault int

const (
	none        fault = iota
	limited           // 429, which is not stored
	locked            // 401, which is not stored
	unavailable       // 503 of a proxy, which is not stored
	lost              // executed and stored; the connection breaks
	failsBefore       // a stored 500 without the effect
	failsAfter        // a stored 500 with the effect
	late              // the connection breaks; the request arrives at land
	slow              // the request holds its key and its connection, and is executed at land
	overtaken         // the late request lands just before this one
	pending           // accepted; the money moves at land
	bounces           // a refund with the status failed
	removed           // the customer removes the card just before this request
	bySupport         // support refunds the charge just before this request
)

type object = map[string]any

type answer struct {
	status int // 0 breaks the connection
	body   object
}

// stored is the use of a key. Its answer has no status while the request is executed.
type stored struct {
	request string
	answer
}

// standIn follows docs.stripe.com/api/idempotent_requests and docs.stripe.com/error-low-level.
// An operation is the last word of a POST's path, such as confirm.
type standIn struct {
	mu      sync.Mutex
	faults  faults           // for the next requests
	always  map[string]fault // for the requests after those
	keys    map[string]*stored
	status  map[string]string // of intents and refunds, by id
	repaid  map[string]bool   // by intent
	removed string            // the card that is detached from its customer
	delayed func()
	ledger  []string
	counts  map[string]int // by operation, and by operation and status, such as "confirm 409"
}

type faults map[string][]fault

func failure(status int, kind, code string) answer {
	return answer{status, object{"error": object{"type": kind, "code": code, "message": code}}}
}

func invalid(code string) answer { return failure(400, "invalid_request_error", code) }

func (s *standIn) locked(do func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	do()
}

func (s *standIn) land()       { s.locked(func() { s.delayed() }) }
func (s *standIn) heal()       { s.locked(func() { clear(s.always) }) }
func (s *standIn) expireKeys() { s.locked(func() { clear(s.keys) }) }

func (s *standIn) count(what string) (n int) {
	s.locked(func() { n = s.counts[what] })
	return n
}

func (s *standIn) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.ParseForm() != nil {
		panic(http.ErrAbortHandler)
	}
	var a answer
	var f fault
	s.locked(func() {
		op := path.Base(r.URL.Path)
		if f = s.always[op]; len(s.faults[op]) > 0 {
			f, s.faults[op] = s.faults[op][0], s.faults[op][1:]
		}
		a = s.receive(r, f)
		s.counts[op]++
		s.counts[fmt.Sprint(op, " ", a.status)]++
	})
	if f == slow {
		<-r.Context().Done()
	}
	if a.status == 0 || f == lost {
		panic(http.ErrAbortHandler)
	}
	w.WriteHeader(a.status)
	_ = json.NewEncoder(w).Encode(a.body) // the client may have been killed
}

// receive is all that comes before the layer for idempotency.
func (s *standIn) receive(r *http.Request, f fault) answer {
	if f == removed {
		s.removed = r.Form.Get("payment_method")
	}
	switch {
	case f == locked:
		return failure(401, "invalid_request_error", "api_key_expired")
	case f == limited:
		return failure(429, "invalid_request_error", "rate_limit")
	case f == unavailable:
		return failure(503, "api_error", "unavailable")
	case path.Dir(r.URL.Path) == "/v1/payment_methods":
		return s.showCard(path.Base(r.URL.Path))
	case r.Method == http.MethodGet:
		return s.show(path.Base(r.URL.Path))
	case r.Form.Has("payment_method") && !strings.HasPrefix(r.Form.Get("payment_method"), "pm_"):
		return invalid("resource_missing")
	case s.removed != "" && r.Form.Get("payment_method") == s.removed: // the worst case: no code, and it hides a stored answer
		return invalid("")
	case f == bySupport:
		s.refund(r.Form.Get("payment_intent"), none)
	case f == late:
		s.delayed = func() { s.once(r, none) }
		return answer{}
	case f == overtaken:
		s.delayed()
	}
	return s.once(r, f)
}

// once executes a request unless its key is known.
func (s *standIn) once(r *http.Request, f fault) answer {
	key, use := r.Header.Get("Idempotency-Key"), &stored{request: r.URL.Path + "?" + r.Form.Encode()}
	switch first := s.keys[key]; {
	case key == "":
	case first == nil:
		s.keys[key] = use
	case first.request != use.request:
		s.ledger = append(s.ledger, "misuse of a key")
		return failure(400, "idempotency_error", "other_request")
	case first.status == 0:
		return failure(409, "idempotency_error", "idempotency_key_in_use")
	default:
		return first.answer
	}
	if f == slow {
		s.delayed = func() { use.answer = s.execute(r, none) }
	} else if f != failsBefore {
		use.answer = s.execute(r, f)
	}
	if f == failsBefore || f == failsAfter {
		use.answer = failure(500, "api_error", "internal")
	}
	return use.answer
}

func (s *standIn) execute(r *http.Request, f fault) answer {
	op, id := path.Base(r.URL.Path), path.Base(path.Dir(r.URL.Path))
	switch card := r.Form.Get("payment_method"); {
	case op == "payment_intents":
		id = fmt.Sprint("pi_", len(s.status)+1)
		s.status[id] = "requires_payment_method"
	case op == "refunds":
		return s.refund(r.Form.Get("payment_intent"), f)
	case s.status[id] != "requires_payment_method":
		return invalid("payment_intent_unexpected_state")
	case op == "cancel":
		s.book(id, "canceled", "cancel")
	case card == "pm_declined":
		s.book(id, "requires_payment_method", "decline")
		return failure(402, "card_error", "card_declined")
	case f == pending:
		s.status[id], s.delayed = "processing", func() { s.book(id, "succeeded", "charge "+card) }
	default:
		s.book(id, "succeeded", "charge "+card)
	}
	return s.show(id)
}

func (s *standIn) refund(intent string, f fault) answer {
	id := fmt.Sprint("re_", len(s.status)+1)
	switch {
	case s.status[intent] != "succeeded":
		return invalid("payment_intent_unexpected_state")
	case s.repaid[intent]:
		return invalid("charge_already_refunded")
	case f == bounces:
		s.status[id] = "failed"
	case f == pending:
		s.status[id], s.delayed = "pending", func() { s.book(id, "succeeded", "refund") }
	default:
		s.book(id, "succeeded", "refund")
	}
	s.repaid[intent] = f != bounces
	return s.show(id)
}

func (s *standIn) book(id, status, entry string) {
	s.status[id], s.ledger = status, append(s.ledger, entry)
}

func (s *standIn) showCard(id string) answer {
	if !strings.HasPrefix(id, "pm_") {
		return failure(404, "invalid_request_error", "resource_missing")
	}
	body := object{"id": id, "object": "payment_method", "customer": "cus_ann"}
	if id == s.removed {
		body["customer"] = nil
	}
	return answer{200, body}
}

func (s *standIn) show(id string) answer {
	body := object{"id": id, "object": "refund", "status": s.status[id]}
	if n, ok := strings.CutPrefix(id, "pi_"); ok {
		body["object"], body["latest_charge"] = "payment_intent", nil
		if s.status[id] == "succeeded" {
			body["latest_charge"] = "ch_" + n
		}
	}
	return answer{200, body}
}
