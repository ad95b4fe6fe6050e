package shards

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
)

// allSubjects reads the subjects from their declarations.
func allSubjects(t *testing.T) (all []engine.Subject) {
	source, err := os.ReadFile("../../contract/engine/inquiry.go")
	for _, m := range regexp.MustCompile(`Subject\w+ +Subject = "(\w+)"`).FindAllSubmatch(source, -1) {
		all = append(all, engine.Subject(m[1]))
	}
	if len(all) < 20 {
		t.Fatalf("found %d subjects: has their form changed? %v", len(all), err)
	}
	return all
}

// measured matches the members of reports that depend on the clock or the size of a record.
var measured = regexp.MustCompile(`(?i)^(at|from|since|last|time|sent|began|ended|asked|made|expires|files_by|.*_since|.*_ns|longest|` +
	`rate|buckets|sum_seconds|ages|past|spells|grows|max_bytes|series|counts|started|done|stopped|input|where)$`)

// withoutMeasures returns decoded JSON without measured members. Series become their sums, since an interval may end during the work.
func withoutMeasures(v any) any {
	switch v := v.(type) {
	case map[string]any:
		for name, member := range v {
			_, isCount := member.(float64)
			numbers, _ := member.([]any)
			switch {
			case slices.Contains([]string{"counts", "started", "done", "stopped", "buckets"}, name) && !isCount:
				sum := 0.0
				for _, n := range numbers {
					sum += n.(float64)
				}
				v[name] = sum
			case measured.MatchString(name) && name != "done", name == "start_token": // that is random
				delete(v, name)
			default:
				v[name] = withoutMeasures(member)
			}
		}
	case []any:
		for i := range v {
			v[i] = withoutMeasures(v[i])
		}
	}
	return v
}

