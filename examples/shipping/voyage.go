package shipping

import (
	"context"
	"errors"
	"slices"

	"github.com/pawl-go/pawl"
)

// Lot is the containers of one order.
type Lot struct {
	Order      string `json:"order"`
	Reference  string `json:"reference"`
	Voyage     string `json:"voyage"`
	Containers []int  `json:"containers"`
}

// Cargo is the containers on a ship.
type Cargo struct {
	Sailing Sailing `json:"sailing"`
	Lots    []Lot   `json:"lots"`
	Empty   []int   `json:"empty"`
	Failed  []int   `json:"failed"` // those of the above that do not cool
}

// All returns the full and the empty containers.
func (c Cargo) All() []int {
	all := slices.Clone(c.Empty)
	for _, l := range c.Lots {
		all = append(all, l.Containers...)
	}
	return all
}

// Logbook is the state of a Voyage.
type Logbook struct {
	Reserved   int    `json:"reserved"`   // containers of orders
	Departures []int  `json:"departures"` // days; more than one is a fault
	Arrivals   []int  `json:"arrivals"`
	Cargo      Cargo  `json:"cargo"` // stays on record after the arrival
	Host       string `json:"host,omitempty"`
}

// Signal tells a voyage to depart or to arrive.
type Signal struct {
	Sailing Sailing `json:"sailing"`
	Day     int     `json:"day"`
}

// Voyage is one sailing of one ship.
type Voyage struct {
	hosted
	log pawl.Value[Logbook]
}

// Reserve takes room for an order and asks the depot for containers, unless the ship is full or gone.
func (v *Voyage) Reserve(ctx context.Context, b Booking) (Booking, error) {
	switch l := v.log.Get(ctx); {
	case len(l.Departures) > 0:
		b.Refused = "the ship has departed"
	case l.Reserved+b.Count > Capacity:
		b.Refused = "the ship is full"
	default:
		v.log.Edit(ctx, func(l *Logbook) { l.Reserved += b.Count })
		return pawl.TailCall(ctx, DepotOf(b.Sailing.From), (*Depot).Allocate, b)
	}
	return pawl.TailCall(ctx, pawl.Actor[*Order](b.Order), (*Order).Decide, b)
}

// Confirm receives the answer of the depot, and frees the room if the depot rejects the order.
func (v *Voyage) Confirm(ctx context.Context, b Booking) (Booking, error) {
	if b.Refused != "" {
		v.log.Edit(ctx, func(l *Logbook) { l.Reserved -= b.Count })
	}
	return pawl.TailCall(ctx, pawl.Actor[*Order](b.Order), (*Order).Decide, b)
}

// Depart ends the booking and fetches the cargo. Bookings that are under way go to the depot
// and back ahead of it, since requests keep their order.
func (v *Voyage) Depart(ctx context.Context, s Signal) (pawl.None, error) {
	v.log.Edit(ctx, func(l *Logbook) { l.Departures = append(l.Departures, s.Day) })
	return pawl.TailCall(ctx, DepotOf(s.Sailing.From), (*Depot).Load, s.Sailing)
}

// Sail takes the cargo on board.
func (v *Voyage) Sail(ctx context.Context, c Cargo) (pawl.None, error) {
	v.log.Edit(ctx, func(l *Logbook) { l.Cargo = c })
	spoilt := slices.DeleteFunc(slices.Clone(c.Lots), func(l Lot) bool { return !c.Spoils(l) })
	return pawl.None{}, errors.Join(tellOrders(ctx, Departed, c.Lots...), tellOrders(ctx, Spoilt, spoilt...))
}

// Spoils reports whether a container of the lot has failed.
func (c Cargo) Spoils(l Lot) bool {
	return slices.ContainsFunc(l.Containers, func(n int) bool { return slices.Contains(c.Failed, n) })
}

// Arrive hands the cargo to the depot of the destination.
func (v *Voyage) Arrive(ctx context.Context, s Signal) (pawl.None, error) {
	v.log.Edit(ctx, func(l *Logbook) { l.Arrivals = append(l.Arrivals, s.Day) })
	cargo := v.log.Get(ctx).Cargo
	if err := tellOrders(ctx, Arrived, cargo.Lots...); err != nil {
		return pawl.None{}, err
	}
	return pawl.TailCall(ctx, DepotOf(s.Sailing.To), (*Depot).Unload, cargo)
}

// Fail handles a container that fails at sea, which spoils its order.
func (v *Voyage) Fail(ctx context.Context, container int) (Effect, error) {
	l := v.log.Get(ctx)
	switch {
	case len(l.Arrivals) > 0:
		return pawl.TailCall(ctx, Anomalies, (*AnomalyManager).Fail, container)
	case slices.Contains(l.Cargo.Failed, container):
		return Known, nil
	}
	v.log.Edit(ctx, func(l *Logbook) { l.Cargo.Failed = append(l.Cargo.Failed, container) })
	for _, lot := range l.Cargo.Lots {
		if slices.Contains(lot.Containers, container) && !l.Cargo.Spoils(lot) {
			return Spoiling, tellOrders(ctx, Spoilt, lot)
		}
	}
	return Maintained, nil
}

// Logbook returns the state.
func (v *Voyage) Logbook(ctx context.Context, _ pawl.None) (Logbook, error) {
	l := v.log.Get(ctx)
	l.Host = v.component
	return l, nil
}

func tellOrders(ctx context.Context, s Stage, lots ...Lot) error {
	for _, l := range lots {
		if err := pawl.Tell(ctx, pawl.Actor[*Order](l.Order), (*Order).Reach, s); err != nil {
			return err
		}
	}
	return nil
}
