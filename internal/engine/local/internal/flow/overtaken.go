package flow

import (
	"cmp"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// A parked request steps aside, and a resume puts it behind the requests that have come since. This file records whether such a
// request has run. Only the advice for operators depends on that: see passed.go.

// aside describes a request that is parked or failed, or has been on its present actor. A change makes a new value.
type aside struct {
	place  uint64        // at which the request has first stepped aside
	called bool          // a caller has received ErrParked, and has no key with which it could ask again
	passed engine.Passed // Overtaken, MaybeOvertaken or empty
}

func (p *Pending) aside() *aside {
	if p.owed == nil {
		return nil
	}
	return p.owed.aside
}

// firstPlace orders the requests of an actor as if none had been resumed. A call back into the actor counts as its caller there.
func (p *Pending) firstPlace() uint64 {
	if x := p.aside(); x != nil {
		return x.place
	}
	if above := p.callerOn(p.Request.Actor); above != nil {
		return above.firstPlace()
	}
	return p.Place
}

// stepAside is called before p is parked or kept as failed. Its row is touched already.
func (p *Pending) stepAside() {
	r := p.Request
	if p.aside() != nil || r.IsRun() || r.IsReport() {
		return
	}
	called := r.Kind != engine.KindTell && (!r.Keyed || p.Parent != nil) || r.Delegation != nil
	x := &aside{place: p.firstPlace(), called: called}
	p.owing().aside = x
}

// inheritAside gives the repetition of a parked call the place of that call. p has just entered the flow.
func (f *Flow) inheritAside(p *Pending) {
	if x := p.earlier(); x != nil {
		if old := f.Requests[x.parked]; old != nil && old.aside() != nil && old.Request.Actor == p.Request.Actor {
			p.owing().aside = old.aside()
		}
	}
}

// forgetAside is called before a tail call. The row is touched already.
func (p *Pending) forgetAside(next *engine.Request) {
	if p.aside() != nil && next.Actor != p.Request.Actor {
		p.owing().aside = nil
	}
}

func (p *Pending) isUnpassed() bool {
	return p.awaitsOperator() && p.aside() != nil && p.aside().passed == ""
}

// placedBefore counts the requests of a list of Flow.unpassed that come before a place.
func placedBefore(list []*Pending, place uint64) int {
	n, _ := slices.BinarySearchFunc(list, place, func(p *Pending, place uint64) int { return cmp.Compare(p.aside().place, place) })
	return n
}

// listUnpassed is a part of setAside.
func (f *Flow) listUnpassed(p *Pending) {
	if p.isUnpassed() {
		list := f.unpassed[p.Request.Actor]
		f.unpassed[p.Request.Actor] = slices.Insert(list, placedBefore(list, p.aside().place), p)
	}
}

// unlistUnpassed is a part of takeUp.
func (f *Flow) unlistUnpassed(p *Pending) {
	if !p.isUnpassed() {
		return
	}
	list := f.unpassed[p.Request.Actor]
	from := placedBefore(list, p.aside().place)
	if i := slices.Index(list[from:], p); i >= 0 {
		f.dropUnpassed(p.Request.Actor, from+i, from+i+1)
	}
}

func (f *Flow) dropUnpassed(a engine.Actor, from, to int) {
	switch list := f.unpassed[a]; {
	case to-from == len(list):
		delete(f.unpassed, a)
	case from == 0: // the usual case, which moves nothing
		clear(list[:to])
		f.unpassed[a] = list[to:]
	default:
		f.unpassed[a] = slices.Delete(list, from, to)
	}
}

// overtake marks the earlier requests that wait for an operator on the actor of p, whose step ends with x. A refusal counts too, since
// its cause may be that such a request is missing.
func (f *Flow) overtake(p *Pending, x *record.Ending) {
	if len(f.unpassed) == 0 || x.Flags&(record.FlagKept|record.FlagOperator|record.FlagStopped) != 0 || p.standsIn() {
		return
	}
	if list := f.unpassed[p.Request.Actor]; list != nil {
		n := placedBefore(list, p.firstPlace())
		for _, earlier := range list[:n] {
			f.markPassed(earlier, engine.Overtaken)
		}
		f.dropUnpassed(p.Request.Actor, 0, n)
	}
}

// markPassed marks p, unless p has a mark. The caller takes p out of Flow.unpassed.
func (f *Flow) markPassed(p *Pending, how engine.Passed) {
	if p.isUnpassed() {
		f.Rows.touch(p)
		x := *p.aside()
		x.passed = how
		p.owing().aside = &x
	}
}

// fieldAside is the field of a row for an aside. Builds without it skip the field.
const fieldAside = 70

// encode writes x, which may be nil, as a field of a row.
func (x *aside) encode(w *record.Encoder) {
	if x == nil {
		return
	}
	at := w.Open(fieldAside)
	w.Uint(1, x.place)
	w.Flag(2, x.called)
	w.Str(3, string(x.passed))
	w.Shut(at)
}

func decodeAside(b []byte) (*aside, error) {
	d, x := record.Decoder{Rest: b}, &aside{}
	for d.Next() {
		switch d.Field {
		case 1:
			x.place = d.Num
		case 2:
			x.called = d.Num != 0
		case 3:
			x.passed = engine.Passed(d.Body)
		}
	}
	return x, d.Err
}
