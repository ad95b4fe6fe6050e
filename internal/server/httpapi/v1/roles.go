package v1

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"encoding/json"
	"net/http"
	"strings"
	"sync"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/httpapi/access"
)

// sight classifies the answers of a route that only reads.
type sight uint8

const (
	closed     sight = iota // for operators only
	figures                 // without payloads
	document                // JSON, with payloads only in the fields that payloadFields names
	rawPayload              // a payload itself, or anything else that a monitor does not see
)

// sights lists the routes that others than operators may GET. A new route is closed until it is here.
var sights = map[string]sight{
	"/metrics": figures, "/v1/openapi.json": figures,
	"/v1/events": figures, // eventFilter rejects values=true of a monitor

	"/v1/waits": document, "/v1/problems": document, "/v1/stats": document, "/v1/schedules": document, "/v1/limits": document,
	"/v1/components": document, "/v1/components:history": document, "/v1/types": document, "/v1/types/{type}": document,
	"/v1/events:latest": document, "/v1/topics/{topic}": document, "/v1/questions": document, "/v1/questions/{question}": document,
	"/v1/invocations": document, "/v1/invocations:count": document, "/v1/invocations/{inv}": document,
	"/v1/invocations/{inv}/tree": document, "/v1/invocations/{inv}/history": document, "/v1/invocations/{inv}/steps": document,
	"/v1/invocations/{inv}/story": document, "/v1/actors/{type}/{id}/story": document, "/v1/search": document,
	"/v1/workflows": document, "/v1/releases": document, "/v1/offers": document, "/v1/history": document, "/v1/indexes": document, "/v1/actors:count": rawPayload,
	"/v1/actors": document, "/v1/actors/{type}/{id}": document, "/v1/actors/{type}/{id}/history": document,
	"/v1/actors/{type}/{id}/state": document, "/v1/actors/{type}/{id}/subscriptions": document,
	"/v1/reminders": document, "/v1/actors/{type}/{id}/reminders": document, "/v1/actors/{type}/{id}/reminders/{name}": document,

	"/v1/audit":                           rawPayload, // it has the names of people, and their reasons
	"/v1/actors/{type}/{id}/follow/{log}": rawPayload,
	"/v1/workflows/{type}/{id}/follow":    rawPayload,
	"/v1/invocations/{inv}/outcome":       rawPayload,
	"/v1/invocations/{inv}/input":         rawPayload, "/v1/invocations/{inv}/steps/{name}": rawPayload, "/v1/actors/{type}/{id}/offers/{name}/value": rawPayload,
	"/v1/actors/{type}/{id}/questions/{name}/subject": rawPayload, "/v1/actors/{type}/{id}/reminders/{name}/input": rawPayload,
	"/v1/actors/{type}/{id}/state/{key}": rawPayload, "/v1/actors/{type}/{id}/state/{key}/{entry}": rawPayload,
}

// payloadFields are the fields of documents that a monitor does not see.
var payloadFields = []string{"input", "value", "old", "entry", "entries", "data", "stack", "subject", "excerpt", "head", "labels"}

// admit returns the handler of a route that checks the sender's role first.
func (h *Handler) admit(d *described) serve {
	do, kind := d.serve, sights[d.path]
	switch {
	case d.path == "/v1/session" || strings.HasPrefix(d.path, "/v1/health/"):
		return do
	case d.method != http.MethodGet:
		kind = closed
	case kind == document:
		do = h.answers.share(do)
	}
	return func(w http.ResponseWriter, r *http.Request) error {
		v := visitorOf(r)
		switch {
		case kind == closed && v.Role != access.Operator:
			return forbid(v, "only an operator may "+d.method+" "+d.path)
		case v.Role != access.Operator && strings.HasPrefix(r.PathValue("type"), "\x00"):
			return forbid(v, "only an operator may read the engine's own actors")
		case v.Role == access.Monitor && (kind == rawPayload || r.URL.Query().Has("where") || r.URL.Query().Has("label")):
			return forbid(v, "it sees no inputs, results or state, and no audit trail")
		case kind == closed && v.Name != "":
			h.cfg.Logger.Info("request of an operator", "person", v.Name, "method", r.Method, "path", r.URL.EscapedPath())
		}
		return do(w, r)
	}
}

func forbid(v visitor, why string) error {
	p := problem(engine.ErrReadOnly, "%s has the role %s: %s", v.Name, v.Role, why)
	p.Status, p.Title = http.StatusForbidden, "the role does not allow it"
	return p
}

// cursorSeal encrypts cursors that contain a secret, with a key of this process.
var cursorSeal = sync.OnceValue(func() cipher.AEAD {
	var key [32]byte
	rand.Read(key[:])                              // never fails
	block, _ := aes.NewCipher(key[:])              // the length is right
	seal, _ := cipher.NewGCMWithRandomNonce(block) // the block is AES
	return seal
})

// withoutPayloads removes the payloadFields from a document, at any depth.
func withoutPayloads(doc []byte) ([]byte, error) {
	var v any
	d := json.NewDecoder(bytes.NewReader(doc))
	d.UseNumber()
	if err := d.Decode(&v); err != nil {
		return nil, err
	}
	dropPayloads(v)
	return json.Marshal(v)
}

func dropPayloads(v any) {
	switch v := v.(type) {
	case []any:
		for _, x := range v {
			dropPayloads(x)
		}
	case object:
		for _, name := range payloadFields {
			delete(v, name)
		}
		if _, isStep := v["name"]; isStep { // the progress of an invocation has only counts
			delete(v, "progress")
			delete(v, "settled") // it may name the two inputs of a key
		}
		for _, x := range v {
			dropPayloads(x)
		}
	}
}
