package lives

import (
	"fmt"
	"slices"
	"strings"
)

// place is where a piece of a program is written out: in which release, and in which round of its loop.
type place struct{ release, round int }

// piece is a part of a program, whose steps depend on their place.
type piece func(at place) []Step

// block is a list of pieces, into which a change may insert another one.
type block []piece

func (b *block) steps(at place) []Step {
	steps := []Step{}
	for _, p := range *b {
		steps = append(steps, p(at)...)
	}
	return steps
}

func join(pieces ...piece) piece { return (*block)(&pieces).steps }

func nothing(place) []Step { return []Step{} }

// nest returns a step with inner blocks.
func nest(verb Verb, name string, inner ...piece) piece {
	return func(at place) []Step {
		s := Step{Verb: verb, Name: name, Blocks: [][]Step{}}
		for _, p := range inner {
			s.Blocks = append(s.Blocks, p(at))
		}
		return []Step{s}
	}
}

// with returns the piece with each of its steps edited.
func (p piece) with(edit func(*Step)) piece {
	return func(at place) []Step {
		steps := p(at)
		for i := range steps {
			edit(&steps[i])
		}
		return steps
	}
}

func (p piece) named(name string) piece { return p.with(func(s *Step) { s.Name = name }) }

// in returns the piece for the listed releases, and another piece for the other releases.
func (p piece) in(releases []int, otherwise piece) piece {
	return func(at place) []Step {
		if slices.Contains(releases, at.release) {
			return p(at)
		}
		return otherwise(at)
	}
}

// thing returns a new name for a debt, a server or a lock.
func (m *maker) thing(kind string) string {
	m.things++
	return fmt.Sprint(kind, m.things)
}

// about gives the steps of a piece an order, whose subject differs in each round.
func (m *maker) about(p piece, deed Deed, thing string) piece {
	return func(at place) []Step {
		order := Order{Deed: deed, What: fmt.Sprint(m.Name, ".", at.round, ".", thing)}
		return p.with(func(s *Step) { s.Order = order })(at)
	}
}

// declarations says how a run goes back over the deeds that have no undo.
var declarations = map[Deed]string{
	Mail: "keep", PayOut: "keep", Ship: "keep", Close: "keep", Transfer: "keep", Screen: "read",
	Lock: "repeat", Enter: "repeat", Work: "repeat", SetUp: "repeat", Boot: "repeat",
}

// Repeats reports whether the right choice in a redo is to run the step with that name again.
func Repeats(step string) bool {
	deed, _, _ := strings.Cut(step, " ")
	return Deed(deed) == Unlock || declarations[Deed(deed)] == "repeat" || declarations[Deed(deed)] == "read"
}

// pages is the number of pages of a step with Step.Paged.
const pages = 2

// act returns an action that has the name of its deed and its thing.
func (m *maker) act(deed Deed, thing string) piece {
	return m.about(nest(Act, fmt.Sprint(deed, " ", thing)), deed, thing).with(func(s *Step) {
		s.Booked, s.Reads = deed.stands(), deed == Screen
		if deed == Pay || deed == Create {
			s.Undo = UndoMethod
		}
		if s.Undo != "" && m.Style == Taught {
			s.Undo = UndoFunction
		}
		if s.Paged = m.Style == Taught && (deed == Mail || deed == Boot); s.Paged {
			s.Order.Sum = pages
		}
		if m.Style != Plain {
			s.Declared = declarations[deed]
		}
	})
}

// pay returns a payment, whose receipt every second program reads.
func (m *maker) pay() piece {
	reads := m.toss()
	return m.act(Pay, m.thing("bill")).with(func(s *Step) { s.Reads = reads })
}

func (m *maker) mail() piece { return m.act(Mail, m.thing("letter")) }

func (m *maker) server() piece {
	name := m.thing("server")
	return join(m.act(Create, name), m.act(SetUp, name))
}

func (m *maker) child(code ...piece) piece {
	name := m.thing("child")
	return m.about(nest(Child, name, join(code...)), "", name).with(m.declareKept)
}

func (m *maker) declareKept(s *Step) {
	if m.Style != Plain {
		s.Declared = "keep"
	}
}

// locked returns the piece under a lock. Its last step is work that needs the lock.
func (m *maker) locked(inner piece) piece {
	lock, work := m.act(Lock, "door"), join(inner, m.act(Work, "door"))
	freed := join(lock, nest(Guard, "", work, join(m.beforeUnlock, m.act(Unlock, "door"))))
	if m.Style == Taught {
		freed = join(lock.with(func(s *Step) { s.Undo = Finally }), work)
	}
	return freed.in(m.unlocksIn, join(lock, work))
}

// gate returns the wait for the event of the next release. In the style Taught a release also comes between the cancel of a claim and its
// start, and between the start of a parcel and the wait for its result.
func (m *maker) gate() piece {
	if m.Style != Taught {
		return nest(Wait, Gate)
	}
	claim, parcel := m.thing("claim"), m.thing("parcel")
	step := func(verb Verb, thing string) piece { return m.about(nest(verb, ""), "", thing) }
	note := func() piece { return step(Note, m.thing("note")).with(func(s *Step) { s.Booked = true }) }
	return join(note(), step(Withdraw, claim), step(Send, parcel), note(), nest(Gather, Gate), note(), step(Claim, claim), step(Collect, parcel))
}
