package program

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/devtools/sim"
	"github.com/pawl-go/pawl/internal/engine/leader"
)

// This file opens, copies and restores the data of a world while none of its processes runs.

// backup holds the records of a copy.
type backup [][]byte

func export(from engine.Exporter) (b backup, _ error) {
	err := from.Export(context.Background(), func(record []byte) error {
		b = append(b, slices.Clone(record))
		return nil
	})
	return b, err
}

func (b backup) records(yield func([]byte, error) bool) {
	for i := 0; i < len(b) && yield(b[i], nil); i++ {
	}
}

// alone opens the data in a process without workers and without a trace, as an operator's command does.
func (w *world) alone(do func(engine.Engine, engine.Archive) error) error {
	if w.p.Leaders {
		return w.aloneOnServers(do)
	}
	o := sim.Options{Options: programOptions, Durability: w.p.Durability, Settings: []string{"cycle=512KiB", "retain=" + mostTime.String()}}
	if w.p.forgetsIDs() {
		o.Settings = append(o.Settings, "forget_ids="+engine.DefaultKeep.String())
	}
	eng, err := sim.Open(w.disk, o)
	if err != nil {
		return err
	}
	return errors.Join(do(eng, sim.Archive(eng)), eng.Close())
}

func (w *world) aloneOnServers(do func(engine.Engine, engine.Archive) error) error {
	ctx, end := context.WithTimeout(context.Background(), clusterTime)
	defer end()
	p := w.newCluster(ctx).newProcess(leader.Yes)
	eng, err := p.open(ctx, programOptions)
	if err != nil {
		return err
	}
	return errors.Join(do(eng, eng), eng.Close())
}

// programOptions are the options of each engine.
var programOptions = engine.Options{App: "program", Logger: quiet, MissingTimeout: mostTime}

// backUp makes a copy of the data.
func (w *world) backUp() (b backup, err error) {
	err = w.alone(func(_ engine.Engine, a engine.Archive) error {
		b, err = export(a)
		return err
	})
	return b, err
}

// replaceData gives the world a new disk, or new servers, and restores a backup there. A program with groups
// grows from one log to three shards, and from three to six.
func (w *world) replaceData(b backup) error {
	shards := w.p.Shards
	if shards > 0 {
		shards = min(3*len(w.servers), 6)
	}
	w.disk, w.servers = sim.NewDisk(w.choose.Uint64()), newShards(w.choose.Uint64(), shards)
	w.res.Restores++
	return w.alone(func(_ engine.Engine, a engine.Archive) error { return a.Import(context.Background(), b.records) })
}

// WithGrowth lets a program with Leaders begin on one log with groups, and restores it twice, which gives it six shards.
func WithGrowth(p *Program) *Program {
	r := rand.New(rand.NewPCG(p.Seed, 0x6407))
	p.Failures = slices.DeleteFunc(p.Failures, func(f Failure) bool { return f.Trouble == Restore })
	for range 2 {
		p.Failures = append(p.Failures, Failure{Step: 1 + r.IntN(4*len(p.Scripts)), Trouble: Restore})
	}
	slices.SortStableFunc(p.Failures, func(x, y Failure) int { return x.Step - y.Step })
	return WithShards(p, 1)
}

// restore is the trouble Restore of a cluster. All processes die at once. An operator copies the data that they have left to
// new servers, on which their successors continue. It runs on the goroutine of the checks, since it replaces their session.
func (c *cluster) restore() error {
	w := c.w
	c.mu.Lock()
	due := c.due
	c.due = nil
	c.mu.Unlock()
	for c.busy.Load() > 0 && w.state() == nil && c.life.Err() == nil {
		time.Sleep(time.Millisecond)
	}
	w.note("all processes die, and a backup is restored")
	w.cutOffInCluster()
	for slot := range c.operator.slot + 1 {
		if x := w.living(slot); x != nil {
			w.isGone(x)
		}
	}
	c.mu.Lock()
	for p := range c.processes.Range {
		p.(*process).kill()
	}
	c.untraced = w.exempt(untracedRestore, "", true)
	c.mu.Unlock()
	b, err := w.backUp()
	if err == nil {
		err = w.replaceData(b)
	}
	if err != nil {
		return err
	}
	w.cutOffInCluster()
	return c.startAll(due)
}
