package program

import (
	"context"
	"fmt"
	"strings"
	"sync"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// This file has the world of the orders, and its checks. An order that has succeeded has one payment and one reservation, and any other
// has neither. Each violation begins with "orders:".

// warehouse is the provider of the payments and the reservations. It honours their keys. An undo takes back what stands when it
// comes, so an undo that overtakes its effect is lost.
type warehouse struct {
	sync.Mutex
	keys      map[string]bool
	standing  map[string]int  // by step and order
	corrected map[string]bool // by run and input
}

// once reports whether a key is new. The warehouse is locked.
func (h *warehouse) once(key string) bool {
	if h.keys == nil {
		h.keys, h.standing = map[string]bool{}, map[string]int{}
	}
	isNew := !h.keys[key]
	h.keys[key] = true
	return isNew
}

// grant makes the payment or the reservation of an order.
func (w *world) grant(key, step, order string) {
	w.note("the warehouse gets %q for %s with the key %s", step, order, key)
	h := &w.warehouse
	h.Lock()
	defer h.Unlock()
	if h.once(key) {
		h.standing[step+" "+order]++
	}
}

func (w *world) revoke(key, step, order string) {
	w.note("the warehouse takes back %q for %s", step, order)
	h := &w.warehouse
	h.Lock()
	defer h.Unlock()
	if h.once(key) && h.standing[step+" "+order] > 0 {
		h.standing[step+" "+order]--
	}
}

// correct removes the bugs from the step of a run that has an input.
func (w *world) correct(run engine.Actor, input string) {
	h := &w.warehouse
	h.Lock()
	defer h.Unlock()
	if h.corrected == nil {
		h.corrected = map[string]bool{}
	}
	h.corrected[run.String()+" "+input] = true
}

func (w *world) isCorrected(run engine.Actor, seed uint64) bool {
	w.warehouse.Lock()
	defer w.warehouse.Unlock()
	return w.warehouse.corrected[fmt.Sprint(run, " ", seed)]
}

// noteReply counts how the request of an order has ended. A parked stock ends no request.
func (w *world) noteReply(order string, reply *engine.Outcome) {
	end := "reply"
	if f := reply.Failure; f != nil {
		end = f.Code
		if strings.Contains(f.Text(), string(engine.ErrParked)) {
			w.fail("orders: %s gets %q for its request, which is still open", order, f.Text())
		}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.res.RequestEnds == nil {
		w.res.RequestEnds = map[string]bool{}
	}
	w.res.RequestEnds[end] = true
}

// checkOrders compares the outcomes of the orders with the warehouse.
func (c *checker) checkOrders() error {
	if c.warehouse.keys == nil {
		return nil
	}
	for in, err := range c.life.checker.Operator().Invocations(context.Background(), engine.Query{Type: orderType, Only: engine.KeptRuns}) {
		if err != nil {
			return err
		}
		want, order := 0, in.Request.Actor.ID
		if in.Status == engine.StatusDone {
			want = 1
		}
		if paid, reserved := c.warehouse.standing[stepPay+" "+order], c.warehouse.standing[stepReserve+" "+order]; paid != want || reserved != want {
			c.wrong("orders: %s is %s, and has %d payments and %d reservations", order, in.Status, paid, reserved)
		}
	}
	return nil
}
