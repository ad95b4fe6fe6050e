package spec

import (
	"slices"
	"testing"
)

// only keeps one property, so that a test fails by this property only.
func (s *scene) only(number int) {
	s.Properties = slices.DeleteFunc(Properties(), func(p Property) bool { return p.Number != number })
}

// TestEveryPropertyCanFail violates each property on purpose: by a mutant, or by a
// change of the state without a rule.
func TestEveryPropertyCanFail(t *testing.T) {
	broken := map[int]func(*scene){
		1: func(s *scene) {
			s.do(send("i", "a"), begin(at("i", 1, 1)))
			gone := &scene{s.t, s.Clone()}
			gone.State.F = nil
			gone.violates(send("j", "a"), 1) // its request is lost
			s.State.F = append([]Message{{ID: "j", Actor: "a", Step: 1}}, s.State.F...)
			s.violates(send("k", "a"), 1) // another request is leftmost
		},
		2: func(s *scene) {
			s.State.Mutants = CompletionForgotten
			s.do(send("i", "a"), begin(at("i", 1, 1)), end(at("i", 1, 1), "v"))
			again := &scene{s.t, s.Clone()}
			again.violates(begin(at("i", 1, 2)), 2)
			twice := &scene{s.t, s.Clone()}
			twice.violates(on(RuleAnswer, "i"), 2)
			s.State.Response("i").Value = "w"
			s.violates(on(RuleRelease, "i"), 2)
		},
		3: func(s *scene) {
			s.do(send("i", "a"), begin(at("i", 1, 1)))
			s.State.E = nil
			s.violates(begin(at("i", 1, 2)), 3)
		},
		4: func(s *scene) {
			s.State.Mutants = WaitForOneCallee
			x := at("i", 1, 1)
			s.do(send("i", "a"), begin(x), call(x, "k", "b"), call(x, "l", "c"), begin(at("k", 1, 1)), failure("a"))
			s.do(end(at("k", 1, 1), "v"))
			s.violates(begin(at("i", 1, 2)), 4)
		},
		5: func(s *scene) {
			x, y := at("i", 1, 1), at("j", 1, 1)
			s.do(send("i", "a"), send("j", "a"), begin(x), call(x, "k", "b"), wait(x, "k"))
			slices.Reverse(s.State.F)
			other := &scene{s.t, s.Clone()}
			other.violates(begin(y), 5) // j begins while i holds the actor
			s.State.E = append(s.State.E, Process{Attempt: y, Actor: "a"})
			s.State.Process(x).Waits = nil
			s.violates(step(y, "a", "1"), 5) // both run
		},
		6: func(s *scene) {
			s.do(send("i", "a"), send("j", "a"))
			slices.Reverse(s.State.F)
			s.violates(begin(at("j", 1, 1)), 6)
		},
		7: func(s *scene) {
			s.State.Mutants = FencedWriteAccepted
			x := at("i", 1, 1)
			s.do(send("i", "a"), begin(x), step(x, "a", "1"), failure("a"))
			s.violates(by(RuleSync, x), 7)
		},
		8: func(s *scene) {
			s.do(send("i", "a"))
			e := on(RuleForget, "i")
			m := Moment{Event: &e, State: &State{}, History: s.History, Record: &Record{Removed: s.State.F}}
			if NothingLost(&m) == "" {
				s.t.Error("property 8 allows the loss of a request")
			}
		},
		9: func(s *scene) {
			x := at("i", 1, 1)
			s.do(send("i", "a"), begin(x), step(x, "a", "1"), tell(x, "t", "b", WithOutcome))
			for _, part := range []struct {
				event  Event
				record Record
			}{
				{end(x, "v"), Record{}},
				{fails(x, "v"), Record{Writes: s.State.Process(x).Writes}},
				{by(RuleRetry, x), Record{Sent: s.State.Process(x).Held}},
				{failure("a"), Record{Writes: s.State.Process(x).Writes}},
				{call(x, "k", "b"), Record{Sent: s.State.Process(x).Held}},
			} {
				m := Moment{Event: &part.event, Record: &part.record, Was: *s.State.Process(x)}
				if AllOrNone(&m) == "" {
					s.t.Errorf("property 9 allows the record %+[2]v for %[1]s", part.event.Rule, part.record)
				}
			}
		},
		10: func(s *scene) {
			x, k := at("i", 1, 1), at("k", 1, 1)
			s.do(send("i", "a"), begin(x), step(x, "a", "1"))
			s.do(call(x, "k", "b"), wait(x, "k"), begin(k), call(k, "cb", "a"))
			s.State.Mutants = NoFlushAtReentry
			again := &scene{s.t, s.Clone()}
			again.violates(begin(at("cb", 1, 1)), 10)
			s.State.Mutants = 0
			s.do(begin(at("cb", 1, 1)))
			s.violates(Event{Rule: RuleRead, By: at("cb", 1, 1), Value: "the old value"}, 10)
		},
		11: func(s *scene) {
			s.State.Mutants = PapersCancel
			x, k := at("i", 1, 1), at("k", 1, 1)
			s.do(send("i", "a"), begin(x), call(x, "k", "b"), begin(k), tailOther(k, "c"), failure("a"))
			s.violates(on(RuleCancel, "k"), 11)
		},
		12: func(s *scene) {
			s.State.Mutants = CompletionForgotten
			s.do(send("i", "a"), begin(at("i", 1, 1)), end(at("i", 1, 1), "v"), on(RuleRelease, "i"))
			s.violates(on(RuleAnswer, "i"), 12)
		},
		14: func(s *scene) {
			s.do(send("i", "a"), begin(x), Event{Rule: RuleResult, By: x, ID: "charge"})
			s.violates(Event{Rule: RuleAct, By: x, ID: "charge"}, 14)
		},
		15: func(s *scene) {
			s.State.Mutants = UndoWithValue
			s.do(send("i", "a"), begin(x), Event{Rule: RuleUndo, By: x, Undo: &Message{ID: "u", Undoes: "charge", Actor: "b"}})
			s.violates(by(RuleEnd, x), 15)
		},
		16: func(s *scene) {
			s.State.Mutants = TailWithoutLabel
			s.do(Event{Rule: RuleSend, Msg: Message{ID: "i", Actor: "a", Label: "l"}}, begin(x))
			s.violates(by(RuleTailSelf, x), 16)
		},
		17: func(s *scene) {
			s.State.Mutants, s.State.Limits = PermitAtBeginOnly, []Limit{{1, []string{send("i", "a").Msg.Method}}}
			s.do(send("i", "a"), send("k", "b"), begin(x), by(RuleYield, x), begin(at("k", 1, 1)))
			s.violates(by(RuleRetake, x), 17)
		},
		13: func(s *scene) {
			s.State.Mutants = OutcomeBeforeTells
			x := at("i", 1, 1)
			s.do(send("i", "a"), begin(x), tell(x, "t", "b", WithOutcome))
			for _, outcome := range []Event{end(x, "v"), tailOther(x, "b"), tailSelf(x)} {
				(&scene{s.t, s.Clone()}).violates(outcome, 13)
			}
		},
	}
	for _, p := range Properties() {
		t.Run(p.Name, func(t *testing.T) {
			s := newScene(t, 0)
			s.only(p.Number)
			broken[p.Number](s)
		})
	}
}

