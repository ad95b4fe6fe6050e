package program

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/pawl-go/pawl/engine"
)

// RandomCauses makes a program on three shards in which three actors only tell each other. A tell must begin before each later request
// to its actor that its step has caused: by the other tells of the step, or by the answer to the client.
func RandomCauses(seed uint64) *Program {
	r := rand.New(rand.NewPCG(seed, 0xca05e))
	p := &Program{Seed: seed, Keepers: true, Shards: 3, Causes: true, Ordered: true, Types: []Type{{Name: "A"}}, Components: [][]int{{0}, {0}}}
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
				if c.actorOf(n) == c.actorOf(tell.Script) && first(n) >= 0 && first(n) < first(tell.Script) {
					c.wrong("script %d has begun on %v before the tell of script %d, although the step of script %d has sent that tell and caused it", n, c.actorOf(n), tell.Script, step)
				}
			}
		}
	}
	for n, s := range c.p.Scripts {
		for _, tell := range s.Acts {
			precede(n, c.p.below(tell.Script))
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
