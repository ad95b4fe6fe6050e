//go:build packages

package endings

import (
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// outage is a script that outlasts the ten attempts of a policy that is not patient.
func outage(ending, then string) string { return strings.Repeat(ending+", ", 12) + then }

var outlasted = fate{13, recorded.escapes, recorded.caught}

// patientList has the fates without a bound on the attempts.
var patientList = []ending{
	{"action", outage("unknown", "paid"), "", outlasted},
	{"action", outage("sql 42P01", "paid"), "", outlasted},
	{"action", outage("bug", "paid"), "", outlasted},
	{"keyless", "bug", "", fate{1, stops, "parked"}},
	{"keyless", outage("unknown", "paid"), "", outlasted},
	{"action", outage("unknown", "stored"), "", fate{13, refused.escapes, refused.caught}},
	{"action", outage("not-done", "declined"), "", fate{13, refused.escapes, refused.caught}},
	{"action", "unknown, declined", "", refusedInDoubt},
	{"action", "misuse", "", fate{1, stops, "parked"}},
	{"transact", outage("sql 42P01", "paid"), "", outlasted},
	{"transact", outage("unknown", "declined"), "", fate{13, refused.escapes, refused.caught}},
	{"transact", "sql 23505", "", rejected},
	{"tool", outage("unknown", "paid"), "", outlasted},
	{"tool", "unknown, stored", "", fate{2, "failed: release", "failed with 2 keys"}},
	{"pydantic_ai", "unknown, signal, paid", "python", fate{3, "paid with 1 key, reported", "paid with 1 key, reported"}},
}

func TestPatientEndings(t *testing.T) {
	eachShop(t, func(t *testing.T, s *shop) {
		s.testList(t, patientList, Input{})
		t.Run("an action gets the default time-out", func(t *testing.T) {
			o := s.start(t, Input{Place: "action"}, "hang, paid")
			o.expect(o.story(), recorded.escapes)
		})
		for _, place := range slices.Concat([]string{"action"}, frameworks[s.language]) {
			t.Run(place+" is settled", func(t *testing.T) { s.testSettlements(t, place) })
		}
		t.Run("an old key is not sent again", s.testOldKey)
		t.Run("a key does not age while nothing is done", func(t *testing.T) {
			o := s.start(t, Input{Place: "action", KeyLife: 50}, "slow not-done, not-done, paid")
			o.expect(o.story(), recorded.escapes)
		})
		t.Run("a cancel waits for an action that is at most once", func(t *testing.T) { s.testCancels(t, Input{Place: "action", AtMostOnce: true}) })
		t.Run("a transaction closes its key", s.testClosedKey)
	})
}

func (o order) expect(got, want string) {
	o.t.Helper()
	if got != want {
		o.t.Errorf("the story of %s is %q, want %q", o.name, got, want)
	}
}

func (o order) awaitRetry() order {
	o.await(func(in v1.Invocation) bool { return in.Action != "" && in.Tries > 0 })
	return o
}

// settle parks the order, lets the bank pay from now on, and returns the story after a settlement.
func (o order) settle(finding v1.Settlement) string {
	o.t.Helper()
	_, err := o.app.Settle(o.t.Context(), o.id, v1.Settlement{})
	must(o.t, err)
	doubts := o.await(func(in v1.Invocation) bool { return in.Status == engine.StatusParked }).Doubts
	if len(doubts) != 1 || doubts[0].Key != o.received("charge")[0] {
		o.t.Fatalf("the doubts are %+v, and the bank has got %q", doubts, o.received("charge")[0])
	}
	o.bank.answer(o.name, "paid")
	requests := len(o.received("charge"))
	finding.Step, finding.Seen = doubts[0].Step, doubts[0].Seen
	_, err = o.app.Settle(o.t.Context(), o.id, finding)
	must(o.t, err)
	story := o.story()
	if sent := len(o.received("charge")) > requests; sent != finding.NewKey {
		o.t.Errorf("a further request after %+v: %v", finding, sent)
	}
	return story
}

func happened(value string) v1.Settlement {
	return v1.Settlement{Answer: v1.Answer{Value: []byte(value)}}
}

func (s *shop) testSettlements(t *testing.T, place string) {
	failing := func(catches bool) order {
		return s.start(t, Input{Place: place, Catches: catches}, "unknown").awaitRetry()
	}
	o := failing(true)
	o.expect(o.settle(happened(`"paid"`)), "paid with 1 key")
	o.expect(failing(true).settle(v1.Settlement{NewKey: true}), "paid with 2 keys")
	refusal := v1.Settlement{Answer: v1.Answer{Error: &v1.AnswerError{Code: "Declined", Message: "no funds"}}}
	o.expect(failing(false).settle(refusal), refused.escapes)
	if place != "action" {
		return
	}
	o.expect(failing(true).settle(refusal), refused.caught)
	if s.language == "go" || s.language == "python" { // the other players state no type
		o = failing(true)
		o.expect(o.settle(happened(`{"id": 1}`)), "parked")
		o.expect(o.settle(happened(`"paid"`)), "paid with 1 key")
	}
}

func (s *shop) testOldKey(t *testing.T) {
	o := s.start(t, Input{Place: "action", KeyLife: 50}, "unknown")
	o.expect(o.story(), "parked")
	s.bank.answer(o.name, "paid")
	o.expect(o.resume(), "parked")
	o.expect(o.settle(v1.Settlement{NewKey: true}), "paid with 2 keys")
}

func (s *shop) testClosedKey(t *testing.T) {
	const lateAttempt = "INSERT INTO pawl_transactions (key, invocation, root) VALUES ($1, '', '')"
	o := s.start(t, Input{Place: "transact"}, "network, declined")
	o.expect(o.story(), refused.escapes)
	if _, err := s.db.ExecContext(t.Context(), lateAttempt, o.received("charge")[0]); err == nil {
		t.Error("an earlier try can commit after the refusal")
	}
	o = s.start(t, Input{Place: "transact"}, "unknown").awaitRetry() // a refusal has closed the key, and its report is lost
	_, err := s.db.ExecContext(t.Context(), lateAttempt, o.received("charge")[0])
	must(t, err)
	s.bank.answer(o.name, "paid")
	o.expect(o.story(), "paid with 2 keys")

	o = s.start(t, Input{Place: "transact"}, "held unknown, unknown") // the key closes between a rollback and the transaction that confirms it
	s.bank.proceed <- struct{}{}
	_, err = s.db.ExecContext(t.Context(), lateAttempt, o.received("charge")[0])
	must(t, err)
	s.bank.answer(o.name, "paid")
	o.expect(o.story(), "paid with 2 keys")
}
