package lives

import (
	"maps"
	"slices"
)

// kind is a thing that happens in the life of a run.
type kind struct {
	apply func(*maker)
	// lastShape is the last shape in which the life has one right outcome. After a tail call, for example, a run may
	// begin under a bad release, and has no record from which that release could differ.
	lastShape shape
	unaided   bool // see Life.Unaided
	alone     bool // whether the kind is left out of lives with several kinds
	ends      bool // whether the run fails or is canceled; a life has at most one such kind
}

// several names the lives with two to four kinds.
const several = "several"

var kinds = map[string]kind{
	"same":         {apply: func(*maker) {}, lastShape: tailing, unaided: true, alone: true},
	"add":          {apply: (*maker).add, lastShape: tailing, unaided: true},
	"add_clean_up": {apply: (*maker).addCleanUp, lastShape: line, unaided: true, alone: true},
	"add_field":    {apply: (*maker).addField, lastShape: tailing, unaided: true},
	"add_refused":  {apply: (*maker).addRefused, lastShape: tailing},
	"add_undo":     {apply: (*maker).addUndo, lastShape: line, alone: true},
	"careless":     {apply: (*maker).careless, lastShape: dropping, unaided: true, alone: true},
	"swap":         {apply: (*maker).swap, lastShape: tailing, unaided: true},
	"rename":       {apply: (*maker).rename, lastShape: dropping, unaided: true},
	"remove":       {apply: (*maker).remove, lastShape: dropping, unaided: true},
	"new_sum":      {apply: (*maker).newSum, lastShape: dropping, unaided: true},
	"new_bank":     {apply: (*maker).newBank, lastShape: tailing, unaided: true},
	"no_fee":       {apply: (*maker).noFee, lastShape: tailing, unaided: true},
	"retire":       {apply: (*maker).retire, lastShape: tailing, unaided: true},
	"move":         {apply: (*maker).move, lastShape: tailing, unaided: true},
	"bug_ahead":    {apply: (*maker).bugAhead, lastShape: tailing},
	"bug_behind":   {apply: (*maker).bugBehind, lastShape: dropping, unaided: true},
	"retry_action": {apply: (*maker).retryAction, lastShape: tailing},
	"retry_child":  {apply: (*maker).retryChild, lastShape: tailing},
	"retry_call":   {apply: (*maker).retryCall, lastShape: tailing},
	"redo":         {apply: (*maker).redo, lastShape: tailing, ends: true},

	"cancel_added":    {apply: (*maker).cancelAdded, lastShape: tailing, ends: true},
	"cancel_parked":   {apply: (*maker).cancelParked, lastShape: tailing, ends: true},
	"cancel_retrying": {apply: (*maker).cancelRetrying, lastShape: tailing, ends: true},
	"tear_down":       {apply: (*maker).tearDown, lastShape: line, ends: true},
}

func (m *maker) severalKinds() (chosen []string) {
	names := slices.Sorted(maps.Keys(kinds))
	for count, ended := 2+m.random.IntN(3), false; len(chosen) < count; {
		name := pick(m, names...)
		if k := kinds[name]; !k.alone && (!k.ends || !ended) && !slices.Contains(chosen, name) {
			chosen, ended = append(chosen, name), ended || k.ends
		}
	}
	return chosen
}

// The releases that have a change.
var (
	mistaken = []int{1}    // the next release takes it back
	reverted = []int{1, 3} // and the last one has it again
)

// intended returns the releases that have a change which is to stay.
func (m *maker) intended() []int {
	if m.RollsBack {
		return reverted
	}
	return []int{1, 2, 3}
}

// add adds a step that the run has passed. That needs a patch.
func (m *maker) add() {
	added := []piece{m.mail(), m.act(Screen, m.thing("customer"))}
	if m.shape == line { // in a loop, the payment of a past round would follow the closing of its books
		added = append(added, m.pay())
	}
	where, step := m.anywhere(m.before), pick(m, added...)
	step = nest(If, m.thing("check"), step)
	m.insert(where, step.in(m.intended(), nothing))
}

// addCleanUp frees a lock that the first release has forgotten. The run takes that step late only if its operator accepts it.
func (m *maker) addCleanUp() { m.span, m.unlocksIn, m.Accepts = beforeGate, m.intended(), true }

