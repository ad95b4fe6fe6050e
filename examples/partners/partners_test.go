package main

import (
	"context"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
)

func TestEffectsHappenOncePerKey(t *testing.T) { synctest.Test(t, effectsHappenOncePerKey) }

func effectsHappenOncePerKey(t *testing.T) {
	var effects strings.Builder
	partners := newPartners(&effects)
	left, leave := context.WithCancel(t.Context())
	leave() // so a silent partner returns
	for _, step := range []struct {
		route, key, body string
		status           int
		answer, effect   string
	}{
		{"POST /bank/charges", "", `{"cents": 5}`, 400, `{"error":"send the header Idempotency-Key"}`, ""},
		{"PUT /bank/state", "", "down", 200, "", ""},
		{"POST /bank/charges", "a", `{"cents": 5}`, 503, `{"error":"down"}`, ""},
		{"PUT /bank/state", "", "silent", 200, "", ""},
		{"POST /bank/charges", "a", `{"cents": 5}`, 200, "", "bank: charged 5"},
		{"PUT /bank/state", "", "off", 400, "send up, down, busy, locked or silent as the body", ""},
		{"PUT /bank/state", "", "up", 200, "", ""},
		{"POST /bank/charges", "a", `{"cents": 5}`, 200, `{"id":"P1"}`, ""},
		{"POST /bank/refunds", "a", `{"charge": "a"}`, 422, `{"error":"this Idempotency-Key has served another request"}`, ""},
		{"POST /bank/refunds", "b", `{"charge": "a"}`, 200, `{"id":"P2"}`, "bank: refunded 5"},
		{"POST /bank/refunds", "c", `{"charge": "late"}`, 200, `{"id":"P3"}`, "bank: refunded 0"},
		{"POST /bank/charges", "late", `{"cents": 5}`, 200, `{"id":"P4"}`, "bank: charged 5"},
		{"POST /mail/messages", "d", `{"text": "Hi"}`, 200, `{"id":"P5"}`, "mail: Hi"},
		{"POST /mail/messages", "d", `{"text": "Hi"}`, 200, `{"id":"P6"}`, "mail: Hi"},
		{"POST /bank/charges", "e", `{"cents": 500000}`, 402, `{"error":"declined"}`, "bank: declined 500000"},
		{"POST /carrier/parcels", "f", `{}`, 400, `{"error":"the label is empty"}`, ""},
		{"PUT /mail/state", "", "busy", 200, "", ""},
		{"POST /mail/messages", "", `{}`, 429, `{"error":"busy"}`, ""},
		{"PUT /mail/state", "", "locked", 200, "", ""},
		{"POST /mail/messages", "", `{}`, 401, `{"error":"locked"}`, ""},
	} {
		effects.Reset()
		method, path, _ := strings.Cut(step.route, " ")
		w, r := httptest.NewRecorder(), httptest.NewRequestWithContext(left, method, path, strings.NewReader(step.body))
		r.Header.Set("Idempotency-Key", step.key)
		partners.ServeHTTP(w, r)
		if w.Code != step.status || strings.TrimSpace(w.Body.String()) != step.answer || strings.TrimSpace(effects.String()) != step.effect {
			t.Errorf("%+v: got %d %q, with the effect %q", step, w.Code, w.Body, &effects)
		}
	}
}
