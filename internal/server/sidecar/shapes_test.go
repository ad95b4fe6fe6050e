package sidecar_test

import (
	"io"
	"net/http"
	"strings"
	"testing"
)

// TestAnswersAreKARs holds status, content type, location and body of answers to what
// KAR 1.3.10 answers, for clients that the conformance tests do not run.
func TestAnswersAreKARs(t *testing.T) {
	p := start(t)
	const (
		at, plain, object, value = thing + "k", "text/plain", "application/json", "application/kar+json"

		reminder     = `{"path":"/keep","targetTime":"2100-01-01T00:00:00Z","period":"1h","data":["x"]}`
		shown        = `{"Actor":{"Type":"Thing","ID":"k"},"id":"r","path":"/keep","targetTime":"2100-01-01T00:00:00Z","period":3600000000000,"encodedData":"[\"x\"]"}`
		subscription = `{"path":"/keep","topic":"t","contentType":"application/json"}`
		listed       = `{"actor":{"Type":"Thing","ID":"k"},"id":"s","path":"/keep","topic":"t","group":"","contenttype":"application/json","oldestoffset":false}`
	)
	for _, x := range []struct {
		verb, path, body             string
		status                       int
		contentType, location, given string
	}{
		{"POST", at + "/call/self", `[]`, 200, value, "", `{"value":"k"}`},
		{"POST", at + "/call/throw", `[]`, 200, value, "", `{"error":true,"message":"thrown","stack":"at x"}`},
		{"POST", at + "/call/throwpython", `[]`, 200, value, "", `{"error":true,"message":"ValueError: broken","stack":"Traceback (most recent call last):\n  File x\nValueError: broken\n"}`},
		{"POST", at + "/call/throwjava", `[]`, 200, value, "", `{"error":true,"message":"java.lang.NullPointerException","stack":"java.lang.NullPointerException\n\tat x\n"}`},
		{"POST", at + "/call/nothing", `[]`, 204, "", "", ``},
		{"POST", at + "/call/missing", `[]`, 404, plain, "", `no method missing`},
		{"POST", at + "/call/tailplain", `[]`, 200, value, "", `{"value":"OK"}`},
		{"POST", at + "/call/tailobject", `[]`, 200, value, "", `{"value":{"value":"OK"}}`},

		{"GET", "/kar/v1/service/echo/call/bare", ``, 200, "", "", `<html>`},
		{"GET", "/kar/v1/service/echo/call/object", ``, 200, object, "", `{"value":"OK"}`},

		{"GET", at + "/state/a?nilOnAbsent=true", ``, 200, "", "", ``},
		{"GET", at + "/state/a/b?nilOnAbsent=true", ``, 200, "", "", ``},
		{"PUT", at + "/state/a", `1`, 201, "", at + "/state/a", ``},
		{"PUT", at + "/state/a", `2`, 204, "", "", ``},
		{"PUT", at + "/state/a/b%20c", `1`, 201, "", at + "/state/a/b%20c", ``},
		{"GET", at + "/state/a", ``, 200, object, "", `2`},
		{"HEAD", at + "/state/a/b%20c", ``, 200, "", "", ``},
		{"HEAD", at + "/state/a/none", ``, 404, plain, "", ``},
		{"GET", at + "/state/none?nilOnAbsent=false", ``, 404, plain, "", `Thing/k has no such state`}, // the client for Java takes it for null
		{"POST", at + "/state", `{"updates":{"d":1},"submapremovals":{"a":["none"]},"submapupdates":{"a":{"e":2}}}`, 200, object, "", `{"added":2,"removed":0}`},
		{"POST", at + "/state", `{"removals":["d"],"submapremovals":{"a":["e"]}}`, 200, object, "", `{"added":0,"removed":2}`},
		{"POST", at + "/state/a", `{"op":"get"}`, 200, object, "", `{"b c":1}`},
		{"POST", at + "/state/a", `{"op":"keys"}`, 200, object, "", `["b c"]`},
		{"POST", at + "/state/a", `{"op":"size"}`, 200, object, "", `1`},
		{"GET", at + "/state", ``, 200, object, "", `{"a":2}`},
		{"DELETE", at + "/state/a", ``, 200, plain, "", `1`},
		{"DELETE", at + "/state", ``, 200, plain, "", `1`},

		{"GET", at + "/reminders/r?nilOnAbsent=true", ``, 200, object, "", `null`},
		{"PUT", at + "/reminders/r", reminder, 204, plain, "", ``},
		{"PUT", at + "/reminders/r", reminder, 200, plain, "", `OK`},
		{"GET", at + "/reminders/r", ``, 200, object, "", shown},
		{"GET", at + "/reminders", ``, 200, object, "", `[` + shown + `]`},
		{"DELETE", at + "/reminders/r", ``, 200, plain, "", `1`},
		{"DELETE", at + "/reminders/r?nilOnAbsent=true", ``, 200, plain, "", `0`},
		{"DELETE", at + "/reminders/r?nilOnAbsent=false", ``, 404, plain, "", `Thing/k has no reminder r`}, // for Java: none

		{"PUT", "/kar/v1/event/t", `{"numPartitions":1}`, 201, "", "/kar/v1/event/t", ``},
		{"PUT", "/kar/v1/event/t", ``, 200, plain, "", `Already existed`},
		{"PUT", at + "/events/s", subscription, 204, plain, "", ``},
		{"PUT", at + "/events/s", subscription, 200, plain, "", `OK`},
		{"GET", at + "/events/s", ``, 200, object, "", listed},
		{"GET", at + "/events", ``, 200, object, "", `[` + listed + `]`},
		{"DELETE", at + "/events", ``, 200, plain, "", `1`},
		{"POST", "/kar/v1/event/t/publish", `{}`, 200, plain, "", `OK`},
		{"DELETE", "/kar/v1/event/t", ``, 200, plain, "", `OK`},
		{"DELETE", at, ``, 202, plain, "", `OK`},
	} {
		r, err := http.NewRequestWithContext(t.Context(), x.verb, p.base+x.path, strings.NewReader(x.body))
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Content-Type", "application/json; charset=utf-8") // as the client for Java
		resp, err := p.scratch.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		b, err := io.ReadAll(resp.Body)
		resp.Body.Close()
		if err != nil {
			t.Fatal(err)
		}
		contentType, _, _ := strings.Cut(resp.Header.Get("Content-Type"), ";")
		if resp.StatusCode != x.status || contentType != x.contentType || resp.Header.Get("Location") != x.location || string(b) != x.given {
			t.Errorf("%s %s: %d %q, at %q: %s\nwant %d %q, at %q: %s", x.verb, x.path,
				resp.StatusCode, contentType, resp.Header.Get("Location"), b, x.status, x.contentType, x.location, x.given)
		}
	}
}
