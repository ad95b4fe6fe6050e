// Package shipping is the application with which the KAR paper tests recovery: ships carry
// refrigerated containers between ports, and customers book room on them. README.md says how
// to watch it while its processes are killed.
//
// Each arrow is a tail call, so a failure repeats one step at most:
//
//	booking    web: OrderManager -> Order -> Voyage -> Depot -> Voyage -> Order -> OrderManager
//	departure  ScheduleManager: Voyage -> Depot -> Voyage
//	arrival    ScheduleManager: Voyage -> Depot
//	anomaly    AnomalyManager -> Depot or Voyage
//
// The actors have no code for failures. They count and append without looking for duplicates,
// so a step that was lost, recorded twice or overtaken shows in the audit of package simulator.
package shipping

import (
	"context"
	"fmt"
	"time"

	"github.com/pawl-go/pawl"
)

// The managers, of which there is one each.
var (
	Orders    = pawl.Actor[*OrderManager]("main")
	Schedule  = pawl.Actor[*ScheduleManager]("main")
	Anomalies = pawl.Actor[*AnomalyManager]("main")
)

// VoyageOf returns the actor of a sailing.
func VoyageOf(s Sailing) pawl.Ref[*Voyage] { return pawl.Actor[*Voyage](s.ID()) }

// DepotOf returns the actor of a port.
func DepotOf(port string) pawl.Ref[*Depot] { return pawl.Actor[*Depot](port) }

// Register registers the types of a kind of worker: booking, voyages or depots. Their
// method Host returns name.
func Register(app *pawl.App, kind, name string) error {
	h, idle := hosted{name}, pawl.IdleAfter(20*time.Second)
	switch kind {
	case "booking":
		pawl.RegisterFunc(app, func(string) *OrderManager { return &OrderManager{hosted: h} })
		pawl.RegisterFunc(app, func(string) *Order { return &Order{hosted: h} }, idle)
	case "voyages":
		pawl.RegisterFunc(app, func(string) *ScheduleManager { return &ScheduleManager{hosted: h} }, pawl.ReadOnly((*ScheduleManager).Search))
		pawl.RegisterFunc(app, func(string) *Voyage { return &Voyage{hosted: h} }, idle)
	case "depots":
		pawl.RegisterFunc(app, func(string) *AnomalyManager { return &AnomalyManager{hosted: h} })
		pawl.RegisterFunc(app, func(string) *Depot { return &Depot{hosted: h} }, idle)
	default:
		return fmt.Errorf("there is no kind of worker %q: name booking, voyages or depots", kind)
	}
	return nil
}

// hosted is a part of every actor.
type hosted struct{ component string }

// Host returns the name of the worker on which the actor is placed.
func (h *hosted) Host(context.Context, pawl.None) (string, error) { return h.component, nil }
