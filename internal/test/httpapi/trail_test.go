package httpapi_test

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// listedAct has the members of an act that the tests look at.
type listedAct struct {
	ID, Person, Via, Action, Status, Code string
	Verified, Direct                      bool
	Objects                               []struct{ Type, ID, Invocation, Refused string }
	Details                               map[string]string
}

func (a listedAct) String() string {
	text := cmp.Or(a.Person, "-") + " " + a.Action
	for _, o := range a.Objects {
		text += " " + strings.TrimSuffix(o.Type+"/"+o.ID+"!"+o.Refused, "!")
	}
	return strings.TrimSpace(text + " " + a.Status + " " + a.Code)
}

func actsIn(t *testing.T, text string) v1.Page[listedAct] {
	t.Helper()
	var page v1.Page[listedAct]
	if err := json.Unmarshal([]byte(text), &page); err != nil || page.Items == nil {
		t.Fatalf("no page of acts: %s", text)
	}
	return page
}

func wantActs(t *testing.T, text string, want ...string) {
	t.Helper()
	var got []string
	for _, a := range slices.Backward(actsIn(t, text).Items) {
		got = append(got, a.String())
	}
	if !slices.Equal(got, want) {
		t.Errorf("the trail is\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

const (
	asAlice   = "Authorization: Bearer token-of-alice-0000"
	asViewer  = "Authorization: Bearer token-of-bo-0000"
	asMonitor = "Authorization: Bearer token-of-cy-0000"
)

// boxesWithPeople returns the socket of the boxes, and their console with a login.
func boxesWithPeople(t *testing.T) (do asker, console http.Handler) {
	people := filepath.Join(t.TempDir(), "people")
	if err := os.WriteFile(people, []byte("alice operator token-of-alice-0000\nbo viewer token-of-bo-0000\ncy monitor token-of-cy-0000\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	do, _ = boxesIn(t, shortDir(t), func(app *pawl.App) { console = app.Console(pawl.WithPeople(people)) })
	return do, console
}

func TestTrafficIsAnActOnlyOfAnOperator(t *testing.T) {
	do, console := boxesWithPeople(t)
	do(200, "POST", "/v1/actors/Box/a/call/Add", "1")
	do(202, "POST", "/v1/actors/Box/a/tell/Add", "1")
	do(204, "POST", "/v1/actors/Box/a/offers/more", "1")
	do(202, "POST", "/v1/workflows/echo/e", "1")
	do(204, "POST", "/v1/actors/Box/b/pause", "")
	do(202, "POST", "/v1/actors/Box/c/tell/Add", "1", "Pawl-Via: command line", "Pawl-User: ada%40desk")
	do(200, "POST", "/v1/invocations", `{"type": "Box", "id": "d", "method": "Add", "input": 1}`, "Pawl-Via: console")
	ask(console, "POST", "/v1/actors/Box/e/call/Add", "1", asAlice, "Pawl-User: ada%40desk")
	ask(console, "POST", "/v1/actors/Box/e/call/Add", "1", asViewer)
	text, _ := do(200, "GET", "/v1/audit", "")
	wantActs(t, text, "- pause Box/b done", "ada@desk tell Box/c accepted", "- call Box/d done", "alice call Box/e done")
	for _, a := range actsIn(t, text).Items {
		if a.Verified != (a.Person == "alice") {
			t.Errorf("%v: verified is %t", a, a.Verified)
		}
	}
	for role, want := range map[string]int{asAlice: 200, asViewer: 200, asMonitor: 403} {
		if w := ask(console, "GET", "/v1/audit", "", role); w.Code != want {
			t.Errorf("%s reads the trail: %d, want %d", role, w.Code, want)
		}
	}
}

func TestActsNameTheirObjectsAndNoPayloads(t *testing.T) {
	const secret = "s3cret"
	do, console := boxesWithPeople(t)
	_, h := do(202, "POST", "/v1/actors/Box/a/tell/Add?delay=1h", "1")
	first := h.Get(v1.HeaderInvocation)
	_, h = do(202, "POST", "/v1/actors/Box/b/tell/Add?delay=1h", "1")
	second := h.Get(v1.HeaderInvocation)
	do(202, "POST", "/v1/workflows/sum/s", "1")
	var open v1.Page[v1.Question]
	for len(open.Items) == 0 && t.Context().Err() == nil {
		text, _ := do(200, "GET", "/v1/questions", "")
		if err := json.Unmarshal([]byte(text), &open); err != nil {
			t.Fatal(err)
		}
	}
	both := fmt.Sprintf(`{"ids": [%q, %q], "error": {"code": "x", "message": "s3cret"}`, first, second)
	for _, r := range [][3]string{
		{"POST", "/v1/invocations:answer", both + `, "Dry_Run": true}`},
		{"POST", "/v1/invocations/" + first + "/answer", `{"value": "s3cret"}`},
		{"POST", "/v1/invocations:answer", both + `, "dry_run": true, "dry_run": false}`},
		{"POST", "/v1/invocations:cancel", `{"filter": {"type": "Box", "id": "c", "label": "card=s3cret", "error": "s3cret", "key": "s3cret"}}`},
		{"POST", "/v1/questions/" + open.Items[0].ID + "/answer", "1"},
		{"POST", "/v1/actors/Box/a/call/Add", `"s3cret"`},
		{"PATCH", "/v1/actors/Box/a/state/items", `{"reason": "s3cret"}`},
		{"PUT", "/v1/actors/Box/a/reminders/r", `{"method": "Note", "input": "s3cret", "every": "1h"}`},
		{"POST", "/v1/actors/Box/a/offers/more", `{"reason": "s3cret"}`},
		{"POST", "/v1/actors:purge", `{"type": "Box", "ids": ["a", "b"]}`},
	} {
		ask(console, r[0], r[1], r[2], asAlice, "Idempotency-Key: "+secret)
	}
	text, _ := do(200, "GET", "/v1/audit", "")
	wantActs(t, text, "alice answer Box/a done", "alice answer Box/b /!conflict partial", "alice cancel Box/c done", "alice answer-question sum/s done",
		"alice call Box/a failed bad_payload", "alice set-state Box/a done", "alice set-schedule Box/a done", "alice offer Box/a done", "alice purge Box/a Box/b done")
	if strings.Contains(text, secret) || strings.Contains(text, open.Items[0].ID) || !strings.Contains(text, `"every":"1h"`) || !strings.Contains(text, `"entry":"reason"`) {
		t.Errorf("the trail is %s", text)
	}
}

func TestTrailHasPages(t *testing.T) {
	do := boxes(t)
	for i := range 7 {
		do(204, "POST", fmt.Sprintf("/v1/actors/Box/%d/pause", i%2), "")
	}
	for query, want := range map[string]int{"": 7, "&type=Box&id=1": 3, "&action=pause&status=done&since=1h": 7, "&type=Other": 0} {
		var ids []string
		for page := (v1.Page[listedAct]{}); page.Items == nil || page.Next != ""; {
			text, _ := do(200, "GET", "/v1/audit?limit=2&cursor="+page.Next+query, "")
			page = actsIn(t, text)
			for _, a := range page.Items {
				ids = append(ids, a.ID)
			}
		}
		if len(slices.Compact(ids)) != want {
			t.Errorf("%q: the pages have %v, want %d acts", query, ids, want)
		}
	}
	do(400, "GET", "/v1/audit?id=1", "")
	do(400, "GET", "/v1/audit?cursor=x", "")
}

func TestNoRouteReachesTheStateOfTheTrail(t *testing.T) {
	do := boxes(t)
	const trail = "/v1/actors/pawl.audit/0"
	for _, r := range [][2]string{{"DELETE", ""}, {"POST", "/erase"}, {"DELETE", "/state/acts"}, {"PATCH", "/state/acts"}, {"GET", "/state"}, {"GET", ""}} {
		do(403, r[0], trail+r[1], `{"x": 1}`)
	}
	do(400, "POST", "/v1/actors:purge", `{"type": "pawl.audit", "ids": ["0"]}`)
	do(403, "GET", "/v1/actors?type=pawl.audit", "")
	for _, path := range []string{"/v1/types?all=true", "/v1/search?q=0", "/v1/events:latest", "/v1/stats", "/metrics"} {
		if text, _ := do(200, "GET", path, ""); strings.Contains(text, "pawl.audit") {
			t.Errorf("%s shows the trail: %s", path, text)
		}
	}
	if text, _ := do(200, "GET", "/v1/audit?status=failed&type=pawl.audit", ""); len(actsIn(t, text).Items) != 5 {
		t.Errorf("the trail lacks attempts: %s", text)
	}
}

func TestOnlyItsReporterEndsADirectAct(t *testing.T) {
	do, console := boxesWithPeople(t)
	var begun listedAct
	text, _ := do(200, "POST", "/v1/audit", `{"action": "prune", "details": {"older": "7d"}}`, "Pawl-User: ada")
	if err := json.Unmarshal([]byte(text), &begun); err != nil || !begun.Direct || begun.Status != "unknown" {
		t.Fatalf("begun: %s", text)
	}
	end := func(id string) string { return fmt.Sprintf(`{"id": %q, "status": "done"}`, id) }
	if w := ask(console, "POST", "/v1/audit", end(begun.ID), asAlice); w.Code != 409 {
		t.Errorf("another person ends the act: %d %s", w.Code, w.Body)
	}
	do(200, "POST", "/v1/audit", end(begun.ID), "Pawl-User: ada")
	do(409, "POST", "/v1/audit", end(begun.ID), "Pawl-User: ada")
	do(404, "POST", "/v1/audit", end("0"), "Pawl-User: ada")
	text, _ = do(200, "GET", "/v1/audit", "")
	wantActs(t, text, "ada prune done")
}

// brittle is a fake whose engine records only so many writes.
type brittle struct {
	*fake
	room    int
	written []string
}

func (b *brittle) Session() engine.Session { return brittleSession{b.fake.Session(), b} }

func (b *brittle) Write(_ context.Context, _ engine.Actor, writes []engine.Write) error {
	if len(b.written) == b.room {
		return &engine.Error{Code: engine.ErrOutcomeUnknown, Err: errors.New("no space left")}
	}
	b.written = append(b.written, string(writes[0].Value))
	return nil
}

type brittleSession struct {
	engine.Session
	b *brittle
}

func (s brittleSession) Operator() engine.Operator { return s.b }

func (s brittleSession) Ask(_ context.Context, q *engine.Question) ([]byte, error) {
	s.b.acts = append(s.b.acts, q.Name)
	return nil, nil
}

func TestActsWhileTheEngineRecordsNothing(t *testing.T) {
	for _, tc := range []struct {
		name, path    string
		room, status  int
		happens       bool
		logged, trail string
	}{
		{"no act without its intent", "/v1/actors/Account/a/pause", 0, 503, false, "no space left", ""},
		{"a lost outcome is unknown", "/v1/actors/Account/a/pause", 1, 204, true, "action=pause", `"status":"unknown"`},
		{"a drain goes on", "/v1/components/one/drain", 0, 202, true, "action=drain", ""},
	} {
		var log bytes.Buffer
		b := &brittle{fake: newFake(), room: tc.room}
		w := ask(v1.New(v1.Config{Runtime: b, Logger: slog.New(slog.NewTextHandler(&log, nil))}), "POST", tc.path, "")
		if w.Code != tc.status || (len(b.acts) > 0) != tc.happens || !strings.Contains(log.String(), tc.logged) || !strings.Contains(strings.Join(b.written, ""), tc.trail) {
			t.Errorf("%s: %d %s, acts %v, trail %v, log %s", tc.name, w.Code, w.Body, b.acts, b.written, &log)
		}
	}
}
