package careless

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

type verb string

const (
	act     verb = "act"
	flaky   verb = "flaky"   // an action that is open for hours
	refused verb = "refused" // an action that is refused once; the code then reads, and asks for a retry
	tell    verb = "tell"
	call    verb = "call"
	read    verb = "read"
	child   verb = "child"
	sleep   verb = "sleep"
	agent   verb = "agent"   // asks a model, and then for the approval of its answer
	approve verb = "approve" // asks, runs the first block, waits, and runs the second block after a yes
	race    verb = "race"    // runs the first block if an answer comes before a timer, and otherwise the second
	both    verb = "both"    // runs its blocks side by side
	guard   verb = "guard"   // runs the first block, and then the second as a clean-up

	// Only edits add these.
	patched verb = "patched" // runs the first block under the patch, and otherwise the second
	leave   verb = "leave"   // ends its block
	presume verb = "presume" // is approve without the wait
	outwait verb = "outwait" // is race without the question
)

type step struct {
	verb   verb
	name   string
	blocks [2]block
}

type block []step

func (b block) String() string {
	var words []string
	for _, s := range b {
		if words = append(words, fmt.Sprintf("%s:%s", s.verb, s.name)); len(s.blocks[0])+len(s.blocks[1]) > 0 {
			words = append(words, fmt.Sprintf("{%v | %v}", s.blocks[0], s.blocks[1]))
		}
	}
	return strings.Join(words, " ")
}

// author writes and edits programs. Each step has its own name.
type author struct {
	*rand.Rand
	names int
}

func (a *author) name() string {
	a.names++
	return fmt.Sprint("s", a.names)
}

func (a *author) block(steps, depth int) (b block) {
	for range steps {
		b = append(b, a.step(depth))
	}
	return b
}

func (a *author) step(depth int) step {
	simple, nested := []verb{act, act, flaky, tell, call, read, child, sleep, sleep, agent}, []verb{approve, race, both, both, guard}
	if depth == 0 || a.IntN(2) == 0 {
		return step{verb: simple[a.IntN(len(simple))], name: a.name()}
	}
	s := step{verb: nested[a.IntN(len(nested))], name: a.name(), blocks: [2]block{a.block(a.IntN(3), depth-1), a.block(1+a.IntN(2), depth-1)}}
	if s.verb == guard {
		s.blocks[1] = block{{verb: act, name: a.name()}}
	}
	return s
}

func (a *author) program() block {
	b := a.block(4, 2)
	if a.IntN(3) == 0 {
		b = slices.Insert(b, a.IntN(len(b)), step{verb: refused, name: a.name()})
	}
	return b
}

// edited returns a copy of a block in which a random step is replaced.
func (a *author) edited(b block, edit func(step) block) block {
	if len(b) == 0 {
		return b
	}
	b = slices.Clone(b)
	i := a.IntN(len(b))
	if inner := &b[i].blocks[a.IntN(2)]; len(*inner) > 0 && a.IntN(3) > 0 {
		*inner = a.edited(*inner, edit)
		return b
	}
	return slices.Replace(b, i, i+1, edit(b[i])...)
}

func (a *author) carelessly(s step) block {
	switch n := a.IntN(8); {
	case n < 2:
		return block{a.step(0), s}
	case n == 2:
		return nil
	case n == 3:
		return block{{verb: leave}, s}
	case n == 4 && !strings.Contains(block{s}.String(), string(refused)): // the effect of another branch would make the refusal final
		return block{{verb: both, blocks: [2]block{a.block(2, 0), {s}}}}
	case n > 5 && s.verb == approve:
		s.verb = presume
	case n > 5 && s.verb == race:
		s.verb = outwait
	default:
		s.name = a.name()
	}
	return block{s}
}

func (a *author) underPatch(s step) block {
	if s.verb == leave { // it would end another block
		return block{s}
	}
	return block{{verb: patched, name: a.name(), blocks: [2]block{a.carelessly(s), {s}}}}
}
