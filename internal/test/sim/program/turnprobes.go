package program

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// This file checks that no place stays taken: when all runs have ended, new runs can fill all places at once, and each schedule fires.

// mostProbeTime bounds the virtual time within which the probes of a wave begin.
const mostProbeTime = 2 * time.Minute

// wave is a set of probes that must be open at the same time.
type wave struct {
	size  int
	begun map[engine.Actor]bool
	full  chan struct{}
}

func (x *turnWorld) newWave(size int) (name string, full <-chan struct{}) {
	x.Lock()
	defer x.Unlock()
	if x.waves == nil {
		x.waves = map[string]*wave{}
	}
	name = fmt.Sprint("wave", len(x.waves))
	x.waves[name] = &wave{size: size, begun: map[engine.Actor]bool{}, full: make(chan struct{})}
	return name, x.waves[name].full
}

// joinWave is the action of a probe. It returns when the wave is full, or the attempt has ended.
func (x *turnWorld) joinWave(attempt *dispatch.Attempt, name string) error {
	x.Lock()
	v := x.waves[name]
	if !v.begun[attempt.Self()] {
		if v.begun[attempt.Self()] = true; len(v.begun) == v.size {
			close(v.full)
		}
	}
	x.Unlock()
	select {
	case <-v.full:
		return nil
	case <-attempt.Done():
		return errNoAnswer
	}
}

// probePlaces is called when all has drained. Drain waits for that again.
func (w *world) probePlaces(drain func() error) error {
	if w.p.OpenRuns == nil {
		return nil
	}
	w.failures, w.moments = nil, nil // an opening might repair a place that has stayed taken
	a := &asking{w: w, slot: len(w.p.Workers), name: "prober"}
	w.aside(func() { // once the world has ended, each act of the client returns at once
		for _, workflow := range []string{claimType, claimPartType} {
			for _, tenants := range wavesOf(w.p.OpenRuns[workflow]) {
				a.probeLimit(workflow, tenants)
			}
		}
		for _, s := range w.p.Schedules {
			a.probeSchedule(s)
		}
	})
	return drain()
}

// wavesOf returns the tenants of the probes that fill a limit, for each wave. The limit may be nil.
func wavesOf(l *engine.Limit) (waves [][]string) {
	if l == nil {
		return nil
	}
	if l.AtOnce > 0 {
		waves = append(waves, tenants[:l.AtOnce])
	}
	for i := 0; i < len(tenants) && l.Each > 0; i++ {
		waves = append(waves, slices.Repeat(tenants[i:i+1], min(l.Each, cmp.Or(l.AtOnce, l.Each))))
	}
	return waves
}

// probeLimit starts a run for each of some tenants in each shard.
func (a *asking) probeLimit(workflow string, tenants []string) {
	shards := max(len(a.w.servers), 1)
	name, full := a.w.turns.newWave(shards * len(tenants))
	for n, started := 0, 0; started < shards*len(tenants); n++ {
		if run := (engine.Actor{Type: workflow, ID: fmt.Sprintf("p%d:%s", n, name)}); run.Shard(shards) == started%shards {
			a.startClaim(run, claimInput{Name: name, Role: roleProbe, Tenant: tenants[started/shards]}, 0)
			started++
		}
	}
	a.awaitWave(full, fmt.Sprintf("%s for the tenants %q", workflow, tenants))
}

// probeSchedule sets a schedule again, for one firing.
func (a *asking) probeSchedule(s engine.Reminder) {
	name, full := a.w.turns.newWave(1)
	s.Every, s.Within = mostTime, 0 // the simulation may hold the run at a point for longer than any deadline
	a.setSchedule(s, claimInput{Name: name, Role: roleProbe})
	a.awaitWave(full, "the schedule "+s.Name)
	a.remind(engine.ReminderChange{Reminder: s, Remove: true})
}

func (a *asking) awaitWave(full <-chan struct{}, of string) {
	isFull := func() bool {
		select {
		case <-full:
			return true
		default:
			return false
		}
	}
	for began := time.Now(); !isFull() && time.Since(began) < mostProbeTime; {
		if !a.w.delay(50*time.Millisecond + time.Since(began)/2) {
			return
		}
	}
	a.insist(func(context.Context, *dispatch.Worker) error { // only a point wakes the schedule
		if !isFull() {
			a.w.fail("turns: a place stays taken: new runs cannot fill the places of %s: %s", of, a.w.life.pending())
		}
		return nil
	})
}
