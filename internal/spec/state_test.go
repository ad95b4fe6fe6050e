package spec

import (
	"errors"
	"strings"
	"testing"
)

// TestClone: a change of a copy does not change the original.
func TestClone(t *testing.T) {
	s := newScene(t, 0)
	x := at("i", 1, 1)
	s.do(send("i", "a"), begin(x), step(x, "a", "1"), call(x, "k", "b"), begin(at("k", 1, 1)), step(at("k", 1, 1), "b", "2"))
	before := string(s.AppendKey(nil))
	c := &scene{t, s.Clone()}
	if string(c.AppendKey(nil)) != before {
		t.Fatal("the copy differs")
	}
	c.do(end(at("k", 1, 1), "v"), wait(x, "k"), back(x, "k"), step(x, "a", "3"), end(x, "w"), on(RuleRelease, "i"))
	if string(s.AppendKey(nil)) != before {
		t.Fatal("the original has changed with the copy")
	}
	s.do(failure("a"))
	s.state("b", "")
	c.state("b", "2")
}

// TestKey: the key depends on the order of requests for one actor, not on that of
// requests for different actors.
func TestKey(t *testing.T) {
	key := func(events ...Event) string {
		s := newScene(t, 0)
		s.do(events...)
		return string(s.AppendKey(nil))
	}
	if key(send("i", "a"), send("j", "b")) != key(send("j", "b"), send("i", "a")) {
		t.Error("the key depends on the order of requests for two actors")
	}
	if key(send("i", "a"), send("j", "a")) == key(send("j", "a"), send("i", "a")) {
		t.Error("the key does not depend on the order of requests for one actor")
	}
	x := at("i", 1, 1)
	if key(send("i", "a"), begin(x)) == key(send("i", "a"), begin(x), failure("a")) {
		t.Error("a zombie and a running attempt have the same key")
	}
}

func TestMutantNames(t *testing.T) {
	for _, m := range AllMutants() {
		got, err := ParseMutant(m.String())
		if err != nil || got != m {
			t.Errorf("ParseMutant(%s) = %v, %v", m, got, err)
		}
	}
	if m, err := ParseMutant("none"); m != 0 || err != nil || m.String() != "none" {
		t.Errorf("ParseMutant(none) = %v, %v", m, err)
	}
	if _, err := ParseMutant("no-such"); err == nil || !strings.Contains(err.Error(), "papers-cancel") {
		t.Errorf("the error does not list the mutants: %v", err)
	}
	if got := (PapersCancel | EndWithoutJoin).String(); got != "papers-cancel+end-without-join" {
		t.Errorf("two mutants are named %q", got)
	}
}

func TestErrors(t *testing.T) {
	s := newScene(t, 0)
	e := begin(at("i", 1, 1))
	if got, want := s.Do(&e).Error(), "begin i: no request of this id is in F"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	unknown := Event{Rule: "leap", ID: "i"}
	err := s.Do(&unknown)
	if r := (*Refusal)(nil); err == nil || errors.As(err, &r) {
		t.Errorf("a rule that does not exist: %v", err)
	}
	v := Violation{Properties()[6], "detail"}
	if got, want := v.Error(), "property 7 (fencing): detail"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// TestForceGoesDown: an invocation is ended by force only after its callees, and no
// other begins or continues on its actor before its code has returned.
func TestForceGoesDown(t *testing.T) {
	s := newScene(t, 0)
	x, k, cb := at("i", 1, 1), at("k", 1, 1), at("cb", 1, 1)
	s.do(send("i", "a"), begin(x), call(x, "k", "b"), wait(x, "k"), begin(k), send("j", "b"))
	s.do(call(k, "cb", "b"), wait(k, "cb"), begin(cb))
	s.refused(on(RuleForce, "k"), NotJoined)
	s.do(on(RuleForce, "cb"))
	s.refused(back(k, "cb"), TurnTaken)
	s.do(on(RuleForce, "k"), back(x, "k"), end(x, "v"), by(RuleGone, k))
	s.refused(begin(at("j", 1, 1)), NotRunnable)
	s.do(by(RuleGone, cb), begin(at("j", 1, 1)))
}
