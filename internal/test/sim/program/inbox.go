package program

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// An inbox is a busy actor that drops duplicates by a map, so that its worker answers some reads of that map from memory. Each id is
// written both to the map and to a flat durable field, by the actor or by an operator. A read of the map must find each id that has such a field.

// FillInbox is the verb of the client that sends bursts of ids to the inbox, and adds others as an operator.
const FillInbox Verb = "fill the inbox"

const (
	inboxType  = "inbox"
	inboxIDs   = 120
	burstOfIDs = 12
)

var inboxActor = engine.Actor{Type: inboxType, ID: "i"}

// WithInbox adds an inbox and its client to a program with Leaders and without a bank, and returns the program.
func WithInbox(p *Program) *Program {
	p.hostEverywhere(Type{Name: inboxType})
	p.Clients = append(p.Clients, []Request{{Verb: FillInbox}})
	for i := range p.Failures { // the bursts make the schedule longer
		p.Failures[i].Step *= 4
	}
	return p
}

func markOf(id string) engine.Key { return engine.Key{Field: fieldMarks, Entry: id, InMap: true} }

// runInbox takes one id.
func (i *instance) runInbox(attempt *dispatch.Attempt, id string) dispatch.Result {
	w, began := i.c.life.w, time.Now()
	_, isSeen, err := attempt.Lookup(attempt, markOf(id))
	if err != nil {
		return again(-1)
	}
	if isSeen {
		return dispatch.Result{}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if i.get(id) != "" {
		w.failLocked("inbox: %s does not find the id %s, which has been taken", i.c.name, id)
	}
	if time.Now().Equal(began) {
		w.res.LocalReads++
	}
	i.dirty[id], i.marks = "1", append(i.marks, id)
	return dispatch.Result{}
}

// fillInbox returns false when the world has ended.
func (a *asking) fillInbox() bool {
	r := rand.New(rand.NewPCG(a.w.p.Seed, 0x1b0c))
	draw := func() string { return fmt.Sprint("id", r.IntN(inboxIDs)) }
	for range 8 {
		var ids []string
		for range burstOfIDs {
			ids = append(ids, draw())
		}
		edits := r.IntN(3) == 0
		if !a.insist(func(ctx context.Context, c *dispatch.Worker) error { return sendBurst(ctx, c, ids, edits) }) {
			return false
		}
	}
	return true
}

// sendBurst sends ids side by side. If it edits, an operator adds the last of them before that is sent.
func sendBurst(ctx context.Context, c *dispatch.Worker, ids []string, edits bool) error {
	errs := make([]error, len(ids))
	var calls sync.WaitGroup
	for n, id := range ids {
		calls.Go(func() {
			if edits && n == len(ids)-1 {
				writes := []engine.Write{{Key: engine.Key{Field: id}, Value: []byte("1")}, {Key: markOf(id), Value: []byte("1")}}
				if errs[n] = c.Session().Operator().Write(ctx, inboxActor, writes); errs[n] != nil {
					return
				}
			}
			_, errs[n] = c.Call(ctx, dispatch.Call{To: inboxActor, Method: "run", Payload: []byte(id)})
		})
	}
	calls.Wait()
	return errors.Join(errs...)
}
