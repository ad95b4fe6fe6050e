package duty

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/engine/tape/core"
)

const (
	tick  = 50 * time.Millisecond
	lease = 700 * time.Millisecond
)

// model is processes with a log and a shelf. At each tick they act in a random order, and some bulletins are late.
type model struct {
	fault  fault
	random *rand.Rand
	now    time.Time
	all    []*process

	log     Leader
	written time.Time                // its newest frame
	owners  map[core.Tenure]*process // of the claims
	ends    map[core.Tenure]uint64   // the last frame of each tenure that the log has
	shelved *process
}

type health int

const (
	well   health = iota
	cutOff        // from the servers
	hangs
	dead
)

type process struct {
	*State
	Applicant
	health health
	plan   Plan
	keeps  Leader // zero: it does not take itself for the leader
	heirs  []*process
	found  *process // on the shelf
	seen   Frame
	knows  bool // of a loss
	opens  int  // of the log
}

func (m *model) start(f Fitness) {
	m.all = append(m.all, &process{State: New(m.now, f < Unable, lease, m.random.Uint64), Applicant: Applicant{Fitness: f, Since: int64(len(m.all))}})
}

func (m *model) where(holds func(*process) bool) []*process {
	return slices.DeleteFunc(slices.Clone(m.all), func(p *process) bool { return !holds(p) })
}

func (m *model) leaderOf(p *process) *process { return m.owners[p.leader.Newest.Tenure] }

func (m *model) lacks(f Frame) bool { return f.Number > m.ends[f.Tenure] }

func (m *model) tick() {
	m.now = m.now.Add(tick)
	for _, i := range m.random.Perm(len(m.all)) {
		if p := m.all[i]; p.health < hangs {
			links := m.listen(p)
			p.plan = p.Plan(m.now, links)
			m.fault.spoil(p, links)
			m.useServers(p)
		}
	}
}

func (m *model) listen(p *process) Links {
	k := m.leaderOf(p)
	l := Links{Heirs: len(p.heirs), Broken: k == nil && (p.found == nil || p.found.health == dead) || k != nil && k.health == dead}
	asked := p.heirs[:min(p.plan.Ask, len(p.heirs))]
	for _, h := range asked {
		if l.Reader = l.Reader || h != k && h.health < hangs && h.Reader(m.now); h.health == dead {
			l.Failed++
		}
	}
	for _, from := range append([]*process{k, p.found}, asked...) {
		punctual := m.now.UnixMilli()%200 == 0
		if from != nil && from != p && from.health < hangs && (punctual || m.random.IntN(4) == 0) {
			m.hear(p, from)
		}
	}
	return l
}

func (m *model) hear(p, from *process) {
	k := from.leader
	m.fault.forge(p, &k)
	connect, remember := p.Hear(m.now, k)
	if connect {
		p.found = nil
	}
	if remember {
		p.seen = k.Newest
	}
	if t := from.keeps.Newest.Tenure; t != 0 && t == p.leader.Newest.Tenure {
		ranked := m.where(func(x *process) bool { return x != from && x.health < hangs && m.leaderOf(x) == from })
		slices.SortFunc(ranked, func(a, b *process) int { return a.Compare(b.Applicant) })
		if !p.Ranked(m.now, t, p.Rank(slices.Index(ranked, p))) {
			return
		}
		p.heirs = slices.DeleteFunc(ranked[:min(len(ranked), Heirs)], func(x *process) bool { return x == p || x.Fitness > Able })
	}
}

func (m *model) useServers(p *process) {
	if !p.plan.Read && p.reads() {
		p.Closed(m.now)
	}
	if p.health == cutOff {
		return
	}
	if p.plan.Look {
		p.found = m.shelved
		p.Looked(m.now, 0)
	}
	if !p.plan.Read {
		return
	}
	silent := m.now.Sub(m.written)
	if silent = min(silent, m.now.Sub(p.opened)); !p.reads() {
		p.opens, silent = p.opens+1, 0
	}
	p.knows = p.knows || m.lacks(p.seen)
	switch t := m.log.Newest.Tenure; {
	case t != 0 && p.keeps.Newest == m.log.Newest:
		m.log.Newest.Number++
		m.wrote(p)
	case p.Fitness < Unable && (t == 0 || silent > lease*10/7):
		m.log = Leader{Frame{Tenure: core.NewTenure(t, 1)}, append(m.log.Before, m.log.Newest), lease, true}
		m.owners[m.log.Newest.Tenure], m.shelved = p, p
		m.wrote(p)
		p.Claimed()
	default:
		p.keeps = Leader{}
	}
	p.seen = m.log.Newest
	p.Answered(m.now)
	p.Read(m.now, m.log, silent, p.Fitness < Unable)
}

func (m *model) wrote(p *process) {
	p.keeps, m.written, m.ends[m.log.Newest.Tenure] = m.log, m.now, m.log.Newest.Number
}
