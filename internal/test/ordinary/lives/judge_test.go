package lives

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// TestJudgeFindsEachFault gives the judge worlds that are wrong in one way each. A script has "DEED WHAT KEY" and perhaps a sum for each request.
func TestJudgeFindsEachFault(t *testing.T) {
	pay, mail := Step{Verb: Act, Order: Order{Deed: Pay, What: "a"}, Undo: UndoMethod}, Step{Verb: Act, Order: Order{Deed: Mail, What: "m"}}
	waives := Step{Verb: Unless, Name: waiver, Blocks: [][]Step{{pay}}}
	life := &Life{Owed: []string{"a"}, Code: []Code{{{waives, mail}}}}
	for _, c := range []struct{ script, status, fault string }{
		{"pay a 1, pay a 1", "done", ""},
		{"pay a 1, take_back a 1, pay a 2", "done", ""},
		{"pay a 1, pay a 2", "done", "twice"},
		{"pay a 1, take_back a 1, pay a 1", "done", "does not stand"},
		{"pay a 1, mail b 1", "done", "idempotency key"},
		{"pay a 1, mail b 2", "done", "the run does not know"},
		{"create a 1, set_up a 2, take_back a 1, create a 3", "done", "not set up"},
		{"lock d 1, unlock d 2, work d 3", "parked", "without the lock"},
		{"pay a 1, lock d 2", "done", "the lock d is left"},
		{"pay_out a 1", "done", "approvals"},
		{"transfer a 1", "done", "in place of 5"},
		{"mail m 1, pay a 2", "parked", "was waived"},
		{"pay a 1 5, take_back a 1 100", "canceled", "100 was refunded"},
		{"give_up a 1", "parked", "given up"},
		{"pay a 1", "canceled", "not taken back"},
		{"pay a 1, close b 2, take_back a 1", "canceled", "final"},
		{"create s-network 1, create s 2, take_back s 1", "canceled", "before that server"},
	} {
		w := NewWorld()
		for request := range strings.SplitSeq(c.script, ", ") {
			var o Order
			var key string
			fmt.Sscan(request+" 0", &o.Deed, &o.What, &key, &o.Sum)
			w.Request(o, key)
			w.NoteWaivers(life, 0, o)
		}
		verdict, faults := Judge(life, w, Outcome{Status: c.status, Books: []string{"a"}})
		found := slices.ContainsFunc(faults, func(fault string) bool { return strings.Contains(fault, c.fault) })
		if c.fault == "" && verdict != Right || c.fault != "" && (verdict != Silent || !found) {
			t.Errorf("%s, %s: the verdict is %s for %q, want a fault with %q", c.script, c.status, verdict, faults, c.fault)
		}
	}
}

// A version that comes back must have the code that it had.
func TestRollBackHasTheFirstCode(t *testing.T) {
	for _, name := range Names(0, 12) {
		life, err := Generate(name, Setting{RollsBack: true, Typed: []Verb{Deposit, Quote, Sell}})
		if err != nil {
			t.Fatal(err)
		}
		if first, third := life.Code[0].String(), life.Code[2].String(); first != third {
			t.Errorf("%s has two programs under one version:%s\nand%s", name, first, third)
		}
	}
}

func TestEachEditOccurs(t *testing.T) {
	missing := slices.Clone(editNames)
	for _, name := range Names(0, 12) {
		life, err := Generate(name, Setting{Typed: []Verb{Deposit, Quote, Sell}})
		if err != nil {
			t.Fatal(err)
		}
		if life.Kinds[0] == edits {
			missing = slices.DeleteFunc(missing, func(edit string) bool { return slices.Contains(life.Kinds, edit) })
		}
	}
	if len(missing) > 0 {
		t.Errorf("no life has the edits %v", missing)
	}
}