// TestSettled: a maximal path leaves no requests, except those that wait for an
// operator.
func TestSettled(t *testing.T) {
	s := newScene(t, 0)
	s.do(send("i", "a"))
	if Settled(s.State) == "" {
		t.Fatal("a state with a request in F is settled")
	}
	x, y := at("i", 1, 1), at("i", 2, 1)
	s.do(begin(x), tailSelf(x), begin(y), failure("a"), on(RulePark, "i"), send("j", "a"))
	if got := Settled(s.State); got != "" {
		t.Fatalf("j, which waits for an operator, is reported: %s", got)
	}
	s.do(on(RuleSkip, "i"), begin(at("j", 1, 1)), end(at("j", 1, 1), ""), on(RuleRelease, "j"), on(RuleRelease, "i"))
	if got := Settled(s.State); got != "" {
		t.Fatal(got)
	}
}

// TestCancelOfATell: an acknowledged request must not be cancelled.
func TestCancelOfATell(t *testing.T) {
	e := on(RuleCancel, "t")
	m := Moment{Event: &e, State: &State{}, History: &History{}, Record: &Record{}, Life: Life{ID: "t", Kind: Tell}, Lived: true}
	if NothingLost(&m) == "" {
		t.Fatal("a tell was cancelled")
	}
}
