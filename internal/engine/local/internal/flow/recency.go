package flow

import (
	"math/bits"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

// recency keeps the requests of the flow in the order of a list of invocations, the last
// changed first. A request is put in front and taken out in constant time, and a place is
// found in logarithmic time: one request in 16 stands in lane 1 too, one in 256 in lane 2,
// and so on.
//
//	lane 1   e ----------> c ------> a
//	lane 0   f -> e -> d -> c -> b -> a
type recency struct {
	newest  [lanes]*Pending // has the first request of each lane
	last    engine.Cursor   // the newest place given
	puts    uint64          // chooses the lanes
	len     int
	walks   []*Walk // that are under way
	labeled ledger.Notes[LabeledRun]
}

const (
	lanes     = 5
	fewListed = 64 // so many need no other lanes
)

// neighbours are those of a request in one lane.
type neighbours struct{ newer, older *Pending }

// firstListed is the least N of a request: before it are the invocations that the same
// record has ended.
const firstListed = 1 << 31

// reserve returns the first of n new places for the record at a position, the newest.
func (l *recency) reserve(at engine.Position, n int) engine.Cursor {
	first := engine.Cursor{At: at, N: firstListed}
	if at == l.last.At {
		first.N = l.last.N + 1
	}
	l.last = engine.Cursor{At: at, N: first.N + uint32(n-1)}
	return first
}

// stand puts p in front: the record at a position, the newest, has changed it.
func (l *recency) stand(p *Pending, at engine.Position) {
	l.remove(p)
	p.At, p.nth = at, l.reserve(at, 1).N
	l.insert(p)
}

// insert puts p, which is not in the list, at its place.
func (l *recency) insert(p *Pending) {
	l.puts++
	l.len++
	if l.len > fewListed {
		// The zeros at the end of a scattered number are as good as drawn, and the same in each run.
		p.lanes = uint8(min(bits.TrailingZeros64((l.puts*0x9e3779b97f4a7c15)>>32)/4, lanes-1))
	}
	if p.lanes > 0 {
		p.far = new([lanes - 1]neighbours)
	}
	var newer [lanes]*Pending
	if first := l.newest[0]; first != nil && p.Cursor().Behind(first.Cursor()) {
		newer = l.before(p.Cursor())
	}
	for i := range int(p.lanes) + 1 {
		link := l.after(newer[i], i)
		*p.lane(i) = neighbours{newer: newer[i], older: *link}
		if *link != nil {
			(*link).lane(i).newer = p
		}
		*link = p
	}
	l.noteLabels(p)
}

// after returns the link from p to the next older request in a lane; for nil, to the newest.
func (l *recency) after(p *Pending, i int) **Pending {
	if p == nil {
		return &l.newest[i]
	}
	return &p.lane(i).older
}

// before finds in each lane the last request that is not behind a place.
func (l *recency) before(c engine.Cursor) (found [lanes]*Pending) {
	var last *Pending
	for i := lanes - 1; i >= 0; i-- {
		for next := *l.after(last, i); next != nil && !next.Cursor().Behind(c); next = next.lane(i).older {
			last = next
		}
		found[i] = last
	}
	return found
}

// remove takes p out, if it is there.
func (l *recency) remove(p *Pending) {
	if !l.has(p) {
		return
	}
	for _, w := range l.walks {
		w.leaves(p)
	}
	l.len--
	for i := range int(p.lanes) + 1 {
		at := p.lane(i)
		*l.after(at.newer, i) = at.older
		if at.older != nil {
			at.older.lane(i).newer = at.newer
		}
	}
	p.near, p.far, p.lanes = neighbours{}, nil, 0
	l.noteLabels(p)
}

func (l *recency) has(p *Pending) bool { return p.near.newer != nil || l.newest[0] == p }

// lane gives the neighbours of p in a lane in which it stands.
func (p *Pending) lane(i int) *neighbours {
	if i == 0 {
		return &p.near
	}
	return &p.far[i-1]
}

// behind finds the first request behind a place; the first of all for the zero place.
func (l *recency) behind(c engine.Cursor) *Pending {
	if c.IsZero() {
		return l.newest[0]
	}
	return *l.after(l.before(c)[0], 0)
}

// Cursor is where p stands in a list of invocations.
func (p *Pending) Cursor() engine.Cursor { return engine.Cursor{At: p.At, N: p.nth} }
