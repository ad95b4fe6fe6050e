package program

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// The failures of programs with Leaders, beside Death, Suspicion, Restore and an operator's acts.
// Crash is the death of the leader there.
const (
	Unheard  Trouble = "unheard"   // the leader dies, and its messages of the last moments are lost
	Machine  Trouble = "machine"   // it dies together with a worker
	Rack     Trouble = "rack"      // it dies together with its standbys
	Hang     Trouble = "hang"      // it is cut off from everything for some seconds, and continues
	CutOff   Trouble = "cut off"   // it is cut off from the log only
	Resign   Trouble = "resign"    // it closes
	FallBack Trouble = "fall back" // it dies, and the shelf loses its last writes
	Outage   Trouble = "outage"    // the log and the bus are away for half a minute
	Sever    Trouble = "sever"     // some connections between the leaders of shards stall, and may break
	Edit     Trouble = "edit"      // an operator writes a durable field of an actor, any
)

var (
	ofLeaders = []Trouble{Crash, Crash, Crash, Unheard, Unheard, Unheard, Machine, Rack, Rack, Hang, CutOff, Resign, FallBack}
	ofOthers  = []Trouble{Death, Suspicion, Cancel, Force, Pause, Purge, Edit}
)

// RandomLeaders makes the program of a seed for several processes. Other failures happen just
// before one of the leader.
func RandomLeaders(seed uint64) *Program {
	p, r := Random(seed), rand.New(rand.NewPCG(seed, 0xfa11))
	p.Leaders, p.Failures = true, nil
	if r.IntN(2) == 0 { // actors get lines, and keys are used twice
		p.Clients = slices.Concat(p.Clients, p.Clients)
	}
	if seed%16 == 0 { // alone: without a leader sessions would not last that long
		p.Failures = []Failure{{Step: 1 + r.IntN(4*len(p.Scripts)), Trouble: Outage}}
		return p
	}
	p.failLeaders(r, ofOthers, 2*len(p.Scripts))
	return p
}

// RandomWorkflowLeaders makes a program of [RandomWorkflows] for several processes. It has only short waits, and no deadlines.
func RandomWorkflowLeaders(seed uint64) *Program {
	p := WithChildren(WithHabits(RandomWorkflows(seed)))
	p.Leaders, p.Failures, p.Moments = true, nil, nil
	for _, requests := range p.Clients {
		requests[0].Within, requests[0].After = 0, requests[0].After%time.Minute
	}
	for n := range p.Scripts {
		s := &p.Scripts[n]
		s.After %= longWait
		for i := range s.Acts {
			a := &s.Acts[i]
			if a.After, a.Within = a.After%longWait, a.Within%longWait; a.has() {
				a.Within = 0
			}
		}
	}
	p.failLeaders(rand.New(rand.NewPCG(seed, 0xfa11)), []Trouble{Death, Suspicion, Cancel, Force, Pause, Stop, Stop, Stop}, 8*len(p.Scripts))
	return p
}

// failLeaders adds failures of the leader that are less than so many steps apart, some of the others, and perhaps a restore.
func (p *Program) failLeaders(r *rand.Rand, ofOthers []Trouble, apart int) {
	others, step := r.IntN(2) == 0, 1
	for range 2 + r.IntN(4) {
		if step += r.IntN(apart); others && r.IntN(3) > 0 {
			p.Failures = append(p.Failures, Failure{Step: step, Trouble: ofOthers[r.IntN(len(ofOthers))]})
		}
		step += r.IntN(6)
		p.Failures = append(p.Failures, Failure{Step: step, Trouble: ofLeaders[r.IntN(len(ofLeaders))]})
	}
	if i := r.IntN(3 * len(p.Failures)); i < len(p.Failures) {
		p.Failures = slices.Insert(p.Failures, i, Failure{Step: p.Failures[i].Step, Trouble: Restore})
	}
}

// step counts a step, and begins the failure that is due. mu is held.
func (c *cluster) step() {
	if c.w.res.Steps++; len(c.due) > 0 && c.due[0].Step <= c.w.res.Steps && (c.due[0].Trouble != Restore || !c.restoring) {
		c.begin(c.due[0])
		c.due = c.due[1:]
	}
}

// begin lets a failure happen in a moment. mu is held.
func (c *cluster) begin(f Failure) {
	c.w.res.Failures++
	c.w.note("step %d: %s", c.w.res.Steps, f.Trouble)
	if f.Trouble == Restore {
		c.restoring = true
		c.restores <- struct{}{}
		return
	}
	c.busy.Add(1)
	c.owned.Go(c.disturbBus)
	k := c.leader
	c.owned.Go(func() {
		defer c.busy.Add(-1)
		k = c.anyLeader(k)
		for _, s := range c.w.servers {
			if f.Trouble != Roll { // its process starts within a millisecond, and the operator would remove a key between two reads of that start
				s.rotate(c.life)
			}
		}
		time.Sleep(c.latency())
		if slices.Contains(ofLeaders, f.Trouble) || f.ofWorker() && f.Trouble != Roll {
			c.w.cutOffInCluster()
		}
		var err error
		switch {
		case f.Trouble == Sever:
			c.sever()
		case f.Trouble == Roll:
			c.roll(c.w.living(c.draw(len(c.w.p.Workers))))
		case f.Trouble == RollLeader:
			c.rollLeader(k)
		case f.Trouble == Outage:
			c.awaitHandOvers()
			c.outage()
		case slices.Contains(ofLeaders, f.Trouble):
			c.busy.Add(2)
			c.owned.Go(c.probe)
			c.owned.Go(func() {
				defer c.busy.Add(-1)
				if err := c.recordAct(); err != nil {
					c.w.fail("record an act: %w", err)
				}
			})
			c.failLeader(f.Trouble, k)
		case f.ofWorker():
			c.failWorker(f.Trouble)
		default:
			err = c.operate(f.Trouble)
		}
		if err != nil {
			c.w.fail("%s: %w", f.Trouble, err)
		}
	})
}

