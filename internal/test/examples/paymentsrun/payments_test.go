//go:build packages

package paymentsrun

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

const (
	good     = "pm_visa pm_amex"
	declined = "pm_declined pm_amex"
	soldOut  = good + " --sold-out"

	paid     = "charge pm_visa"
	second   = "decline, charge pm_amex"
	refunded = paid + ", refund"
)

type scenario struct {
	name, args, keyLife string
	faults              faults
	always              map[string]fault
	play                func(*shop)
	status, ledger      string // at the end
}

func TestMain(m *testing.M) {
	code := m.Run()
	rig.Clean()
	os.Exit(code)
}

func TestPayments(t *testing.T) {
	sdk := filepath.Join(rig.Root(t), "sdk/python")
	env := []string{rig.PIP(t, sdk) + string(filepath.ListSeparator) + sdk}
	for _, c := range slices.Concat(charges(), refunds(), cancels(), settlements()) {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			s := newShop(t, c, env)
			if c.play != nil {
				c.play(s)
			}
			id := s.reaches("order", c.status)
			if c.status == "done" && !strings.Contains(s.pawl("invocations", "wait", id), `"ch_1"`) {
				t.Error("the result is not the id of the charge")
			}
			if c.status != "done" {
				s.reaches("abandon", "done") // the last undo
			}
			s.locked(func() {
				if got := strings.Join(s.ledger, ", "); got != c.ledger {
					t.Errorf("the ledger has %q, want %q; requests: %v", got, c.ledger, s.counts)
				}
			})
		})
	}
}

func confirm(f ...fault) faults { return faults{"confirm": f} }

func outage() []fault { return slices.Repeat([]fault{limited, unavailable}, 7) }

func noConfirms() map[string]fault { return map[string]fault{"confirm": unavailable} }

func killIn(op string) func(*shop) {
	return func(s *shop) {
		s.saw(op, 1)
		s.worker.Kill()
		s.start()
		s.saw(op+" 409", 1)
		s.land()
	}
}

func landAfter(what string) func(*shop) {
	return func(s *shop) { s.saw(what, 2); s.land() }
}

func charges() []scenario {
	return []scenario{
		{name: "calm", args: good, status: "done", ledger: paid},
		{name: "lost answers", args: good, faults: faults{"payment_intents": {lost}, "confirm": {lost}}, status: "done", ledger: paid},
		{name: "declined", args: declined, status: "done", ledger: second},
		{name: "lost 402", args: declined, faults: confirm(lost), status: "done", ledger: second},
		{name: "both declined", args: "pm_declined pm_declined", status: "failed", ledger: "decline, decline, cancel"},
		{name: "removed card", args: good, faults: confirm(removed), status: "done", ledger: "charge pm_amex"},
		{name: "removed in an outage", args: good, faults: confirm(unavailable, removed), status: "done", ledger: "charge pm_amex"},
		{name: "removed after paying", args: good, faults: confirm(lost, removed), status: "done", ledger: paid},
		{name: "both removed", args: good, faults: confirm(removed, removed), status: "failed", ledger: "cancel"},
		{name: "401 outlasts the key", args: good, keyLife: "2s", faults: confirm(slices.Repeat([]fault{locked, limited}, 25)...), status: "done", ledger: paid},
		{name: "outage", args: good, faults: confirm(outage()...), status: "done", ledger: paid},
		{name: "kill", args: good, faults: confirm(slow), play: killIn("confirm"), status: "done", ledger: paid},
		{name: "processing", args: good, faults: confirm(pending), play: landAfter("confirm"), status: "done", ledger: paid},
	}
}

