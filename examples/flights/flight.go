package flights

import (
	"context"
	"time"

	"github.com/pawl-go/pawl"
)

// Plan is the plan of a flight.
type Plan struct {
	Origin      string `json:"origin"`
	Destination string `json:"destination"`
	Miles       int    `json:"miles"`
	Delay       int    `json:"delay"` // minutes; negative is early
}

// Log is the log of a flight.
type Log struct {
	Landings int `json:"landings"`
	Slot     int `json:"slot"` // number of the slot at its destination
}

// Flight is one flight. Its id is its line in the file.
type Flight struct {
	plan pawl.Value[Plan]
	log  pawl.Value[Log]

	Tower *Tower
}

// Tower holds the common data of the flights in one process, which are not durable.
type Tower struct {
	MilesPerMillisecond int                                                 // speed of the flights; 0: flights take no time
	Attempt             func(ctx context.Context, flight pawl.Ref[*Flight]) // called at each attempt of Fly; may be nil
}

// Depart begins the flight: the origin counts it, and the flight continues with Fly.
// The caller gets the outcome of the last step.
func (f *Flight) Depart(ctx context.Context, p Plan) (Log, error) {
	f.plan.Set(ctx, p)
	return pawl.TailCall(ctx, pawl.Actor[*Airport](p.Origin), (*Airport).Departed, pawl.Self(ctx, f))
}

// Fly requests a slot at the destination, and waits for the time of the flight. If the
// program dies meanwhile, Fly runs again, but keeps the slot: the call is made once.
func (f *Flight) Fly(ctx context.Context, _ pawl.None) (Log, error) {
	self, plan := pawl.Self(ctx, f), f.plan.Get(ctx)
	if f.Tower.Attempt != nil {
		f.Tower.Attempt(ctx, self)
	}
	destination := pawl.Actor[*Airport](plan.Destination)
	slot, err := pawl.Call(ctx, destination, (*Airport).Clear, pawl.None{}, pawl.Once("slot"))
	if err != nil {
		return Log{}, err
	}
	if err := f.Tower.fly(ctx, plan.Miles); err != nil {
		return Log{}, pawl.Retry(err)
	}
	f.log.Set(ctx, Log{Slot: slot})
	return pawl.TailCall(ctx, destination, (*Airport).Arrived, Arrival{Flight: self, Miles: plan.Miles, Delay: plan.Delay})
}

// Done ends the flight.
func (f *Flight) Done(ctx context.Context, _ pawl.None) (Log, error) {
	return f.log.Update(ctx, func(l Log) Log {
		l.Landings++
		return l
	}), nil
}

// Log returns the log of the flight.
func (f *Flight) Log(ctx context.Context, _ pawl.None) (Log, error) {
	return f.log.Get(ctx), nil
}

// fly waits for the time of a flight.
func (t *Tower) fly(ctx context.Context, miles int) error {
	if t.MilesPerMillisecond == 0 {
		return nil
	}
	air := time.NewTimer(time.Duration(miles) * time.Millisecond / time.Duration(t.MilesPerMillisecond))
	defer air.Stop()
	select {
	case <-air.C:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}
