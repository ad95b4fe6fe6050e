package program

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// WithTurns adds claims, their limits, their schedules and their client to a program without a bank, and returns the program.
func WithTurns(p *Program) *Program {
	r := rand.New(rand.NewPCG(p.Seed, 0x7a22))
	p.Pages = r.IntN(3) == 0
	for _, name := range []string{claimType, claimPartType, claimTickType} {
		p.hostEverywhere(Type{Name: name, Workflow: true})
	}
	p.hostEverywhere(Type{Name: claimUndoType})
	p.OpenRuns = map[string]*engine.Limit{claimType: randomLimit(r, "claims"), claimPartType: randomLimit(r, "parts")}
	if r.IntN(3) == 0 { // a firing needs two places
		p.OpenRuns[claimTickType] = p.OpenRuns[claimType]
	}
	for n := range r.IntN(3) {
		p.Schedules = append(p.Schedules, engine.Reminder{
			Actor: engine.Actor{Type: claimTickType, ID: fmt.Sprint("g", r.IntN(2))}, Name: fmt.Sprint("s", n), Method: engine.WorkflowMethod,
			Every: 3*time.Second + someSeconds(r, 8), Overlap: []engine.Overlap{engine.OverlapSkip, engine.OverlapWait, engine.OverlapWait}[r.IntN(3)],
			Misfire: []engine.Misfire{engine.FireOnce, engine.FireOnce, engine.FireAll, engine.FireAll, engine.FireNone}[r.IntN(5)],
		})
	}
	p.withPlainSchedule()
	p.withTending()
	p.Clients, p.RehearsesLess = append(p.Clients, []Request{{Verb: FileClaims}}), true
	longer := 2 + r.IntN(8) // the claims make the schedule longer
	for i := range p.Failures {
		p.Failures[i].Step *= longer
	}
	p.Linger, p.LateSweeps = []time.Duration{time.Second, time.Second, never}[r.IntN(3)], r.IntN(3) == 0
	return p
}

// withPlainSchedule gives half of the programs a schedule without the option overlap.
func (p *Program) withPlainSchedule() {
	if r := rand.New(rand.NewPCG(p.Seed, 0x7a24)); r.IntN(2) == 0 {
		p.Schedules = append(p.Schedules, engine.Reminder{
			Actor: engine.Actor{Type: claimTickType, ID: fmt.Sprint("g", r.IntN(2))}, Name: "plain", Method: engine.WorkflowMethod,
			Every: 2*time.Second + someSeconds(r, 6), Misfire: []engine.Misfire{engine.FireOnce, engine.FireAll}[r.IntN(2)],
		})
	}
}

// RandomTurns makes a program that has nothing but claims. It has failures, outages and restores, and a third have releases.
func RandomTurns(seed uint64) *Program {
	r := rand.New(rand.NewPCG(seed, 0x7a23))
	p := &Program{Seed: seed, Durability: Random(seed).Durability, Workers: make([][]int, 1+r.IntN(2)), Ordered: true, LastCrash: r.IntN(2) == 0, Ahead: r.IntN(3) == 0}
	for range r.IntN(4) {
		p.Moments = append(p.Moments, Moment{At: someSeconds(r, 60), Trouble: invisible[r.IntN(len(invisible))], Down: time.Duration(r.IntN(2)) * someSeconds(r, 20)})
	}
	kinds := []Trouble{Death, Suspicion, Crash, Crash, Drain, Restore, Full}
	for range r.IntN(6) {
		p.Failures = append(p.Failures, Failure{Step: 1 + r.IntN(120), Trouble: kinds[r.IntN(len(kinds))], Notice: r.IntN(10), Back: r.IntN(20)})
	}
	slices.SortStableFunc(p.Failures, func(x, y Failure) int { return x.Step - y.Step })
	if r.IntN(3) == 0 {
		p.Walk, p.Versions, p.SideBySide = []int{0, 1, 0, 2}, ByBuild, r.IntN(2) == 0
		p.LateLimits = r.IntN(3) > 0
	}
	for i := 1; i < len(p.Walk); i++ {
		p.Moments = append(p.Moments, Moment{At: someSeconds(r, 15*i), Trouble: Deploy})
	}
	return WithTurns(p)
}

// randomLimit bounds the open runs in all, for each tenant, or both.
func randomLimit(r *rand.Rand, name string) *engine.Limit {
	l := &engine.Limit{Name: name, AtOnce: r.IntN(4), Share: tenantLabel}
	switch {
	case l.AtOnce == 0 || r.IntN(2) == 0:
		l.Each = 1 + r.IntN(3)/2
	case r.IntN(2) == 0:
		l.Share = ""
	}
	return l
}

func (p *Program) hostEverywhere(t Type) {
	for i := range p.Workers {
		p.Workers[i] = append(p.Workers[i], len(p.Types))
	}
	p.Types = append(p.Types, t)
}

// turnsText describes the limits on open runs and the schedules.
func (p *Program) turnsText() string {
	var b strings.Builder
	for _, workflow := range slices.Sorted(maps.Keys(p.OpenRuns)) {
		fmt.Fprintf(&b, "the open runs of %s have the limit %+v\n", workflow, *p.OpenRuns[workflow])
	}
	for _, s := range p.Schedules {
		fmt.Fprintf(&b, "%v has the schedule %s: every %v, overlap %q, misfire %q, within %v\n", s.Actor, s.Name, s.Every, s.Overlap.Name(), s.Misfire.Name(), s.Within)
	}
	return b.String() + when(p.LateLimits, "the first build has no limits on open runs\n")
}
