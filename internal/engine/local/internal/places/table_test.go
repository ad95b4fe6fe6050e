package places

import (
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

type onePlace struct{ Flow }

func (onePlace) RunLimit(name string) (engine.Limit, engine.Override) {
	return engine.Limit{Name: name, AtOnce: 1}, engine.Override{}
}

// ticket returns a ticket of a clock that goes backwards.
func ticket(n uint64, state ledger.TicketState) ledger.Ticket {
	return ledger.Ticket{Number: n, Run: engine.ID{Lo: n}, Pool: ledger.Pool{Limit: "one"}, Priority: engine.PriorityNormal, State: state, Since: time.Unix(100-int64(n), 0)}
}

func TestLoadFollowsChangesAndGrantsNothing(t *testing.T) {
	table := New(onePlace{})
	table.Change(ticket(1, ledger.TicketGone)) // after its page was read
	for n := range uint64(3) {
		table.Load(ticket(n+1, ledger.TicketWaits), false)
	}
	if e := table.Next(); e != nil {
		t.Fatalf("ticket %d has a place before the holder is loaded", e.Number)
	}
	table.Load(ticket(4, ledger.TicketTaken), false)
	table.EndLoad()
	holder := uint64(4)
	for _, want := range []uint64{2, 3} {
		if table.HasNext() {
			t.Fatalf("the place of ticket %d is given again", holder)
		}
		table.Change(ticket(holder, ledger.TicketGone))
		if holder = table.Next().Number; holder != want {
			t.Fatalf("ticket %d has the place, want %d", holder, want)
		}
	}
	table.Change(ticket(holder, ledger.TicketGone))
	if l := table.lines[0]; len(table.entries)+len(table.holders)+len(l.byShare)+len(l.waiting)+l.taken.Len() > 0 {
		t.Errorf("the empty table keeps %+v, and its line %+v", table, l)
	}
}
