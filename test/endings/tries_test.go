//go:build packages

package endings

import (
	"fmt"
	"slices"
	"testing"
	"time"

	v1 "github.com/pawl-go/pawl/internal/httpapi/v1"
)

// rejected is the fate of a transaction that the database has rolled back. Each resume tries it again.
var rejected = fate{1, "parked; resumed: parked; resumed: paid with 3 keys; skipped: release", rolledBack.caught}

// edition3List has the fates in edition 3, with three attempts.
var edition3List = []ending{
	{"action", "declined", "", refused},
	{"action", "network", "", fate{3, unanswered.escapes + ", reported", unanswered.caught}},
	{"action", "time-out", "", fate{3, unanswered.escapes + ", reported", unanswered.caught}},
	{"action", "wait", "", unanswered},
	{"action", "not-done, declined", "", refusedLater},
	{"blocking", "slow paid", "", recorded},
	{"blocking", "slow declined", "", refused},
	{"blocking", "slow not-done, slow declined", "", refusedLater},
	{"transact", "declined", "", refused},
	{"transact", "sql 22P02", "", rejected},
	{"transact", "sql 23514", "", rejected},
	{"transact", "sql P0001", "", rejected},
}

func TestEndingsOfEdition3(t *testing.T) {
	eachShop(t, "RULES=3", func(t *testing.T, s *shop) {
		s.testList(t, edition3List, Input{Attempts: 3})
		t.Run("at most once", s.testAtMostOnce)
		t.Run("a late value confirms an action that is at most once", func(t *testing.T) {
			o := s.start(t, Input{Place: "blocking", AtMostOnce: true}, "slow paid")
			o.expect(o.story(), recorded.escapes)
		})
		t.Run("a cancel", func(t *testing.T) { s.testCancels(t, Input{Place: "action"}) })
		t.Run("the code examines a settlement", s.testUnfitSettlements)
		t.Run("a server's wait only lengthens the backoff", s.testRetryAfter)
	})
}

func (s *shop) testAtMostOnce(t *testing.T) {
	in := Input{AtMostOnce: true}
	s.testList(t, atMostOnceList, in)
	for _, in.Place = range slices.Concat([]string{"action"}, frameworks[s.language]) {
		t.Run(in.Place+" is settled", func(t *testing.T) {
			for want, finding := range map[string]v1.Settlement{"paid with 1 key": happened(`"paid"`), "paid with 2 keys": {NewKey: true}} {
				o := s.start(t, in, "network")
				o.expect(o.story(), "parked")
				o.expect(o.settle(finding), want)
			}
		})
	}
}

func (s *shop) testUnfitSettlements(t *testing.T) {
	refusal := func(code string) v1.Settlement {
		return v1.Settlement{Answer: v1.Answer{Error: &v1.AnswerError{Code: code, Message: "no funds"}}}
	}
	for want, right := range map[string]v1.Settlement{
		"paid with 1 key": happened(`{"id": "paid", "cents": 99}`), "paid with 2 keys": {NewKey: true}, refused.caught: refusal("Declined"), refused.escapes: refusal("Failure"),
	} {
		o := s.start(t, Input{Place: "receipt", Catches: want != refused.escapes}, "unknown").awaitRetry()
		for _, wrong := range []v1.Settlement{
			happened("null"), happened(`{"id": "paid"}`), happened(`{"cents": 99}`), happened(`{"id": "paid", "cents": 99, "fee": 1}`), refusal("Delcined"),
		} {
			o.expect(o.settle(wrong), "parked")
		}
		o.expect(o.settle(right), want)
	}
}

// testCancels cancels orders while the bank works on their charges.
func (s *shop) testCancels(t *testing.T, in Input) {
	for ending, want := range map[string]string{
		"paid":     "canceled: release, refund",
		"declined": "canceled: release",
		"not-done": "canceled: release, refund", // the undo stays while the action waits for its next try
		"network":  "canceled: release, refund, reported",
	} {
		t.Run(ending, func(t *testing.T) {
			o := s.start(t, in, "held "+ending)
			o.await(func(v1.Invocation) bool { return o.received("charge") != nil })
			o.cancel()
			s.bank.proceed <- struct{}{}
			o.expect(o.story(), want)
			if tries := len(o.received("charge")); tries != 1 {
				t.Errorf("the bank has got %d charges", tries)
			}
		})
	}
}

func (s *shop) testRetryAfter(t *testing.T) {
	for _, kind := range []string{"busy", "not-done"} {
		if kind == "busy" && s.language == "go" { // its errors have no headers
			continue
		}
		for first, header := range map[time.Duration]int{time.Hour: 1, time.Millisecond: 3600} {
			o := s.start(t, Input{Place: "action", First: int(first.Milliseconds())}, fmt.Sprint(kind, " ", header))
			in := o.await(func(in v1.Invocation) bool { return !in.NextAttempt.IsZero() })
			if wait := time.Until(in.NextAttempt); wait < 20*time.Minute { //nolint:forbidigo // the wait that the engine has recorded
				t.Errorf("%s with Retry-After %d and a backoff of %v waits %v", kind, header, first, wait)
			}
			o.cancel()
			o.story()
		}
	}
}
