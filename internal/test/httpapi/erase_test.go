package httpapi_test

import (
	"crypto/rand"
	"strconv"
	"strings"
	"testing"
)

func TestAnErasedActorIsInNoAnswer(t *testing.T) {
	do := boxes(t)
	text := rand.Text()
	do(200, "POST", "/v1/actors/Box/ann/call/Note", strconv.Quote(text))
	do(204, "PUT", "/v1/actors/Box/ann/state/items/"+text, strconv.Quote(text))
	_, header := do(202, "POST", "/v1/actors/Box/ann/tell/Keep", strconv.Quote(text), "Idempotency-Key: once")
	inv := strings.TrimSuffix(header.Get("Location"), "/outcome")
	do(0, "GET", inv+"/outcome?wait=30s", "")
	look := func(want bool) {
		t.Helper()
		for _, path := range []string{
			"/v1/invocations?since=1h", "/v1/invocations?order=oldest", inv, inv + "/history", inv + "/story", inv + "/tree",
			"/v1/events?after=0&follow=false&values=true", "/v1/events:latest?values=true", "/v1/actors/Box/ann/state",
		} {
			if got, _ := do(0, "GET", path, "", "Cache-Control: no-cache"); strings.Contains(got, text) != want {
				t.Errorf("%s: %s", path, got)
			}
		}
	}
	look(true)
	if got, _ := do(200, "POST", "/v1/actors/Box/ann/erase", ""); !strings.Contains(got, `"invocations":2,"files_by":`) {
		t.Error(got)
	}
	look(false)
	if got, _ := do(200, "GET", "/v1/actors/Box/ann/story", ""); !strings.Contains(got, `"steps":[]`) {
		t.Error(got)
	}
	do(404, "POST", "/v1/actors/Box/ann/call/Keep", strconv.Quote(text), "Idempotency-Key: once")
}

func TestAnErasureByLabelKeepsThePersonOutOfTheTrail(t *testing.T) {
	do := boxes(t)
	do(200, "POST", "/v1/actors/Box/bo/call/Note", `"kept"`)
	for _, body := range []string{``, `{}`, `{"labels": {}}`, `{"labels": {"customer": ""}}`, `{"labels": {"customer": null}}`, `{"label": {"customer": "ann"}}`, `{"actors": [{"type": "Box"}]}`} {
		do(400, "POST", "/v1/actors:erase", body)
	}
	if got, _ := do(200, "POST", "/v1/actors:erase", `{"actors": [{"type": "Box", "id": "bo"}], "dry_run": true}`); got != `{"invocations":1,"runs":[],"open":[]}` {
		t.Error(got)
	}
	do(200, "POST", "/v1/actors:erase", `{"labels": {"customer": "ann-label"}, "actors": [{"type": "Box", "id": "ann-box"}, {"type": "Box", "id": "ann-cart"}]}`)
	if got, _ := do(200, "GET", "/v1/audit", ""); strings.Contains(got, "ann-") || !strings.Contains(got, `"labels":"customer"`) {
		t.Error(got)
	}
	if got, _ := do(200, "GET", "/v1/invocations", ""); !strings.Contains(got, "kept") {
		t.Error(got)
	}
}
