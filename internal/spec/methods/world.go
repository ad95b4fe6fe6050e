package methods

import (
	"slices"

	"github.com/pawl-go/pawl/internal/spec/model"
)

// The bounds of a program.
const (
	requests  = 2
	mostDepth = 3
	mostSteps = 3 // of one method
)

// world is a state of the model.
type world struct {
	program *Program
	mutants *[]model.Mutant

	// Recorded.
	balance    [actors]int8
	lines      [actors][requests]int8 // the numbers of the requests on each actor, from 1, in their order
	trees      [requests]tree
	isCanceled bool // the first request

	// Outside.
	left      budget
	price     int8
	isReady   bool
	violation string
}

// tree is a request with its callees. Each waits for the next.
type tree struct {
	stack [mostDepth]invocation

	// The judge's ledger.
	paid      int8 // by the bank, and to other actors
	debited   int8
	logins    int8
	idle      int8 // the retries of a poll since the job is ready, or the tail calls since the cancel
	isExcused bool
}

type phase int8

const (
	absent  phase = iota
	waiting       // for its turn, or for its next attempt
	running
	held
)

// invocation is the present step of a call.
type invocation struct {
	method  *method
	arg     int8
	name    name // in its caller
	hasUndo bool // in its caller
	phase   phase
	links   links

	hasBegun, isCut, isRetrying bool
	outlastsCancel, keepsWrites bool
	isAbandoned                 bool // see HoldAnswersCaller
	listedDebit                 int8 // the writes that a hold names

	entries [mostSteps]entry
	reads   [mostSteps]read
	key     int8 // what the bank has paid under the present key of the wire

	attempt attempt
}

// attempt is what a crash loses.
type attempt struct {
	pc, x, swapAt int8
	writes        writes
	way           int8 // counts the steps so far, without the reads
	calls         [mostSteps]name
	course        [mostSteps]read

	isWaiting   bool // for the step at pc
	hasReturned bool
	err         failure
	isTrial     bool
	isSpoiled   bool // by a call back
}

type writes struct{ debit, credit, logins int8 }

// failure is the kind of an error.
type failure int8

const (
	none     failure = iota
	declared         // by the method itself
	refused          // a declared error of a step
	canceled
	undeclared // a bug, a doubt, a cycle, or an operator's end
	retry
)

// Explore visits every state of a program, and returns their number. The error shows a shortest path to a violation.
func Explore(p *Program, mutants ...model.Mutant) (states int, err error) {
	w := world{program: p, mutants: &mutants, left: p.budget, price: full}
	w.balance[alice], w.balance[bob] = full, full
	for i, first := range p.requests {
		if first != nil {
			w.trees[i].stack[0] = invocation{method: first, arg: full, phase: waiting, links: noLinks}
		}
	}
	w.tidy()
	return model.Explore(w, "")
}

// tidy brings the lines up to date. A request keeps its place while any of its invocations is on the actor.
func (w *world) tidy() {
	for a := range actors {
		var line [requests]int8
		n := 0
		for _, number := range [...]int8{w.lines[a][0], w.lines[a][1], 1, 2} {
			if number != 0 && !slices.Contains(line[:], number) && w.isOn(&w.trees[number-1], a) {
				line[n], n = number, n+1
			}
		}
		w.lines[a] = line
	}
}

func (w *world) isOn(t *tree, a actor) bool {
	for i := range t.stack {
		if v := &t.stack[i]; v.phase != absent && v.method.on == a && (v.phase != held || !w.breaks(HoldFreesActor)) {
			return true
		}
	}
	return false
}

// innermost returns the depth of the invocation that waits for no other, or -1 if the request has ended.
func (t *tree) innermost() int {
	for depth := mostDepth - 1; depth >= 0; depth-- {
		if t.stack[depth].phase != absent {
			return depth
		}
	}
	return -1
}

// Violation implements [model.Model].
func (w world) Violation() string {
	if w.violation != "" {
		return w.violation
	}
	for i := range w.trees {
		switch t := &w.trees[i]; {
		case t.paid > full && !t.isExcused, t.logins > 1:
			return "an effect happens twice"
		case t.idle > 2+w.program.budget.crashes:
			return "a method never ends"
		case t.isExcused || t.innermost() >= 0:
		case t.paid > t.debited:
			return "money is created"
		case t.paid < t.debited:
			return "money is lost"
		}
	}
	first, second := &w.trees[0], &w.trees[1]
	sharesWallet := w.program.requests[1] != nil && w.program.requests[0].on == w.program.requests[1].on
	if sharesWallet && !first.isExcused && !second.isExcused && first.paid+second.paid > full {
		return "an outdated balance is spent"
	}
	return ""
}

// Done implements [model.Model].
func (w world) Done() bool { return w.trees[0].innermost() < 0 && w.trees[1].innermost() < 0 }
