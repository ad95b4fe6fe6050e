package program

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/test/kit/memnet"
)

// WithShards lets a program with Leaders run on so many logs. Each tree of scripts gets one of six groups, so most tells and reminders
// cross to another shard. Some failures of the leaders get a Sever before them.
func WithShards(p *Program, shards int) *Program {
	r := rand.New(rand.NewPCG(p.Seed, 0x5a4d))
	p.Shards = shards
	var actors []engine.Actor
	trees, groups := p.trees(), map[int]int{}
	for n := range p.Scripts {
		if _, drawn := groups[trees[n]]; !drawn {
			groups[trees[n]] = r.IntN(6)
		}
		a := p.Actors[p.Scripts[n].Actor]
		if a.ID = fmt.Sprintf("g%d:%s", groups[trees[n]], a.ID); !slices.Contains(actors, a) {
			actors = append(actors, a)
		}
		p.Scripts[n].Actor = slices.Index(actors, a)
	}
	p.Actors = actors
	for i, f := range slices.Backward(slices.Clone(p.Failures)) {
		if slices.Contains(ofLeaders, f.Trouble) && r.IntN(2) == 0 {
			p.Failures = slices.Insert(p.Failures, i, Failure{Step: f.Step, Trouble: Sever})
		}
	}
	return p
}

// trees returns for each script a script that stands for all in its tree. The scripts of one run are in one tree too.
func (p *Program) trees() []int {
	tree := make([]int, len(p.Scripts))
	for n := range tree {
		tree[n] = n
	}
	unite := func(x, y int) {
		from, to := tree[y], tree[x]
		for n := range tree {
			if tree[n] == from {
				tree[n] = to
			}
		}
	}
	for n, s := range p.Scripts {
		for _, a := range s.Acts {
			if a.nests() || a.Verb == Delegate {
				unite(n, a.Script)
			}
		}
		if s.tails() {
			unite(n, s.Next)
		}
		if first := slices.IndexFunc(p.Scripts, func(x Script) bool { return x.Actor == s.Actor }); p.inWorkflow(n) {
			unite(first, n)
		}
	}
	return tree
}

// inGroupOf returns an id in the group of an actor.
func (p *Program) inGroupOf(a engine.Actor, id string) string {
	if p.Shards == 0 {
		return id
	}
	return a.Group() + ":" + id
}

// RandomShardTwin makes a program on three shards whose results do not depend on the order of events. Only its leaders and their
// lines fail.
func RandomShardTwin(seed uint64) *Program {
	p := Random(seed)
	for s := seed + 1<<32; !p.Ordered || slices.ContainsFunc(p.Scripts, Script.repeats); s += 1 << 32 {
		p = Random(s)
	}
	p.Leaders, p.Failures = true, nil
	p.failLeaders(rand.New(rand.NewPCG(seed, 0xfa11)), []Trouble{Sever}, 2*len(p.Scripts))
	p.Failures = slices.DeleteFunc(p.Failures, func(f Failure) bool { return f.Trouble == Machine || f.Trouble == Restore })
	return WithShards(p, 3)
}

// repeats reports whether the number of the script's calls and tells depends on its attempts.
func (s Script) repeats() bool { return s.Again > 0 }

// RunShardTwins runs a program of [RandomShardTwin] on one log without failures, and as it is. It returns the result of the second run,
// whose error names the differences of the outcomes and the lists.
func RunShardTwins(t *testing.T, sharded *Program) *Result {
	plain := sharded.clone()
	plain.Shards, plain.Failures, plain.LastCrash = 1, nil, false
	return compareTwins(Record(t, plain), Record(t, sharded))
}

// newShards returns empty servers for each shard, or for one log.
func newShards(seed uint64, shards int) (all []*servers) {
	for i := range uint64(max(shards, 1)) {
		all = append(all, newServers(seed+i<<48))
	}
	return all
}

// place is the leader.System of a process for one shard.
type place struct {
	*process
	shard int
}

type archivedEngine interface {
	engine.Engine
	engine.Archive
}

// open opens the engine of a process, with all its shards.
func (p *process) open(ctx context.Context, o engine.Options) (archivedEngine, error) {
	if len(p.servers) == 1 {
		return leader.Open(ctx, place{p, 0}, place{p, 0}.config(), o)
	}
	eng, err := leader.OpenShards(ctx, len(p.servers), o, func(_ context.Context, o engine.Options) (leader.System, leader.Config, error) {
		shard := place{p, o.Shard.Index}
		return shard, shard.config(), nil
	})
	p.engine.Store(eng)
	return eng, err
}

// drawShard draws no number for one log, so that the seeds of those programs keep their failures.
func (c *cluster) drawShard() int {
	if n := len(c.w.servers); n > 1 {
		return c.draw(n)
	}
	return 0
}

// anyLeader returns the living leader of a random shard, or else the last process that has opened an engine.
func (c *cluster) anyLeader(last *process) *process {
	return cmp.Or(c.leaderOf(c.drawShard()), last)
}

// leaderOf returns the living leader of a shard, or nil.
func (c *cluster) leaderOf(shard int) *process {
	for key := range c.processes.Range {
		p := key.(*process)
		if eng := p.engine.Load(); eng != nil && !p.dead.Load() && eng.Keeps(shard) {
			return p
		}
	}
	return nil
}

// sever stalls a third of the connections between the candidates, some of them for longer than a line waits.
func (c *cluster) sever() {
	candidates := map[*memnet.Host]bool{}
	for key := range c.processes.Range {
		if p := key.(*process); p.role != leader.No {
			candidates[p.host] = true
		}
	}
	var resumes []func(bool)
	for h := range candidates {
		resumes = append(resumes, h.Stall(func(to *memnet.Host) bool { return candidates[to] && c.draw(3) == 0 }))
	}
	c.sleep([]time.Duration{300 * time.Millisecond, 8 * time.Second}[c.draw(2)])
	for _, resume := range resumes {
		resume(c.draw(3) == 0)
	}
}
