package shards

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// viewer is as much of a runtime and of a session with shards as the routes that read need.
type viewer struct {
	v1.Runtime
	session engine.Session
}

func (v viewer) Session() engine.Session { return v.session }

type viewed struct {
	engine.Session
	site *site
}

func (v viewed) Shards() []engine.Session  { return v.site.sessions }
func (v viewed) Operator() engine.Operator { return v.site.operator() }

// api reads /v1 of a site.
type api struct {
	*site
	url string
}

func (s *site) serve() api {
	session := s.sessions[0]
	if len(s.sessions) > 1 {
		session = viewed{session, s}
	}
	server := httptest.NewServer(v1.New(v1.Config{Runtime: viewer{session: session}, Heartbeat: 20 * time.Millisecond}))
	s.t.Cleanup(server.Close)
	return api{s, server.URL}
}

func (a api) open(path string, status int) io.Reader {
	a.t.Helper()
	ctx, cancel := context.WithTimeout(a.t.Context(), time.Minute)
	a.t.Cleanup(cancel)
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, a.url+path, nil)
	a.must(err)
	response, err := http.DefaultClient.Do(r) //nolint:bodyclose // by the clean-up
	a.must(err)
	a.t.Cleanup(func() { _ = response.Body.Close() })
	if response.StatusCode != status {
		body, _ := io.ReadAll(response.Body)
		a.t.Fatalf("%s: status %d, not %d: %s", path, response.StatusCode, status, body)
	}
	return response.Body
}

func pageOf[T any](a api, path string) (p v1.Page[T]) {
	a.t.Helper()
	a.must(json.NewDecoder(a.open(path, http.StatusOK)).Decode(&p))
	return p
}

// readEvents returns the next n events of a stream, or all for 0.
func (a api) readEvents(stream *bufio.Scanner, n int) (events []v1.Event) {
	for (n == 0 || len(events) < n) && stream.Scan() {
		if data, ok := strings.CutPrefix(stream.Text(), "data: "); ok {
			events = append(events, v1.Event{})
			a.must(json.Unmarshal([]byte(data), &events[len(events)-1]))
		}
	}
	return events
}

func (a api) pastEvents(query string) []v1.Event {
	return a.readEvents(bufio.NewScanner(a.open("/v1/events?follow=false&"+query, http.StatusOK)), 0)
}

func told(events []v1.Event) (all []string) {
	for _, e := range events {
		all = append(all, fmt.Sprint(e.Event, " ", e.Actor, " ", e.Method))
	}
	return all
}

// setAll calls an account of each tenant, one after the other.
func (s *site) setAll(n int) {
	for i := range tenants {
		id := fmt.Sprint(i)
		_, err := pawl.Call(s.appOf(id).Context(s.t.Context()), accounts.Actor(id), (*account).Set, n)
		s.must(err)
	}
}

func TestEventsAndPagesOverHTTP(t *testing.T) {
	one, three := newSite(t, 1).serve(), newSite(t, 3).serve()
	one.setAll(1)
	three.setAll(1)
	check := func(name string, want, got []v1.Event) {
		t.Helper()
		if diff := cmp.Diff(told(want), told(got)); diff != "" {
			t.Fatalf("%s (-want +got):\n%s", name, diff)
		}
	}
	for _, query := range []string{"type=Account", "type=Account&id=5", "event=join,outcome"} {
		check(query, one.pastEvents("after=0&"+query), three.pastEvents("after=0&"+query))
	}
	past := three.pastEvents("after=0&type=Account")
	if len(past) != 3*tenants {
		t.Fatalf("%d events for %d calls", len(past), tenants)
	}
	latest := pageOf[v1.Event](three, "/v1/events:latest?type=Account&limit=20").Items
	slices.Reverse(latest)
	check("the latest", past[len(past)-20:], latest)
	for _, events := range [][]v1.Event{past, latest} {
		for i, e := range events {
			check("behind "+e.Position, events[i+1:], three.pastEvents("type=Account&after="+e.Position))
		}
	}

	stream := bufio.NewScanner(three.open("/v1/events?type=Account&after="+past[10].Position, http.StatusOK))
	check("before new work", past[11:], three.readEvents(stream, len(past)-11))
	three.setAll(2)
	arrived := three.readEvents(stream, len(past))
	byActor := func(events []v1.Event) []v1.Event { // only the events of a shard have an order
		return slices.SortedStableFunc(slices.Values(events), func(a, b v1.Event) int { return strings.Compare(a.Actor, b.Actor) })
	}
	check("new work", byActor(past), byActor(arrived))
	for i, e := range arrived {
		check("behind the new "+e.Position, byActor(arrived[i+1:]), byActor(three.pastEvents("type=Account&after="+e.Position)))
	}

	var listed []string
	for next := ""; listed == nil || next != ""; {
		p := pageOf[v1.Invocation](three, "/v1/invocations?limit=5&cursor="+next)
		for _, in := range p.Items {
			listed = append(listed, in.ID)
		}
		if next = p.Next; next != "" {
			one.open("/v1/invocations?cursor="+next, http.StatusBadRequest)
		}
	}
	if slices.Sort(listed); len(listed) != 2*tenants || len(slices.Compact(listed)) != 2*tenants {
		t.Errorf("the pages have %v", listed)
	}
	one.open("/v1/events?after="+past[0].Position, http.StatusBadRequest)
	three.open("/v1/events?after=7.1", http.StatusBadRequest)
	three.open("/v1/events?after=1_2_x", http.StatusBadRequest)
	three.open("/v1/events?after=0_0_99999999999999", http.StatusGone)
	three.open("/v1/invocations?cursor=7.1", http.StatusBadRequest)
	three.open("/v1/questions?cursor=YWJj", http.StatusBadRequest)
}

// A read that needs a shard which hangs ends, and names the shard.
func TestReadNamesASilentShard(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for ten seconds")
	}
	s := newSite(t, 3)
	s.sessions[2] = away{Session: s.sessions[2]}
	if body, _ := io.ReadAll(s.serve().open("/v1/components", http.StatusServiceUnavailable)); !strings.Contains(string(body), "shard 2: ") {
		t.Errorf("the error is %s", body)
	}
}

// recording is a shard that is ready at once, however slow the machine is.
type recording struct{ engine.Session }

type recordingOperator struct{ engine.Operator }

func (r recording) Operator() engine.Operator { return recordingOperator{r.Session.Operator()} }

func (recordingOperator) Ready(context.Context) error { return nil }

// A process is ready while any shard records, and names the shards that hang.
func TestReadinessNamesASilentShard(t *testing.T) {
	s := newSite(t, 3)
	ready := func(sessions ...engine.Session) *httptest.ResponseRecorder {
		w, shards := httptest.NewRecorder(), &site{t: t, sessions: sessions}
		synctest.Test(t, func(t *testing.T) {
			handler := v1.New(v1.Config{Runtime: viewer{session: viewed{sessions[0], shards}}})
			handler.ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "http://localhost/v1/health/ready", nil))
		})
		return w
	}
	w := ready(recording{s.sessions[0]}, recording{s.sessions[1]}, away{Session: s.sessions[2]})
	if w.Code != http.StatusOK || w.Header().Get(v1.HeaderMissingShards) != "2" {
		t.Errorf("status %d with the headers %v: %s", w.Code, w.Header(), w.Body)
	}
	w = ready(away{Session: s.sessions[0]}, away{Session: s.sessions[1]})
	if w.Code != http.StatusServiceUnavailable || !strings.Contains(w.Body.String(), "shard 0: ") {
		t.Errorf("while all shards hang, status %d: %s", w.Code, w.Body)
	}
}
