package program

import (
	"math/rand/v2"
	"slices"
	"time"
)

// Visit is the verb of a client that sends a series of events to the desks.
const Visit Verb = "visit"

// visitTime is about the time for which the clients of the desks send events, in seconds.
const visitTime = 20

// WithDesks adds desks and their clients to a program without a bank, and returns it.
func WithDesks(p *Program) *Program {
	r := rand.New(rand.NewPCG(p.Seed, 0xde5c))
	p.LateSweeps = r.IntN(2) == 0
	p.Types = append(p.Types, Type{Name: deskType, Workflow: true}, Type{Name: parcelType, Workflow: true})
	for i := range p.Workers {
		p.Workers[i] = append(p.Workers[i], len(p.Types)-2, len(p.Types)-1)
	}
	for range 1 + r.IntN(3) {
		p.Clients = append(p.Clients, []Request{{Verb: Visit}})
	}
	for i := range p.Failures { // the visits make the schedule longer
		p.Failures[i].Step *= 1 + r.IntN(4)
	}
	p.Linger = []time.Duration{time.Second, never}[r.IntN(2)]
	return p
}

// onlyDesks makes a program that has nothing but desks, on two workers. It has restarts, crashes and restores while all wait.
func onlyDesks(seed uint64, r *rand.Rand) *Program {
	p := WithDesks(&Program{Seed: seed, Durability: Random(seed).Durability, Workers: make([][]int, 2), Ordered: true, Forgets: true})
	for range 1 + r.IntN(3) {
		p.Moments = append(p.Moments, Moment{At: someSeconds(r, visitTime), Trouble: invisible[r.IntN(len(invisible))]})
	}
	return p
}

// RandomDeskLives makes a program whose desks meet failures, and releases or repairs or both. The second release has a bug, adds a
// step and has a patch. It is rolled back, and the third release has no bug.
func RandomDeskLives(seed uint64) *Program {
	r := rand.New(rand.NewPCG(seed, 0xd11e))
	p := onlyDesks(seed, r)
	kinds := []Trouble{Death, Suspicion, Crash, Crash, Drain}
	for range r.IntN(5) {
		p.Failures = append(p.Failures, Failure{Step: 1 + r.IntN(400), Trouble: kinds[r.IntN(len(kinds))], Notice: r.IntN(10), Back: r.IntN(10)})
	}
	slices.SortStableFunc(p.Failures, func(x, y Failure) int { return x.Step - y.Step })
	p.DeskOperator, p.DeskRepairs, p.SideBySide = true, seed%3 != 0, r.IntN(2) == 0
	if seed%3 != 1 {
		p.Walk, p.Versions = []int{0, 1, 0, 2}, ByBuild
	}
	for i := 1; i < len(p.Walk); i++ {
		p.Moments = append(p.Moments, Moment{At: someSeconds(r, visitTime), Trouble: Deploy})
	}
	return p
}

// RandomDeskTwin makes a calm program with desks, for [RunTwins].
func RandomDeskTwin(seed uint64) *Program {
	p := onlyDesks(seed, rand.New(rand.NewPCG(seed, 0xd7e1)))
	p.Calm, p.LateSweeps, p.Linger = true, false, time.Second
	return p
}
