package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/erasure"
	"github.com/pawl-go/pawl/pawltype"
)

// The client starts baskets for two customers, and erases one of them. Its first attempts are cut short, and the process crashes.
//
//   - No list has the secret of the erased customer, and no actor.
//   - Each basket of the other customer has its result, as do its children, also under an id that both have used.
//   - An erased basket that has charged, and has not finished, is refunded. No other basket is.

// EraseCustomer is the verb of that client.
const EraseCustomer Verb = "erase a customer"

const erasedCustomer, keptCustomer = "ann", "bo"

// WithBaskets adds baskets and their client to a program without a bank, and returns the program.
func WithBaskets(p *Program) *Program {
	for _, t := range []Type{{Name: basketType, Workflow: true}, {Name: basketPartType, Workflow: true}, {Name: basketUndoType}, {Name: basketDeskType}} {
		p.hostEverywhere(t)
	}
	p.Clients, p.RehearsesLess = append(p.Clients, []Request{{Verb: EraseCustomer}}), true
	for i := range p.Failures { // the baskets make the schedule longer
		p.Failures[i].Step *= 1 + int(p.Seed%4)
	}
	return p
}

func profileOf(customer string) engine.Actor { return engine.Actor{Type: basketDeskType, ID: customer} }

// eraseCustomer returns false when the world has ended.
func (a *asking) eraseCustomer() bool {
	r := rand.New(rand.NewPCG(a.w.p.Seed, 0xe7a5e))
	for _, customer := range []string{erasedCustomer, keptCustomer} {
		if !a.insist(func(ctx context.Context, c *dispatch.Worker) error {
			_, err := c.Call(ctx, dispatch.Call{To: profileOf(customer), Method: "run", Payload: []byte("note " + secretOf(customer)), Key: "note"})
			return err
		}) {
			return false
		}
	}
	for n, id := 0, 0; n < 7; n++ {
		b := &basket{number: n, id: fmt.Sprint("b", id, ":"), customer: []string{erasedCustomer, keptCustomer}[r.IntN(2)], setsLabel: r.IntN(3) > 0, depth: r.IntN(3)}
		isReplaced := r.IntN(3) == 0
		if b.waits = !isReplaced && r.IntN(2) == 0; !isReplaced {
			id++
		}
		if a.w.baskets.note(func() { a.w.baskets.all = append(a.w.baskets.all, b) }); !a.startBasket(b) {
			return false
		}
	}
	for attempt, isDone := 0, false; !isDone; attempt++ {
		records := int64(-1)
		if attempt < 2 {
			records = 1 + r.Int64N(8)
		}
		if !a.w.delay(5*time.Second) || !a.insist(func(ctx context.Context, c *dispatch.Worker) (err error) {
			isDone, err = a.tryErasure(ctx, c, records, attempt)
			return err
		}) {
			return false
		}
	}
	return a.w.delay(basketWait) && a.insist(func(context.Context, *dispatch.Worker) error { return nil }) // only a point wakes the schedule
}

// startBasket returns when the basket has ended, or if it waits, when it has its label.
func (a *asking) startBasket(b *basket) bool {
	to := engine.Actor{Type: basketType, ID: b.id}
	for isReady := false; !isReady; {
		if !a.insist(func(ctx context.Context, c *dispatch.Worker) error {
			if !b.setsLabel {
				ctx = dispatch.WithLabels(ctx, engine.Labels("").With(customerLabel, b.customer))
			}
			started, err := c.Start(ctx, dispatch.Call{To: to, Method: engine.WorkflowMethod, Payload: b.input(0), Key: fmt.Sprint(b.number), NewRun: true, Tracked: true})
			if err != nil {
				return err
			}
			in, err := c.Session().Operator().Invocation(ctx, started.ID)
			isReady = err == nil && (in.Status.Over() || b.waits && (in.Labels != "" || !b.setsLabel))
			return cmp.Or(err, c.Session().Wait(ctx, c.Session().Last()))
		}) || !a.w.delay(time.Second) {
			return false
		}
	}
	return true
}

// tryErasure erases the customer. Unless records is negative, the engine stops after about so many records, and then crashes.
func (a *asking) tryErasure(ctx context.Context, c *dispatch.Worker, records int64, attempt int) (isDone bool, _ error) {
	caller := &cuttingCaller{Worker: c, records: records}
	_, err := erasure.Do(ctx, caller, &pawltype.Erasure{
		Labels: map[string]string{customerLabel: erasedCustomer}, Actors: []pawltype.ActorName{pawltype.ActorName(profileOf(erasedCustomer))},
	})
	switch w := a.w; {
	case caller.isCut && errors.Is(err, context.Canceled):
		w.baskets.note(func() { w.res.ErasureCases = append(w.res.ErasureCases, "an erasure that is cut short") })
		if attempt == 0 { // else the crash may lose those records
			_ = c.Session().Wait(ctx, c.Session().Last()) // after an error too
		}
		if !w.p.Leaders { // those have no single disk, and their own failures
			w.later(0, "the process crashes in an erasure", func() error { return w.trouble(Failure{Trouble: Crash}, nil, nil) })
		}
		return false, nil
	case err != nil && attempt < 20: // a worker or a shard is away
		return false, nil
	}
	return err == nil, err
}

