package owner

import (
	"cmp"
	"net/http"
	"net/http/httptrace"
	"sync"
)

// HeaderNonce is in the responses of a server that accepts the token of its owner.
const HeaderNonce = "Pawl-Nonce"

// Transport adds a ticket to the requests for the user's own servers, unless they have a header Authorization. It repeats
// a request that was rejected because it did not know the server's nonce yet. It is safe for concurrent use.
type Transport struct {
	Base http.RoundTripper // an *http.Transport; nil: http.DefaultTransport

	servers sync.Map // has a visit for each host and port
}

// visit is what the tickets for one server process are made of.
type visit struct {
	nonce string
	token Token
}

// Client returns a client with a Transport over base, which may be nil.
func Client(base http.RoundTripper) *http.Client {
	return &http.Client{Transport: &Transport{Base: base}}
}

func (t *Transport) base() http.RoundTripper { return cmp.Or(t.Base, http.DefaultTransport) }

// RoundTrip implements http.RoundTripper.
func (t *Transport) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Header.Get("Authorization") != "" {
		return t.base().RoundTrip(r)
	}
	stored, _ := t.servers.Load(r.URL.Host)
	known, _ := stored.(visit)
	answer, err := t.base().RoundTrip(known.withTicket(r))
	if err != nil {
		return nil, err
	}
	nonce := answer.Header.Get(HeaderNonce)
	if nonce == "" || nonce == known.nonce {
		return answer, nil
	}
	known = visit{nonce, Find()}
	t.servers.Store(r.URL.Host, known)
	if answer.StatusCode != http.StatusUnauthorized {
		return answer, nil
	}
	again := known.withTicket(r)
	if r.Body != nil && r.Body != http.NoBody {
		if r.GetBody == nil {
			return answer, nil
		}
		again.Body, err = r.GetBody()
	}
	_ = answer.Body.Close() // it is only read
	if err != nil {
		return nil, err
	}
	return t.base().RoundTrip(again)
}

// withTicket returns a copy of a request that gets its ticket once it has a connection, since a name such as localhost has
// several addresses, and a stranger may listen at one of them.
func (v visit) withTicket(r *http.Request) *http.Request {
	if v.token == "" {
		return r
	}
	var c *http.Request
	c = r.Clone(httptrace.WithClientTrace(r.Context(), &httptrace.ClientTrace{GotConn: func(got httptrace.GotConnInfo) {
		c.Header.Del("Authorization") // of an earlier connection
		if Reaches(got.Conn) {
			c.Header.Set("Authorization", "Bearer "+v.token.Ticket(got.Conn.RemoteAddr(), v.nonce))
		}
	}}))
	return c
}

// CloseIdleConnections serves the method of http.Client.
func (t *Transport) CloseIdleConnections() {
	(&http.Client{Transport: t.Base}).CloseIdleConnections()
}
