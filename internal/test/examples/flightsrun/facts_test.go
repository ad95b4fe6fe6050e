package flightsrun

import (
	"testing"

	"github.com/pawl-go/pawl/examples/flights"
)

// TestScheduleHasTheFactsOfTheFile checks the numbers in README.md.
func TestScheduleHasTheFactsOfTheFile(t *testing.T) {
	plans, err := flights.Schedule()
	if err != nil {
		t.Fatal(err)
	}
	var total flights.Board
	departures, arrivals := "", ""
	boards := flights.Expected(plans)
	for code, b := range boards {
		add(&total, b)
		if b.Departures > boards[departures].Departures {
			departures = code
		}
		if b.Arrivals > boards[arrivals].Arrivals {
			arrivals = code
		}
	}
	want := flights.Board{Departures: 20_000, Arrivals: 20_000, Slots: 20_000, Delay: 154_078, Miles: 14_476_934}
	if total != want || len(boards) != 224 {
		t.Errorf("%d airports with %+v; want 224 with %+v", len(boards), total, want)
	}
	if n := boards[departures].Departures; departures != "DFW" || n != 1103 {
		t.Errorf("busiest origin %s with %d, want DFW with 1103", departures, n)
	}
	if n := boards[arrivals].Arrivals; arrivals != "ORD" || n != 1160 {
		t.Errorf("busiest destination %s with %d, want ORD with 1160", arrivals, n)
	}
}
