package places

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

// forest is a plain model of a limit whose runs lend their places.
type forest struct {
	Flow
	limit   engine.Limit
	tickets []*ledger.Ticket // in the order of their numbers
}

func (f *forest) RunLimit(string) (engine.Limit, engine.Override) { return f.limit, engine.Override{} }

// leaves counts the tickets with places that have no such descendant: in a share, or in all for "". A further ticket, or nil, counts as taken.
func (f *forest) leaves(share string, further *ledger.Ticket) (n int) {
	counts := func(x *ledger.Ticket) bool {
		return (x.State == ledger.TicketTaken || x == further) && (share == "" || x.Share == share)
	}
	for _, x := range f.tickets {
		if counts(x) && !slices.ContainsFunc(f.tickets, func(y *ledger.Ticket) bool { return counts(y) && slices.Contains(y.Lenders, x.Number) }) {
			n++
		}
	}
	return n
}

func (f *forest) admits(x *ledger.Ticket) bool {
	fits := func(share string, bound int) bool {
		return bound == 0 || f.leaves(share, x) <= max(bound, f.leaves(share, nil))
	}
	return fits("", f.limit.AtOnce) && fits(x.Share, f.limit.Each)
}

func (f *forest) load() *Table {
	table := New(f)
	for _, x := range f.tickets {
		stored, _ := ledger.DecodeTicket(x.Encode(), nil)
		table.Load(stored, false)
	}
	table.EndLoad()
	return table
}

// newTicket adds a waiting ticket, mostly below a ticket that has a place.
func (f *forest) newTicket(r *rand.Rand) *ledger.Ticket {
	x := new(ticket(uint64(len(f.tickets)+1), ledger.TicketWaits))
	x.Share = string(rune('a' + r.IntN(3)))
	for _, parent := range f.tickets {
		if parent.State == ledger.TicketTaken && r.IntN(3) == 0 {
			x.Lenders = append([]uint64{parent.Number}, parent.Lenders...)
		}
	}
	f.tickets = append(f.tickets, x)
	return x
}

func TestATicketGetsAPlaceExactlyIfTheModelAdmitsIt(t *testing.T) {
	for seed := range uint64(300) {
		playLoans(t, seed)
	}
}

func playLoans(t *testing.T, seed uint64) {
	r, f := rand.New(rand.NewPCG(seed, 0)), &forest{}
	table := f.load()
	grant := func(x *ledger.Ticket) {
		if !f.admits(x) {
			t.Fatalf("seed %d: %+v exceeds %+v", seed, x, f.limit)
		}
		x.State = ledger.TicketTaken
		table.Change(*x)
	}
	for step := range 100 {
		switch n := r.IntN(20); {
		case step%40 == 0:
			f.limit = engine.Limit{Name: "one", Share: "tenant", AtOnce: r.IntN(4), Each: r.IntN(3)}
			table.FollowLimits()
		case n == 0:
			table = f.load()
		case n < 9 || f.tickets == nil:
			if x := f.newTicket(r); table.Add(*x) {
				grant(x)
			}
		default:
			x := f.tickets[r.IntN(len(f.tickets))]
			x.State = ledger.TicketGone
			table.Change(*x)
		}
		for table.HasNext() {
			grant(f.tickets[table.Next().Number-1])
		}
		if i := slices.IndexFunc(f.tickets, func(x *ledger.Ticket) bool { return x.State == ledger.TicketWaits && f.admits(x) }); i >= 0 {
			t.Fatalf("seed %d: %+v waits although %+v admits it", seed, f.tickets[i], f.limit)
		}
	}
}
