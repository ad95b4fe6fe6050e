package simulator

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"time"

	"github.com/pawl-go/pawl/examples/shipping"
)

// order is a booking as its customer knows it.
type order struct {
	shipping.Booking // with the result, once it is answered
	sent             time.Time
	answered         bool
	rank             int           // of its answer among all, from 1
	lots             int           // of containers that were last seen for it
	spoilt           bool          // by the logbook
	done             chan struct{} // closed when the request is over
	hit              *failure      // the one during which it was open
}

// sailingsPerDay is the mean of the timetable.
const sailingsPerDay = 2.6

// customers bounds the open orders, so that a machine that is too slow for the rate catches up.
const customers = 64

// order is the simulator of orders: it begins one, on a sailing that is not yet filled to its
// share if there is one. A count of 0 selects a size by which the rate reaches that share.
func (s *Simulator) order(count int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.finished || len(s.offers) == 0 || count == 0 && s.books.placed-s.books.totals[shipping.Placed] >= customers {
		return
	}
	target, asked := s.cfg.Share*shipping.Capacity, map[shipping.Sailing]int{}
	if count == 0 {
		mean := sailingsPerDay * target / (s.cfg.Rate * s.cfg.Day.Seconds())
		count = 1 + s.random.IntN(min(max(1, int(2*mean-1)), 8))
	}
	for _, o := range s.books.orders {
		asked[o.Sailing] += o.Count
	}
	offers := slices.DeleteFunc(slices.Clone(s.offers), func(v shipping.Sailing) bool { return float64(asked[v]) >= target })
	if len(offers) == 0 {
		offers = s.offers
	}
	b := shipping.Booking{Reference: fmt.Sprint("r", s.books.placed+1), Sailing: offers[s.random.IntN(len(offers))], Count: count}
	o, replica := &order{Booking: b, sent: time.Now(), done: make(chan struct{}), hit: s.scene.ongoing()}, s.books.placed
	s.books.place(o)
	if o.hit != nil {
		o.hit.Waited++
	}
	s.loops.Go(func() {
		defer close(o.done)
		result, err := s.book(b, replica)
		if s.must(orders, err); err != nil {
			return
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		s.books.answer(o, result)
		s.scene.answered(o, time.Now())
	})
}

var transport = &http.Transport{MaxIdleConnsPerHost: customers}

// book asks the replicas in turn, until one has the result. It gives up on a replica that seems
// to hang, later each time: the order continues, and another replica returns its result.
func (s *Simulator) book(b shipping.Booking, first int) (result shipping.Booking, err error) {
	body, err := json.Marshal(b)
	if err != nil {
		return result, err
	}
	for try, began := 0, time.Now(); try < len(s.cfg.Web) || pause(s.ctx); try++ {
		req, err := http.NewRequestWithContext(s.ctx, http.MethodPost, s.cfg.Web[(first+try)%len(s.cfg.Web)]+"/orders", bytes.NewReader(body))
		if err != nil {
			return result, err
		}
		web := http.Client{Transport: transport, Timeout: time.Second + time.Since(began)/4}
		res, err := web.Do(req)
		if err != nil {
			continue
		}
		text, err := io.ReadAll(res.Body)
		switch _ = res.Body.Close(); {
		case err != nil || res.StatusCode == http.StatusServiceUnavailable:
		case res.StatusCode != http.StatusOK:
			return result, fmt.Errorf("order %s: %s: %s", b.Reference, res.Status, text)
		default:
			err = json.Unmarshal(text, &result)
			return result, err
		}
	}
	return result, context.Cause(s.ctx)
}

// awaitOrders waits for the orders that are open now.
func (s *Simulator) awaitOrders(ctx context.Context) error {
	s.mu.Lock()
	open := s.books.open()
	s.mu.Unlock()
	for _, o := range open {
		select {
		case <-o.done:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	return nil
}
