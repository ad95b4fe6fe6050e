package leader_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/sys/tripwire"
)

func plant(at tripwire.Place, id string) (remove func()) {
	return tripwire.Arm(func(p tripwire.Place, subject string) {
		if p == at && subject == id {
			panic("planted")
		}
	})
}

func TestAStartThatPanicsEndsOneLeader(t *testing.T) {
	for sender := range 2 { // the leader's own process, and another one
		inShop(t, func(t *testing.T, s *shop) {
			s.sells("before")
			remove := plant(tripwire.Request, "cursed")
			defer remove()
			for _, code := range []error{pawl.ErrOutcomeUnknown, pawl.ErrUnavailable} { // the application repeats the start
				err := quickOrder.Start(s.workers[sender].ctx, "cursed", "cursed").Err()
				if !errors.Is(err, code) || !strings.Contains(err.Error(), "planted") {
					t.Errorf("the start returns %v, want %v", err, code)
				}
				s.sells("after " + code.Error())
			}
			if !strings.Contains(s.text(), "quick/cursed") {
				t.Error("no log names the run")
			}
			remove()
			time.Sleep(10 * time.Minute)
			s.completes(s.workers[sender], "cursed")
			s.hasLost(1, 0)
		})
	}
}

// Any worker would send the outcome again, so the run waits for an operator.
func TestAnOutcomeThatPanicsEndsOneLeader(t *testing.T) {
	inShop(t, func(t *testing.T, s *shop) {
		remove := plant(tripwire.Outcome, "cursed")
		defer remove()
		w := s.workers[1]
		s.must(quickOrder.Start(w.ctx, "cursed", "cursed").Err())
		time.Sleep(time.Minute)
		s.sells("after")
		stats, err := s.reader.Operator().Stats(t.Context())
		if s.must(err); len(stats.Paused) != 1 || stats.Paused[0].ID != "cursed" {
			t.Errorf("paused are %v", stats.Paused)
		}
		remove()
		s.must(w.Admin().Unpause(w.ctx, string(quickOrder), "cursed"))
		s.completes(w, "cursed")
		s.hasLost(1, 1)
	})
}
