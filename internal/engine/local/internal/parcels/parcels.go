// Package parcels decides which records of a shard are visible, so that workers may learn of them. It is pure.
//
// A parcel has the messages of one record to one other shard. The parcels of each pair of shards are numbered, and arrive in
// their order. The receiver *confirms* a parcel when it has committed it. The sender *clears* a parcel when all that the same
// record and earlier records have sent to third shards is confirmed. A committed record is visible when
//
//  1. its parcels are confirmed,
//  2. the parcel that it takes is cleared, and
//  3. all records before it are visible.
//
// By rule 1 an answer comes after the tells of its step. By rule 2 the effects of a step appear in all shards or in none, and
// causes keep their order. Confirming and clearing wait only for commits, never for visibility, so shards cannot deadlock.
//
// A new leader does not know what its predecessor has heard. It shows nothing until each other shard has confirmed and
// cleared all parcels on record. For a shard that is away, the confirmations and clearances on record count.
package parcels

import (
	"math"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// State is that of one shard. It is not safe for concurrent use.
type State struct{ peers []peer }

type peer struct {
	newest      mark  // to the peer
	unconfirmed marks // to the peer
	withheld    marks // to the peer, and not cleared
	cleared     uint64

	received  uint64
	heard     uint64 // the peer has cleared its parcels up to this number
	uncleared marks  // from the peer
}

// mark is a parcel with the record that sends or takes it.
type mark struct {
	number uint64
	at     engine.Position
}

// marks are in rising order.
type marks []mark

// Never is behind all records.
const Never engine.Position = math.MaxUint64

// opening stands for all records of earlier leaders.
const opening engine.Position = 1

func (m marks) first() engine.Position {
	if len(m) == 0 {
		return Never
	}
	return m[0].at
}

func (m *marks) dropUpTo(number uint64) {
	for len(*m) > 0 && (*m)[0].number <= number {
		*m = (*m)[1:]
	}
}

// Counts are the numbers of the newest parcels to and from a shard.
type Counts struct{ Made, Received uint64 }

// New returns the state of the shard self at an opening, given its counts for each shard.
func New(self int, counts []Counts) *State {
	s := &State{peers: make([]peer, len(counts))}
	for i, c := range counts {
		if made := (mark{c.Made, opening}); i != self {
			s.peers[i] = peer{newest: made, unconfirmed: marks{made}, withheld: marks{made}, received: c.Received, uncleared: marks{{c.Received, opening}}}
		}
		if mutant.Is(mutant.OpensVisible) {
			s.peers[i].unconfirmed, s.peers[i].uncleared = nil, nil
		}
	}
	return s
}

// Sent notes that a record sends the next parcel to a shard.
func (s *State) Sent(to int, at engine.Position) {
	p := &s.peers[to]
	p.newest = mark{p.newest.number + 1, at}
	p.unconfirmed, p.withheld = append(p.unconfirmed, p.newest), append(p.withheld, p.newest)
}

// Newest returns the number of the newest parcel to a shard, and a record whose commit includes that of the parcel.
func (s *State) Newest(to int) (uint64, engine.Position) {
	return s.peers[to].newest.number, s.peers[to].newest.at
}

// Confirmed notes that a shard has confirmed the parcels up to a number.
func (s *State) Confirmed(by int, number uint64) { s.peers[by].unconfirmed.dropUpTo(number) }

// AllConfirmed reports whether no parcel of this shard is under way.
func (s *State) AllConfirmed() bool { return s.firstUnconfirmed(-1) == Never }

func (s *State) firstUnconfirmed(except int) engine.Position {
	first := Never
	for i := range s.peers {
		if i != except {
			first = min(first, s.peers[i].unconfirmed.first())
		}
	}
	return first
}

// Clear returns the number up to which the parcels to a shard are cleared.
func (s *State) Clear(to int) uint64 {
	p, limit := &s.peers[to], s.firstUnconfirmed(to)
	for ; p.withheld.first() < limit; p.withheld = p.withheld[1:] {
		p.cleared = p.withheld[0].number
	}
	return p.cleared
}

// Arrived notes that a record takes the next parcel from a shard.
func (s *State) Arrived(from int, at engine.Position) {
	p := &s.peers[from]
	if p.received++; p.received > p.heard && !mutant.Is(mutant.ShownUncleared) {
		p.uncleared = append(p.uncleared, mark{p.received, at})
	}
}

// Cleared notes that a shard has cleared its parcels up to a number.
func (s *State) Cleared(by int, number uint64) {
	p := &s.peers[by]
	p.heard = max(p.heard, number)
	p.uncleared.dropUpTo(p.heard)
}

// Heard returns the number up to which a shard has cleared its parcels.
func (s *State) Heard(by int) uint64 { return s.peers[by].heard }

// Opens reports whether the records of earlier leaders are still hidden.
func (s *State) Opens() bool { return s.Hidden() == opening }

// Hidden returns the first record that is not visible once it is committed, or Never.
func (s *State) Hidden() engine.Position {
	first := s.firstUnconfirmed(-1)
	if mutant.Is(mutant.ShownUnconfirmed) {
		first = Never
	}
	for i := range s.peers {
		first = min(first, s.peers[i].uncleared.first())
	}
	return first
}
