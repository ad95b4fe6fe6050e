package duty

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/engine/tape/core"
)

var stories = flag.Uint64("stories", 40, "how many random stories TestStories runs")

// fault is a deliberate mistake in the rules.
type fault string

const (
	noVisits      fault = "only standbys read the log"
	noLooks       fault = "only a process that starts looks at the shelf"
	noHeirs       fault = "nobody asks the heirs"
	noRanks       fault = "all visit when the keeper is gone"
	noLeaving     fault = "visitors stay"
	earlyRanks    fault = "the first ranks of a new keeper make standbys"
	anyBulletin   fault = "a bulletin without a new frame reassures"
	anyClaim      fault = "each claim includes the remembered frame"
	olderBulletin fault = "a bulletin of an earlier tenure counts"
)

// spoil changes a plan.
func (f fault) spoil(p *process, l Links) {
	switch ranked := p.rank != unranked; {
	case f == noVisits && ranked:
		p.plan.Read = p.rank < Standbys
	case f == noLooks && ranked:
		p.plan.Look = false
	case f == noHeirs:
		p.plan.Ask = 0
	case f == noRanks && l.Broken, f == noLeaving && p.reads():
		p.plan.Read = true
	}
}

// forge changes the effect of a bulletin.
func (f fault) forge(p *process, k *Leader) {
	switch {
	case f == anyBulletin:
		p.told = Frame{}
	case f == anyClaim:
		k.Before = []Frame{p.witness}
	case f == earlyRanks:
		p.moved = time.Time{}
	case f == olderBulletin && k.Newest.Tenure < p.leader.Newest.Tenure && !p.reads():
		p.leader = *k
	}
}

// story starts some processes, and lets four leaders fail.
func story(seed uint64, f fault) error {
	m := &model{fault: f, random: rand.New(rand.NewPCG(seed, 0)), now: time.Unix(1e9, 0), owners: map[core.Tenure]*process{}, ends: map[core.Tenure]uint64{}}
	m.log.Lease = lease
	m.start(Able)
	unable := m.random.IntN(11) // tenths
	for range 2 + m.random.IntN(14) {
		if m.random.IntN(10) < unable {
			m.start(Unable)
		} else {
			m.start(Fitness(m.random.IntN(int(Unable))))
		}
	}
	err := m.settle(time.Second)
	for round := 0; round < 4 && err == nil; round++ {
		err = m.badDay()
	}
	return err
}

// badDay lets the leader fail, alone or with the first ranks. The log may lose its end, and a candidate may start.
func (m *model) badDay() error {
	k, how, ranks := m.shelved, health(1+m.random.IntN(3)), []int{0, 0, 1, Standbys, Standbys, reserves}[m.random.IntN(6)]
	victims := m.where(func(p *process) bool { return p == k || p.health == well && p.rank < ranks })
	for _, p := range victims {
		p.health = how
	}
	if how == dead && m.random.IntN(2) == 0 {
		m.log.Newest.Number -= 10
		m.ends[m.log.Newest.Tenure] -= 10
	}
	witnesses := m.where(func(p *process) bool { return p.health == well && m.lacks(p.seen) })
	usual := ranks == 0 && len(witnesses) == 0 && len(m.where(func(p *process) bool { return p.health == well && p.Fitness <= Able })) > 0
	for _, p := range m.all {
		p.opens, p.knows = 0, false
	}
	if !usual && (m.random.IntN(3) == 0 || len(m.where(func(p *process) bool { return p.health == well && p.Fitness < Unable })) == 0) {
		m.start(Able)
	}
	within := 8 * time.Second
	if usual {
		within = lease*10/7 + 2*tick
	}
	if err := m.settle(within); err != nil {
		return fmt.Errorf("health %d of the keeper and %d ranks: %w", how, ranks, err)
	}
	if n := len(m.where(func(p *process) bool { return p.opens > 0 })); usual && n > 1 {
		return fmt.Errorf("%d processes have opened the log to replace one", n)
	}
	for _, p := range witnesses {
		if !p.knows {
			return errors.New("a process has heard of a frame, and has not noticed its loss")
		}
	}
	for _, p := range victims {
		if how != dead {
			p.health = well
		}
	}
	return m.settle(tick)
}

// settle requires a leader within a time. All processes must find it in the second for which it awaits their sessions,
// and in the end only the standbys use the servers.
func (m *model) settle(within time.Duration) error {
	for began := m.now; m.shelved == nil || m.shelved.health != well; m.tick() {
		if m.now.Sub(began) > within {
			return fmt.Errorf("no keeper after %v", within)
		}
	}
	k := m.shelved
	for began := m.now; m.now.Sub(began) < 9*time.Second; m.tick() {
		astray := m.where(func(p *process) bool { return p.health == well && m.leaderOf(p) != k })
		if len(astray) > 0 && m.now.Sub(began) > time.Second {
			return fmt.Errorf("rank %d does not know the keeper after %v, and plans %+v", astray[0].rank, m.now.Sub(began), astray[0].plan)
		}
	}
	users := m.where(func(p *process) bool { return p.health == well && (p.plan.Read || p.plan.Look) })
	if len(users) > 1+Standbys {
		return fmt.Errorf("%d processes use the servers", len(users))
	}
	ranked := m.where(func(p *process) bool { return p.health < hangs && m.leaderOf(p) == k }) // a standby that is cut off keeps its rank
	if users = m.where(func(p *process) bool { return slices.Contains(ranked, p) && p.plan.Read }); len(users) < min(len(ranked), 1+Standbys) {
		return fmt.Errorf("only %d processes read the log", len(users))
	}
	return nil
}

func TestStories(t *testing.T) {
	for seed := range *stories {
		if err := story(seed, ""); err != nil {
			t.Errorf("seed %d: %v", seed, err)
		}
	}
}

func TestFaultsAreRefuted(t *testing.T) {
	for _, f := range []fault{noVisits, noLooks, noHeirs, noRanks, noLeaving, earlyRanks, anyBulletin, anyClaim, olderBulletin} {
		var err error
		for seed := uint64(0); seed < *stories && err == nil; seed++ {
			err = story(seed, f)
		}
		if t.Logf("%s: %v", f, err); err == nil {
			t.Errorf("not refuted: %s", f)
		}
	}
}
