package unattended

import (
	"math/rand/v2"
	"slices"
)

type verb string

const (
	pay      verb = "pay"
	read     verb = "read"
	sleep    verb = "sleep"
	call     verb = "call"     // a method of an actor
	tell     verb = "tell"     // likewise
	delegate verb = "delegate" // likewise
	child    verb = "child"
	branches verb = "branches"
	bug      verb = "bug" // the first release panics
	giveUp   verb = "give up"
	tail     verb = "tail"
)

// step is a statement. Its id names its effect in the ledger.
type step struct {
	ID       int
	Verb     verb
	Declined bool // by the provider
	HasUndo  bool
	Stays    bool // the payment has the mark KeepStep
	HasBug   bool // in the first release the action, or else its undo, panics
	Catches  bool
	Blocks   []block // the body, the branches, or the handler of a declined payment
}

type block []step

// place says where a block runs.
type place struct {
	depth            int
	inActor, mayTail bool
}

type generator struct {
	*rand.Rand
	steps int
}

func randomProgram(seed uint64) block {
	return (&generator{Rand: rand.New(rand.NewPCG(seed, 1))}).block(place{mayTail: true})
}

func (g *generator) oneIn(n int) bool { return g.IntN(n) == 0 }

func (g *generator) block(at place) (b block) {
	verbs := []verb{pay, pay, pay, pay, read}
	if !at.inActor {
		verbs = append(verbs, sleep, bug)
	}
	if !at.inActor && at.depth < 2 {
		verbs = append(verbs, call, tell, delegate, child, child, branches)
	}
	for range max(3-2*at.depth, 1) + g.IntN(max(5-2*at.depth, 2)) {
		b = append(b, g.step(verbs[g.IntN(len(verbs))], at))
	}
	if g.oneIn(5) {
		return append(b, g.step(giveUp, at))
	}
	if at.mayTail && at.depth < 3 && g.oneIn(4) {
		return append(b, g.step(tail, at))
	}
	return b
}

func (g *generator) step(v verb, at place) step {
	g.steps++
	s := step{ID: g.steps, Verb: v, Declined: g.oneIn(4), HasUndo: g.oneIn(2), HasBug: g.oneIn(10), Catches: !g.oneIn(6)}
	inner, blocks := place{depth: at.depth + 1, inActor: at.inActor}, 0
	switch v {
	case call, tell, delegate:
		inner.inActor, inner.mayTail, blocks = true, true, 1
	case child, tail:
		inner.mayTail, blocks = true, 1
	case branches:
		blocks = 2 + g.IntN(2)
	case pay:
		if s.Declined && s.Catches && at.depth < 3 {
			blocks = 1
		}
	}
	for range blocks {
		s.Blocks = append(s.Blocks, g.block(inner))
	}
	if (v == call || v == delegate) && s.Blocks[0].refuses() {
		s.Blocks[0].keepPayments()
	}
	return s
}

// refuses reports whether the block of a method ends with an error.
func (b block) refuses() bool {
	return slices.ContainsFunc(b, func(s step) bool {
		if s.Blocks != nil { // a tail call, or the handler of a declined payment
			return s.Blocks[0].refuses()
		}
		return s.Verb == giveUp || s.Declined && !s.Catches
	})
}

// keepPayments marks the payments without an undo, since an error after an unmarked one would hold the actor.
func (b block) keepPayments() {
	for i, s := range b {
		b[i].Stays = s.Verb == pay && !s.HasUndo
		for _, inner := range s.Blocks {
			inner.keepPayments()
		}
	}
}
