package flightsrun

import (
	"context"
	"log/slog"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/examples/flights"
	"github.com/pawl-go/pawl/pawltest"
)

// TestExplore lets the program die at each step, once or twice: every flight lands
// once, and each has its own slot.
func TestExplore(t *testing.T) {
	plans := []flights.Plan{
		{Origin: "BOS", Destination: "SFO", Miles: 2704, Delay: 5},
		{Origin: "SFO", Destination: "BOS", Miles: 2704, Delay: -3},
		{Origin: "JFK", Destination: "SFO", Miles: 2586},
	}
	pawltest.Explore(t, func(w *pawltest.World) {
		w.Component(func(ctx context.Context, engine string) (*pawl.App, error) {
			return open(ctx, engine, &flights.Tower{MilesPerMillisecond: 100}, slog.Default())
		})
		ctx := w.Context()
		var flown []*pawl.Future[flights.Log]
		for unit, p := range plans {
			flown = append(flown, pawl.Go(ctx, flightNumber(unit), (*flights.Flight).Depart, p))
		}
		logs, boards := make([]flights.Log, len(plans)), map[string]flights.Board{}
		for unit, f := range flown {
			log, err := f.Wait(ctx)
			if err != nil {
				w.Errorf("flight %d: %v", unit+1, err)
			}
			logs[unit] = log
		}
		for code := range flights.Expected(plans) {
			board, err := pawl.Call(ctx, pawl.Actor[*flights.Airport](code), (*flights.Airport).Board, pawl.None{})
			if err != nil {
				w.Errorf("%s: %v", code, err)
			}
			boards[code] = board
		}
		for _, d := range judge(plans, boards, logs).Differences {
			w.Error(d)
		}
	}, pawltest.Schedules(600))
}
