//go:build packages

package console_test

import (
	"encoding/base64"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// The server refuses every route that changes something to both reading roles, and no answer to a
// monitor has a payload.
func TestReadingRoles(t *testing.T) {
	const secret = "s3cret"
	s := served(t, true)
	id := s.done(s.tell("Mailbox/jun", "Send", secret))
	s.set("Mailbox/jun", "notes/"+secret, secret)
	s.do("PUT", "actors/Mailbox/jun/reminders/r", `{"method": "Send", "input": "s3cret", "every": "1h"}`)
	s.tell("Order/1", "Refund", secret)
	s.until("questions", secret)
	s.park("ines", bounce, 1)
	fill := strings.NewReplacer("{type}", "Mailbox", "{id}", "jun", "{inv}", id, "{key}/{entry}", "notes/"+secret, "{key}", "last", "{name}", "r")
	queries := map[string][]string{
		"/v1/events": {"?after=0&follow=false", "?after=0&follow=false&values=true"}, "/v1/events:latest": {"", "?values=true"},
		"/v1/actors/{type}/{id}/follow/{log}": {"?follow=false"},
		"/v1/search":                          {"?q=jun"}, "/v1/actors": {"", "?type=Mailbox&indexed=true", "?type=Mailbox&where=last", "?type=Mailbox&where=last&fields=last&descending=true", "?type=Mailbox&fields=last"}, "/v1/actors:count": {"?type=Mailbox&by=last"},
	}
	seen, question := 0, get[v1.Page[v1.Question]](s, "questions").Items[0].ID
	for route, methods := range get[struct{ Paths map[string]map[string]any }](s, "openapi.json").Paths {
		if route == "/v1/session" {
			continue
		}
		path := regexp.MustCompile(`[{}]`).ReplaceAllString(fill.Replace(route), "")
		if queries[route] == nil {
			queries[route] = []string{""}
		}
		for method := range methods {
			for _, query := range queries[route] {
				if resp, _ := s.send(strings.ToUpper(method), path+query, "{}"); resp.StatusCode != 401 && !strings.Contains(route, "/health/") {
					t.Errorf("%s %s without a token: %s", method, route, resp.Status)
				}
				for _, person := range []string{"bo", "cy"} { // in this order, so that a shared answer would leak
					resp, text := s.send(strings.ToUpper(method), path+query, "{}", "Authorization", "Bearer token-of-"+person+"-0000", "Cache-Control", "max-age=60")
					closed := method != "get" || route == "/v1/backup" || route == "/v1/profiles/{name}" || route == "/v1/lines" || strings.Contains(route, "/watch/") // it runs a method
					closed = closed || strings.HasSuffix(route, "/saved")                                                                                              // like a backup, it has the secret behind the ids of questions
					switch has := strings.Contains(text, secret); {
					case closed && (resp.StatusCode != 403 || !strings.Contains(text, `"read_only"`)), !closed && person == "bo" && resp.StatusCode == 403,
						has && person == "cy", strings.Contains(text, question):
						t.Errorf("%s %s as %s: %s %.300s", method, route, person, resp.Status, text)
					case has:
						seen++
					}
				}
			}
		}
	}
	if resp, _ := s.send("GET", "/v1/actors?type=Mailbox&where=last:"+secret, "", "Authorization", "Bearer token-of-cy-0000"); resp.StatusCode != 403 {
		t.Errorf("a monitor can guess values: %s", resp.Status)
	}
	if _, text := s.send("GET", "/v1/search?q="+secret, "", "Authorization", "Bearer token-of-cy-0000"); strings.Contains(text, "jun") || !strings.Contains(s.do("GET", "search?q="+secret, ""), "jun") {
		t.Errorf("only a monitor must not find an actor by a value: %s", text)
	}
	if seen < 15 {
		t.Errorf("a viewer has seen the payload in only %d answers", seen)
	}

	p := s.openAs("bo", "needs")
	p.Shows("nav", "may only read")
	p.Shows("button:disabled", "Resume")
	p.Click("button", "log out")
	logIn(p, "cy")
	for path, shows := range map[string]string{"actors/Mailbox/jun": "hidden from your role", "invocations/" + id: "hidden from your role", "events": "Mailbox/jun"} {
		s.visit(p, screen{path: path, shows: shows})
		p.Wait(`!document.querySelector("main button:enabled")`)
	}
}

// A viewer can page through the questions, and finds their ids neither in a cursor nor in the engine's own state.
func TestQuestionsOfAViewer(t *testing.T) {
	s, bo := served(t, true), []string{"Authorization", "Bearer token-of-bo-0000"}
	s.tell("Order/1", "Refund", "")
	s.tell("Order/2", "Refund", "")
	s.until("components", `"questions":2`)
	var page v1.Page[v1.Question]
	for _, actor := range []string{"1", "2"} {
		_, text := s.send("GET", "/v1/questions?limit=1&cursor="+page.Next, "", bo...)
		s.must(json.Unmarshal([]byte(text), &page))
		if key, _ := base64.RawURLEncoding.DecodeString(page.Next); page.Items[0].Actor != actor || strings.Contains(string(key), "approval") {
			t.Errorf("%s, with the cursor %q", text, key)
		}
	}
	if resp, text := s.send("GET", "/v1/actors/%00questions/all/state", "", bo...); resp.StatusCode != 403 {
		t.Error(text)
	}
	if resp, text := s.send("GET", "/v1/invocations/trial%2Fann/saved", "", bo...); resp.StatusCode != 403 { // it has the origin
		t.Error(text)
	}
}

func TestForeignPagesAreRefused(t *testing.T) {
	const pause = "/v1/actors/Bank/nordic/pause"
	for _, s := range []*shop{served(t, true), embedded(t)} {
		resp, _ := s.send("POST", "/v1/session", `{"token": "token-of-alice-0000"}`)
		cookie, _, _ := strings.Cut(resp.Header.Get("Set-Cookie"), ";")
		if resp, text := s.send("POST", pause, "", "Cookie", cookie, "Sec-Fetch-Site", "same-origin"); resp.StatusCode != 204 {
			t.Fatalf("the console's own request: %s", text)
		}
		foreign := [][]string{{"Sec-Fetch-Site", "cross-site"}, {"Sec-Fetch-Site", "same-site"}, {"Origin", "https://evil.example"}}
		if s.server != nil { // an application's own login decides under which names it answers
			foreign = append(foreign, []string{"Host", "evil.example"})
		}
		for _, h := range foreign {
			for _, with := range []string{cookie, ""} {
				if resp, _ := s.send("POST", pause, "", h[0], h[1], "Cookie", with); resp.StatusCode != 403 && resp.StatusCode != 401 {
					t.Errorf("%s with %v and the cookie %q: %s", s.url, h, with, resp.Status)
				}
			}
		}
	}
}

func TestConsoleOfAnApp(t *testing.T) {
	s := &shop{T: t}
	app := s.join("local:"+t.TempDir(), "shop-1")
	guarded, broken := app.Console(pawl.WithPeople(s.file(people))), app.Console(pawl.WithPeople(s.file(people+"x")))
	const here, away, alice = "127.0.0.1:1", "192.0.2.1:1", "Bearer token-of-alice-0000"
	for i, c := range []struct {
		h                   http.Handler
		from, header, value string
		want                int
	}{
		{guarded, here, "", "", 401},
		{guarded, here, "Authorization", "Bearer ", 401},
		{guarded, away, "Authorization", alice, 200},
		{broken, here, "Authorization", alice, 401},
		{app.Console(pawl.WithPeople("")), here, "", "", 401},
	} {
		r, w := httptest.NewRequestWithContext(t.Context(), "GET", "http://localhost/v1/waits", nil), httptest.NewRecorder()
		r.RemoteAddr = c.from
		r.Header.Set(c.header, c.value)
		if c.h.ServeHTTP(w, r); w.Code != c.want {
			t.Errorf("case %d: status %d, want %d", i, w.Code, c.want)
		}
	}
}
