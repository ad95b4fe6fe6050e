package unkind

import "math/rand/v2"

type verb string

const (
	charge   verb = "charge"
	post     verb = "post"
	check    verb = "check" // a read that is refused the first time
	sleep    verb = "sleep"
	call     verb = "call"
	delegate verb = "delegate" // to a method
	child    verb = "child"
	branches verb = "branches" // the first error cancels the others
	race     verb = "race"     // the first end cancels the others
	first    verb = "first"    // Any over two children and a timer
	mirror   verb = "mirror"   // a RepeatStep without an undo
	cleanUp  verb = "cleanup"  // a post behind a block, however that block ends
	bug      verb = "bug"      // the first release panics
	tail     verb = "tail"
)

// step is a statement. Its id names its effect.
type step struct {
	ID      int
	Verb    verb
	HasUndo bool // of a post; each charge has an undo
	Blocks  []block
	// Handles is true if the code continues without a confirmation of its post, or answers a refusal with Retry.
	Handles bool
}

type block []step

// all calls visit for the statements of a block at any depth.
func (b block) all(visit func(step)) {
	for _, x := range b {
		visit(x)
		for _, inner := range x.Blocks {
			inner.all(visit)
		}
	}
}

type generator struct {
	*rand.Rand
	steps int
}

func randomProgram(seed uint64) block {
	return (&generator{Rand: rand.New(rand.NewPCG(seed, 1))}).block(0, child)
}

// block returns the body of a statement.
func (g *generator) block(depth int, of verb) (b block) {
	verbs := []verb{charge, charge, post, post, post, check}
	if of == first {
		verbs = append(verbs, mirror, mirror)
	}
	if of != call && of != delegate && depth < 2 {
		verbs = append(verbs, sleep, bug, call, delegate, child, branches, race, first, cleanUp)
	}
	for range 1 + g.IntN(max(5-2*depth, 2)) {
		b = append(b, g.step(verbs[g.IntN(len(verbs))], depth))
	}
	if (of == call || of == child || of == first) && g.IntN(6) == 0 {
		b = append(b, g.step(tail, 2))
	}
	return b
}

func (g *generator) step(v verb, depth int) step {
	g.steps++
	s := step{ID: g.steps, Verb: v, HasUndo: g.IntN(4) == 0, Handles: g.IntN(2) == 0}
	for range map[verb]int{call: 1, delegate: 1, child: 1, cleanUp: 1, tail: 1, branches: 3, race: 2, first: 2}[v] {
		s.Blocks = append(s.Blocks, g.block(depth+1, v))
	}
	return s
}