// cuttingCaller is a worker whose engine stops in the middle of an erasure.
type cuttingCaller struct {
	*dispatch.Worker
	records int64
	isCut   bool
}

type cuttingSession struct {
	engine.Session
	c *cuttingCaller
}

type cuttingOperator struct {
	engine.Operator
	c *cuttingCaller
}

func (c *cuttingCaller) Session() engine.Session {
	if _, isSharded := c.Worker.Session().(engine.Sharded); isSharded || c.records < 0 {
		return c.Worker.Session()
	}
	return cuttingSession{c.Worker.Session(), c}
}

func (s cuttingSession) Operator() engine.Operator { return cuttingOperator{s.Session.Operator(), s.c} }

func (o cuttingOperator) Report(ctx context.Context, q engine.Inquiry) ([]byte, error) {
	if q.Subject != engine.SubjectErasure {
		return o.Operator.Report(ctx, q)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	s := o.c.Worker.Session()
	answer, err := o.Operator.Report(&cuttingContext{ctx, cancel, s, s.Last() + engine.Position(o.c.records)}, q)
	o.c.isCut = ctx.Err() != nil
	return answer, err
}

// cuttingContext ends when it is asked after the engine has written a record.
type cuttingContext struct {
	context.Context
	cancel  func()
	session engine.Session
	record  engine.Position
}

func (c *cuttingContext) Err() error {
	if c.session.Last() >= c.record {
		c.cancel()
	}
	return c.Context.Err()
}

func (c *checker) checkBaskets() error {
	if c.baskets.all == nil {
		return nil
	}
	var seen []string
	ctx, s := context.Background(), c.life.checker
	for _, q := range []engine.Query{{}, {Since: time.Unix(1, 0)}, {Only: engine.KeptRuns}} {
		for in, err := range s.Operator().Invocations(ctx, q) {
			if err != nil {
				return err
			}
			if in.Outcome != nil && isOfBaskets(in.Request.Actor.Type) {
				seen = append(seen, fmt.Sprintf("%v: %s gives %s", in.Request.Actor, in.Request.Payload, in.Outcome.Value))
			}
		}
	}
	for _, customer := range []string{erasedCustomer, keptCustomer} {
		fields, err := s.Load(ctx, profileOf(customer))
		if err != nil {
			return err
		}
		if (len(fields) == 0) != (customer == erasedCustomer) {
			return fmt.Errorf("baskets: the profile of %s has %d fields", customer, len(fields))
		}
	}
	if i := slices.IndexFunc(seen, func(line string) bool { return strings.Contains(line, secretOf(erasedCustomer)) }); i >= 0 {
		return fmt.Errorf("baskets: after the erasure a list has %s", seen[i])
	}
	var errs []error
	for i, b := range c.baskets.all {
		isReplaced := i+1 < len(c.baskets.all) && c.baskets.all[i+1].id == b.id
		if isReplaced && c.baskets.all[i+1].customer != b.customer {
			c.res.ErasureCases = append(c.res.ErasureCases, "an id of two customers, first of "+b.customer)
		}
		errs = append(errs, c.checkBasket(b, isReplaced, seen))
	}
	return errors.Join(errs...)
}

func (c *checker) checkBasket(b *basket, isReplaced bool, seen []string) error {
	switch {
	case b.customer == keptCustomer && (b.refunded || !b.finished), b.charged && !b.finished && !b.refunded:
		return fmt.Errorf("baskets: the world has seen %+v", *b)
	case b.refunded:
		c.res.ErasureCases = append(c.res.ErasureCases, "an open run that is refunded")
	}
	for depth := 0; depth <= b.depth && b.customer == keptCustomer; depth++ {
		isResult := func(line string) bool {
			return !strings.HasPrefix(line, basketDeskType) && strings.HasSuffix(line, "gives "+string(b.input(depth)))
		}
		if !slices.ContainsFunc(seen, isResult) && (depth > 0 || !isReplaced) { // lists have only the last run of an id
			return fmt.Errorf("baskets: no list has the result at depth %d of %+v", depth, *b)
		}
	}
	return nil
}
