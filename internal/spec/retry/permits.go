package retry

import "github.com/pawl-go/pawl/internal/spec/model"

// The mutants of [Permits].
const (
	OneByOne       model.Mutant = "one-by-one"      // an action holds one limit while it waits for the next
	KeptForEver    model.Mutant = "kept-for-ever"   // the permit that a resting attempt was granted never lapses
	RestsAgain     model.Mutant = "rests-again"     // an attempt whose permit has lapsed rests for the next one too
	WakesUncounted model.Mutant = "wakes-uncounted" // an attempt that has rested runs without the permit of its method
)

// The places of an attempt in [Permits].
const (
	queued  = iota // it waits for the permit of its method
	method         // its method runs
	asking         // its action waits for permits, in memory
	resting        // as asking, without an attempt
	acting
	over
)

// limits is a set of limits, each of which lets one run at once.
type limits uint8

// Permits models two invocations. The method of each is under one of two limits, and its action
// under the other, or under both.
type Permits struct {
	Both bool // the actions are under both limits

	of [2]struct {
		place        int8
		seat, permit limits // held for the method, and for the action
		stays        bool   // it does not rest
		lapsed       int8   // in the history
	}
}

// Steps implements [model.Model].
func (p Permits) Steps(m model.Mutant, step func(string, Permits)) {
	rule := model.Rules(p, step)
	taken := p.of[0].seat | p.of[0].permit | p.of[1].seat | p.of[1].permit
	for i, name := range []string{"a", "b"} {
		x, own, other := p.of[i], limits(1<<i), limits(2>>i)
		need := other
		if p.Both {
			need |= own
		}
		next := need &^ x.permit
		if m == OneByOne && next&other != 0 {
			next = other
		}
		granted := x.permit == need
		rule(name+" begins", x.place == queued && taken&own == 0, func(p *Permits) { p.of[i].place, p.of[i].seat = method, own })
		rule(name+" begins uncounted", x.place == queued && granted && m == WakesUncounted, func(p *Permits) { p.of[i].place = method })
		rule(name+" asks", x.place == method, func(p *Permits) { p.of[i].place, p.of[i].seat = asking, 0 })
		rule(name+" rests", x.place == asking && !granted && !x.stays && need&own == 0, func(p *Permits) { p.of[i].place = resting })
		rule(name+" is granted", (x.place == asking || x.place == resting) && !granted && taken&next == 0, func(p *Permits) { p.of[i].permit |= next })
		rule(name+" wakes", x.place == resting && granted, func(p *Permits) { p.of[i].place = queued })
		rule("the permit of "+name+" lapses", x.place <= method && granted && m != KeptForEver, func(p *Permits) {
			p.of[i].permit, p.of[i].stays, p.of[i].lapsed = 0, m != RestsAgain, x.lapsed+1
		})
		rule(name+" acts", x.place == asking && granted, func(p *Permits) { p.of[i].place = acting })
		rule(name+" ends", x.place == acting, func(p *Permits) { p.of[i].place, p.of[i].permit = over, 0 })
	}
}

// Violation implements [model.Model].
func (p Permits) Violation() string {
	var running limits
	for i, x := range p.of {
		var uses limits
		switch x.place {
		case method:
			uses = 1 << i
		case acting:
			uses = x.permit
		}
		switch {
		case running&uses != 0:
			return "two run under one limit"
		case x.lapsed > 1:
			return "an action loses its place in the line again and again"
		}
		running |= uses
	}
	return ""
}

// Done implements [model.Model].
func (p Permits) Done() bool { return p.of[0].place == over && p.of[1].place == over }
