package program

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"strconv"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/fate"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// An order is a workflow that pays, asks the run of a stock to reserve its item, and ships. This file has its code, stocks.go that of
// the stocks, shoppers.go their clients and their operator, and warehouse.go the world and its checks.

const (
	orderType = "Order"
	stockType = "Stock"
	clerkType = "Clerk" // has the undos of the orders
)

// The names of the steps of an order, and of its requests.
const (
	stepPay     = "pay"
	stepReserve = "reserve"
	stepPack    = "pack"
	stepShip    = "ship"
)

// isOfOrders reports whether a type is that of the orders, of their stocks or of their undos.
func isOfOrders(actorType string) bool {
	return actorType == orderType || actorType == stockType || actorType == clerkType
}

// runOfOrders is the code of these types.
func (w *world) runOfOrders(attempt *dispatch.Attempt) dispatch.Result {
	input := string(attempt.Request().Payload)
	if attempt.Self().Type == clerkType {
		w.revoke(attempt.ID().String(), input, attempt.Self().ID)
		return dispatch.Result{}
	}
	seed, _ := strconv.ParseUint(input, 10, 64)
	t := &trader{desk: desk{Rand: rand.New(rand.NewPCG(seed, 0x02de)), w: w, attempt: attempt, seed: seed}}
	if attempt.Self().Type == stockType {
		return t.stock()
	}
	return t.resultOf(t.order())
}

// trader is an attempt of an order or of a stock.
type trader struct{ desk }

// resultOf returns the end of an attempt whose code has met a failure, or an error of the runtime. Both may be nil.
func (t *trader) resultOf(f *engine.Failure, err error) dispatch.Result {
	switch {
	case engine.CodeOf(err) == engine.ErrCanceled:
		return dispatch.Result{Failure: engine.FailureOf(err)}
	case err != nil:
		res := again(-1)
		res.Retry.Unasked = true
		return res
	case f != nil:
		return dispatch.Result{Failure: &engine.Failure{Code: refusalCode, Message: f.Text(), Source: f.Source}}
	}
	return dispatch.Result{}
}

func (t *trader) order() (*engine.Failure, error) {
	id := t.attempt.Self().ID
	request, inAction, hasBug, packs, ships := t.request(), t.IntN(2) == 0, t.IntN(5) == 0, t.seconds(4), t.IntN(5) > 0
	if err := t.effect(t.attempt, stepPay, t.undoOf(stepPay), func(key string) { t.w.grant(key, stepPay, id) }); err != nil {
		return nil, err
	}
	reserve := t.reserveInAction
	if !inAction {
		reserve = t.reserveAsStep
	}
	reply, err := reserve(request)
	if err != nil {
		return nil, err
	}
	if t.w.noteReply(id, reply); reply.Failure != nil || string(reply.Value) == soldOut {
		return cmp.Or(reply.Failure, &engine.Failure{Message: soldOut}), nil
	}
	if !ships {
		return &engine.Failure{Message: "no carrier"}, nil
	}
	t.meetBug(hasBug)
	if err := t.sleep(stepPack, packs); err != nil {
		return nil, err
	}
	return nil, t.effect(t.attempt, stepShip, nil, func(string) {})
}

// request draws the request of an order. Some have a name that the stocks refuse, and some have the wrong shape.
func (t *trader) request() dispatch.Offer {
	o := dispatch.Offer{
		Offer:  engine.Offer{Actor: stockOf(t.IntN(4) / 3), Name: stepReserve, Value: strconv.AppendQuote(nil, t.attempt.Self().ID)},
		Starts: true, StartsNext: true, Input: fmt.Append(nil, t.Uint32()),
	}
	if t.IntN(6) == 0 {
		o.Value = []byte("[]")
	}
	if t.IntN(10) == 0 {
		o.Name = refusedName
	}
	return o
}

func (t *trader) undoOf(step string) *dispatch.Call {
	return &dispatch.Call{To: engine.Actor{Type: clerkType, ID: t.attempt.Self().ID}, Method: "run", Payload: []byte(step)}
}

// meetBug panics if the run has a bug here, until an operator has resumed the run or a client has canceled it.
func (t *trader) meetBug(hasBug bool) {
	if hasBug && t.attempt.Canceled() == nil && !t.attempt.Rehearsed() && !t.w.isCorrected(t.attempt.Self(), t.seed) {
		panic(scripted("the bug of " + t.attempt.Self().String()))
	}
}

// effect runs an action that always succeeds.
func (t *trader) effect(ctx context.Context, name string, undo *dispatch.Call, code func(key string)) error {
	action, err := t.attempt.NewAction(name, []byte(name), undo)
	if err != nil {
		return err
	}
	if undo == nil {
		action.Declared = dispatch.CallbackStep
	}
	if err := action.Begin(ctx); err != nil || action.Kept != nil {
		return err
	}
	defer action.Close()
	code(action.Key())
	return action.End(&engine.Outcome{})
}

// reserveAsStep makes the request as a step, which a third of the orders withdraw after some seconds.
func (t *trader) reserveAsStep(request dispatch.Offer) (*engine.Outcome, error) {
	step, err := t.attempt.Run().NewRequest(t.attempt, request, t.undoOf(stepReserve), time.Duration(t.IntN(3)/2)*t.seconds(8))
	if err != nil {
		return nil, err
	}
	return step.Outcome(t.attempt)
}

// reserveInAction makes the request inside an action, which passes its error on. A third of the actions give up after their second attempt.
func (t *trader) reserveInAction(request dispatch.Offer) (*engine.Outcome, error) {
	backoff := dispatch.Backoff{First: time.Second, Attempts: t.IntN(3) / 2 * 2}
	action, err := t.attempt.NewAction(stepReserve, request.Value, t.undoOf(stepReserve))
	if err != nil {
		return nil, err
	}
	if err := action.Begin(t.attempt); err != nil || action.Kept != nil {
		return action.Kept, err
	}
	defer action.Close()
	request.Key, action.Backoff = action.Key(), backoff
	for {
		var reply *engine.Outcome
		wait, err := action.SendRequest(t.attempt, request)
		if err == nil {
			reply, err = wait(t.attempt)
		}
		if err != nil || reply.Failure != nil {
			err = cmp.Or(action.Interrupted(), err)
		}
		if err != nil {
			return nil, err
		}
		if reply = new(*reply); !action.MetParkedRun() {
			return reply, action.End(reply)
		}
		if last, err := action.Failed(t.attempt, fate.Ending{Kind: fate.Retry}, &engine.Failure{Message: "the stock waits for an operator"}); last != nil || err != nil {
			return last, err
		}
	}
}
