package lives

import "strings"

// The endings of the names of debts whose first key gets the status 503. A step Insist pays them.
const (
	unanswered = "-unanswered" // is paid, and a further attempt gets the answer
	found      = "-found"      // is paid, and the operator settles the step with its receipt
	stuck      = "-stuck"      // is never paid under that key, so the operator settles the step with a new key
)

// Nap is the name of a step Sleep that the operator skips before the last release, and only then. A sleep with the name Hold is
// skipped under the last release.
const Nap = "nap"

// delays are further leavings: patient actions, settlements, late steps, skipped sleeps and places.
var delays = map[string]leaving{
	"patient":  {"retrying", func(m *maker) { m.insist(unanswered); m.AttendedFrom = Releases - 1 }},
	"settling": {"retrying", func(m *maker) { m.insist(found); m.AttendedFrom = Releases - 1 }},
	"settled":  {"waiting", func(m *maker) { m.insist(found); m.insist(stuck) }},
	"settled_canceled": {"waiting", func(m *maker) {
		m.insist(found)
		m.insist(stuck)
		m.CancelUnder = Releases - 1
	}},
	"late": {"waiting", (*maker).payLate},
	"late_dropped": {"waiting", func(m *maker) {
		m.payLate()
		m.before.block = append(m.before.block, nest(DropUndos, ""))
		m.behind.block = append(block{m.act(Close, "books")}, m.behind.block...) // a refund of the late payment is then harm
		m.CancelUnder = Releases - 1
	}},
	"woken": {"waiting", func(m *maker) { m.insert(&m.before.block, nest(Sleep, Nap)) }},
	"queued": {"waiting", func(m *maker) {
		visit := func() piece {
			return m.child(m.act(Enter, "booth"), nest(Sleep, Hold), m.pay(), m.act(Unlock, "booth")).with(func(s *Step) { s.Verb = Queue })
		}
		m.insert(&m.further.block, nest(All, "", visit(), visit()))
	}},
}

func (m *maker) insist(ending string) {
	m.insert(&m.before.block, m.act(Pay, m.thing("bill")+ending).with(func(s *Step) { s.Verb, s.Reads = Insist, true }))
}

// payLate adds a payment at a place that the run has passed. Its patch spares the run that payment.
func (m *maker) payLate() {
	pay := m.act(Pay, m.thing("bill"))
	pay = nest(If, m.thing("late"), pay)
	m.insert(&m.before.block, pay.in(m.intended(), nothing))
}

// InOutage reports whether a request gets the status 503 because of the name of its debt. It then replaces World.Request.
func (w *World) InOutage(o Order, key string) bool {
	has := func(ending string) bool { return o.Deed == Pay && strings.HasSuffix(o.What, ending) }
	first, tried := w.FirstKeys[o.What]
	switch {
	case !has(unanswered) && !has(found) && !has(stuck):
		return false
	case tried && (has(found) || has(stuck) && key == first):
		w.harm("%s was tried again in place of its settlement", o.What)
		return false
	case tried:
		return false
	case !has(stuck):
		w.Request(o, key)
	}
	if w.FirstKeys == nil {
		w.FirstKeys = map[string]string{}
	}
	w.FirstKeys[o.What] = key
	w.Note("the answer for %s is a 503", o.What)
	return true
}

// NeedsSettlement reports whether the operator settles the action with that name, and does not retry it.
func NeedsSettlement(action string) bool {
	return strings.HasSuffix(action, found) || strings.HasSuffix(action, stuck)
}
