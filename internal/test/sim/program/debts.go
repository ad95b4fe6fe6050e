package program

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// This file has the debts that span calls. All calls for one debt have one invocation.name, whichever ids Pawl gives them,
// so their charges have the same debts at the bank, and their writes are writes for the same debt.

// WithBills gives some runs of a program a bill, and returns the program. The run calls a till until the till's charge
// is not declined. The till may first debit a wallet by a call, and its bookkeeping may be refused behind the charge.
func WithBills(p *Program) *Program {
	r := rand.New(rand.NewPCG(p.Seed, 0xb111))
	method := func(acts ...Act) int {
		p.Actors = append(p.Actors, actorOfType(p.Types[0], len(p.Actors)))
		p.Scripts = append(p.Scripts, Script{Actor: len(p.Actors) - 1, Acts: acts, End: Value})
		return len(p.Scripts) - 1
	}
	for n := range len(p.Scripts) {
		if !p.inWorkflow(n) || r.IntN(2) == 0 {
			continue
		}
		till := []Act{{Verb: Charge, Pass: true, Unchanged: true, After: time.Second}}
		if r.IntN(2) == 0 {
			till = append(till, Act{Verb: Once, Script: method(), Pass: true})
		}
		till = append(till, Act{Verb: Charge, Pass: true, After: time.Second})
		bill := Act{Verb: Once, Script: method(till...), UntilPaid: 2 + r.IntN(2), Catch: Retry}
		p.Scripts[n].Acts = slices.Insert(p.Scripts[n].Acts, 0, bill)
	}
	return p
}

// isDeclined reports whether a till has failed with the refusal of its first charge, and so has had no effect.
func isDeclined(f *engine.Failure) bool { return f != nil && f.Code == refusalCode && !f.InDoubt() }

// callUntilPaid does an act Call or Once. A bill makes up to Act.UntilPaid calls with the same input.
func (r *run) callUntilPaid(a Act) *dispatch.Result {
	for n := 0; ; n++ {
		o, res := r.call(a)
		if res != nil {
			return res
		}
		r.noteAnswer(a, o, when(n > 0, "%c", 'a'+n))
		if n+1 >= a.UntilPaid || !isDeclined(o.Failure) {
			return r.caught(a, o.Failure)
		}
	}
}

// checkWrites checks that the writes for a debt count once: of the calls that have succeeded for it, all but one must have
// been undone or reported.
func (c *checker) checkWrites() {
	writers := map[string][]string{}
	for _, key := range slices.Sorted(maps.Keys(c.stamps)) {
		id, step, _ := strings.Cut(key, "/")
		if v := c.invocations[id]; v != nil && v.once != 0 && c.done[id] && !c.isSettled(v) && !c.isChosenCall(v) {
			debt := fmt.Sprintf("step %s of %s", step, v.name)
			writers[debt] = append(writers[debt], id)
		}
	}
	for debt, ids := range writers {
		if len(ids) > 1 {
			c.wrong("rule 2: the writes of %s count %d times, and none is undone or reported: %v", debt, len(ids), ids)
		}
	}
}

// isSettled reports whether a call, or a caller of it, was undone or reported. The report that the repetitions of a call share
// is no excuse.
func (c *checker) isSettled(v *invocation) bool {
	if v == nil {
		return false
	}
	for _, x := range c.invocations {
		if (x == v || x.once != 0 && x.once == v.once && c.done[x.id] && !c.done[v.id]) && (x.undone || c.reported[x.id]) {
			return true // a repetition that has succeeded stands for the failed ones, whose calls it has kept
		}
	}
	return v.wasCall && c.isSettled(v.origin)
}
