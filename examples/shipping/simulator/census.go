package simulator

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"sync"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/examples/shipping"
)

// census is the state of the actors on one day.
type census struct {
	stocks    map[string]shipping.Stock             // by port
	logbooks  map[shipping.Sailing]shipping.Logbook // of the sailings that are under way in the books
	histories map[*order][]shipping.Stage           // of the orders that have ended
	places    []shipping.Place
	totals    map[shipping.Stage]int
	before    map[shipping.Stage]int // the customers' totals before the census began
}

// survey makes calls side by side.
type survey struct {
	ctx   context.Context
	mu    *sync.Mutex // held while a result is noted
	calls sync.WaitGroup
	err   error // the first
}

func ask[A, Out any](v *survey, to pawl.Ref[A], m func(A, context.Context, pawl.None) (Out, error), note func(Out)) {
	v.calls.Go(func() {
		out, err := call(v.ctx, to, m, pawl.None{})
		v.mu.Lock()
		defer v.mu.Unlock()
		if v.err = cmp.Or(v.err, err); err == nil {
			note(out)
		}
	})
}

func (v *survey) wait() error {
	v.calls.Wait()
	return v.err
}

// count takes a census. turn is held.
func (s *Simulator) count() (*census, error) {
	v := &survey{ctx: s.ctx, mu: &s.mu}
	s.mu.Lock()
	c := &census{
		stocks: map[string]shipping.Stock{}, logbooks: map[shipping.Sailing]shipping.Logbook{},
		histories: map[*order][]shipping.Stage{}, before: maps.Clone(s.books.totals),
	}
	for _, port := range shipping.Ports {
		ask(v, shipping.DepotOf(port), (*shipping.Depot).Stock, func(x shipping.Stock) { c.stocks[port] = x })
	}
	for sailing := range s.books.underWay {
		ask(v, shipping.VoyageOf(sailing), (*shipping.Voyage).Logbook, func(x shipping.Logbook) { c.logbooks[sailing] = x })
	}
	for _, o := range s.books.orders {
		if o.answered && o.Sailing.Arrives <= s.books.day {
			ask(v, pawl.Actor[*shipping.Order](o.Order), (*shipping.Order).History, func(x []shipping.Stage) { c.histories[o] = x })
		}
	}
	ask(v, shipping.Anomalies, (*shipping.AnomalyManager).Places, func(x []shipping.Place) { c.places = x })
	ask(v, shipping.Orders, (*shipping.OrderManager).Totals, func(x map[shipping.Stage]int) { c.totals = x })
	s.mu.Unlock()
	return c, v.wait()
}

// audit takes a census and checks it. turn is held.
func (s *Simulator) audit() error {
	began := time.Now()
	c, err := s.count()
	if err != nil {
		return fmt.Errorf("audit: %w", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.books.check(c)
	s.scene.show(c, s.books.day, began)
	return nil
}

// actor is the method that all types have.
type actor interface {
	Host(context.Context, pawl.None) (string, error)
}

// works returns when the application works: a new order and all open ones are answered, and
// so is a call of each manager, depot and ship at sea that has lost its host. It also calls a
// new actor of each kind of worker, which goes to the replica with the fewest actors.
func (s *Simulator) works(ctx context.Context) error {
	s.order(1)
	v, began := &survey{ctx: s.ctx, mu: &s.mu}, time.Now()
	s.mu.Lock()
	var roll []pawl.Ref[actor]
	for a, p := range s.scene.hosts {
		if p.Homeless || p.Host == "" {
			roll = append(roll, a)
		}
	}
	for _, typ := range []string{"Order", "Voyage", "Depot"} {
		roll = append(roll, pawl.Ref[actor]{Type: typ, ID: fmt.Sprint("probe-", s.books.placed)})
	}
	for _, a := range roll {
		ask(v, a, actor.Host, func(host string) { s.scene.placed(a, host, began) })
	}
	s.mu.Unlock()
	return cmp.Or(s.awaitOrders(ctx), v.wait())
}
