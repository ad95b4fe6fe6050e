package httpapi_test

import (
	"encoding/json"
	"mime"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/pb33f/libopenapi/datamodel"
	"github.com/santhosh-tekuri/jsonschema/v6"

	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// description is /v1/openapi.json, as an outside validator has read it.
type description struct {
	routes  []*operation
	schemas *jsonschema.Compiler
}

// operation is a route of the description.
type operation struct {
	method, path string
	at           string // a JSON pointer
	Parameters   []struct{ Name, In string }
	RequestBody  *struct{ Content map[string]media }
	Responses    map[string]struct{ Content map[string]media }
}

type media struct {
	Schema *struct{ Properties map[string]any }
}

// ours reports whether the body is a structure of the face's own.
func (o *operation) ours() bool {
	if o.RequestBody == nil {
		return false
	}
	s := o.RequestBody.Content["application/json"].Schema
	return s != nil && s.Properties != nil
}

func (o *operation) String() string { return o.method + " " + o.path }

// takesAnyQuery: the routes of who probes and scrapes.
func (o *operation) takesAnyQuery() bool {
	return strings.HasPrefix(o.path, "/v1/health/") || o.path == "/metrics"
}

const descriptionURL = "https://pawl.test/v1/openapi.json"

// describe reads the description that do gets.
func describe(t *testing.T, do asker) *description {
	t.Helper()
	text, _ := do(200, "GET", "/v1/openapi.json", "")
	whole, err := jsonschema.UnmarshalJSON(strings.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	d := &description{schemas: jsonschema.NewCompiler()}
	d.schemas.DefaultDraft(jsonschema.Draft2020)
	if err := d.schemas.AddResource(descriptionURL, whole); err != nil {
		t.Fatal(err)
	}
	var in struct {
		Paths map[string]map[string]*operation
	}
	if err := json.Unmarshal([]byte(text), &in); err != nil {
		t.Fatal(err)
	}
	for path, ops := range in.Paths {
		for method, op := range ops {
			op.method, op.path = strings.ToUpper(method), path
			op.at = "/paths/" + pointer(path) + "/" + method
			d.routes = append(d.routes, op)
		}
	}
	slices.SortFunc(d.routes, func(a, b *operation) int { return strings.Compare(a.path+a.method, b.path+b.method) })
	return d
}

// pointer encodes a segment of a JSON pointer in a URL's fragment.
func pointer(s string) string {
	return strings.NewReplacer("~", "~0", "/", "~1", "{", "%7B", "}", "%7D").Replace(s)
}

// schema compiles the schema at a JSON pointer.
func (d *description) schema(t *testing.T, at string) *jsonschema.Schema {
	t.Helper()
	s, err := d.schemas.Compile(descriptionURL + "#" + at)
	if err != nil {
		t.Fatalf("%s: %v", at, err)
	}
	return s
}

// fits fails the test unless body is what the schema at a JSON pointer describes.
func (d *description) fits(t *testing.T, what, at, body string) {
	t.Helper()
	v, err := jsonschema.UnmarshalJSON(strings.NewReader(body))
	if err == nil {
		err = d.schema(t, at).Validate(v)
	}
	if err != nil {
		t.Errorf("%s: %s: %v", what, body, err)
	}
}

const problemAt = "/components/schemas/Problem"

// answered checks an answer of 2xx against the description of its route.
func (d *description) answered(t *testing.T, o *operation, status int, h http.Header, body string) {
	t.Helper()
	r, ok := o.Responses[strconv.Itoa(status)]
	if !ok {
		t.Errorf("%s: the answer %d is not described", o, status)
		return
	}
	kind, _, _ := mime.ParseMediaType(h.Get("Content-Type"))
	m, ok := r.Content[kind]
	switch {
	case kind == "" && r.Content == nil && body == "":
	case !ok:
		t.Errorf("%s: %d with %q is not described: %s", o, status, kind, body)
	case kind == "application/json" && m.Schema != nil:
		d.fits(t, o.String(), o.at+"/responses/"+strconv.Itoa(status)+"/content/application~1json/schema", body)
	}
}

// TestDescriptionIsOpenAPI: the schema of OpenAPI 3.1 itself accepts the description,
// and each schema in it is one of JSON Schema 2020-12.
func TestDescriptionIsOpenAPI(t *testing.T) {
	do := boxes(t)
	text, _ := do(200, "GET", "/v1/openapi.json", "")
	meta, err := jsonschema.UnmarshalJSON(strings.NewReader(datamodel.OpenAPI31SchemaData))
	if err != nil {
		t.Fatal(err)
	}
	c := jsonschema.NewCompiler()
	if err := c.AddResource("openapi-3.1.json", meta); err != nil {
		t.Fatal(err)
	}
	openAPI, err := c.Compile("openapi-3.1.json")
	if err != nil {
		t.Fatal(err)
	}
	ours, err := jsonschema.UnmarshalJSON(strings.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	if err := openAPI.Validate(ours); err != nil {
		t.Errorf("the description is not OpenAPI 3.1: %v", err)
	}
	// The validator is one: it refuses a parameter that is nowhere.
	ours.(map[string]any)["paths"].(map[string]any)["/x"] = map[string]any{"get": map[string]any{
		"parameters": []any{map[string]any{"name": "x", "in": "nowhere", "schema": map[string]any{}}},
	}}
	if err := openAPI.Validate(ours); err == nil {
		t.Error("a description with a parameter that is nowhere is accepted")
	}

	d := describe(t, do)
	d.schema(t, problemAt)
	d.schema(t, "/components/schemas/Event")
	for _, o := range d.routes {
		for status, r := range o.Responses {
			for kind, m := range r.Content {
				if m.Schema != nil {
					d.schema(t, o.at+"/responses/"+status+"/content/"+pointer(kind)+"/schema")
				}
			}
		}
		if o.ours() {
			d.schema(t, o.at+"/requestBody/content/application~1json/schema")
		}
	}
}

// TestAnswersFitTheDescription asks every route for something that it can do, and
// holds the answers to their schemas.
func TestAnswersFitTheDescription(t *testing.T) {
	do := boxes(t)
	d := describe(t, do)
	const box, actor = "/v1/actors/Box/a", "/v1/actors/{type}/{id}"
	const inv = "/v1/invocations/{inv}"
	_, h := do(200, "POST", box+"/call/Add", "1")
	done := "/v1/invocations/" + h.Get(v1.HeaderInvocation)
	do(204, "POST", "/v1/actors/Box/held/pause", "")
	var held []string // invocations that wait
	for range 5 {
		_, h := do(202, "POST", "/v1/actors/Box/held/tell/Add", "1")
		held = append(held, "/v1/invocations/"+h.Get(v1.HeaderInvocation))
	}
	question, _ := asks(t, do, "one")
	asks(t, do, "two")
	asked := map[string]bool{}
	for _, c := range []struct {
		status               int
		method, path, actual string
		body                 string
	}{
		{200, "POST", actor + "/call/{method}", box + "/call/Add", "1"},
		{204, "POST", actor + "/call/{method}", box + "/call/Keep", `"x"`},
		{202, "POST", actor + "/tell/{method}", box + "/tell/Add?delay=1h", "1"},
		{202, "POST", "/v1/workflows/{type}/{id}", "/v1/workflows/echo/a", "1"},
		{400, "POST", "/v1/workflows/{type}/{id}/runs", "/v1/workflows/echo/a/runs", "1"}, // it has no key
		{204, "POST", "/v1/workflows/{type}/{id}/offers/{name}", "/v1/workflows/echo/b/offers/paid", `{"input":1,"value":2}`},
		{200, "POST", "/v1/workflows/{type}/{id}/requests/{name}", "/v1/workflows/sum/b/requests/more", `{"input":1,"value":2}`},
		{404, "POST", actor + "/requests/{name}", "/v1/actors/sum/b/requests/more", "2"},
		{200, "GET", inv + "/outcome", "/v1/invocations/echo%2Fa/outcome?wait=1m", ""},
		{404, "GET", inv + "/outcome", "/v1/invocations/echo%2Fa/outcome?run_token=1", ""}, // that of another run
		{400, "GET", inv + "/outcome", "/v1/invocations/echo%2Fa/outcome?run_token=x", ""},
		{200, "GET", inv + "/input", "/v1/invocations/echo%2Fa/input?step=1", ""},
		{200, "GET", inv + "/steps/{name}", "/v1/invocations/sum%2Fb/steps/more", ""},
		{200, "GET", inv + "/steps", "/v1/invocations/echo%2Fa/steps", ""},
		{200, "POST", "/v1/invocations:redo", "/v1/invocations:redo", `{"ids": ["echo/a"], "dry_run": true}`},
		{200, "POST", "/v1/invocations", "/v1/invocations", `{"type": "Box", "id": "a", "method": "Add", "input": 1}`},
		{202, "POST", "/v1/invocations", "/v1/invocations", `{"type": "Box", "id": "a", "method": "Add", "input": 1, "verb": "tell"}`},
		{200, "GET", "/v1/invocations", "/v1/invocations?limit=2&type=Box", ""},
		{200, "GET", inv, done, ""},
		{200, "GET", inv, held[0], ""},
		{200, "GET", inv + "/tree", held[0] + "/tree", ""},
		{200, "GET", inv + "/outcome", done + "/outcome", ""},
		{204, "POST", actor + "/pause", "/v1/actors/echo/saved/pause", ""},
		{202, "POST", "/v1/workflows/{type}/{id}", "/v1/workflows/echo/saved", "1"},
		{200, "GET", inv + "/saved", "/v1/invocations/echo%2Fsaved/saved", ""},
		{404, "GET", inv + "/saved", held[0] + "/saved", ""},
		{202, "GET", inv + "/outcome", held[0] + "/outcome", ""},
		{200, "POST", inv + "/cancel", held[0] + "/cancel", `{"reason": "enough"}`},
		{200, "POST", actor + "/cancel", box + "/cancel", `{"reason": "enough"}`},
		{200, "POST", inv + "/answer", held[1] + "/answer", `{"value": 7}`},
		{200, "GET", inv, held[1], ""},
		{200, "POST", "/v1/invocations:answer", "/v1/invocations:answer", `{"ids": ["` + strings.TrimPrefix(held[2], "/v1/invocations/") + `"], "error": {"message": "no"}}`},
		{200, "POST", "/v1/invocations:resume", "/v1/invocations:resume", `{"filter": {"type": "Box"}}`},
		{200, "POST", "/v1/invocations:retry", "/v1/invocations:retry", `{"filter": {"type": "Box"}}`},
		{200, "POST", "/v1/invocations:settle", "/v1/invocations:settle", `{"filter": {"type": "Box"}}`},
		{200, "POST", "/v1/invocations:skip", "/v1/invocations:skip", `{"filter": {"type": "Box"}}`},
		{200, "POST", "/v1/invocations:cancel", "/v1/invocations:cancel", `{"filter": {"id": "held"}, "dry_run": true}`},
		{200, "GET", "/v1/questions", "/v1/questions?limit=1", ""},
		{200, "GET", "/v1/questions/{question}", question, ""},
		{200, "GET", actor + "/questions/{name}/subject", "/v1/actors/Box/one/questions/size/subject", ""},
		{204, "POST", "/v1/questions/{question}/answer", question + "/answer", "1"},
		{204, "POST", actor + "/answers/{name}", "/v1/actors/Box/two/answers/size", "1"},
		{204, "POST", actor + "/offers/{name}", "/v1/actors/Box/two/offers/early", "1"},
		{200, "GET", actor + "/offers/{name}/value", "/v1/actors/Box/two/offers/early/value", ""},
		{200, "GET", "/v1/offers", "/v1/offers?limit=1", ""},
		{200, "GET", "/v1/actors", "/v1/actors?type=Box&limit=1", ""},
		{200, "GET", "/v1/actors", "/v1/actors?type=Box&where=n:1..", ""},
		{200, "GET", "/v1/actors:count", "/v1/actors:count?type=Box&by=n", ""},
		{200, "GET", "/v1/indexes", "/v1/indexes", ""},
		{200, "GET", "/v1/history", "/v1/history", ""},
		{200, "GET", actor, box, ""},
		{200, "POST", actor + "/erase", "/v1/actors/Box/gone/erase", ""},
		{204, "POST", actor + "/pause", box + "/pause", ""},
		{204, "POST", actor + "/unpause", box + "/unpause", ""},
		{204, "POST", actor + "/deactivate", box + "/deactivate", ""},
		{204, "PATCH", actor + "/state", box + "/state", `{"n": 7}`},
		{200, "GET", actor + "/state", box + "/state", ""},
		{204, "PUT", actor + "/state/{key}", box + "/state/n", "8"},
		{200, "GET", actor + "/state/{key}", box + "/state/n", ""},
		{204, "PATCH", actor + "/state/{key}", box + "/state/items", `{"x": "y"}`},
		{200, "GET", actor + "/state/{key}", box + "/state/items", ""},
		{204, "PUT", actor + "/state/{key}/{entry}", box + "/state/items/z", `"z"`},
		{200, "GET", actor + "/state/{key}/{entry}", box + "/state/items/z", ""},
		{204, "DELETE", actor + "/state/{key}/{entry}", box + "/state/items/z", ""},
		{204, "DELETE", actor + "/state/{key}", box + "/state/n", ""},
		{204, "PUT", actor + "/reminders/{name}", box + "/reminders/r", `{"method": "Add", "input": 1, "delay": "1h", "every": "1h"}`},
		{200, "GET", actor + "/reminders", box + "/reminders", ""},
		{200, "GET", actor + "/reminders/{name}", box + "/reminders/r", ""},
		{200, "GET", actor + "/reminders/{name}/input", box + "/reminders/r/input", ""},
		{204, "POST", actor + "/reminders/{name}/pause", box + "/reminders/r/pause", ""},
		{204, "POST", actor + "/reminders/{name}/unpause", box + "/reminders/r/unpause", ""},
		{204, "PUT", actor + "/reminders/{name}", "/v1/actors/Box/run/reminders/r", `{"method": "Add", "input": 1, "cron": "0 0 29 2 *"}`},
		{202, "POST", actor + "/reminders/{name}/run", "/v1/actors/Box/run/reminders/r/run", ""},
		{204, "PUT", actor + "/reminders/{name}", "/v1/actors/echo/leap/reminders/r", `{"method": "@workflow", "cron": "0 0 29 2 *", "within": "1h"}`},
		{200, "POST", actor + "/reminders/{name}/backfill", "/v1/actors/echo/leap/reminders/r/backfill", `{"from": "1999-01-01T00:00:00Z", "until": "1999-06-01T00:00:00Z"}`},
		{200, "GET", "/v1/reminders", "/v1/reminders?limit=1", ""},
		{204, "PUT", "/v1/limits/{name}", "/v1/limits/bank", `{"at_once": 2}`},
		{400, "PUT", "/v1/limits/{name}", "/v1/limits/bank", `{"at_once": 0}`},
		{200, "GET", "/v1/limits", "/v1/limits", ""},
		{204, "DELETE", "/v1/limits/{name}", "/v1/limits/bank", ""},
		{204, "DELETE", actor + "/reminders/{name}", box + "/reminders/r", ""},
		{204, "PUT", actor + "/subscriptions/{name}", box + "/subscriptions/s", `{"topic": "orders", "method": "Add"}`},
		{200, "GET", actor + "/subscriptions", box + "/subscriptions", ""},
		{200, "GET", "/v1/topics/{topic}", "/v1/topics/orders", ""},
		{204, "DELETE", actor + "/subscriptions/{name}", box + "/subscriptions/s", ""},
		{202, "POST", "/v1/topics/{topic}/publish", "/v1/topics/orders/publish", "1"},
		{200, "GET", "/v1/components", "/v1/components", ""},
		{204, "POST", "/v1/releases/{version}/bar", "/v1/releases/v1/bar", ""},
		{200, "GET", "/v1/releases", "/v1/releases", ""},
		{200, "GET", "/v1/workflows", "/v1/workflows?window=24h", ""},
		{204, "POST", "/v1/releases/{version}/unbar", "/v1/releases/v1/unbar", ""},
		{204, "POST", "/v1/releases/{version}/use", "/v1/releases/v1/use", ""},
		{200, "GET", "/v1/types", "/v1/types?all=true", ""},
		{200, "GET", "/v1/events", "/v1/events?after=0&follow=false", ""},
		{200, "POST", actor + "/call/{method}", box + "/call/Note", `"x"`},
		{200, "GET", actor + "/state", box + "/state", ""},
		{200, "GET", actor + "/follow/{log}", box + "/follow/kept?follow=false", ""},
		{200, "GET", "/v1/workflows/{type}/{id}/follow", "/v1/workflows/sum/b/follow?follow=false", ""},
		{404, "GET", "/v1/workflows/{type}/{id}/follow", "/v1/workflows/sum/none/follow", ""},
		{404, "GET", actor + "/watch/{method}", box + "/watch/Add", ""}, // its answer has no end
		{200, "GET", "/v1/types/{type}", "/v1/types/Box", ""},
		{200, "GET", "/v1/waits", "/v1/waits", ""},
		{200, "GET", "/v1/problems", "/v1/problems", ""},
		{200, "GET", "/v1/stats", "/v1/stats?window=2h", ""},
		{200, "GET", "/v1/schedules", "/v1/schedules", ""},
		{200, "GET", "/v1/session", "/v1/session", ""},
		{200, "GET", "/v1/components:history", "/v1/components:history", ""},
		{200, "GET", "/v1/events:latest", "/v1/events:latest?values=true", ""},
		{200, "GET", "/v1/invocations:count", "/v1/invocations:count?status=done,queued", ""},
		{200, "GET", inv + "/history", done + "/history", ""},
		{200, "GET", actor + "/history", box + "/history", ""},
		{200, "GET", inv + "/story", done + "/story", ""},
		{200, "GET", actor + "/story", box + "/story", ""},
		{200, "GET", "/v1/search", "/v1/search?q=1", ""},
		{200, "POST", "/v1/session", "/v1/session", `{"token": "x"}`},
		{204, "DELETE", "/v1/session", "/v1/session", ""},
		{200, "GET", "/v1/backup", "/v1/backup", ""},
		{200, "GET", "/v1/profiles/{name}", "/v1/profiles/heap", ""},
		{400, "GET", "/v1/lines", "/v1/lines", ""},
		{200, "GET", "/v1/health/live", "/v1/health/live?probe=1", ""},
		{200, "GET", "/v1/health/ready", "/v1/health/ready", ""},
		{200, "GET", "/v1/openapi.json", "/v1/openapi.json", ""},
		{200, "GET", "/metrics", "/metrics", ""},
		{204, "DELETE", actor, box, ""},
		{200, "POST", "/v1/actors:erase", "/v1/actors:erase", `{"labels": {"customer": "nobody"}}`},
		{200, "POST", "/v1/actors:purge", "/v1/actors:purge", `{"type": "Box", "ids": ["a", "b"]}`},
		{200, "POST", "/v1/audit", "/v1/audit", `{"action": "prune", "details": {"older": "7d"}}`},
		{200, "GET", "/v1/audit", "/v1/audit?status=done,unknown", ""},
		// These routes need a parked step, or end the worker: other tests see them do it, here
		// they refuse.
		{409, "POST", inv + "/resume", held[3] + "/resume", ""},
		{409, "POST", inv + "/retry", held[3] + "/retry", ""},
		{409, "POST", inv + "/settle", held[3] + "/settle", ""},
		{400, "POST", inv + "/settle", held[3] + "/settle", `{"step": "charge", "new_key": true}`},
		{409, "POST", inv + "/skip", held[3] + "/skip", ""},
		{409, "POST", "/v1/actors:convert", "/v1/actors:convert", `{"type": "Box"}`},
		{404, "POST", "/v1/components/{name}/drain", "/v1/components/nobody/drain", ""},
	} {
		i := slices.IndexFunc(d.routes, func(o *operation) bool { return o.method == c.method && o.path == c.path })
		if i < 0 {
			t.Errorf("%s %s is not described", c.method, c.path)
			continue
		}
		o := d.routes[i]
		if asked[o.String()] = true; o.ours() && c.body != "" {
			d.fits(t, "the body of "+o.String(), o.at+"/requestBody/content/application~1json/schema", c.body)
		}
		body, h := do(c.status, c.method, c.actual, c.body)
		switch {
		case c.status >= 400:
			d.fits(t, o.String(), problemAt, body)
		case strings.HasPrefix(body, ": events"):
			for line := range strings.Lines(body) {
				if data, ok := strings.CutPrefix(line, "data: "); ok && strings.Contains(data, `"position"`) {
					d.fits(t, o.String(), "/components/schemas/Event", data)
				}
			}
		case strings.HasPrefix(body, "retry: "):
			_, data, _ := strings.Cut(body, "data: ")
			d.fits(t, o.String(), o.at+"/responses/200/content/text~1event-stream/schema/contentSchema", data)
		default:
			d.answered(t, o, c.status, h, body)
		}
	}
	for _, o := range d.routes {
		if !asked[o.String()] {
			t.Errorf("%s was not asked", o)
		}
	}
}
