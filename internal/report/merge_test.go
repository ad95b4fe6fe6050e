package report

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

type fataler interface{ Fatal(...any) }

// merged returns the report that Merge makes of some parts, as a reader of its JSON gets it.
func merged[T any](t fataler, subject engine.Subject, parts ...any) (whole T) {
	encoded := make([][]byte, len(parts))
	for i, p := range parts {
		encoded[i], _ = json.Marshal(p)
	}
	b, err := Merge(&engine.Inquiry{Subject: subject}, encoded)
	if err == nil {
		err = json.Unmarshal(b, &whole)
	}
	if err != nil {
		t.Fatal(err)
	}
	return whole
}

func reading(m *Meter, opened, at time.Time) *Reading {
	r := &Reading{Opened: opened, At: at}
	for _, x := range m.Methods {
		r.Methods = append(r.Methods, *x)
	}
	return r
}

// The quantiles of shards with different speeds and openings lie in the bucket in which those of one meter do. An average would not.
func TestMergedQuantiles(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var one Meter
		var shards [3]Meter
		opened, end := [3]time.Time{start, start.Add(25 * time.Second), start}, start.Add(time.Minute)
		for i := range 300 {
			shard := rapid.IntRange(0, 2).Draw(t, "shard")
			at := start.Add(time.Duration(i) * 200 * time.Millisecond)
			if at.Before(opened[shard]) {
				continue
			}
			ran := time.Duration(rapid.IntRange(1, 1000).Draw(t, "ran")) * time.Microsecond << (6 * shard)
			s := &Sample{Request: request("A", "1", "m"), Since: at.Add(-ran).UnixNano(), Ended: at.UnixNano(), Ran: ran, Final: true}
			one.Observe(s)
			shards[shard].Observe(s)
		}
		var parts []any
		for i := range shards {
			parts = append(parts, reading(&shards[i], opened[i], end).StatsPart(time.Hour, ""))
		}
		got, want := merged[Stats](t, engine.SubjectStats, parts...), reading(&one, start, end).Stats(time.Hour, "")
		near := func(a, b time.Duration) bool { return a <= 2*b+Bound(0) && b <= 2*a+Bound(0) }
		if got.Outside.Buckets != want.Outside.Buckets || !near(got.Outside.P50, want.Outside.P50) || !near(got.Outside.P99, want.Outside.P99) {
			t.Fatalf("%+v, want %+v", got.Outside, want.Outside)
		}
		if diff := cmp.Diff(want.Methods[0].Counts, got.Methods[0].Counts); diff != "" {
			t.Fatal(diff)
		}
		for i, w := range want.Series {
			if g := got.Series[i]; !g.At.Equal(w.At) || g.Count != w.Count || !near(g.P99, w.P99) {
				t.Fatalf("point %d is %+v, want %+v", i, g, w)
			}
		}
	})
}

// Calls of several shards that wait for one limit have one holder, with the tree that one census would give.
func TestMergedHolderOfALimit(t *testing.T) {
	census := func(groups ...int) *Census {
		c := &Census{At: start}
		for _, g := range groups {
			since, limited := start.UnixNano()-int64(g+1)*7e8, int32(len(c.Calls))
			c.Calls = append(c.Calls,
				Call{Request: request("Bank", fmt.Sprint(g), "Pay"), Since: since, On: -1, InLine: true, Stop: &Stop{State: Limited, Limit: "bank"}},
				Call{Request: request("Order", fmt.Sprint(g), fmt.Sprint("Step", g%3)), Since: since, On: limited},
				Call{Request: request("Order", fmt.Sprint(g), "Show"), Since: since, On: limited + 1, InLine: true},
				Call{Request: request("Cart", fmt.Sprint(g), "Buy"), Since: since, On: limited + 1})
		}
		return c
	}
	for _, groups := range [][]int{{0, 1, 3}, {0, 1, 2, 3, 4, 5, 6}} { // the first has few enough calls to name them
		want := merged[any](t, engine.SubjectWaits, census(groups...).Waits())
		got := merged[any](t, engine.SubjectWaits, census(groups[:1]...).Waits(), census().Waits(), census(groups[1:]...).Waits())
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%v (-one +three):\n%s", groups, diff)
		}
	}
}

func TestMergedMoments(t *testing.T) {
	at := func(seconds, waiting int) Moment {
		return Moment{start.Add(time.Duration(seconds) * time.Second), waiting}
	}
	got := merged[Waits](t, engine.SubjectWaits, Waits{Past: []Moment{at(1, 1), at(12, 2), at(23, 3)}}, Waits{Past: []Moment{at(9, 10), at(20, 30)}})
	if diff := cmp.Diff([]Moment{at(9, 11), at(12, 12), at(23, 33)}, got.Past); diff != "" {
		t.Error(diff)
	}
}

// The summary of a release counts the runs whose needs no shard has listed.
func TestMergedSummaryCountsAllRuns(t *testing.T) {
	part := func(shard int) Releases {
		r := Release{Version: "v1", Runs: 30}
		for i := range r.Runs {
			r.NeededBy = append(r.NeededBy, Need{Workflow: "order", Step: fmt.Sprint("charge ", shard, "-", i), Runs: 1})
		}
		r.Complete(true)
		return Releases{Items: []Release{{Version: "v2"}, r}}
	}
	all := merged[Releases](t, engine.SubjectReleases, part(0), part(1)).Items
	const want = `v1 is still needed by 60 runs, which do not match other releases at "charge 0-0", "charge 0-1", "charge 0-10"`
	if r := all[1]; len(all) != 2 || r.Runs != 60 || len(r.NeededBy) != mostNeeds || r.Summary != want {
		t.Errorf("%+v", all)
	}
}

func TestMergedActorsThatFallBehind(t *testing.T) {
	at := time.Unix(1000, 0)
	shard := func(id string, waited time.Duration) *Problems {
		var lags Lags
		var c *Census
		for i := range 2 {
			head := request("Counter", id, "Add")
			head.ID = engine.Derive(id, string(rune('a'+i)))
			c = &Census{At: at.Add(time.Duration(i) * behindAfter), Calls: []Call{{Request: head, On: -1, Stop: &Stop{State: string(engine.StatusRunning)}}}}
			c.LongQueues = []LongQueue{{Size: 100, Oldest: c.At.Add(-waited)}}
			lags.Update(c)
		}
		return c.Problems()
	}
	all := merged[Problems](t, engine.SubjectProblems, shard("warm", time.Minute), shard("hot", time.Hour)).Behind
	if len(all) != 1 || all[0].Count != 200 || len(all[0].Actors) != 2 || all[0].Error != "Counter/hot falls behind: 100 requests wait, the oldest for 1h0m0s" {
		t.Errorf("the merged problems are %+v", all)
	}
}

func TestMergedFaults(t *testing.T) {
	older, newer := Fault{Cause: "state_full", Error: "shard 1", Since: start}, Fault{Cause: "state_full", Error: "shard 0", Since: start.Add(time.Second)}
	got := merged[Problems](t, engine.SubjectProblems, Problems{Faults: []Fault{newer}}, Problems{Faults: []Fault{older}}, Problems{})
	if diff := cmp.Diff([]Fault{older, newer}, got.Faults); diff != "" {
		t.Error(diff)
	}
	if sum := merged[Totals](t, engine.SubjectTotals, Totals{Faults: 1}, Totals{Faults: 2}); sum.Faults != 3 {
		t.Errorf("the shards have %d faults, want 3", sum.Faults)
	}
}
