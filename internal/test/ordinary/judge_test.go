package ordinary

import (
	"reflect"
	"strings"
	"testing"
)

func TestJudge(t *testing.T) {
	paid := Books{"a": "a"}
	for _, c := range []struct {
		ending, status string
		changed        bool
		books          Books
		ledger         string
		verdict        Verdict
		reason         string
	}{
		{"done", "done", false, paid, "pay a 1, pay a 1", Right, ""},
		{"done", "done", false, Books{"a": "a", "b": "", "c": ""}, "pay a 1, pay b 2", Right, ""},
		{"done", "done", false, paid, "pay a 1, pay b 2, refund b 3", Right, ""},
		{"done", "done", false, paid, "pay a 1, pay a 2", Wrong, "paid twice"},
		{"done", "done", false, paid, "pay a 1, pay b 1", Wrong, "idempotency key"},
		{"done", "done", false, paid, "pay a 1, pay b 2", Wrong, "b was paid, and"},
		{"done", "done", false, paid, "pay a 1, refund a 2", Wrong, "a was refunded, and"},
		{"done", "done", false, Books{"a=x": "a=x"}, "pay a=y 1", Wrong, "never paid"},
		{"done", "done", false, Books{"a": "b"}, "pay a 1", Wrong, "receipt of b"},
		{"done", "done", false, Books{"a": ""}, "pay a 1", Wrong, "skipped"},
		{"done", "waiting", false, nil, "pay bids=2acb 1", Wrong, "answers"},
		{"done", "parked", false, nil, "pay a 1", Stopped, "parked"},
		{"done", "failed", true, nil, "pay a 1", Stopped, "failed"},
		{"done", "parked", true, nil, "pay a 1", Parked, ""},
		{"done", "parked", true, nil, "pay a=x 1, pay a=y 2", Wrong, "paid twice"},
		{"done", "parked", true, nil, "pay a 1, refund a 2", Wrong, "only parked"},
		{"failed", "failed", false, nil, "pay a 1, refund a 2", Right, ""},
		{"failed", "failed", false, nil, "refund a 1", Wrong, "failed before"},
		{"canceled", "canceled", false, nil, "refund a 1", Right, ""},
		{"canceled", "canceled", false, nil, "pay a 1", Wrong, "not refunded"},
		{"canceled", "canceled", false, nil, "refund a 1, pay a 2", Wrong, "after its refund"},
		{"canceled", "canceled", false, nil, "pay a 1, refund a 2, refund a 3", Wrong, "refunded twice"},
	} {
		var entries []Entry
		for line := range strings.SplitSeq(c.ledger, ",") {
			f := strings.Fields(line)
			entries = append(entries, Entry{f[0], f[1], f[2]})
		}
		steps := []Step{{Verb: Decline, Debt: "a", Undo: true, Branches: [][]Step{{{Verb: Bids, Debt: "bids"}}}}}
		verdict, reasons := Judge(Program{Steps: steps, Ending: c.ending, Changed: c.changed}, Outcome{Status: c.status, Books: c.books}, entries)
		if verdict != c.verdict || !strings.Contains(strings.Join(reasons, "\n"), c.reason) {
			t.Errorf("%+v: the verdict is %s: %q", c, verdict, reasons)
		}
	}
}

func TestProgramsFollowFromTheirNames(t *testing.T) {
	for _, name := range Names(0, 20) {
		first, second, err := Generate(name, 1, true)
		if _, again, _ := Generate(name, 1, true); err != nil || !reflect.DeepEqual(second, again) {
			t.Fatalf("%s differs from itself: %v", name, err)
		}
		if !second.Changed && !reflect.DeepEqual(first, second) {
			t.Errorf("the second release of %s has a change that it does not declare", name)
		}
		debts := map[string]bool{}
		for s := range Walk(second.Steps) {
			if debts[s.Debt] {
				t.Errorf("two steps have the debt %q", s.Debt)
			}
			debts[s.Debt] = true
		}
	}
}
