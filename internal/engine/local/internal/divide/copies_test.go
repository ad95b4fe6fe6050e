package divide_test

import (
	"bytes"
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// records is a copy, and an engine.Archive that keeps one.
type records [][]byte

func (r *records) all(yield func([]byte, error) bool) {
	var reused []byte // as a stream does
	for _, b := range *r {
		if reused = append(reused[:0], b...); !yield(reused, nil) {
			return
		}
		clear(reused)
	}
}

func (r *records) add(b []byte) error {
	*r = append(*r, bytes.Clone(b))
	return nil
}

func (r *records) Import(_ context.Context, all iter.Seq2[[]byte, error]) error {
	for b := range all {
		_ = r.add(b)
	}
	return nil
}

func (*records) Export(context.Context, func([]byte) error) error { panic("unused") }

func newParts(n int) (parts []records, into []engine.Archive) {
	parts = make([]records, n)
	for i := range parts {
		into = append(into, &parts[i])
	}
	return parts, into
}

func divided(t *testing.T, whole records, n int) []records {
	t.Helper()
	parts, into := newParts(n)
	must(t, local.Divide(t.Context(), whole.all, into))
	return parts
}

// joined returns the copy of an application with shards.
func joined(parts []records) (whole records) {
	for i, p := range parts {
		first, _ := flow.DecodeCopyRecord(p[0])
		var w record.Encoder
		w.Imported(flow.ImportBegin, record.PutUint(record.PutUint(bytes.Clone(first.Row), 3, uint64(i)), 4, uint64(len(parts))))
		whole = append(append(whole, append(w.Buf, first.Shared...)), p[1:]...)
	}
	return whole
}

func newURL(t *testing.T) string { return "local:" + t.TempDir() + "?durability=process&in_memory=4" }

func withEngine(t *testing.T, url, app string, do func(engine.Engine)) {
	t.Helper()
	e, err := engine.Open(t.Context(), url, engine.Options{App: app, Logger: quiet})
	must(t, err)
	defer func() { must(t, e.Close()) }()
	do(e)
}

func exported(t *testing.T, url string) (r records) {
	withEngine(t, url, "shop", func(e engine.Engine) { must(t, e.(engine.Archive).Export(t.Context(), r.add)) })
	return r
}

// restored returns the URL of an engine with a copy.
func restored(t *testing.T, app string, r records) string {
	url := newURL(t)
	withEngine(t, url, app, func(e engine.Engine) { must(t, e.(engine.Archive).Import(t.Context(), r.all)) })
	return url
}

// withOps returns the copy of an engine that has recorded some ops after a restore, and whose sweep has not seen them.
func withOps(t *testing.T, r records, ops []byte) (later records) {
	withEngine(t, newURL(t), "shop", func(e engine.Engine) {
		must(t, e.(engine.Archive).Import(t.Context(), new(append(slices.Clip(r), ops)).all), e.(engine.Archive).Export(t.Context(), later.add))
	})
	return later
}

// content is the result of reading a copy in the plainest way.
type content struct {
	facts  map[string]bool // each begins with its kind, or with the name of a map of the ledger
	sizes  map[string]int  // of the maps
	counts map[string]int  // that add up over the shards
	actors map[engine.Actor]bool
	stated flow.Counts
}

type field struct {
	engine.Actor
	engine.Key
}

func contentOf(t *testing.T, r records) *content {
	c := &content{map[string]bool{}, map[string]int{}, map[string]int{}, map[engine.Actor]bool{}, flow.NewCounts()}
	state := map[field][]byte{}
	for _, b := range r {
		x, err := flow.DecodeCopyRecord(b)
		must(t, err, c.stated.Read(x))
		c.actors[x.Actor] = true
		for d := (record.Decoder{Rest: b}); d.Next(); {
			switch {
			case d.Field == record.OpWrites, d.Field == record.OpPurged:
				applyWrites(t, state, x.Actor, &d)
			case len(d.Body) == 0: // a guard
			case d.Field == record.OpImported:
				c.addImported(t, d.Body)
			case bytes.Contains(x.Shared, d.Body):
				c.facts[fmt.Sprintf("shared %d %q", d.Field, d.Body)] = true
			default:
				c.facts[fmt.Sprintf("op %d %q", d.Field, d.Body)] = true
			}
		}
	}
	for at, value := range state {
		if at.Actor != ledger.Actor {
			c.facts[fmt.Sprintf("state %v %q", at, value)] = true
		} else if !c.stated.Ledger().IsStale(record.Entry{Map: at.Field, Key: at.Entry}) {
			c.facts[fmt.Sprintf("%s %q %q", at.Field, at.Entry, value)] = true
			c.sizes[at.Field]++
		}
	}
	return c
}

func applyWrites(t *testing.T, state map[field][]byte, a engine.Actor, d *record.Decoder) {
	if d.Field == record.OpPurged {
		maps.DeleteFunc(state, func(at field, _ []byte) bool { return at.Actor == a })
		return
	}
	var op record.WritesOp
	must(t, op.Decode(d.Body, nil))
	for _, w := range op.Writes {
		if state[field{a, w.Key}] = w.Value; w.Op == engine.Delete {
			delete(state, field{a, w.Key})
		}
	}
}

func (c *content) addImported(t *testing.T, body []byte) {
	x, err := flow.DecodeCopyRecord(record.PutBytes(nil, record.OpImported, body))
	must(t, err)
	for d := (record.Decoder{Rest: x.Row}); d.Next(); {
		switch {
		case x.Step == flow.ImportQuestions && slices.Contains([]int{3, 4, 6, 8, 9, 20, 21}, int(d.Field)), x.Step == flow.ImportBacklog && d.Field <= 5:
			c.counts[fmt.Sprint(x.Step, d.Field)] = int(d.Num)
		case x.Step == flow.ImportQuestions && d.Field == 14:
			for runs := (record.Decoder{Rest: d.Body}); runs.Next(); {
				c.counts[fmt.Sprint("runs", runs.Field)] = int(runs.Num)
			}
		case x.Step == flow.ImportQuestions && d.Field == 13:
			c.facts[fmt.Sprintf("canceled %q", d.Body)] = true
		case x.Step == flow.ImportQuestions && slices.Contains([]int{7, 10, 12, 15}, int(d.Field)):
			c.facts[fmt.Sprintf("shared count %d %d %q", d.Field, d.Num, d.Body)] = true
		case x.Step == flow.ImportRow, x.Step == flow.ImportReminder:
			c.facts[fmt.Sprintf("row %q", x.Row)] = true
		}
	}
}

// checkParts checks that some parts have all of a copy, and nothing twice that must be in one shard.
func checkParts(t *testing.T, whole records, parts []records) {
	t.Helper()
	want, times, sums := contentOf(t, whole), map[string]int{}, map[string]int{}
	for shard, p := range parts {
		c := contentOf(t, p)
		must(t, c.stated.Ledger().CheckCounts(c.sizes))
		for fact := range c.facts {
			times[fact]++
		}
		for name, n := range c.counts {
			sums[name] += n
		}
		for a := range c.actors {
			if a != ledger.Actor && a.Type != "" && a.Shard(len(parts)) != shard {
				t.Errorf("shard %d has %v", shard, a)
			}
		}
		if first, end := c.stated.Ledger().Chores.Range(); c.sizes["chores"] != int(end-first) {
			t.Errorf("shard %d has %d chores, and their numbers go from %d to %d", shard, c.sizes["chores"], first, end)
		}
	}
	if !maps.Equal(sums, want.counts) {
		t.Errorf("the counts add up to %v, want %v", sums, want.counts)
	}
	for fact := range want.facts {
		kind, _, _ := strings.Cut(fact, " ")
		n := 1
		if slices.Contains([]string{"shared", "g", "r", "eras"}, kind) || kind == "d" && (strings.HasSuffix(fact, ` "r"`) || strings.HasSuffix(fact, ` "kt"`)) {
			n = len(parts)
		}
		if times[fact] != n {
			t.Errorf("%d shards, not %d, have %.300s", times[fact], n, fact)
		}
	}
	standIn := fmt.Sprintf("%q", (&ledger.Chore{Kind: ledger.OfOtherShard}).Encode())
	for fact := range times {
		if !want.facts[fact] && !strings.Contains(fact, "departed") && !strings.HasSuffix(fact, standIn) {
			t.Errorf("a shard has gained %.300s", fact)
		}
	}
}

// view returns what an operator sees of some engines together.
func view(t *testing.T, app string, urls ...string) (lines []string) {
	var sum engine.Stats
	for _, url := range urls {
		withEngine(t, url, app, func(e engine.Engine) {
			s, err := e.Join(t.Context(), engine.Worker{Name: "operator"}, struct{ engine.Handler }{})
			must(t, err)
			op := s.Operator()
			for _, offers := range []bool{true, false} { // the first waits for the sweep
				page, _, err := op.Questions(t.Context(), engine.AskQuery{Offers: offers, Joins: true, Limit: 10_000})
				must(t, err)
				for _, a := range page {
					lines = append(lines, fmt.Sprint(a.ID, a.Actor, a.Name, a.Expires, a.Offer))
				}
			}
			for in, err := range op.Invocations(t.Context(), engine.Query{}) {
				must(t, err)
				lines = append(lines, fmt.Sprint(in.Request.ID, in.Request.Actor, in.Request.Method, in.Status, in.Tally))
			}
			st, err := op.Stats(t.Context())
			must(t, err)
			sum.InFlow, sum.Scheduled, sum.Parked = sum.InFlow+st.InFlow, sum.Scheduled+st.Scheduled, sum.Parked+st.Parked
			sum.Reminders, sum.Questions = sum.Reminders+st.Reminders, sum.Questions+st.Questions
			for _, a := range st.Paused {
				lines = append(lines, "paused "+a.String())
			}
		})
	}
	slices.Sort(lines)
	return append(lines, fmt.Sprintf("%+v", sum))
}

func same(t *testing.T, what string, got, want []string) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("%s: %d lines, want %d; extra %q, missing %q", what, len(got), len(want), without(got, want), without(want, got))
	}
}

func without(lines, others []string) []string {
	return slices.DeleteFunc(slices.Clone(lines), func(line string) bool { return slices.Contains(others, line) })
}
