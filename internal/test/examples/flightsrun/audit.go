package flightsrun

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/examples/flights"
)

// Verdict is the result of an audit.
type Verdict struct {
	Flights     int                      `json:"flights"`
	Boards      map[string]flights.Board `json:"airports"`    // counts of the actors
	Total       flights.Board            `json:"total"`       // over all airports
	Differences []string                 `json:"differences"` // from the file
}

// OK reports whether nothing was lost or doubled.
func (v *Verdict) OK() bool { return len(v.Differences) == 0 }

// Audit opens the airline's data in this process, reads every airport and every
// flight, and compares them with the file.
func Audit(ctx context.Context, engine string, count int) (v *Verdict, err error) {
	app, err := open(ctx, engine, &flights.Tower{}, slog.New(slog.DiscardHandler)) // warnings are irrelevant here
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, app.Close()) }()
	return audit(app.Context(ctx), count)
}

func audit(ctx context.Context, count int) (*Verdict, error) {
	plans, err := flights.Schedule()
	if err != nil {
		return nil, err
	}
	plans = plans[:count]
	boards := map[string]flights.Board{}
	for code := range flights.Expected(plans) {
		boards[code], err = pawl.Call(ctx, pawl.Actor[*flights.Airport](code), (*flights.Airport).Board, pawl.None{})
		if err != nil {
			return nil, fmt.Errorf("read airport %s: %w", code, err)
		}
	}
	logs := make([]flights.Log, count)
	for unit := range logs {
		logs[unit], err = pawl.Call(ctx, flightNumber(unit), (*flights.Flight).Log, pawl.None{})
		if err != nil {
			return nil, fmt.Errorf("read flight %d: %w", unit+1, err)
		}
	}
	return judge(plans, boards, logs), nil
}

// judge compares the state of the actors with the plans.
func judge(plans []flights.Plan, boards map[string]flights.Board, logs []flights.Log) *Verdict {
	v := &Verdict{Flights: len(plans), Boards: boards}
	expected := flights.Expected(plans)
	for _, code := range slices.Sorted(maps.Keys(expected)) {
		got, want := boards[code], expected[code]
		add(&v.Total, got)
		if got != want {
			v.differ("%s has %+v, want %+v from the file", code, got, want)
		}
	}
	slots := map[string]int{}
	for unit, log := range logs {
		if log.Landings != 1 {
			v.differ("flight %d landed %d times", unit+1, log.Landings)
		}
		slot := fmt.Sprintf("%s %d", plans[unit].Destination, log.Slot)
		if other, taken := slots[slot]; taken {
			v.differ("flights %d and %d have one slot, %s", other, unit+1, slot)
		}
		slots[slot] = unit + 1
	}
	return v
}

func (v *Verdict) differ(format string, args ...any) {
	v.Differences = append(v.Differences, fmt.Sprintf(format, args...))
}

func add(b *flights.Board, o flights.Board) {
	b.Departures += o.Departures
	b.Arrivals += o.Arrivals
	b.Slots += o.Slots
	b.Delay += o.Delay
	b.Miles += o.Miles
}
