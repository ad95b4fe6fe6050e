package program

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/devtools/sim"
	"github.com/pawl-go/pawl/internal/sys/goroutine"
	"github.com/pawl-go/pawl/internal/sys/tripwire"
	"github.com/pawl-go/pawl/internal/test/kit/queries"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// Browse is the verb of the client of WithReader.
const Browse Verb = "browse"

// extremeType is the workflow of the reader's own runs. They never begin, so no worker hosts it.
const extremeType = "extreme"

// WithReader adds a client to a program, and returns the program. That client starts runs whose values and times are at their limits, and then asks
// every kind of query about random invocations. In one process, some queries panic. The other checks show that none of this harms the program.
func WithReader(p *Program) *Program {
	p.Clients = append(p.Clients, []Request{{Verb: Browse}})
	return p
}

// reader is that client. Its methods return false when the world has ended.
type reader struct {
	*asking
	*rand.Rand
}

// extreme is one of its runs, as the first read has shown it.
type extreme struct {
	dispatch.Call
	labels engine.Labels
	due    time.Time
}

func (a *asking) browse() bool {
	r := reader{a, rand.New(rand.NewPCG(a.w.p.Seed, 0x4ead))}
	size := 4 << 20
	if a.w.p.Leaders && a.w.p.Bank { // such a program lists all invocations thousands of times
		size = 16 << 10
	}
	runs := []*extreme{
		{Call: dispatch.Call{To: engine.Actor{ID: "large"}, Payload: bytes.Repeat([]byte{'9'}, size)}},
		{
			Call:   dispatch.Call{To: engine.Actor{ID: strings.Repeat("\xff\x00/\"", engine.KeyLimit/4)}, Payload: []byte("\xff{"), Within: 1<<63 - 1},
			labels: engine.Labels("customer=ann").With("note", strings.Repeat("x", engine.LabelLimit-32)),
		},
	}
	goesOn := true
	for _, x := range runs {
		x.To.Type, x.Method, x.NotBefore = extremeType, engine.WorkflowMethod, queries.FarTimes[r.IntN(len(queries.FarTimes))]
		goesOn = goesOn && r.insist(x.start) && r.insist(x.readBack)
	}
	goesOn = goesOn && r.askAll()
	for _, x := range runs {
		goesOn = goesOn && r.insist(x.readBack) && r.insist(func(ctx context.Context, c *worker) error { return c.Session().Operator().Purge(ctx, x.To) })
	}
	return goesOn
}

// insist repeats a function while it fails by a trouble of the program. Any other error is a violation.
func (r reader) insist(do func(context.Context, *worker) error) bool {
	for c := r.w.living(r.slot); c != nil; c = r.w.living(r.slot) {
		if c.life.at(sim.Point{Kind: acts, Worker: c.name, Session: c.Session().Number(), Client: r.name}) == nil {
			err := do(sim.AsClient(context.Background(), r.name), c)
			if err == nil {
				return true
			}
			if code := engine.CodeOf(err); isFaultOfQuery(err) || !c.gone.Load() && !code.Retryable() && !code.OutcomeUnknown() {
				r.w.fail("a read: %w", err)
			}
		}
		if !r.w.delay(time.Second) {
			break
		}
	}
	return false
}

func isFaultOfQuery(err error) bool {
	return err != nil && (strings.Contains(err.Error(), "a bug in Pawl") || strings.Contains(err.Error(), "cannot be read"))
}

// start halves the input until the journal of the program takes it.
func (x *extreme) start(ctx context.Context, c *worker) error {
	for {
		_, err := c.Tell(dispatch.WithLabels(ctx, x.labels), x.Call)
		if !errors.Is(err, engine.ErrTooLarge) || len(x.Payload) == 0 {
			return err
		}
		x.Payload = x.Payload[:len(x.Payload)/2]
	}
}

// readBack requires that a list has the run with its values, and with the same time after each restart.
func (x *extreme) readBack(ctx context.Context, c *worker) error {
	for in, err := range c.Session().Operator().Invocations(ctx, engine.Query{Type: extremeType, OnlyRuns: true, Labels: x.labels}) {
		if err != nil {
			return err
		}
		if r := in.Request; r.Actor == x.To {
			hasInput := large.Equal(r.Payload, x.Payload) || in.Status == engine.StatusCanceled && r.Payload == nil // then only the history has it
			if !hasInput || r.Labels != x.labels || !x.due.IsZero() && !x.due.Equal(r.NotBefore) {
				return fmt.Errorf("a run of %d bytes that is due at %v comes back with %d bytes and the time %v", len(x.Payload), x.due, large.Size(r.Payload), r.NotBefore)
			}
			x.due = r.NotBefore
			return nil
		}
	}
	return fmt.Errorf("no list has the run %.20q", x.To.ID)
}

// askAll asks each kind of query once, with pauses that reach the later troubles of the program.
func (r reader) askAll() bool {
	c := r.w.living(r.slot)
	if c == nil {
		return false
	}
	for i, kind := range r.Perm(len(queries.About(c.Session(), engine.ID{}, engine.Actor{}))) {
		if i%8 == 7 && !r.w.delay(time.Duration(r.IntN(i))*time.Second/4) {
			return false
		}
		if !r.insist(func(ctx context.Context, c *worker) error { return r.askOne(ctx, c.Session(), kind) }) {
			return false
		}
	}
	return true
}

func (r reader) askOne(ctx context.Context, s engine.Session, kind int) error {
	about := &engine.Request{}
	for in, err := range s.Operator().Invocations(ctx, engine.Query{Limit: 1 + r.IntN(12), WithoutValues: true}) {
		if err != nil {
			return err
		}
		if in.Request.Actor.Type != "" { // else the request is no longer kept
			about = in.Request
		}
	}
	q := queries.About(s, about.ID, about.Actor)[kind]
	if panics, read := r.IntN(3) == 0, r.IntN(6); panics && !r.w.p.Leaders {
		if err := r.askWithPanic(ctx, q, read); err != nil {
			return err
		}
	}
	err := q.Ask(ctx)
	if err == nil || errors.Is(err, engine.ErrNotFound) || q.Name == "PlanRedo" && !isFaultOfQuery(err) { // most invocations cannot be redone
		return nil
	}
	return fmt.Errorf("%s about %.40q: %w", q.Name, about.Actor, err)
}

// askWithPanic lets a query panic after some reads.
func (r reader) askWithPanic(ctx context.Context, q queries.Query, reads int) error {
	own := goroutine.Current()
	defer tripwire.Arm(func(p tripwire.Place, _ string) {
		if p == tripwire.Read && goroutine.Current() == own {
			if reads--; reads == -1 {
				panic("planted")
			}
		}
	})()
	err := q.Ask(ctx)
	if reads >= 0 {
		return nil
	}
	if r.w.res.FailedQueries++; err == nil {
		return fmt.Errorf("%s has panicked, and returns no error", q.Name)
	}
	return nil
}
