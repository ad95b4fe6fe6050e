package repairs

import (
	"context"
	"flag"
	"fmt"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

var (
	programs = flag.Int("programs", 30, "how many programs to run")
	from     = flag.Uint64("from", 1, "the seed of the first of them")
)

// settingOf returns a random program. Three of five programs continue after errors.
func settingOf(seed uint64) setting {
	generate := randomProgram
	if seed%5 < 3 {
		generate = programWithHandlers
	}
	return setting{seed: seed, program: generate(seed)}
}

func forSeeds(t *testing.T, check func(*testing.T, setting)) {
	for seed := *from; seed < *from+uint64(*programs); seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { check(t, settingOf(seed)) })
	}
}

func TestPlans(t *testing.T) {
	t.Parallel()
	acts := map[string]int{}
	forSeeds(t, func(t *testing.T, s setting) {
		for _, act := range s.liveEachWay(t, (*life).repairOrCancel) {
			acts[act]++
		}
	})
	t.Logf("%d programs have needed these acts: %v", *programs, acts)
}

func TestRareSeeds(t *testing.T) {
	t.Parallel()
	for seed, fault := range map[uint64]string{
		181:  "a dry pass stands at the repeated step of another branch",
		188:  "a plan leaves out the undone action of a delegated method",
		276:  "a dry pass ends at the question about an outer clean-up",
		428:  "a redo renews a canceled child behind a clean-up",
		474:  "a canceled branch does not clean up",
		487:  "a repeated method compares the bytes of a codec with nonces",
		564:  "a step is refused while its branch goes back",
		949:  "a cancel leaves a callee whose error another branch has overtaken",
		1139: "a cancel leaves the callee of a branch",
		1236: "a dry pass stands at the open step of another branch",
		1417: "a child before a failed child keeps a result that a clean-up has taken back",
		1649: "the wait for a child hides that a branch has gone on behind a clean-up",
		3020: "an acceptance ends before the kept step that it covers",
		3545: "a branch that goes back runs ahead of the others",
		7335: "the check of the trace keeps the answer to an abandoned call",
		7389: "a resume does not renew the action in doubt of another branch",
		9560: "the panic of a branch cancels the action of another branch",
	} {
		t.Run(fault, func(t *testing.T) { live(t, seed, randomProgram(seed), (*life).repairOrCancel) })
	}
}

func TestRareOffers(t *testing.T) {
	t.Parallel()
	for seed, fault := range map[uint64]string{
		8:    "a cancel leaves a callee whose error other steps have followed",
		41:   "a round takes the kept key of a later round",
		43:   "a plan says that a canceled child goes on",
		48:   "a run with a question offers to resume its callee",
		87:   "the offered redo does not find a kept step",
		100:  "a redo charges a declined card beside its kept fall-back",
		202:  "a round borrows a record behind a repeated clean-up",
		216:  "an outage after going back counts as a replay that differs",
		320:  "the trail hides the round of a closure",
		350:  "a plan with questions leaves out a past clean-up",
		400:  "a dry pass does not look for the owner of a waived record",
		470:  "an accepted step runs again without its server",
		612:  "a closure takes a kept record behind a repeated clean-up",
		615:  "a closure takes the renewed record of a later round",
		1668: "the plan of a child says that a canceled grandchild keeps its error",
		2059: "the error of a canceled run offers a redo",
	} {
		t.Run(fault, func(t *testing.T) { settingOf(seed).liveEachWay(t, (*life).repairOrCancel) })
	}
}

// The first round of a loop gets past a second bug only after the run has repeated the clean-up of that round in its place.
func TestANewStepBeforeARepeatedCleanUp(t *testing.T) {
	t.Parallel()
	for _, style := range []style{sharesNames, lacksInput} {
		round := func(id int, inner ...step) block {
			return block{{ID: id, Verb: server, Declares: 12, Style: style, Blocks: []block{inner}}}
		}
		program := block{{ID: 1, Verb: loop, Blocks: []block{
			round(2, step{ID: 3, Verb: veto}, step{ID: 4, Verb: migrate, Style: sharesNames}, step{ID: 5, Verb: mistake}),
			round(6, step{ID: 7, Verb: migrate, Style: sharesNames, Trouble: declined}, step{ID: 8, Verb: sleep}),
		}}}
		t.Run(fmt.Sprint(style), func(t *testing.T) { live(t, 2157, program, (*life).repairAll) })
	}
}

// repairOrCancel cancels every sixth order that is parked after a few repairs.
func (l *life) repairOrCancel() {
	for range l.random.IntN(3) {
		if !l.isOver() {
			l.repairOne()
		}
	}
	if in := l.info(l.id); l.random.IntN(6) != 0 || in.Status != engine.StatusParked || !in.GivenUp || in.Outcome.Failure.AcceptPlan() != nil {
		l.repairAll()
		return
	}
	l.cancel()
}

func (l *life) cancel() {
	l.note("the operator cancels the order")
	l.acts = append(l.acts, "cancel")
	l.endEarly()
	l.must(l.operator().Cancel(context.Background(), l.id, "", false))
	l.wait()
	l.repairAll() // a bug may keep the code from its clean-up
}
