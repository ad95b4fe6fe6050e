package simulator

import (
	"maps"
	"slices"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/examples/shipping"
	"github.com/pawl-go/pawl/internal/devtools/chaos"
)

// feed is all that the page shows. Times are seconds since the start.
type feed struct {
	Now        float64           `json:"now"`
	Day        float64           `json:"day"` // with the part of it that has passed
	Ships      []ship            `json:"ships"`
	Ports      []port            `json:"ports"`
	Manager    placement         `json:"manager"` // of orders
	Down       []string          `json:"down"`
	Failures   []failure         `json:"failures"`
	Count      int               `json:"count"` // of all failures
	Waiting    []waiting         `json:"waiting"`
	Answers    []answer          `json:"answers"`
	Invariants []chaos.Invariant `json:"invariants"`
}

type ship struct {
	shipping.Sailing
	placement
	Name  string `json:"name"`
	Cargo int    `json:"cargo"`
}

type port struct {
	placement
	Name       string `json:"name"`
	Containers int    `json:"containers"`
}

// waiting is an order that is open during an outage, or for more than half a second.
type waiting struct {
	Sent float64 `json:"sent"`
	Port string  `json:"port"`
}

func (s *Simulator) feed(since float64) feed {
	s.mu.Lock()
	defer s.mu.Unlock()
	now, sc := time.Now(), &s.scene
	f := feed{
		Now: sc.seconds(now), Day: float64(s.books.day) + min(0.999, now.Sub(s.dayBegan).Seconds()/s.cfg.Day.Seconds()),
		Manager: sc.hosts[pawl.Ref[actor](shipping.Orders)], Down: slices.Sorted(maps.Keys(sc.down)), Count: sc.count,
		Answers: slices.Clone(sc.since(since)), Invariants: s.invariants(now),
	}
	for v, cargo := range sc.ships {
		f.Ships = append(f.Ships, ship{v, sc.hosts[pawl.Ref[actor](shipping.VoyageOf(v))], shipping.Ships[v.Ship], cargo})
	}
	slices.SortFunc(f.Ships, func(x, y ship) int { return x.Ship - y.Ship })
	for _, name := range shipping.Ports {
		f.Ports = append(f.Ports, port{sc.hosts[pawl.Ref[actor](shipping.DepotOf(name))], name, sc.ports[name]})
	}
	for _, x := range sc.failures {
		f.Failures = append(f.Failures, *x)
	}
	for _, o := range s.books.open() {
		if o.hit != nil || now.Sub(o.sent) > time.Second/2 {
			f.Waiting = append(f.Waiting, waiting{sc.seconds(o.sent), o.Sailing.From})
		}
	}
	return f
}
