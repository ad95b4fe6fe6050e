package lives

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
)

// Style says how much a program tells Pawl about its steps.
type Style string

// The styles.
const (
	Plain    Style = "plain"    // frees its lock in a scope for clean-up, and declares nothing
	Declared Style = "declared" // the same, but declares each step without an undo as Read, Repeat or Keep
	Taught   Style = "taught"   // declares its steps, has functions as its undos, frees its lock with Finally, and has events and other runs around its gates
)

// styles take turns by the number of a life.
var styles = []Style{Plain, Declared, Taught}

// shape is the form of a program around its three gates.
type shape int

const (
	line     shape = iota // has other steps between each two gates
	loop                  // has three rounds with a gate in each
	dropping              // is a loop that drops its undos after each round
	tailing               // is a loop that drops its undos, and continues with a tail call
)

// span is the part of a program that holds a lock.
type span int

const (
	nowhere span = iota
	beforeGate
	behindGate
	overGate
	overAll // of a loop: over each round
)

// part is a stretch of a program between gates.
type part struct {
	block
	branches []*block // of the steps in it that run side by side
}

// maker makes one life.
type maker struct {
	Life
	random *rand.Rand
	things int

	shape                   shape
	before, behind, further *part // around the first gate; only a line has a further part, behind its second gate
	span                    span
	unlocksIn               []int // the releases that free the lock
	beforeUnlock            piece
	inPlaceOfGate           piece   // in a mistaken release; nil for none
	waivable                []piece // steps of the first release that a run need not take
}

// editsPerKind is the number of lives of the kind edits for each life of another kind.
const editsPerKind = 10

// Names returns the names of count lives of each kind, numbered from first, and more of the kind edits.
func Names(first, count int) (names []string) {
	for _, kind := range append(slices.Sorted(maps.Keys(kinds)), several) {
		for n := range count {
			names = append(names, fmt.Sprint(kind, "-", first+n))
		}
	}
	for n := range count * editsPerKind {
		names = append(names, fmt.Sprint(edits, "-", first*editsPerKind+n))
	}
	return names
}

// Generate returns the life with a name such as rename-7, which is also its seed. It returns an error if the name begins
// with no kind of life.
func Generate(name string, setting Setting) (*Life, error) {
	m := newMaker(name, setting)
	kindName, number, _ := strings.Cut(name, "-")
	n, err := strconv.Atoi(number)
	if _, known := kinds[kindName]; err != nil || !known && kindName != several && kindName != edits {
		return nil, fmt.Errorf("generate %s: the name must be like one of %v", name, Names(0, 1))
	}
	m.Style, m.Kinds, m.Unaided = styles[n%len(styles)], []string{kindName}, true
	if kindName == edits {
		return m.edited(), nil
	}
	if kindName == several {
		m.Kinds = m.severalKinds()
	}
	lastShape := tailing
	for _, name := range m.Kinds {
		lastShape, m.Unaided = min(lastShape, kinds[name].lastShape), m.Unaided && kinds[name].unaided
	}
	m.shape, m.span = shape(m.random.IntN(int(lastShape)+1)), span(m.random.IntN(int(overAll)+1))
	m.before, m.behind, m.further = m.part(), m.part(), m.part()
	for _, name := range m.Kinds {
		kinds[name].apply(m)
	}
	return m.finish(), nil
}

func newMaker(name string, setting Setting) *maker {
	random := rand.New(rand.NewChaCha8(sha256.Sum256([]byte(name))))
	return &maker{Life: Life{Name: name, Setting: setting, Code: make([]Code, Releases)}, random: random, unlocksIn: []int{0, 1, 2, 3}, beforeUnlock: nothing}
}

// toss is true in half of the calls.
func (m *maker) toss() bool { return m.random.IntN(2) == 0 }

func pick[T any](m *maker, from ...T) T { return from[m.random.IntN(len(from))] }

func (m *maker) effect() piece { return pick(m, m.pay, m.pay, m.mail, m.server)() }

func (m *maker) part() *part {
	p := &part{}
	for range 1 + m.random.IntN(2) {
		switch m.random.IntN(5) {
		case 0:
			p.block = append(p.block, m.child(m.mail()))
		case 1:
			left, right := &block{m.effect()}, &block{m.effect()}
			p.block, p.branches = append(p.block, nest(All, "", left.steps, right.steps)), append(p.branches, left, right)
		default:
			p.block = append(p.block, m.effect())
		}
	}
	return p
}

// insert puts a piece at a random position of a block.
func (m *maker) insert(b *block, p piece) { *b = slices.Insert(*b, m.random.IntN(len(*b)+1), p) }

// anywhere returns the block of a part, or one of its branches.
func (m *maker) anywhere(p *part) *block {
	return pick(m, append(slices.Clone(p.branches), &p.block)...)
}

// finish writes out the code of each release.
func (m *maker) finish() *Life {
	body := m.body()
	for release := range m.Code {
		m.Code[release] = m.legs(body, release)
	}
	waivable := map[string]bool{}
	for round := range Releases - 1 {
		for s := range walk(Code{join(m.waivable...)(place{round: round})}, func(Step) bool { return true }) {
			waivable[s.Order.What] = true
		}
	}
	for s := range walk(m.Code[0], func(Step) bool { return true }) {
		if s.Booked && !waivable[s.Order.What] {
			m.Owed = append(m.Owed, s.Order.What)
		}
	}
	return &m.Life
}

// body returns the whole of a line, or one round of a loop.
func (m *maker) body() piece {
	parts := []piece{m.before.steps, m.gate(), m.behind.steps}
	if m.inPlaceOfGate != nil {
		parts[1] = m.inPlaceOfGate.in(mistaken, parts[1])
	}
	if m.shape == line {
		parts = append(parts, m.gate(), m.further.steps, m.gate())
	}
	if m.span != nowhere {
		ends := map[span][2]int{beforeGate: {0, 1}, behindGate: {2, 3}, overGate: {0, 3}, overAll: {0, len(parts)}}[m.span]
		parts = slices.Concat(parts[:ends[0]], []piece{m.locked(join(parts[ends[0]:ends[1]]...))}, parts[ends[1]:])
	}
	if m.shape >= dropping {
		parts = append(parts, m.act(Close, "books"), nest(DropUndos, ""))
	}
	return join(parts...)
}

func (m *maker) legs(body piece, release int) (code Code) {
	if m.shape == line {
		return Code{body(place{release: release})}
	}
	for round := range Releases - 1 {
		code = append(code, body(place{release, round}))
	}
	if m.shape == tailing {
		return code
	}
	return Code{slices.Concat(code...)}
}

// Renaming returns a life with two charges and a gate between them. Every release but the first renames the charges.
func Renaming(name string) *Life {
	m := newMaker(name, Setting{})
	m.Style, m.Kinds, m.Unaided = Plain, []string{"renaming"}, true
	charge := func() *part {
		pay := m.pay()
		return &part{block: block{pay.named("charge").in([]int{0}, pay.named("collect"))}}
	}
	m.before, m.behind, m.further = charge(), charge(), &part{}
	return m.finish()
}
