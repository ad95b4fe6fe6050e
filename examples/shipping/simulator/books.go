package simulator

import (
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/examples/shipping"
	"github.com/pawl-go/pawl/internal/devtools/chaos"
)

// The invariants.
const (
	containers = iota
	orders
	sailings
	depots
	calendar
)

// books is the knowledge of the simulator, against which it checks each census. It has no
// clock and makes no calls.
type books struct {
	day      int
	placed   int
	orders   map[string]*order         // by reference, until their histories are checked
	totals   map[shipping.Stage]int    // by the answers and histories
	underWay map[shipping.Sailing]bool // departed by the timetable; true once the cargo is counted
	ended    int                       // sailings that have arrived, and were as scheduled
	due      int                       // sailings that have departed by the timetable
	came     map[string]int            // containers, by the cargo of the ships
	went     map[string]int

	invariants [5]chaos.Invariant
}

func newBooks() books {
	b := books{
		orders: map[string]*order{}, totals: map[shipping.Stage]int{}, underWay: map[shipping.Sailing]bool{},
		came: map[string]int{}, went: map[string]int{},
		invariants: [...]chaos.Invariant{
			containers: {Name: "Every container is at exactly one place"},
			orders:     {Name: "No order is lost or booked twice"},
			sailings:   {Name: "Every ship sailed on its day with its cargo"},
			depots:     {Name: "The inventory of each depot adds up"},
			calendar:   {Name: "The calendar advances day by day"},
		},
	}
	for n := range shipping.Containers {
		b.came[shipping.Home(n)]++
	}
	return b
}

// breaks notes the first violation of an invariant.
func (b *books) breaks(invariant int, format string, args ...any) {
	if inv := &b.invariants[invariant]; inv.Broken == "" {
		inv.Broken = fmt.Sprintf(format, args...)
	}
}

// counts notes the numbers of an invariant, unless they have differed before.
func (b *books) counts(invariant, got, want int) {
	if inv := &b.invariants[invariant]; inv.Got == inv.Want {
		inv.Got, inv.Want = got, want
	}
}

// advance begins the next day, which the application has called day.
func (b *books) advance(day int) {
	b.day++
	if b.counts(calendar, day, b.day); day != b.day {
		b.breaks(calendar, "The calendar shows day %d on day %d.", day, b.day)
	}
	for ship := range shipping.Ships {
		if s := shipping.SailingOf(ship, b.day); s.Departs == b.day {
			b.underWay[s] = false
			b.due++
		}
	}
}

func (b *books) place(o *order) {
	b.placed++
	b.orders[o.Reference] = o
}

func (b *books) answer(o *order, result shipping.Booking) {
	if result.Reference != o.Reference || result.Sailing != o.Sailing || result.Count != o.Count {
		b.breaks(orders, "Order %s received the answer of %s.", o.Reference, result.Reference)
	}
	o.Order, o.Refused, o.answered = result.Order, result.Refused, true
	b.totals[shipping.Placed]++
	o.rank = b.totals[shipping.Placed]
	if result.Late {
		b.totals[shipping.Late]++
	}
	if o.booked() {
		b.totals[shipping.Booked]++
	} else {
		b.totals[shipping.Refused]++
	}
}

func (o *order) booked() bool { return o.answered && o.Refused == "" }

// open returns the orders without an answer, oldest first.
func (b *books) open() (open []*order) {
	for _, o := range b.orders {
		if !o.answered {
			open = append(open, o)
		}
	}
	slices.SortFunc(open, func(x, y *order) int { return x.sent.Compare(y.sent) })
	return open
}