// awaitHandOvers keeps an outage from meeting a shard that changes its leader, since that shard would have no leader until the outage ends.
// The first hand-over is due after three seconds. An outage in the first second does not wait, since the leader must then keep its shards.
func (c *cluster) awaitHandOvers() {
	if time.Since(c.began) <= time.Second || c.w.p.Shards <= 1 {
		return
	}
	for c.life.Err() == nil && !c.hasSpread() {
		time.Sleep(100 * time.Millisecond)
	}
	_, _ = c.operator.Session().Operator().Stats(c.life) // a new leader answers when all sessions have resumed
}

// hasSpread reports whether each shard has a leader of its own.
func (c *cluster) hasSpread() bool {
	leaders := map[*process]bool{}
	for shard := range c.w.p.Shards {
		leaders[c.leaderOf(shard)] = true
	}
	return !leaders[nil] && len(leaders) == c.w.p.Shards
}

func (c *cluster) sleep(atMost time.Duration) { time.Sleep(time.Duration(c.draw(int(atMost)))) }

func (c *cluster) failLeader(t Trouble, k *process) {
	if k.hosts.Load() { // its worker would have to count as failed in some of these cases only
		t = Crash
	}
	switch t {
	case Hang, CutOff:
		k.host.Hold(t == Hang, t == Hang)
		k.cutOff(true)
		c.candidate() // it takes over before the leader can commit the failure of a worker
		c.sleep(5 * time.Second)
		k.cutOff(false)
		k.host.Hold(false, false)
		return
	case Resign:
		k.end()
	case Unheard:
		k.host.Hold(false, true)
		k.bus.Cut(true)
		c.sleep(100 * time.Millisecond)
		k.kill()
	case Machine:
		k.kill()
		c.failWorker(Death)
	case Rack:
		k.kill()
		c.killStandbys()
	case FallBack:
		k.kill()
		if shelf, writes := k.servers[c.drawShard()].shelf, 1+c.draw(3); !shelf.IsAsSafeAsLog || c.w.p.Apart == "" { // a pack has the only copy
			shelf.FallBack(writes)
		}
	default:
		k.kill()
	}
	c.candidate()
}

// killStandbys kills the candidates that read the log. Their replacements start late, so that others take over.
func (c *cluster) killStandbys() {
	killed := 0
	for key := range c.processes.Range {
		if p := key.(*process); p.role != leader.No && p.reading.Load() > 0 && !p.dead.Load() {
			p.kill()
			killed++
		}
	}
	c.sleep(3 * time.Second)
	for range killed {
		c.candidate()
	}
}

// failWorker kills a worker, after it was cut off for a while if it is suspected.
func (c *cluster) failWorker(t Trouble) {
	x := c.w.living(c.draw(c.operator.slot))
	if x == nil || x.process.role != leader.No || x.gone.Swap(true) {
		return
	}
	if !x.drains.Swap(true) { // else it has a successor
		c.worker(x.slot)
	}
	if t == Suspicion {
		x.process.host.Hold(true, true)
		x.process.bus.Cut(true)
		c.sleep(5 * time.Second)
		x.process.bus.Cut(false)
		x.process.host.Hold(false, false)
		c.sleep(200 * time.Millisecond)
	}
	x.process.kill()
}

// operate performs an operator's act. It must succeed, whatever happens to the leader.
func (c *cluster) operate(t Trouble) error {
	w, op := c.w, c.operator.Session().Operator()
	a := w.p.Actors[c.draw(len(w.p.Actors))]
	back := c.draw(3)
	w.mu.Lock()
	var target *engine.Request
	if n := len(w.begun); n > 0 {
		target = w.begun[max(0, n-1-back)].attempt.Request()
	}
	switch {
	case t == Edit:
		w.edited[a] = true
	case t == Purge:
		w.purged[a] = nil
		w.overruleActor(a)
	case target != nil && (t == Cancel || t == Force):
		w.overrule(target, t == Force)
	}
	w.mu.Unlock()
	switch {
	case t == Pause:
		return errors.Join(op.Pause(c.life, a), op.Unpause(c.life, a))
	case t == Edit:
		return op.Write(c.life, a, []engine.Write{{Key: engine.Key{Field: "edited"}, Value: []byte(time.Now().String())}})
	case t == Purge:
		if err := op.Purge(c.life, a); engine.CodeOf(err) != "" { // without a code: a method runs there
			return err
		}
	case target == nil:
	case t == Stop:
		return w.cancel([]engine.ID{target.ID})
	default:
		if err := op.Cancel(c.life, target.ID, "", t == Force); !errors.Is(err, engine.ErrNotFound) {
			return err
		}
	}
	return nil
}

// probe writes a new durable field, and checks that a read by another worker then finds it.
func (c *cluster) probe() {
	defer c.busy.Add(-1)
	field := fmt.Sprint(c.draw(1 << 30))
	err := c.operator.Session().Operator().Write(c.life, probed, []engine.Write{{Key: engine.Key{Field: field}, Value: []byte(field)}})
	x := c.w.living(c.draw(c.operator.slot))
	if err != nil || x == nil {
		c.w.fail("write %v: %w", probed, err)
		return
	}
	o, err := x.Read(c.life, dispatch.Call{To: probed, Method: "read", Payload: []byte(field)})
	if !x.gone.Load() && (err != nil || string(o.Value) != field) {
		c.w.fail("%s reads %+v (%v) after %s was written", x.name, o, err, field)
	}
}
