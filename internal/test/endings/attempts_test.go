//go:build packages

package endings

import (
	"fmt"
	"slices"
	"testing"
	"time"

	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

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
		"not-done": "canceled: release, refund", // the undo stays while the action waits for its next attempt
		"network":  "canceled: release, refund, reported",
	} {
		t.Run(ending, func(t *testing.T) {
			o := s.start(t, in, "held "+ending)
			o.await(func(v1.Invocation) bool { return o.received("charge") != nil })
			o.cancel()
			s.bank.proceed <- struct{}{}
			o.expect(o.story(), want)
			if attempts := len(o.received("charge")); attempts != 1 {
				t.Errorf("the bank has got %d charges", attempts)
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
