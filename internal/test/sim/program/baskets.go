package program

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// A basket is a run of one of two customers. It puts the customer's secret into its input, its result, a charge with an undo, a call and
// its children. This file has that code, and basketclient.go the client that erases one customer, and the checks.

const (
	basketType     = "Basket"
	basketPartType = "BasketPart"   // a child
	basketUndoType = "BasketRefund" // an undo function
	basketDeskType = "BasketDesk"   // an actor that keeps a note, and echoes any other input

	customerLabel = "customer"
	basketWait    = 90 * time.Second // of a basket that stays open
)

func isOfBaskets(actorType string) bool { return strings.HasPrefix(actorType, basketType) }

// basket is one run. Two of them may have the same id.
type basket struct {
	number    int
	id        string
	customer  string
	setsLabel bool // else its start has the label
	depth     int  // of its children
	waits     bool

	charged, refunded, finished bool
}

func secretOf(customer string) string { return "secret-of-" + customer }

func (b *basket) input(depth int) []byte {
	return fmt.Appendf(nil, "%d %d %s", b.number, depth, secretOf(b.customer))
}

// basketWorld knows what the baskets have done.
type basketWorld struct {
	sync.Mutex
	all []*basket
}

func (w *basketWorld) note(change func()) {
	w.Lock()
	defer w.Unlock()
	change()
}

// runBasket is the code of the workflows and of the undo function.
func (w *world) runBasket(attempt *dispatch.Attempt) dispatch.Result {
	input := attempt.Request().Payload
	var number, depth int
	if _, err := fmt.Sscan(string(input), &number, &depth); err != nil {
		w.fail("baskets: %v has the input %q", attempt.Self(), input)
		return dispatch.Result{}
	}
	var b *basket
	w.baskets.note(func() { b = w.baskets.all[number] })
	if attempt.Self().Type == basketUndoType {
		w.baskets.note(func() { b.refunded = true })
		return dispatch.Result{Value: input}
	}
	switch err := (&desk{w: w, attempt: attempt}).fillBasket(b, depth); {
	case errors.Is(err, engine.ErrCanceled):
		return dispatch.Result{Failure: engine.Fail(engine.ErrCanceled, "the basket is canceled")}
	case err != nil:
		res := again(-1)
		res.Retry.Unasked = true
		return res
	}
	return dispatch.Result{Value: input}
}

func (d *desk) fillBasket(b *basket, depth int) error {
	attempt, input := d.attempt, b.input(depth)
	if depth == 0 && b.setsLabel {
		if err := attempt.Run().SetLabel(customerLabel, b.customer); err != nil {
			return err
		}
	}
	if depth == 0 {
		if err := d.chargeBasket(b); err != nil {
			return err
		}
	}
	if err := answerOf(attempt.Call(attempt, dispatch.Call{To: engine.Actor{Type: basketDeskType, ID: b.id + "desk"}, Method: "run", Payload: input})); err != nil {
		return err
	}
	if depth < b.depth {
		to := engine.Actor{Type: basketPartType, ID: fmt.Sprint(b.id, b.number, "-", depth)}
		child, err := attempt.Delegate(attempt, stepChild, dispatch.Call{To: to, Method: engine.WorkflowMethod, Payload: b.input(depth + 1)})
		if err == nil {
			err = answerOf(child.Wait(attempt))
		}
		if err != nil {
			return err
		}
	}
	if b.waits && depth == b.number%(b.depth+1) {
		if err := d.sleep(stepWork, basketWait); err != nil {
			return err
		}
	}
	if depth == 0 && !attempt.Rehearsed() {
		d.w.baskets.note(func() { b.finished = true })
	}
	return nil
}

// answerOf returns the error of a step, which can only be canceled.
func answerOf(o *engine.Outcome, err error) error {
	if err == nil && o.Failure != nil {
		return engine.ErrCanceled
	}
	return err
}

func (d *desk) chargeBasket(b *basket) error {
	action, err := d.attempt.NewAction("charge", b.input(0), &dispatch.Call{To: engine.Actor{Type: basketUndoType}, Method: engine.UndoMethod})
	if err == nil {
		err = action.Begin(d.attempt)
	}
	if err != nil || action.Kept != nil {
		return err
	}
	defer action.Close()
	d.w.baskets.note(func() { b.charged = true })
	return action.End(&engine.Outcome{Value: b.input(0)})
}

// runBasketDesk runs the method of a desk.
func (i *instance) runBasketDesk(arg []byte) dispatch.Result {
	if note, keeps := strings.CutPrefix(string(arg), "note "); keeps {
		i.dirty["note"] = note
	}
	return dispatch.Result{Value: arg}
}
