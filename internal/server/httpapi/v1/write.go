package v1

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"maps"
	"net/http"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/sys/human"
)

// etagOfValue names a value of state, whether or not it is stored apart.
func etagOfValue(v []byte) string { return etag(large.Identity(v)) }

// etag names some bytes.
func etag(v []byte) string {
	sum := sha256.Sum256(v)
	return `"` + hex.EncodeToString(sum[:16]) + `"`
}

// keyOfState is the durable field, or the entry of a map, that the path names.
func keyOfState(r *http.Request) engine.Key {
	k := engine.Key{Field: r.PathValue("key"), Entry: r.PathValue("entry")}
	k.InMap = r.Pattern == "entry"
	return k
}

// putField serves PUT .../state/{key} and .../state/{key}/{entry}.
func (h *Handler) putField(w http.ResponseWriter, r *http.Request) error {
	v, err := h.valueOf(r, asState, actorIs(actorOf(r)))
	if err != nil {
		return err
	}
	k := keyOfState(r)
	w.Header().Set("ETag", etagOfValue(v))
	return h.writeState(w, r, &k, engine.Write{Op: engine.Put, Key: k, Value: v})
}

// dropField serves DELETE .../state/{key} and .../state/{key}/{entry}.
func (h *Handler) dropField(w http.ResponseWriter, r *http.Request) error {
	k := keyOfState(r)
	writes := []engine.Write{{Op: engine.Delete, Key: k}}
	if !k.InMap {
		writes = append(writes, engine.Write{Op: engine.Clear, Key: engine.Key{Field: k.Field}})
	}
	return h.writeState(w, r, &k, writes...)
}

// patchState serves PATCH .../state and .../state/{key}: many durable fields, or many
// entries of a map, in one record. Null removes (RFC 7396, at the top).
func (h *Handler) patchState(w http.ResponseWriter, r *http.Request) error {
	var in map[string]json.RawMessage
	if err := body(r, &in); err != nil {
		return err
	}
	if len(in) == 0 {
		return problem(CodeBadRequest, "the body is a JSON object with the values to change")
	}
	var writes []engine.Write
	for _, name := range slices.Sorted(maps.Keys(in)) {
		k := engine.Key{Field: name}
		if r.Pattern == "key" {
			k = engine.Key{Field: r.PathValue("key"), Entry: name, InMap: true}
		}
		wr := engine.Write{Op: engine.Put, Key: k, Value: in[name]}
		if string(in[name]) == "null" {
			wr.Op, wr.Value = engine.Delete, nil
		}
		writes = append(writes, wr)
	}
	return h.writeState(w, r, nil, writes...)
}

// deactivate serves POST .../deactivate. Any change of the state from outside drops the
// instance; this one deletes a durable field without a name, which no actor has.
func (h *Handler) deactivate(w http.ResponseWriter, r *http.Request) error {
	return h.writeState(w, r, nil, engine.Write{Op: engine.Delete})
}

// writeState writes, in one record, if the condition on the value at k holds. It is
// compared with the recorded value: a method that runs meanwhile may still come between;
// pause the actor where that matters.
func (h *Handler) writeState(w http.ResponseWriter, r *http.Request, k *engine.Key, writes ...engine.Write) error {
	a, err := targetOf(r)
	if err != nil {
		return err
	}
	if err := h.checkWrites(r.Context(), a.Type, writes); err != nil {
		return err
	}
	h.states.Lock()
	defer h.states.Unlock()
	if k != nil {
		if err := h.condition(r, *k); err != nil {
			return err
		}
	}
	if writes, err = h.withVersion(r.Context(), a, writes); err != nil {
		return err
	}
	if err := h.rt.Session().Operator().Write(r.Context(), a, writes); err != nil {
		return refused(err)
	}
	w.WriteHeader(http.StatusNoContent)
	return nil
}

// condition holds If-Match and If-None-Match: * to the recorded value.
func (h *Handler) condition(r *http.Request, k engine.Key) error {
	match, none := r.Header.Get("If-Match"), r.Header.Get("If-None-Match")
	if match == "" && none == "" {
		return nil
	}
	v, ok, err := h.rt.Session().Lookup(r.Context(), actorOf(r), k)
	if err != nil {
		return err
	}
	if (match == "" || ok && (match == "*" || match == etagOfValue(v))) && (none == "" || none == "*" && !ok) {
		return nil
	}
	p := problem(CodeConflict, "the value changed since you read it, so the condition failed; read it again")
	p.Status = http.StatusPreconditionFailed
	return p
}

// jsonOf returns a body as JSON in UTF-8, and rejects any other: readers would see another text.
func jsonOf(body []byte) ([]byte, error) {
	b, err := human.JSON(body)
	if err != nil {
		return nil, problem(engine.ErrBadPayload, "the body is %s", err)
	}
	return b, nil
}
