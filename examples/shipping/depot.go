package shipping

import (
	"context"
	"slices"

	"github.com/pawl-go/pawl"
)

// Repair is a container in maintenance.
type Repair struct {
	Container int `json:"container"`
	Until     int `json:"until"` // the day on which it is free again
}

// Stock is the state of a Depot.
type Stock struct {
	Free    []int    `json:"free"`
	Lots    []Lot    `json:"lots"`   // that wait for their ships
	Failed  []int    `json:"failed"` // containers of those for which there was no replacement
	Repairs []Repair `json:"repairs"`
	Came    int      `json:"came"` // containers so far, with those of day 0
	Went    int      `json:"went"`
	Host    string   `json:"host,omitempty"`
}

// All returns the containers in the depot.
func (s *Stock) All() []int {
	all := Cargo{Empty: s.Free, Lots: s.Lots}.All()
	for _, r := range s.Repairs {
		all = append(all, r.Container)
	}
	return all
}

// take removes the n containers that have been free for the longest time.
func (s *Stock) take(n int) []int {
	taken := slices.Clone(s.Free[:n])
	s.Free = s.Free[n:]
	return taken
}

// Depot keeps the containers of the port that is its id.
type Depot struct {
	hosted
	stock pawl.Value[Stock]
	day   pawl.Value[int]
}

// Allocate sets containers aside for an order.
func (d *Depot) Allocate(ctx context.Context, b Booking) (Booking, error) {
	d.stock.Edit(ctx, func(s *Stock) {
		if len(s.Free) < b.Count {
			b.Refused = "the depot has too few containers"
			return
		}
		s.Lots = append(s.Lots, Lot{Order: b.Order, Reference: b.Reference, Voyage: b.Sailing.ID(), Containers: s.take(b.Count)})
	})
	return pawl.TailCall(ctx, VoyageOf(b.Sailing), (*Voyage).Confirm, b)
}

// Load hands a ship its lots, and empty containers so that the other port does not run out.
func (d *Depot) Load(ctx context.Context, sailing Sailing) (pawl.None, error) {
	c := Cargo{Sailing: sailing}
	d.stock.Edit(ctx, func(s *Stock) {
		c.Lots, s.Lots = split(s.Lots, func(l Lot) bool { return l.Voyage == sailing.ID() })
		full := c.All()
		c.Failed, s.Failed = split(s.Failed, func(n int) bool { return slices.Contains(full, n) })
		c.Empty = s.take(max(0, min(UsualLoad-len(full), len(s.Free)-Capacity)))
		s.Went += len(full) + len(c.Empty)
	})
	if err := pawl.Tell(ctx, Anomalies, (*AnomalyManager).Move, Move{c.All(), OnShip(sailing.Ship), sailing.ID()}); err != nil {
		return pawl.None{}, err
	}
	return pawl.TailCall(ctx, VoyageOf(sailing), (*Voyage).Sail, c)
}

// Unload returns containers to the depot. Those that failed go into maintenance.
func (d *Depot) Unload(ctx context.Context, c Cargo) (pawl.None, error) {
	failed, good := split(c.All(), func(n int) bool { return slices.Contains(c.Failed, n) })
	d.stock.Edit(ctx, func(s *Stock) {
		s.Came += len(failed) + len(good)
		s.Free = append(s.Free, good...)
		for _, n := range failed {
			s.Repairs = append(s.Repairs, Repair{n, c.Sailing.Arrives + MaintenanceDays})
		}
	})
	return pawl.TailCall(ctx, Anomalies, (*AnomalyManager).Move, Move{Containers: c.All(), To: AtPort(c.Sailing.To)})
}

// Dawn begins a day, and frees the containers whose maintenance is over.
func (d *Depot) Dawn(ctx context.Context, day int) (pawl.None, error) {
	d.day.Set(ctx, day)
	if done, rest := split(d.stock.Get(ctx).Repairs, func(r Repair) bool { return r.Until <= day }); len(done) > 0 {
		d.stock.Edit(ctx, func(s *Stock) {
			s.Repairs = rest
			for _, r := range done {
				s.Free = append(s.Free, r.Container)
			}
		})
	}
	return pawl.None{}, nil
}

// Fail handles a container that fails in the depot.
func (d *Depot) Fail(ctx context.Context, container int) (e Effect, err error) {
	if s := d.stock.Get(ctx); !slices.Contains(s.All(), container) { // it has just been loaded
		return pawl.TailCall(ctx, Anomalies, (*AnomalyManager).Fail, container)
	}
	repair := Repair{container, d.day.Get(ctx) + MaintenanceDays}
	d.stock.Edit(ctx, func(s *Stock) { e = s.fail(repair) })
	return e, nil
}

func (s *Stock) fail(r Repair) Effect {
	if i := slices.Index(s.Free, r.Container); i >= 0 {
		s.Free, s.Repairs = slices.Delete(s.Free, i, i+1), append(s.Repairs, r)
		return Maintained
	}
	for _, l := range s.Lots {
		switch i := slices.Index(l.Containers, r.Container); {
		case i < 0 || slices.Contains(s.Failed, r.Container):
		case len(s.Free) == 0:
			s.Failed = append(s.Failed, r.Container)
			return Spoiling
		default:
			l.Containers[i], s.Repairs = s.take(1)[0], append(s.Repairs, r)
			return Replaced
		}
	}
	return Known
}

// Stock returns the state.
func (d *Depot) Stock(ctx context.Context, _ pawl.None) (Stock, error) {
	s := d.stock.Get(ctx)
	s.Host = d.component
	return s, nil
}

// split returns the elements that match, and the others.
func split[T any](all []T, match func(T) bool) (yes, no []T) {
	for _, x := range all {
		if match(x) {
			yes = append(yes, x)
		} else {
			no = append(no, x)
		}
	}
	return yes, no
}
