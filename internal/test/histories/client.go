package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"time"

	"github.com/pawl-go/pawl/internal/test/histories/history"
)

const (
	patience  = 30 * time.Second // for one operation, over failures of the server
	giveUp    = 0.2              // share of interrupted operations that are not repeated
	asksTwice = 0.06             // share of answered operations that are repeated
	async     = 0.4              // share of invocations that are started first and awaited afterwards
)

// errPatience ends a round in which an operation got no answer.
var errPatience = fmt.Errorf("no answer for %v", patience)

// client performs operations in sequence. It survives the server: it repeats
// interrupted operations under the same idempotency key, or leaves them open.
type client struct {
	*work
	rand *rand.Rand
	name int // a new one after each operation left open, which may still take effect
	seen int // number of the last life whose connection broke
}

func (c *client) run(ctx context.Context) error {
	for {
		n, ok := c.next()
		if !ok {
			return nil
		}
		if err := c.operation(ctx, n); err != nil {
			return err
		}
	}
}

// operation performs the nth operation of the round.
func (c *client) operation(ctx context.Context, n int) error {
	ctx, cancel := context.WithTimeoutCause(ctx, patience, errPatience)
	defer cancel()
	d := &c.deeds[c.rand.IntN(len(c.deeds))]
	id := c.idOf(n, c.rand)
	q := question{
		deed: d, id: id, courier: strconv.Itoa(c.rand.IntN(couriers)),
		key: fmt.Sprintf("%d-%d", c.seed, n), async: d.keyed() && c.rand.Float64() < async,
	}
	o := history.Operation{Key: d.on + "/" + id, Client: c.name, Kind: d.kind, Via: d.via, Arg: int64(n) + 1}
	switch d.kind {
	case history.Read:
		o.Arg = 0
	case history.Add:
		o.Arg = 1 + c.rand.Int64N(3)
	case history.CompareAndSet:
		o.Old = c.lastSeen(o.Key)
	}
	value, err := c.insist(ctx, &q, &o)
	if err == nil && !o.Open {
		err = tell(&o, value)
	}
	if err != nil {
		return fmt.Errorf("client %d: %s of %s: %w", c.name, o.Kind, o.Key, err)
	}
	c.done(&o)
	if o.Open {
		c.name = c.newName()
		return nil
	}
	if d.keyed() && c.rand.Float64() < asksTwice {
		return c.again(ctx, &q, &o, value)
	}
	return nil
}

// insist repeats an operation until there is an answer, or leaves it open.
func (c *client) insist(ctx context.Context, q *question, o *history.Operation) ([]byte, error) {
	for first := true; ; first = false {
		life, err := c.lives.after(ctx, c.seen)
		if err != nil {
			return nil, err
		}
		if first || !q.deed.keyed() { // a read has no effect, so its repetition is a new operation
			o.Call = c.recorder.Now()
		}
		value, err := q.ask(ctx, life.door, o)
		o.Return = c.recorder.Now()
		if !errors.Is(err, errBroken) {
			return value, err
		}
		c.seen = life.number
		c.interrupted.Add(1)
		if q.deed.keyed() && c.rand.Float64() < giveUp {
			o.Open, o.Return = true, 0
			return nil, nil
		}
		q.attach = c.rand.IntN(2) == 0
	}
}

// again repeats an answered operation under its key: the answer must be the same.
func (c *client) again(ctx context.Context, q *question, o *history.Operation, first []byte) error {
	life, err := c.lives.after(ctx, c.seen)
	if err != nil {
		return err
	}
	second, err := q.ask(ctx, life.door, o)
	switch {
	case errors.Is(err, errBroken):
		c.seen = life.number
		return nil
	case err != nil:
		return fmt.Errorf("client %d: repetition of %s of %s: %w", c.name, o.Kind, o.Key, err)
	case string(first) != string(second):
		return fmt.Errorf("client %d: %s of %s has two outcomes under the key %s: %s and %s",
			c.name, o.Kind, o.Key, q.key, first, second)
	}
	c.repeated.Add(1)
	return nil
}

// question is the request for an operation.
type question struct {
	deed    *deed
	id      string // id of the actor
	courier string // id of the courier, if the operation uses one
	key     string // the idempotency key
	async   bool

	invocation string // id of the invocation, once it is known
	attach     bool   // wait for that id, instead of using the key
}

// ask sends the request to one life, and returns the value of the outcome.
func (q *question) ask(ctx context.Context, d *door, o *history.Operation) ([]byte, error) {
	if q.deed.field != "" {
		a, err := d.state(ctx, q.deed.on, q.id, q.deed.field)
		return a.value, err
	}
	a := answer{pending: true, id: q.invocation}
	if q.invocation == "" || !q.attach {
		kind, id, input := q.deed.target(q.id, q.courier, o)
		key := q.key
		if !q.deed.keyed() {
			key = ""
		}
		var err error
		if a, err = d.call(ctx, kind, id, q.deed.method, key, input, q.async); err != nil {
			return nil, err
		}
		if err := q.named(a.id); err != nil {
			return nil, err
		}
	}
	for a.pending {
		var err error
		if a, err = d.outcome(ctx, q.invocation); err != nil {
			return nil, err
		}
	}
	return a.value, nil
}

// named stores the id of the invocation. A key must have only one.
func (q *question) named(id string) error {
	if q.invocation != "" && id != q.invocation {
		return fmt.Errorf("the key %s has two invocations: %s and %s", q.key, q.invocation, id)
	}
	q.invocation = id
	return nil
}

// tell stores an answer in an operation.
func tell(o *history.Operation, value []byte) error {
	var into any = &o.Value
	switch {
	case o.Kind == history.Write, o.Kind == history.Read && len(value) == 0: // the durable field does not exist
		return nil
	case o.Kind == history.CompareAndSet:
		into = &o.Set
	}
	if err := json.Unmarshal(value, into); err != nil {
		return fmt.Errorf("answered %q: %w", value, err)
	}
	return nil
}
