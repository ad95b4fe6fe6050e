package program

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// The verbs of RandomCauses, beside Tell. Their scripts only name an actor, and never run.
const (
	Deposit Verb = "deposit" // an offer, which no question takes
	Retract Verb = "retract" // a delayed tell that is made once and at once, and that the outcome cancels
)

// RandomCauses makes a program on three shards in which three actors only send each other messages. A tell must begin before each later request
// to its actor that its step has caused: by the other tells of the step, or by the answer to the client.
func RandomCauses(seed uint64) *Program {
	r := rand.New(rand.NewPCG(seed, 0xca05e))
	p := &Program{Seed: seed, Leaders: true, Shards: 3, Causes: true, Ordered: true, Types: []Type{{Name: "A"}}, Workers: [][]int{{0}, {0}}}
	for group := 0; len(p.Actors) < p.Shards; group++ {
		if a := (engine.Actor{Type: "A", ID: fmt.Sprint("g", group)}); a.Shard(p.Shards) == len(p.Actors) {
			p.Actors = append(p.Actors, a)
		}
	}
	var script func(actor, depth int) int
	script = func(actor, depth int) int {
		n := len(p.Scripts)
		p.Scripts = append(p.Scripts, Script{Actor: actor, End: Value})
		for other := range p.Actors {
			if other != actor && r.IntN(3) < depth {
				told := script(other, depth-1)
				p.Scripts[n].Acts = append(p.Scripts[n].Acts, Act{Verb: Tell, Script: told})
			}
		}
		if r.IntN(4) == 0 {
			p.Scripts = append(p.Scripts, Script{Actor: r.IntN(len(p.Actors)), End: Value})
			p.Scripts[n].Acts = append(p.Scripts[n].Acts, Act{Verb: []Verb{Deposit, Retract}[r.IntN(2)], Script: len(p.Scripts) - 1})
			p.Scripts[n].Again, p.Scripts[n].After = r.IntN(2), time.Millisecond
		}
		return n
	}
	p.Clients = make([][]Request, 1+r.IntN(2))
	for i := range p.Clients {
		for range 4 {
			p.Clients[i] = append(p.Clients[i], Request{Verb: Call, Script: script(r.IntN(len(p.Actors)), 3)})
		}
	}
	for step := 1; len(p.Failures) < 8; step += r.IntN(len(p.Scripts)) {
		p.Failures = append(p.Failures, Failure{Step: step, Trouble: []Trouble{Sever, Sever, Sever, Crash, Unheard, CutOff}[r.IntN(6)]})
	}
	return p
}

// cross does the acts Deposit and Retract.
func (r *run) cross(a Act) *dispatch.Result {
	var err error
	if call := r.request(a); a.Verb == Deposit {
		err = r.attempt.Offer(r.attempt, dispatch.Offer{Offer: engine.Offer{Actor: call.To, Name: fmt.Sprint(a.Script), Value: []byte("1")}})
	} else {
		var id engine.ID
		call.Once, call.AtOnce, call.NotBefore = "retracted", true, time.Now().Add(clusterTime/2)
		if id, err = r.attempt.Tell(r.attempt, call); err == nil {
			err = r.attempt.Stop(r.attempt, []engine.ID{id}, "")
		}
	}
	if err != nil {
		return r.broken(err)
	}
	return nil
}

// checkCrossed checks that a step which counts has left one offer, or one tell that was canceled before it began.
func (c *checker) checkCrossed(a Act) {
	op, actor, found := c.life.checker.Operator(), c.actorOf(a.Script), 0
	if a.Verb == Deposit {
		offers, _, err := engine.Offers(context.Background(), op, engine.AskQuery{Type: actor.Type, ID: actor.ID, Name: fmt.Sprint(a.Script)})
		if len(offers) != 1 || err != nil {
			c.wrong("%v has %d offers for script %d, want one (%v)", actor, len(offers), a.Script, err)
		}
		return
	}
	for in, err := range op.Invocations(context.Background(), engine.Query{Type: actor.Type, ID: actor.ID}) {
		if err != nil || scriptOf(in.Request) == a.Script && in.Status != engine.StatusCanceled {
			c.wrong("the tell of script %d was retracted, and is %s (%v)", a.Script, in.Status, err)
		} else if scriptOf(in.Request) == a.Script {
			found++
		}
	}
	if found != 1 {
		c.wrong("%v has %d canceled tells of script %d, want one", actor, found, a.Script)
	}
}

// checkCauses checks the order of a program of RandomCauses, in which each script has one invocation.
func (c *checker) checkCauses() {
	if !c.p.Causes {
		return
	}
	first := func(script int) int {
		return slices.IndexFunc(c.begun, func(r *run) bool { return r.stamp.Script == script })
	}
	precede := func(step int, later []int) {
		for _, tell := range c.p.Scripts[step].Acts {
			for _, n := range later {
				if tell.Verb == Tell && c.actorOf(n) == c.actorOf(tell.Script) && first(n) >= 0 && first(n) < first(tell.Script) {
					c.wrong("script %d has begun on %v before the tell of script %d, although the step of script %d has sent that tell and caused it", n, c.actorOf(n), tell.Script, step)
				}
			}
		}
	}
	for n, s := range c.p.Scripts {
		for _, a := range s.Acts {
			if precede(n, c.p.below(a.Script)); a.Verb != Tell {
				c.checkCrossed(a)
			}
		}
	}
	for _, requests := range c.p.Clients {
		for i, answered := range requests {
			for _, next := range requests[i+1:] {
				precede(answered.Script, append(c.p.below(next.Script), next.Script))
			}
		}
	}
}

// below returns the scripts that a script tells, at any depth.
func (p *Program) below(script int) (all []int) {
	for _, a := range p.Scripts[script].Acts {
		all = append(append(all, a.Script), p.below(a.Script)...)
	}
	return all
}
