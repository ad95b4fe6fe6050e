package program

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// A stock serves the requests of orders, a few in each step. Three of four steps end with a tail call, and a stock waits for
// its requests without a limit. So no end of a run hides a request that has received no answer.

const (
	soldOut     = "sold out"
	refusedName = "haggle"
)

// stockOf returns one of the two stocks. On shards they have different groups.
func stockOf(n int) engine.Actor { return engine.Actor{Type: stockType, ID: fmt.Sprintf("g%d:s", n)} }

func (t *trader) stock() dispatch.Result {
	if t.attempt.Step() == 1 {
		if err := t.attempt.RefuseRequests(refusedName); err != nil {
			return t.resultOf(nil, err)
		}
	}
	for round, replies := uint64(0), true; replies && round <= t.seed/4%3; round++ { // until its step ends, a run could still reply
		t.Rand = rand.New(rand.NewPCG(t.seed, round))
		replies = t.IntN(6) > 0
		if err := t.serveOrder(replies); err != nil {
			return t.resultOf(nil, err)
		}
	}
	if t.seed%4 == 0 {
		return dispatch.Result{}
	}
	return dispatch.Result{Tail: &dispatch.Tail{To: t.attempt.Self(), Method: engine.WorkflowMethod, Payload: fmt.Append(nil, t.Uint32())}}
}

// serveOrder receives a request, mostly reserves the item, and may reply. A bug may come before each of these steps.
func (t *trader) serveOrder(replies bool) error {
	bug, inStock := t.IntN(9), t.IntN(5) > 0
	pauses := [2]time.Duration{time.Duration(t.IntN(2)) * t.seconds(6), time.Duration(t.IntN(2)) * t.seconds(6)}
	if err := t.sleep(stepPatience, pauses[0]); err != nil {
		return err
	}
	t.meetBug(bug == 0)
	q, err := t.attempt.Ask(t.attempt, stepReserve, nil, []byte(`""`), 0)
	if err != nil {
		return err
	}
	answer, err := q.Wait(t.attempt)
	if err != nil {
		return err
	}
	t.meetBug(bug == 1)
	if err := t.sleep(stepWork, pauses[1]); err != nil {
		return err
	}
	reply := soldOut
	if order, _ := strconv.Unquote(string(answer.Value)); inStock {
		reply, err = "reserved", t.effect(dispatch.Shield(t.attempt), stepServe, nil, func(key string) { t.w.grant(key, stepReserve, order) })
	}
	if err != nil || !replies {
		return err
	}
	t.meetBug(bug == 2)
	return q.Reply([]byte(reply))
}
