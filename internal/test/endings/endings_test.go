//go:build packages

package endings

import (
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

func TestEndings(t *testing.T) {
	eachShop(t, func(t *testing.T, s *shop) {
		s.testList(t, list, Input{Attempts: 3})
		t.Run("at most once", s.testAtMostOnce)
		t.Run("a refused login refunds nothing", s.testRefusedLogin)
		t.Run("an action in doubt without an undo is reported", s.testReport)
		t.Run("a refund has a key of its own", s.testKeyOfRefund)
		t.Run("a late value confirms an action that is at most once", func(t *testing.T) {
			o := s.start(t, Input{Place: "blocking", AtMostOnce: true}, "slow paid")
			o.expect(o.story(), recorded.escapes)
		})
		t.Run("a cancel", func(t *testing.T) { s.testCancels(t, Input{Place: "action"}) })
		t.Run("the code examines a settlement", s.testUnfitSettlements)
		t.Run("a server's wait only lengthens the backoff", s.testRetryAfter)
	})
}

func (s *shop) testList(t *testing.T, list []ending, in Input) {
	for _, row := range list {
		for _, in.Place = range row.placesIn(s.language) {
			t.Run(in.Place+"/"+row.script, func(t *testing.T) {
				if got := s.fateOf(t, in, row.script); got != row.want {
					t.Errorf("\n got %#v\nwant %#v", got, row.want)
				}
			})
		}
	}
}

func (e ending) placesIn(language string) []string {
	switch {
	case e.only != "" && !slices.Contains(strings.Fields(e.only), language):
		return nil
	case e.place == "tool":
		return frameworks[language]
	}
	return []string{e.place}
}

func (s *shop) fateOf(t *testing.T, in Input, script string) (f fate) {
	o := s.start(t, in, script)
	f.escapes = o.story()
	if f.attempts = len(o.received("charge")); f.escapes == "parked" {
		f.escapes += "; resumed: " + o.resume()
		s.bank.answer(o.name, "paid")
		f.escapes += "; resumed: " + o.resume()
		f.escapes += "; " + s.start(t, in, script).skip()
	}
	in.Catches = true
	f.caught = s.start(t, in, script).story()
	return f
}

func (s *shop) testRefusedLogin(t *testing.T) {
	o := s.start(t, Input{Place: "locked out"}, "paid")
	o.await(func(in v1.Invocation) bool { return in.LastError != "" || in.Status == engine.StatusFailed })
	s.exec(t, "ALTER ROLE "+s.language+" LOGIN")
	if got := o.resume(); got != recorded.escapes {
		t.Error(got)
	}
}

func (s *shop) testReport(t *testing.T) {
	if got := s.start(t, Input{Place: "action", Attempts: 1, NoUndo: true}, "network").story(); got != "failed: release, reported" {
		t.Error(got)
	}
}

func (s *shop) testKeyOfRefund(t *testing.T) {
	o := s.start(t, Input{Place: "action", Attempts: 1}, "network")
	o.story()
	keys := slices.Concat(o.received("charge"), o.received("refund"), o.received("release"))
	if distinct(keys) != 3 || len(strings.Join(keys, "")) != 3*26 {
		t.Errorf("the keys of the charge, the refund and the release are %q", keys)
	}
}

func distinct(keys []string) int { return len(slices.Compact(slices.Sorted(slices.Values(keys)))) }
