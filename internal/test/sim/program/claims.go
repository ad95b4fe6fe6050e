package program

import (
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// A claim is a workflow whose runs take turns, under a limit on open runs or as the firings of a schedule. This file has its code,
// claimants.go its client, claimoperator.go its operator, and turns.go the outside.

const (
	claimType     = "Claim"
	claimPartType = "ClaimPart" // a child with a limit of its own
	claimTickType = "ClaimTick" // has the schedules
	claimUndoType = "ClaimUndo" // an undo function
	tenantLabel   = "tenant"
	// childTenant has only children. Trees that wait for each other's tenants would be a deadlock of the application.
	childTenant = "z"
)

// The names of the steps of a claim, beside stepGreet, stepWork, stepChild and stepAudit.
const (
	stepOpen     = "open"
	stepEvidence = "evidence"
	stepClose    = "close"
)

func isOfClaims(actorType string) bool { return strings.HasPrefix(actorType, claimType) }

// claimRole selects the code of a claim.
type claimRole string

const (
	roleUndo   claimRole = "undo"   // it takes back the first step of the run Above
	roleFiller claimRole = "filler" // it only keeps a place for some time
	roleProbe  claimRole = "probe"  // it stays until all probes of its wave have begun
)

// claimInput is the input of all four types.
type claimInput struct {
	Name   string // tells the runs of one id apart
	Seed   uint32
	Role   claimRole `json:",omitempty"`
	Tenant string    `json:",omitempty"`
	Above  string    `json:",omitempty"` // the key of the parent, or of the run that is undone
	Tailed bool      `json:",omitempty"`
}

func (in claimInput) encode() []byte {
	b, _ := json.Marshal(in) // it has only texts and numbers
	return b
}

func (in claimInput) labels() engine.Labels { return engine.Labels("").With(tenantLabel, in.Tenant) }

func (in claimInput) start(run engine.Actor) dispatch.Call {
	return dispatch.Call{To: run, Method: engine.WorkflowMethod, Payload: in.encode()}
}

func claimInputOf(r *engine.Request) (in claimInput) {
	_ = json.Unmarshal(r.Payload, &in) // encode has written it
	return in
}

// claim is an attempt of one of the four types.
type claim struct {
	*desk
	claimInput
	host *worker // nil in a rehearsal
	run  *turn   // the run whose place the attempt works in
}

// runClaim is the code of the four types.
func (w *world) runClaim(attempt *dispatch.Attempt, host *worker, build int) dispatch.Result {
	seed := uint64(crc32.ChecksumIEEE(append([]byte(attempt.Self().ID), attempt.Request().Payload...)))
	c := &claim{desk: &desk{Rand: rand.New(rand.NewPCG(seed, 0)), w: w, attempt: attempt, release: build, seed: seed}, claimInput: claimInputOf(attempt.Request()), host: host}
	c.run = w.turns.ofClaim(attempt.Self(), c.claimInput)
	c.show(signCode)
	var res dispatch.Result
	switch err := c.code(); {
	case errors.Is(err, errRefused):
		res = failed(scriptFails)
	case engine.CodeOf(err) == engine.ErrCanceled:
		res.Failure = engine.FailureOf(err)
	case err != nil:
		res = again(-1)
		res.Retry.Unasked = true
		return res
	case c.Role == "" && !c.Tailed && seed%5 == 0:
		c.Tailed = true
		return dispatch.Result{Tail: &dispatch.Tail{To: attempt.Self(), Method: engine.WorkflowMethod, Payload: c.encode()}}
	}
	c.show(signReturn)
	return res
}

func (c *claim) counts() bool {
	return c.host != nil && !c.host.gone.Load() && c.attempt.Check() == nil
}

// show gives the world a sign of the attempt, unless the attempt is a zombie.
func (c *claim) show(s sign) {
	if c.Role == roleUndo {
		s = signUndo
	}
	if c.counts() {
		c.w.sees(c.run, s, c.attempt.Request(), c.host)
	}
}

func (c *claim) code() error {
	switch c.Role {
	case roleUndo:
		return c.undo()
	case roleProbe:
		return c.work(stepOpen, func() error { return c.w.turns.joinWave(c.attempt, c.Name) })
	case roleFiller:
		return untilError(c.mark(stepOpen), func() error { return c.sleep(stepWork, c.w.p.fillerTime(c.Rand)) }, c.mark(stepClose))
	}
	return untilError(c.open, c.greet, c.oneIn(2, c.receive), c.oneIn(3, c.delegate), c.oneIn(2, c.rest), c.oneIn(6, c.meetBug), c.oneIn(4, c.audit), c.mark(stepClose))
}

func untilError(steps ...func() error) (err error) {
	for i := 0; i < len(steps) && err == nil; i++ {
		err = steps[i]()
	}
	return err
}

// oneIn returns a step for one of n runs, and an empty step for the others.
func (c *claim) oneIn(n int, step func() error) func() error {
	if c.IntN(n) > 0 {
		return func() error { return nil }
	}
	return step
}

// work runs an action that the world sees.
func (c *claim) work(name string, code func() error) error {
	return c.act(c.attempt, name, "", dispatch.RepeatStep, func(string) error {
		c.show(signAction)
		defer c.show(signCode)
		return code()
	})
}

func (c *claim) mark(name string) func() error {
	return func() error { return c.work(name, func() error { return nil }) }
}

// open is the first action. Its undo is a function, or a run of the limited workflow.
func (c *claim) open() error {
	in, takes := claimInput{Role: roleUndo, Above: c.run.key, Seed: c.Uint32()}, time.Duration(c.IntN(2))*c.seconds(2)
	undo := dispatch.Call{To: engine.Actor{Type: claimUndoType}, Method: engine.UndoMethod}
	if c.IntN(3) == 0 {
		undo = in.start(c.relative(claimType, "undo"))
	}
	undo.Finally = c.IntN(3) == 0
	action, err := c.attempt.NewAction(stepOpen, in.encode(), &undo)
	if err == nil {
		err = action.Begin(c.attempt)
	}
	if err != nil || action.Kept != nil {
		return err
	}
	defer action.Close()
	c.show(signAction)
	_ = c.w.linger(c.attempt, takes) // End reports the end of the attempt
	return action.End(&engine.Outcome{})
}

// relative returns a new id in the group of the run.
func (c *claim) relative(actorType, kind string) engine.Actor {
	return engine.Actor{Type: actorType, ID: fmt.Sprintf("%s:%s%x", c.attempt.Self().Group(), kind, c.Uint32())}
}

// greet is a step that the later releases add.
func (c *claim) greet() error {
	if !c.hasGreeting() {
		return nil
	}
	return c.mark(stepGreet)()
}

func (c *claim) receive() error {
	q, err := c.attempt.Ask(c.attempt, stepEvidence, nil, nil, c.seconds(2))
	if err != nil {
		return err
	}
	end := c.beginRest(stepEvidence)
	o, err := q.Wait(c.attempt)
	if end(err); err == nil && c.counts() && !c.Tailed {
		c.w.checkEvidence(c.run, o.Failure)
	}
	return err
}

func (c *claim) rest() error {
	end := c.beginRest(stepWork)
	err := c.sleep(stepWork, c.seconds(4))
	end(err)
	return err
}

func (c *claim) audit() error { return c.work(stepAudit, func() error { return c.w.audit(c.seed, 0) }) }

func (c *claim) meetBug() error {
	if !c.attempt.Rehearsed() && c.w.audit(c.seed, 1) != nil {
		c.beginRest("bug")
		panic(scripted("the bug of a claim"))
	}
	return nil
}

// delegate starts one or two children, and waits for all or any of them. A tree has up to three levels of claimType.
func (c *claim) delegate() error {
	if c.attempt.Self().Type == claimPartType {
		return nil
	}
	join, children := &dispatch.Join{All: c.IntN(3) > 0}, map[string]*turn{}
	for n := range 1 + c.IntN(2) {
		child, in := c.relative(claimPartType, stepChild), claimInput{Above: c.run.key, Tenant: []string{c.Tenant, childTenant}[c.IntN(3)/2]}
		if c.IntN(2) == 0 && c.mayNest() {
			child.Type = claimType
		}
		q, err := c.attempt.Delegate(dispatch.WithLabels(c.attempt, in.labels()), fmt.Sprint(stepChild, n), in.start(child))
		if err != nil {
			return err
		}
		join.Parts, children[q.Name()] = append(join.Parts, q), c.w.turns.ofClaim(child, in)
	}
	answers, _, err := c.attempt.Run().Await(c.attempt, join)
	for _, a := range answers {
		if a.Failure != nil && a.Failure.Is(engine.ErrDeadlock) {
			c.w.fail("turns: %s fails with a deadlock, although its ancestors lend their places", children[a.Name].key)
		}
		if a.Failure != nil {
			err = errRefused
		}
	}
	return err
}

// mayNest reports whether the run may have children of claimType.
func (c *claim) mayNest() bool {
	return c.Above == "" || c.run.parent == c.run.root()
}

// undo takes some seconds. Some undos are refused once, and some runs leave the work to a child of the limited workflow.
func (c *claim) undo() error {
	takes, isRefused := c.seconds(5), c.IntN(8) == 0 && c.attempt.Run() == nil
	if c.attempt.Run() != nil && c.IntN(3) == 0 {
		q, err := c.attempt.Delegate(c.attempt, stepChild, c.start(c.relative(claimType, "undo")))
		if err == nil {
			_, err = q.Wait(c.attempt)
		}
		return err
	}
	return c.act(c.attempt, "undo", "", dispatch.Undeclared, func(string) error {
		defer c.show(signUndo)
		if err := c.w.linger(c.attempt, takes); err != nil || !isRefused {
			return err
		}
		c.beginRest("refused undo")
		return c.w.audit(c.seed, 2)
	})
}