// unordered sorts the lists with some names, whose order depends on measures or on the order of a map.
func unordered(v any, names ...string) {
	switch v := v.(type) {
	case map[string]any:
		for name, member := range v {
			unordered(member, names...)
			if list, ok := member.([]any); ok && slices.Contains(names, name) {
				slices.SortFunc(list, func(a, b any) int { return strings.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
			}
		}
	case []any:
		for _, element := range v {
			unordered(element, names...)
		}
	}
}

// The same work on one engine and divided among three gives the same lists and reports.
func TestOperatorTwin(t *testing.T) {
	one, three := newSite(t, 1).work(), newSite(t, 3).work()
	same := func(name string, view func(op engine.Operator) any) {
		t.Helper()
		want, got := view(one.operator()), view(three.operator())
		if text := fmt.Sprint(want); len(text) < 4 {
			t.Errorf("%s: the work gives only %s", name, text)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s (-one +three):\n%s", name, diff)
		}
	}
	compareReports(t, one, same)
	compareLists(t, one, same)
}

func compareReports(t *testing.T, one *site, same func(string, func(engine.Operator) any)) {
	run := func(id string) engine.ID { return one.sessions[0].Origin().RunID(engine.Actor{Type: "order", ID: id}) }
	runs := []engine.ID{run("t00:open"), run("t01:done"), run("t01:open"), run("t02:open"), run("t03:open"), run("none")}
	main := engine.Query{Type: "Account", ID: "t04:main"}
	inquiries := []engine.Inquiry{
		{Subject: engine.SubjectWaits},
		{Subject: engine.SubjectProblems},
		{Subject: engine.SubjectCounts},
		{Subject: engine.SubjectCounts, Query: engine.Query{Prefix: "t03:"}},
		{Subject: engine.SubjectCounts, Query: engine.Query{Prefix: "t0", Only: engine.KeptRuns}},
		{Subject: engine.SubjectActors, Query: engine.Query{Type: "order", Limit: 7}, From: "t02"},
		{Subject: engine.SubjectStats, Window: time.Hour},
		{Subject: engine.SubjectTotals},
		{Subject: engine.SubjectHistory, Invocation: run("t05:done")},
		{Subject: engine.SubjectStory, Invocation: run("t03:failed")},
		{Subject: engine.SubjectStory, Query: main},
		{Subject: engine.SubjectSteps, Invocation: run("t07:done")},
		{Subject: engine.SubjectValue, Invocation: run("t07:done")},
		{Subject: engine.SubjectUndos, Invocations: runs},
		{Subject: engine.SubjectReach, Invocations: runs},
		{Subject: engine.SubjectSearch, Query: engine.Query{Key: "t0"}},
		{Subject: engine.SubjectSearch, Query: engine.Query{Key: "3"}, All: true},
		{Subject: engine.SubjectSearch, Query: engine.Query{Key: "t04:open"}},
		{Subject: engine.SubjectRetention},
		{Subject: engine.SubjectIndexes},
		{Subject: engine.SubjectIndexed, Query: engine.Query{Type: "Account"}, Actors: [][]byte{[]byte("t03:main"), []byte("t01:main"), []byte("x"), []byte("t02:main")}},
		{Subject: engine.SubjectActor, Query: main},
		{Subject: engine.SubjectSchedules, Query: engine.Query{Limit: 100}},
		{Subject: engine.SubjectSchedules, Query: engine.Query{Limit: 5}, Reminders: true},
		{Subject: engine.SubjectReminders, Query: engine.Query{Limit: 5}},
		{Subject: engine.SubjectFirings, Query: engine.Query{Type: "order", ID: "t05"}, Actors: [][]byte{[]byte("t05:done"), []byte("t05:none")}},
		{Subject: engine.SubjectLimits},
		{Subject: engine.SubjectReleases},
		{Subject: engine.SubjectWorkflows, Query: engine.Query{Type: "order"}},
		{Subject: engine.SubjectSaved, Invocation: run("t08:open")},
		{Subject: engine.SubjectMembers},
		{Subject: engine.SubjectUses},
		{Subject: engine.SubjectUses, Query: engine.Query{Type: "Account"}},
		{Subject: engine.SubjectRemains, Query: engine.Query{Labels: "customer=nobody"}},
		{Subject: engine.SubjectErasure, Query: engine.Query{Type: "Account"}, Actors: [][]byte{[]byte("t05:main")}},
		{Subject: engine.SubjectCounts},
	}
	for _, subject := range allSubjects(t) {
		if !slices.ContainsFunc(inquiries, func(q engine.Inquiry) bool { return q.Subject == subject }) {
			t.Errorf("the subject %q needs a rule in operator_reports.go, and an inquiry here", subject)
		}
	}
	for _, q := range inquiries {
		same(fmt.Sprintf("%s %+v", q.Subject, q.Query.Key), func(op engine.Operator) any {
			v, err := engine.Inquire[any](t.Context(), op, q)
			one.must(err)
			v = map[string]any{"report": withoutMeasures(v)}
			switch q.Subject {
			case engine.SubjectProblems: // any five actors are right
				for _, p := range v.(map[string]any)["report"].(map[string]any)["items"].([]any) {
					p.(map[string]any)["actors"] = len(p.(map[string]any)["actors"].([]any))
				}
			case engine.SubjectSaved: // its record has times
				return fmt.Sprint(len(v.(map[string]any)["report"].(map[string]any)), " members")
			}
			unordered(v, "methods", "Methods", "Samples", "holders")
			return v
		})
	}
}

func compareLists(t *testing.T, one *site, same func(string, func(engine.Operator) any)) {
	ctx := t.Context()
	for _, limit := range []int{0, 1, 4, 7} {
		for _, q := range []engine.Query{{}, {Status: engine.StatusParked}, {Only: engine.KeptRuns}, {Prefix: "t03:"}, {Type: "Account", ID: "t04:main"}, {Order: engine.OrderOldest}} {
			same(fmt.Sprintf("invocations %+v by %d", q, limit), func(op engine.Operator) any {
				var all []string
				for q, more := q, true; more; {
					q.Limit, more = limit, false
					for in, err := range op.Invocations(ctx, q) {
						one.must(err)
						all, q.Behind = append(all, fmt.Sprint(in.Request.Actor, in.Request.Method, in.Status)), in.Cursor
						more = limit > 0 && q.Order == ""
					}
				}
				return all
			})
		}
		for _, q := range []engine.AskQuery{{}, {Offers: true}, {Type: "order", ID: "t03:open"}} {
			same(fmt.Sprintf("questions %+v by %d", q, limit), func(op engine.Operator) any {
				var pages [][]string
				for q := q; pages == nil || q.From != ""; {
					q.Limit = limit
					asks, next, err := op.Questions(ctx, q)
					one.must(err)
					var page []string
					for _, a := range asks {
						if page = append(page, fmt.Sprint(a.ID, a.Actor)); a.Offer != nil {
							page[len(page)-1] = fmt.Sprint(a.Offer.Actor, a.Offer.Value)
						}
					}
					pages, q.From = append(pages, page), next
				}
				return pages
			})
		}
		for _, s := range []engine.Search{
			{},
			{Count: true},
			{Value: []byte("2")},
			{From: []byte("1"), Below: []byte("3")},
			{Descending: true, Fields: []string{"level"}},
			{Descending: true, Count: true},
		} {
			same(fmt.Sprintf("find %+v by %d", s, limit), func(op engine.Operator) any {
				var pages []engine.Hits
				for s := s; pages == nil || s.Cursor != ""; {
					s.Type, s.Index, s.Limit = "Account", "level", limit
					page, err := op.Find(ctx, s)
					one.must(err)
					pages, s.Cursor = append(pages, page), page.Next
				}
				return pages
			})
		}
	}
	same("actors, types and counts", func(op engine.Operator) any {
		actors, err := op.Actors(ctx, "Account", "t02", 6)
		types, err2 := op.Types(ctx)
		st, err3 := op.Stats(ctx)
		one.must(errors.Join(err, err2, err3, op.Ready(ctx)))
		return []any{actors, types, st.InFlow, st.Scheduled, st.Parked, st.Reminders, st.Questions, st.Paused}
	})
}

// away is the session with a shard that fails all calls which the tests make, or without an error lets them wait.
type away struct {
	engine.Session
	err error
}

type awayOperator struct {
	engine.Operator
	err error
}

func (a away) Operator() engine.Operator { return awayOperator{a.Session.Operator(), a.err} }

func (a awayOperator) Skip(ctx context.Context, _ engine.ID) error {
	if a.err == nil {
		<-ctx.Done()
		return context.Cause(ctx)
	}
	return a.err
}

func (a awayOperator) Ready(ctx context.Context) error { return a.Skip(ctx, engine.ID{}) }

func (a awayOperator) Stats(ctx context.Context) (engine.Stats, error) {
	return engine.Stats{}, a.Skip(ctx, engine.ID{})
}

func TestActsByID(t *testing.T) {
	s := newSite(t, 3).work()
	ctx, op := t.Context(), s.operator()
	parked := make([][]engine.Info, 3)
	for in, err := range op.Invocations(ctx, engine.Query{Status: engine.StatusParked}) {
		s.must(err)
		parked[in.Request.Actor.Shard(3)] = append(parked[in.Request.Actor.Shard(3)], in)
	}
	with := func(shard int, err error) engine.Operator {
		sessions := slices.Clone(s.sessions)
		sessions[shard] = away{sessions[shard], err}
		return newOperator(sessions)
	}
	down := &engine.Error{Code: engine.ErrUnavailable, Err: errors.New("no keeper")}
	if err := with(0, down).Skip(ctx, parked[1][0].Request.ID); err != nil {
		t.Errorf("a shard that is down hides the success of another: %v", err)
	}
	if err := with(0, nil).Skip(ctx, parked[2][0].Request.ID); err != nil {
		t.Errorf("a shard that hangs hides the success of another: %v", err)
	}
	if err := with(1, down).Skip(ctx, parked[1][1].Request.ID); err == nil || err.Error() != "pawl: unavailable: shard 1: no keeper" {
		t.Errorf("without the answer of each shard: %v", err)
	}
	if err := op.Skip(ctx, parked[1][0].Request.ID); !errors.Is(err, engine.ErrNotFound) {
		t.Errorf("a second skip: %v", err)
	}
	changed := engine.WithCondition(ctx, &engine.Condition{Shown: "another state"})
	if err := op.Skip(changed, parked[2][1].Request.ID); err == nil || !strings.Contains(err.Error(), "its state has changed") {
		t.Errorf("the reason of the owner is lost: %v", err)
	}
	open, _, err := op.Questions(ctx, engine.AskQuery{})
	s.must(err)
	for _, a := range open {
		if found, _, err := op.Questions(ctx, engine.AskQuery{Question: a.ID}); len(found) != 1 {
			t.Errorf("the question of %v: %v, %v", a.Actor, found, err)
		}
		s.must(op.Reply(ctx, a.ID, []byte("5")))
		if err := op.Reply(ctx, a.ID, []byte("6")); !errors.Is(err, engine.ErrAnswered) {
			t.Errorf("another answer for %v: %v", a.Actor, err)
		}
		s.await("order", a.Actor.ID, engine.StatusDone)
	}
	s.must(op.UseRelease(ctx, "v1"))
	s.must(op.Bar(ctx, "v1", true))
	for shard, session := range s.sessions {
		if all, err := engine.Inquire[report.Releases](ctx, session.Operator(), engine.Inquiry{Subject: engine.SubjectReleases}); err != nil || !all.Items[0].Barred || !all.Items[0].Current {
			t.Errorf("shard %d has not chosen and barred the release: %v, %v", shard, all, err)
		}
	}
	if err := op.Bar(ctx, "v9", true); !errors.Is(err, engine.ErrNotFound) {
		t.Errorf("bar an unknown release: %v", err)
	}
}

// As with one log, work that begins after the first page is on no later page, also in a shard from which that page has nothing.
func TestLaterPagesLackNewWork(t *testing.T) {
	s := newSite(t, 3)
	s.setAll(1)
	q, listed := engine.Query{Limit: 1}, 0
	for more := true; more; s.setAll(2) {
		more = false
		for in, err := range s.operator().Invocations(t.Context(), q) {
			s.must(err)
			if q.Behind, more, listed = in.Cursor, true, listed+1; string(in.Request.Payload) != "1" {
				t.Fatalf("page %d has the new call of %v", listed, in.Request.Actor)
			}
		}
	}
	if listed != tenants {
		t.Errorf("listed %d of %d", listed, tenants)
	}
	for _, c := range []engine.Cursor{{At: 7}, {Shards: "1.0_2.0"}, {Shards: "1.0_2.0_x"}} {
		for _, err := range s.operator().Invocations(t.Context(), engine.Query{Behind: c}) {
			if !errors.Is(err, engine.ErrBadPayload) {
				t.Errorf("the cursor %v: %v", c, err)
			}
		}
	}
}
