package httpapi_test

import (
	"errors"
	"net/http"
	"testing"
	"time"

	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
)

// TestKeysArriveIntact: each of these keys is one of its own, by the client, and in the body.
func TestKeysArriveIntact(t *testing.T) {
	do, c := boxesWithClient(t)
	target := client.Target{Type: "Box", ID: "a", Method: "Add"}
	keys := []string{
		"x", "x ", " x", "x\t", "\tx", "X", "a b", `"x"`, `"x`, `x"`, `x\`, `\"x`, `"`, `""`, "ü", "鍵", "a/b", "a,b", "a;b=c", "%20", "\xff",
	}
	for round := range 2 {
		ids := map[string]string{}
		for _, key := range keys {
			r, err := c.Tell(t.Context(), target, []byte("1"), key, time.Time{})
			if err != nil {
				t.Fatalf("%q: %v", key, err)
			}
			if other, ok := ids[r.ID]; ok {
				t.Errorf("%q is the key %q", key, other)
			}
			ids[r.ID] = key
		}
		if got, _ := do(200, "POST", "/v1/actors/Box/a/call/Add", "0"); got != "21" {
			t.Errorf("round %d: %s requests for %d keys", round, got, len(keys))
		}
	}
	if _, h := do(202, "POST", "/v1/invocations", `{"verb": "tell", "type": "Box", "id": "a", "method": "Add", "input": 1, "key": "x "}`); h == nil {
		t.Error("no answer")
	}
	if got, _ := do(200, "POST", "/v1/actors/Box/a/call/Add", "0"); got != "21" {
		t.Errorf("the key of a body is another than that of a header: %s", got)
	}
}

// TestBadKeys: the client rejects a key that HTTP cannot carry, and the server a header
// that names no key.
func TestBadKeys(t *testing.T) {
	do, c := boxesWithClient(t)
	for _, key := range []string{"x\n", "x\r\nIf-Match: y", "\x00", "\x7f"} {
		_, err := c.Call(t.Context(), client.Target{Type: "Box", ID: "a", Method: "Add"}, []byte("1"), key, -1)
		p, ok := errors.AsType[*v1.Problem](err)
		if !ok || p.Code != v1.CodeBadRequest || p.OutcomeUnknown {
			t.Errorf("%q: %v", key, err)
		}
	}
	for _, header := range []string{"Idempotency-Key: ", `Idempotency-Key: ""`} {
		do(http.StatusBadRequest, "POST", "/v1/actors/Box/a/call/Add", "1", header)
	}
	if got, _ := do(200, "POST", "/v1/actors/Box/a/call/Add", "0"); got != "0" {
		t.Errorf("%s requests were made", got)
	}
}
