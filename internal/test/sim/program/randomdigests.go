package program

import (
	"math/rand/v2"
	"slices"
	"time"
)

// WithDigests adds digests, their clients and their operator to a program without a bank, and returns it.
func WithDigests(p *Program) *Program {
	r := rand.New(rand.NewPCG(p.Seed, 0xd16e))
	p.BriefKeep = r.IntN(4) == 0
	first := len(p.Types)
	p.Types = append(p.Types,
		Type{Name: digestType, Workflow: true}, Type{Name: digestChildType, Workflow: true}, Type{Name: digestUndoType})
	for i := range p.Workers {
		p.Workers[i] = append(p.Workers[i], first, first+1, first+2)
	}
	for range 1 + r.IntN(2) {
		p.Clients = append(p.Clients, []Request{{Verb: SendNotes}})
	}
	p.Clients = append(p.Clients, []Request{{Verb: Attend}})
	for i := range p.Failures { // the digests make the schedule longer
		p.Failures[i].Step *= 1 + r.IntN(4)
	}
	p.Linger, p.LateSweeps = []time.Duration{time.Second, never}[r.IntN(2)], r.IntN(2) == 0
	return p
}

// WithSubscriptions lets the clients of the digests start and cancel subscriptions in place of their notes. It returns the program.
func WithSubscriptions(p *Program) *Program {
	for i := range p.Workers {
		p.Workers[i] = append(p.Workers[i], len(p.Types))
	}
	p.Types = append(p.Types, Type{Name: digestAgentType, Workflow: true})
	for _, requests := range p.Clients {
		if requests[0].Verb == SendNotes {
			requests[0].Verb = Subscribe
		}
	}
	return p
}

// RandomDigests makes a program that has nothing but digests, on two workers. It has failures, restarts and restores.
func RandomDigests(seed uint64) *Program {
	r := rand.New(rand.NewPCG(seed, 0xd19e))
	p := &Program{Seed: seed, Durability: Random(seed).Durability, Workers: make([][]int, 2), Ordered: true, Forgets: r.IntN(2) == 0}
	for range r.IntN(4) {
		p.Moments = append(p.Moments, Moment{At: someSeconds(r, 2*visitTime), Trouble: invisible[r.IntN(len(invisible))]})
	}
	kinds := []Trouble{Death, Suspicion, Crash, Crash, Drain}
	for range r.IntN(5) {
		p.Failures = append(p.Failures, Failure{Step: 1 + r.IntN(150), Trouble: kinds[r.IntN(len(kinds))], Notice: r.IntN(10), Back: r.IntN(10)})
	}
	WithDigests(p)
	slices.SortStableFunc(p.Failures, func(x, y Failure) int { return x.Step - y.Step })
	return p
}
