package host

import (
	"bytes"
	"encoding/json"
	"net/http"
	"strings"
	"unicode/utf8"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// Request is an HTTP request to a service, as a payload.
type Request struct {
	Verb   string      `json:"verb"`
	Path   string      `json:"path"` // escaped, with its query
	Header http.Header `json:"header,omitempty"`
	Body   []byte      `json:"body,omitempty"`
	// AsValue: an actor has ended with the request, whose caller expects a value of it.
	AsValue bool `json:"asvalue,omitempty"`
}

// Call makes the call of an actor of the service that serves nothing else.
func (r *Request) Call(name, id string) dispatch.Call {
	b, err := json.Marshal(r)
	if err != nil { // strings and bytes
		panic(err)
	}
	return dispatch.Call{To: engine.Actor{Type: ServicePrefix + name, ID: id}, Method: "request", Payload: b}
}

// Response is the answer of a service, as an outcome.
type Response struct {
	Status int         `json:"status"`
	Header http.Header `json:"header,omitempty"`
	Body   []byte      `json:"body,omitempty"`
}

// responseMark begins an outcome that is a Response: a chain of tail calls may
// end at a service, and no JSON begins so.
var responseMark = []byte("HTTP ")

// ResponseOf reads an outcome. Not ok: it is that of a method.
func ResponseOf(value []byte) (r Response, ok bool) {
	rest, ok := bytes.CutPrefix(value, responseMark)
	return r, ok && json.Unmarshal(rest, &r) == nil
}

// service is one request to a service.
type service struct {
	stateless
	host *Host
}

var _ dispatch.Instance = (*service)(nil)

// Activate does nothing: a service has no actors.
func (*service) Activate(*dispatch.Attempt) error { return nil }

// Deactivate does nothing.
func (*service) Deactivate() {}

// Invoke makes the request. Whatever is answered is the outcome.
func (s *service) Invoke(attempt *dispatch.Attempt, _ *dispatch.Method, payload []byte) dispatch.Result {
	var r Request
	if err := json.Unmarshal(payload, &r); err != nil || r.Verb == "" || len(r.Path) == 0 || r.Path[0] != '/' {
		return dispatch.Result{Failure: engine.Fail(engine.ErrBadPayload, "a request to a service needs verb and path")}
	}
	a, err := s.host.ask(attempt, r.Verb, r.Path, r.Header, r.Body)
	if err != nil {
		return dispatch.Result{Failure: s.host.broken(attempt, err)}
	}
	path, _, _ := strings.Cut(r.Path, "?")
	s.host.metrics.answered(attempt.Self().Type[len(ServicePrefix):], path, a.status, a.took)
	if r.AsValue && a.status == http.StatusOK {
		return dispatch.Result{Value: a.value()}
	}
	b, err := json.Marshal(Response{a.status, a.header, a.body})
	if err != nil { // strings and bytes
		panic(err)
	}
	return dispatch.Result{Value: append(bytes.Clone(responseMark), b...)}
}

// value is an answer as a method would return it: a body that is not JSON becomes a string.
func (a *answer) value() []byte {
	if utf8.Valid(a.body) && json.Valid(a.body) {
		return a.body
	}
	b, err := json.Marshal(string(a.body))
	if err != nil { // a string
		panic(err)
	}
	return b
}