func refunds() []scenario {
	refund := func(name string, play func(*shop), f ...fault) scenario {
		return scenario{name: name, args: soldOut, faults: faults{"refunds": f}, play: play, status: "failed", ledger: refunded}
	}
	return []scenario{
		{name: "refund and redo", args: soldOut, status: "failed", ledger: refunded + ", " + refunded, play: func(s *shop) {
			s.reaches("abandon", "done")
			s.pawl("runs", "redo", run, "--keep", "packed", "--yes")
			s.saw("refunds 200", 2)
		}},
		refund("refund lost", nil, append([]fault{lost}, outage()...)...),
		refund("refund by support", func(s *shop) { s.reaches("refund", "done") }, bySupport),
		refund("refund killed", killIn("refunds"), slow),
		refund("refund pending", landAfter("refunds"), pending),
		refund("refund failed", func(s *shop) {
			s.pawl("invocations", "resume", s.reaches("refund", "parked"))
			s.reaches("refund", "done")
		}, unavailable, bounces),
		refund("refund 500", func(s *shop) {
			s.saw("refunds 500", 2)
			id := s.reaches("refund", "retrying")
			step, seen := s.doubt("invocations", id)
			s.pawl("invocations", "settle", id, step, "--seen", seen, "--new-key")
			s.reaches("refund", "done")
		}, failsBefore),
	}
}

// cancels end an order whose charge is in doubt.
func cancels() []scenario {
	cancel := func(name string, f faults, ledger string, then func(*shop)) scenario {
		return scenario{name: name, args: good, faults: f, always: noConfirms(), status: "canceled", ledger: ledger, play: func(s *shop) {
			s.saw("confirm", 2)
			if s.cancel(); then != nil {
				then(s)
			}
		}}
	}
	return []scenario{
		cancel("cancel paid", confirm(lost), refunded, nil),
		cancel("cancel 500 paid", confirm(failsAfter), refunded, nil),
		cancel("cancel 500 unpaid", faults{"confirm": {failsBefore}, "cancel": {failsBefore, lost}}, "cancel", nil),
		cancel("lands after undo", confirm(late), "cancel", func(s *shop) { s.reaches("refund", "done"); s.land() }),
		cancel("lands in undo", faults{"confirm": {late}, "cancel": {overtaken}}, refunded, nil),
		cancel("cancel processing", confirm(pending), refunded, landAfter("cancel 400")),
	}
}

func settlements() []scenario {
	after := func(what, flag string) func(*shop) {
		return func(s *shop) {
			s.saw(what, 2)
			s.settle(flag)
		}
	}
	expired := func(name string, f fault, status, ledger string, then func(*shop)) scenario {
		return scenario{
			name: name, args: good, keyLife: "2s", faults: confirm(f), always: noConfirms(), status: status, ledger: ledger,
			play: func(s *shop) { outliveKey(s); then(s) },
		}
	}
	return []scenario{
		{name: "500 paid", args: good, faults: confirm(failsAfter), play: after("confirm 500", "--value"), status: "done", ledger: paid},
		{name: "500 sold out", args: soldOut, faults: confirm(failsAfter), play: after("confirm 500", "--value"), status: "failed", ledger: refunded},
		{name: "500 unpaid", args: good, faults: confirm(failsBefore), play: after("confirm 500", "--new-key"), status: "done", ledger: paid},
		{name: "500 second card", args: declined, faults: confirm(none, failsBefore), play: after("confirm 500", "--new-key"), status: "done", ledger: second},
		{name: "invalid card", args: "visa pm_amex", play: after("confirm 400", "--error"), status: "done", ledger: "charge pm_amex"},
		{name: "wrong settlement", args: good, faults: confirm(failsAfter), status: "done", ledger: paid, play: func(s *shop) {
			after("confirm 500", "--new-key")(s)
			after("confirm 400", "--value")(s)
		}},
		expired("expired paid", lost, "done", paid, func(s *shop) { s.settle("--value") }),
		expired("expired unpaid", unavailable, "done", paid, func(s *shop) { s.settle("--new-key") }),
		expired("expired canceled", lost, "canceled", refunded, (*shop).cancel),
	}
}

// outliveKey waits until the age of its key parks the order, and checks that a resume sends nothing.
func outliveKey(s *shop) {
	s.reaches("order", "parked")
	s.expireKeys()
	s.heal()
	before := s.count("confirm")
	s.pawl("runs", "resume", run)
	s.reaches("order", "parked")
	if n := s.count("confirm") - before; n != 0 {
		s.t.Errorf("the resume has sent %d requests with an expired key", n)
	}
}