// careless adds a harmful step that the run has passed, or puts such a step in the place of the gate at which the run waits.
func (m *maker) careless() {
	harm := m.act(GiveUp, "order")
	if m.Style == Declared {
		m.inPlaceOfGate = harm
	} else {
		m.insert(m.anywhere(m.before), pick(m, harm, m.child(harm), m.about(nest(Claim, ""), "", m.thing("claim"))).in(mistaken, nothing))
	}
}

func (m *maker) addField() {
	old := m.pay().with(func(s *Step) { s.Undo = UndoMethod }) // the function of the players takes the older type
	m.insert(m.anywhere(m.before), old.with(func(s *Step) { s.Currency = true }).in(m.intended(), old))
}

// addRefused adds a first step, which is refused once.
func (m *maker) addRefused() {
	step := nest(Retrying, "", m.boot())
	step = nest(If, m.thing("boot"), step)
	m.before.block = slices.Insert(m.before.block, 0, step.in(m.intended(), nothing))
}

// addUndo gives a payment the undo that the first release has forgotten, and cancels the run under the last release.
func (m *maker) addUndo() {
	pay := m.pay()
	m.insert(m.anywhere(m.before), pay.in(m.intended(), pay.with(func(s *Step) { s.Undo = "" })))
	m.CancelUnder = Releases - 1
}

func (m *maker) swap() {
	first, second := m.pay(), m.effect()
	m.insert(m.anywhere(m.before), join(second, first).in(m.intended(), join(first, second)))
}

// rename renames one payment, or two with one name.
func (m *maker) rename() {
	for range 1 + m.random.IntN(2) {
		pay := m.pay()
		m.insert(m.anywhere(m.before), pay.named("collect").in(mistaken, pay.named("charge")))
	}
}

func (m *maker) remove() { m.insert(m.anywhere(m.before), piece(nothing).in(mistaken, m.effect())) }

// newSum computes another sum after a person has approved the first one.
func (m *maker) newSum() {
	wage := m.thing("wage")
	sums := func(p piece) piece {
		return p.with(func(s *Step) { s.Order.Sum = 1200 }).in(mistaken, p.with(func(s *Step) { s.Order.Sum = 120 }))
	}
	m.insert(m.anywhere(m.before), sums(m.about(nest(Approve, "approval"), PayOut, wage)))
	m.insert(m.anywhere(m.behind), sums(m.act(PayOut, wage)))
}

// banks returns a payment at the old bank, at the new bank, and under a patch that chooses between them.
func (m *maker) banks() (old, modern, patched piece) {
	old, patch := m.pay(), m.thing("bank")
	modern = old.named("pay at " + patch)
	if m.toss() {
		modern = join(m.act(Screen, m.thing("card")), modern)
	}
	return old, modern, nest(Either, patch, modern, old)
}

// patchable returns a block in which a run meets a patch at its frontier. A loop has passed one before its gate once.
func (m *maker) patchable() *block {
	if m.shape != line && m.toss() {
		return m.anywhere(m.before)
	}
	return m.anywhere(m.behind)
}

// newBank changes the bank under a patch, which the next release lacks, whether that release is older or newer.
func (m *maker) newBank() {
	old, _, patched := m.banks()
	m.insert(m.patchable(), patched.in(reverted, old))
}

// noFee removes a fee under a patch. Only a roll-back lacks the patch: a newer release with the fee would add a step.
func (m *maker) noFee() {
	fee := m.pay()
	m.insert(m.patchable(), nest(Unless, m.thing(waiver), fee).in(m.intended(), fee))
	m.waivable = append(m.waivable, fee)
}

// retire removes a patch with its old branch in the last release, unless a roll-back has let runs take that branch.
func (m *maker) retire() {
	old, modern, patched := m.banks()
	if !m.RollsBack {
		patched = modern.in([]int{Releases - 1}, patched)
	}
	m.insert(m.anywhere(m.behind), patched.in(m.intended(), old))
}

// move moves a payment over the gate, with one patch at two places.
func (m *maker) move() {
	pay, patch, from, to := m.pay(), m.thing("move"), m.before, m.behind
	if m.toss() {
		from, to = to, from
	}
	m.insert(m.anywhere(from), nest(Unless, patch, pay).in(m.intended(), pay))
	m.insert(m.anywhere(to), nest(If, patch, pay).in(m.intended(), nothing))
}
