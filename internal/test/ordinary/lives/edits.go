package lives

import (
	"maps"
	"slices"
)

// edits names the lives whose releases are generated. Such a life has three builds: a random program, and two others that
// each have one to four random edits of an earlier build. Its releases are a random walk over these builds.
const edits = "edits"

const builds = 3

// unit is a part of a program that an edit treats as a whole, such as a server with its set-up.
type unit struct {
	code piece
	role role
	// retired and reverted are the code without the unit's patch: with its new branch, and with its old one. Nil without a patch.
	retired, reverted piece
}

// role says which edits leave a right program.
type role int

const (
	free       role = iota
	needed          // a later step needs it, or it needs an earlier one
	fee             // stays in its part, so that the world can tell whether the run was spared it
	validation      // stays before the first gate, which each run has come to under the first build
)

// build is one state of the source code.
type build struct {
	parts [3][]unit // as those of a maker
	sum   int       // that a person approves
	forms map[Verb]Form
}

// editor makes the builds of a life.
type editor struct {
	*maker
	*build // that is being edited
	walk   []*build
}

// edited returns a life of the kind edits.
func (m *maker) edited() *Life {
	e := &editor{maker: m, build: &build{sum: 120}}
	if m.shape, m.span = shape(m.random.IntN(int(tailing)+1)), span(m.random.IntN(int(overAll)+1)); m.shape <= loop && m.toss() {
		m.CancelUnder = 1 + m.random.IntN(Releases-1) // closed books would not have the payments that a release adds to them
	}
	e.original()
	all := []*build{e.build}
	for len(all) < builds {
		e.build = pick(m, all...).clone()
		for count := 1 + m.random.IntN(4); count > 0; {
			if name := pick(m, editNames...); editors[name](e) {
				m.Kinds, count = append(m.Kinds, name), count-1
			}
		}
		all = append(all, e.build)
	}
	e.walk = []*build{all[0], pick(m, all[1:]...), pick(m, all...), pick(m, all...)}
	if m.RollsBack {
		e.walk[2] = all[0]
	}
	e.walk = append(e.walk, slices.DeleteFunc(all, func(b *build) bool { return b == e.walk[Releases-1] })...)
	m.Code, m.unlocksIn = make([]Code, Tour), []int{0, 1, 2, 3, 4, 5}
	m.before, m.behind, m.further = e.written(0), e.written(1), e.written(2)
	m.finish()
	_, rejects := Code(slices.Concat(m.Code...)).Find(func(s Step) bool { return s.Verb == Reject })
	m.Accepts = m.CancelUnder == 0 && !rejects && m.toss() // to accept a validation would fail the run
	return &m.Life
}

func (b *build) clone() *build {
	c := &build{sum: b.sum, forms: map[Verb]Form{}}
	for i, units := range b.parts {
		c.parts[i] = slices.Clone(units)
	}
	maps.Copy(c.forms, b.forms)
	return c
}

// written returns a part with the code of each release's build.
func (e *editor) written(number int) *part {
	return &part{block: block{func(at place) []Step {
		b, steps := e.walk[at.release], []Step{}
		for _, u := range b.parts[number] {
			steps = append(steps, u.code(at)...)
		}
		for i := range steps {
			if steps[i].Form = b.forms[steps[i].Verb]; steps[i].Order.Deed == PayOut {
				steps[i].Order.Sum = b.sum
			}
		}
		return steps
	}}}
}

// original makes the first build.
func (e *editor) original() {
	for number := range e.parts {
		for _, code := range e.part().block {
			e.put(number, unit{code: code})
		}
	}
	e.put(e.anyPart(), unit{code: e.pay(), role: fee})
	if wage := e.thing("wage"); e.toss() {
		e.put(0, unit{code: e.about(nest(Approve, "approval"), PayOut, wage), role: needed})
		e.put(1, unit{code: e.act(PayOut, wage), role: needed})
	}
	if e.Typed != nil && e.toss() {
		e.addTypes()
	}
	if e.toss() { // so that the next build can retire or revert a patch
		pick(e.maker, e.patchAdd, e.patchReplace, e.patchWaive)()
	}
}

// addTypes adds the steps whose types an edit can change. Only the first build receives the event, since a release that
// misreads a new event has a bug which no runtime can know of.
func (e *editor) addTypes() {
	deposit, quote, sale := e.thing("deposit"), e.thing("quote"), e.thing("sale")
	e.put(0, unit{code: inFirstRound(e.about(nest(Deposit, Deposited), "", deposit)), role: needed})
	e.put(1, unit{code: inFirstRound(e.act(Transfer, deposit)), role: needed})
	e.put(0, unit{code: e.act(Screen, quote).with(func(s *Step) { s.Verb = Quote }), role: needed})
	e.put(1, unit{code: e.act(Transfer, quote), role: needed})
	if slices.Contains(e.Typed, Sell) {
		e.put(e.anyPart(), unit{code: e.act(Pay, sale).with(func(s *Step) { s.Verb, s.Order.Sum = Sell, 100 }), role: needed})
	}
}

func inFirstRound(p piece) piece {
	return func(at place) []Step {
		if at.round > 0 {
			return nil
		}
		return p(at)
	}
}

// anyPart returns the number of a part that the program has.
func (e *editor) anyPart() int {
	if e.shape == line {
		return e.random.IntN(len(e.parts))
	}
	return e.random.IntN(len(e.parts) - 1)
}

func (e *editor) put(part int, u unit) {
	e.parts[part] = slices.Insert(e.parts[part], e.random.IntN(len(e.parts[part])+1), u)
}

// change calls f with a random unit for which suits is true, and reports whether there is one. The debts of that unit are
// owed no longer, unless the books of the run have them.
func (e *editor) change(suits func(unit) bool, f func(*unit)) bool {
	part := e.parts[e.anyPart()]
	for _, i := range e.random.Perm(len(part)) {
		if suits(part[i]) {
			e.waivable = append(e.waivable, part[i].code)
			f(&part[i])
			return true
		}
	}
	return false
}

func in(roles ...role) func(unit) bool {
	return func(u unit) bool { return slices.Contains(roles, u.role) }
}

// withFirst returns the piece with an edit of its first step for which suits is true. It does not look into children.
func (p piece) withFirst(suits func(Step) bool, edit func(*Step)) piece {
	var search func([]Step) bool
	search = func(steps []Step) bool {
		for i, s := range steps {
			if suits(s) {
				edit(&steps[i])
				return true
			}
			if s.Verb != Child && slices.ContainsFunc(s.Blocks, search) {
				return true
			}
		}
		return false
	}
	return func(at place) []Step {
		steps := p(at)
		search(steps)
		return steps
	}
}
