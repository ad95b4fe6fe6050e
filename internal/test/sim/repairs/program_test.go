package repairs

import (
	"fmt"
	"math/rand/v2"
)

type verb string

const (
	pay      verb = "pay"      // has an undo
	mail     verb = "mail"     // must not happen twice
	transfer verb = "transfer" // is always refused
	debit    verb = "debit"    // a call whose effect has no key
	sleep    verb = "sleep"
	bug      verb = "bug"
	call     verb = "call"
	tail     verb = "tail"
	delegate verb = "delegate" // a method
	child    verb = "child"
	batch    verb = "batch" // children, whose refused transfers are counted
	branches verb = "branches"
	server   verb = "server" // create, firewall, the block, work, and delete as a clean-up

	loop     verb = "loop"     // continues after the error of a block, and returns all errors at its end
	migrate  verb = "migrate"  // must happen once
	fallBack verb = "fallBack" // card A is declined, so card B pays
	cardA    verb = "cardA"
	cardB    verb = "cardB"
	mistake  verb = "mistake" // a bug that returns a plain error
	veto     verb = "veto"    // a bug that returns a declared error
)

// trouble lasts until the operator has removed its cause.
type trouble string

const (
	down     trouble = "down"
	lost     trouble = "lost" // the answer
	declined trouble = "declined"
	reworded trouble = "reworded" // the second release has another input
)

// step is a statement.
type step struct {
	ID       int
	Verb     verb
	Trouble  trouble `json:",omitempty"`
	Declares uint8   `json:",omitempty"` // a bit for each of its actions
	Style    style   `json:",omitempty"`
	Blocks   []block `json:",omitempty"`
}

type style string

const (
	logs         style = "logs"           // a plain step follows the clean-up of a server, or the error of a call
	childDeletes style = "child deletes"  // the clean-up is a child
	childGuards  style = "child firewall" // so is the firewall
	sharesNames  style = "shares names"   // the actions of the server have no number in their names
	lacksInput   style = "lacks input"    // likewise, and the action is a closure
	changes      style = "changes"        // like reworded, with another trouble
	sameActor    style = "same actor"
	withoutOnce  style = "without Once"
	catches      style = "catches" // the code continues after the error parked
	givesUp      style = "gives up"
	patiently    style = "patiently" // the error of a branch does not end the others
)

type block []step

func (s step) name() string { return fmt.Sprint(s.Verb, s.ID) }

type generator struct {
	*rand.Rand
	steps int
}

func randomProgram(seed uint64) block {
	return (&generator{Rand: rand.New(rand.NewPCG(seed, 1))}).block(0, false)
}

func oneOf[T any](r *rand.Rand, all ...T) T { return all[r.IntN(len(all))] }

func (g *generator) block(depth int, inMethod bool) (b block) {
	verbs := []verb{pay, pay, mail, mail, debit}
	if depth < 3 {
		verbs = append(verbs, call, call)
	}
	if !inMethod {
		verbs = append(verbs, sleep, bug, bug)
	}
	if !inMethod && depth < 2 {
		verbs = append(verbs, delegate, child, batch, branches, server, server)
	}
	for range max(2-depth, 1) + g.IntN(max(3-depth, 2)) {
		b = append(b, g.step(oneOf(g.Rand, verbs...), depth, inMethod))
	}
	if inMethod && depth < 3 && g.IntN(6) == 0 {
		b = append(b, g.step(tail, depth, true))
	}
	return b
}

func (g *generator) step(v verb, depth int, inMethod bool) step {
	g.steps++
	s := step{ID: g.steps, Verb: v, Declares: uint8(g.IntN(16))}
	switch v {
	case loop:
		s.Blocks = g.rounds(s.Declares)
	case pay, migrate:
		s.Trouble = oneOf(g.Rand, "", "", "", "", down, lost, declined)
	case mail:
		s.Trouble = oneOf(g.Rand, "", "", "", down, lost, declined, reworded)
	case call, tail, delegate:
		s.Style, s.Blocks = oneOf(g.Rand, "", "", sameActor), []block{g.block(depth+1, true)}
	case child:
		s.Blocks = []block{g.block(depth+1, false)}
	case server:
		s.Style, s.Blocks = oneOf(g.Rand, "", "", logs, childDeletes, childGuards), []block{g.block(depth+1, false)}
	case batch:
		s.Blocks = []block{{g.step(transfer, depth, false)}, g.block(depth+2, false)}
	case branches:
		s.Style, s.Blocks = oneOf(g.Rand, "", patiently), []block{g.block(depth+1, false), g.block(depth+1, false)}
	}
	if v == delegate && s.Blocks[0][len(s.Blocks[0])-1].Verb == tail { // rare-cases.md: an undo from before a tail call ends a delegate for good
		s.Verb = call
	}
	if inMethod && s.Trouble == reworded {
		s.Trouble = ""
	}
	return s
}
