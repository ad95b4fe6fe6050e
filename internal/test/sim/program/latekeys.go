package program

import (
	"context"
	"fmt"
	"iter"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/devtools/sim"
)

// Tidying ends a file of the journal and makes a checkpoint, as traffic would, so that the journal drops what is old.
const Tidying Trouble = "tidying"

// WithLateKeys lets the clients of a program repeat their requests with their keys, hours after the journal has dropped the
// outcomes, and returns it. A request that runs again counts twice, which the check finds.
func WithLateKeys(p *Program) *Program {
	r := rand.New(rand.NewPCG(p.Seed, 0x7da75))
	for i, requests := range p.Clients {
		for n := range requests {
			requests[n].Key = fmt.Sprintf("key%d-%d", i+1, n+1)
			requests[n].Again = time.Duration(3+r.IntN(5)) * time.Hour
		}
	}
	for i := range 5 { // the engine keeps the journal of its two earlier checkpoints
		p.Moments = append(p.Moments, Moment{At: time.Duration(1+i) * longWait, Trouble: Tidying})
	}
	if trouble := []Trouble{"", Crash, Restart, Restore}[r.IntN(4)]; trouble != "" {
		p.Moments = append(p.Moments, Moment{At: 7 * longWait, Trouble: trouble})
	}
	return p
}

// askAgain repeats a request that is over, if the program says so. It returns false when the world has ended.
func (a *asking) askAgain() bool {
	if a.Again == 0 || a.Key == "" {
		return true
	}
	again := &asking{Request: a.Request, w: a.w, slot: a.slot, name: a.name, number: a.number}
	again.After = a.Again
	first, wasAnswered := a.answered()
	if !again.ask() {
		return false
	}
	if second, _ := a.answered(); wasAnswered && first.failed == "" && second != first {
		a.w.fail("%s, request %d: its key gives %+v after %v, and first gave %+v", a.name, a.number+1, second, a.Again, first)
	}
	return true
}

// answered returns the newest answer to the request.
func (a *asking) answered() (_ answer, isAnswered bool) {
	a.w.mu.Lock()
	defer a.w.mu.Unlock()
	x, isAnswered := a.w.answers[a.String()]
	return x, isAnswered
}

func (a *asking) String() string { return fmt.Sprintf("%s, request %d", a.name, a.number+1) }

// dropOldJournal is the trouble Tidying.
func (w *world) dropOldJournal() error {
	ended := map[engine.ID]engine.Info{}
	for in, err := range w.everListed() {
		if err != nil {
			return err
		}
		if in.Outcome != nil && !in.GivenUp && in.Status != engine.StatusParked {
			ended[in.Request.ID] = in
		}
	}
	w.dropped = ended
	if err := sim.SkipCycles(w.life.inner, 1); err != nil {
		return err
	}
	return sim.Checkpoint(w.life.inner)
}

// everListed yields the invocations that the engine lists, and then the ended ones that it has listed before a Tidying.
func (w *world) everListed() iter.Seq2[engine.Info, error] {
	return func(yield func(engine.Info, error) bool) {
		rest := maps.Clone(w.dropped)
		q := engine.Query{Since: w.since}
		if w.baskets.all != nil && q.Since.IsZero() { // an erasure moves the journal into the history, which only a list with a time reads
			q.Since = time.Unix(1, 0)
		}
		for in, err := range w.life.checker.Operator().Invocations(context.Background(), q) {
			if !yield(in, err) || err != nil {
				return
			}
			delete(rest, in.Request.ID)
		}
		for _, id := range slices.SortedFunc(maps.Keys(rest), engine.ID.Compare) {
			if !yield(rest[id], nil) {
				return
			}
		}
	}
}
