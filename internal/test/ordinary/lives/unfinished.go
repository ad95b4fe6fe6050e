package lives

import (
	"fmt"
	"maps"
	"slices"
)

// Unfinished is a life that a release of Pawl plays up to the last release of the program, and leaves in its golden data.
type Unfinished struct {
	*Life
	Status string // of the run at that time
}

// leaving is a state in which a run is left.
type leaving struct {
	status string
	apply  func(*maker)
}

// leavings are the states in which runs are left, with their statuses. In the style Plain their programs
// only pay, and have a lock only if they meet no bug and no refusal.
var leavings = map[string]leaving{
	"parked":   {"parked", (*maker).parkAtBug},
	"retrying": {"retrying", func(m *maker) { m.retryAction(); m.AttendedFrom = Releases - 1 }},
	"failed":   {"failed", func(m *maker) { m.shape, m.AttendedFrom = line, Releases-1; m.redo() }},
	"redone":   {"waiting", func(m *maker) { m.shape = line; m.redo() }},
	"differing": {"parked", func(m *maker) {
		m.shape = min(m.shape, dropping)
		m.insert(&m.before.block, piece(nothing).in([]int{1, 2}, m.pay()))
	}},
	"patched": {"waiting", func(m *maker) {
		old, _, patched := m.banks()
		m.insert(m.patchable(), patched.in(m.intended(), old))
		m.noFee()
	}},
	"approved": {"waiting", func(m *maker) {
		m.insert(&m.before.block, m.about(nest(Approve, "approval"), PayOut, "wage"))
		m.insert(&m.behind.block, m.act(PayOut, "wage"))
	}},
	"cleaning": {"waiting", func(m *maker) { m.shape, m.span, m.beforeUnlock = line, overGate, nest(Wait, Hold) }},
	"canceled": {"waiting", func(m *maker) { m.shape, m.span, m.beforeUnlock, m.CancelUnder = line, overAll, nest(Wait, Hold), 2 }},
}

// parkAtBug parks a run until the last release. The run would continue by itself under a corrected release, so its bug lasts.
func (m *maker) parkAtBug() {
	m.insert(&m.behind.block, nest(Bug, "", nothing).in([]int{1, 2}, nothing))
	m.AttendedFrom = Releases - 1
}

// Leave returns a life for each state in which a run can be left, and for each shape of a program. Further lives in the style Taught are
// left with a Finally, an open batch, replies, a waiting cancel, and the progress of a refused step. There is also a life for each of the delays.
func Leave() (left []Unfinished) {
	for _, state := range slices.Sorted(maps.Keys(leavings)) {
		for form := range tailing + 1 {
			left = append(left, leavings[state].leave(fmt.Sprint(state, "-", form), state, form, Plain))
		}
	}
	for _, state := range []string{"parked", "retrying", "redone", "approved"} {
		for _, form := range []shape{line, tailing} {
			left = append(left, leavings[state].leave(fmt.Sprint(state, "_taught-", form), state, form, Taught))
		}
	}
	for _, state := range slices.Sorted(maps.Keys(delays)) {
		left = append(left, delays[state].leave(fmt.Sprint(state, "-", line), state, line, Declared))
	}
	return left
}

func (l leaving) leave(name, state string, form shape, style Style) Unfinished {
	m := newMaker(name, Setting{})
	m.Style, m.Kinds, m.shape = style, []string{state}, form
	if style == Taught {
		m.span = overAll
	}
	m.before, m.behind, m.further = &part{block: block{m.pay()}}, &part{block: block{m.pay()}}, &part{block: block{m.pay()}}
	l.apply(m)
	return Unfinished{m.finish(), l.status}
}
