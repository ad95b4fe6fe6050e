package main

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

// victim selects the process for a kill, by its number in the whole run.
func (r *round) victim(n, leader int) servers.Part {
	all, parts, every := r.plan.victims == "all", r.plan.engine.Parts, r.plan.systemEvery
	if all && len(parts) > 0 {
		if (n+1)%every == 0 {
			return parts[n/every%len(parts)]
		}
		n -= n / every
	}
	if i := r.random.IntN(len(r.workers)); all && n%2 == 1 { // not in turn: the younger one gets most new actors
		return servers.Part{
			Name:  "component",
			Kill:  func() { r.runs.killing(r.workers[i].PID()); r.workers[i].Kill() },
			Start: func(ctx context.Context) error { return r.startWorker(ctx, i) },
		}
	}
	return servers.Part{
		Name:  "keeper",
		Kill:  func() { r.servers.Kill(leader) },
		Start: func(context.Context) error { return r.servers.Start(leader) },
	}
}

// kill kills a process, measures the pause, and starts the process again. Unless it is vital,
// it stays down until calls are answered without it.
func (r *round) kill(ctx context.Context, n int) error {
	leader, err := r.servers.Leader(ctx)
	if err != nil {
		return err
	}
	v, began := r.victim(r.first+n, leader), time.Now()
	fmt.Fprintf(r.log, "time=%s kill %d: %s\n", began.Format(time.RFC3339Nano), r.first+n+1, v.Name)
	outage := time.AfterFunc(longOutage, r.runs.outage)
	if v.Name == "keeper" || v.Name == "component" { // their deaths excuse no outage
		outage.Stop()
	}
	v.Kill()
	if v.Vital {
		if err := v.Start(ctx); err != nil {
			return err
		}
	}
	if err := ping(ctx, n+1); err != nil {
		return fmt.Errorf("after the death of the %s: %w", v.Name, err)
	}
	outage.Stop()
	pause := time.Since(began).Round(time.Millisecond)
	r.pauses[v.Name] = append(r.pauses[v.Name], pause)
	if r.plan.verbose {
		fmt.Fprintf(r.plan.out, "kill -9 %-9s  answers after %-7v  %d %s so far\n", v.Name, pause, r.loads[0].done.Load(), r.loads[0].app.Unit)
	}
	if v.Vital {
		return nil
	}
	return v.Start(ctx)
}

// ping calls several actors at once, for the nth time.
func ping(ctx context.Context, n int) error {
	var errs [8]error
	var calls sync.WaitGroup
	for i := range errs {
		calls.Go(func() {
			got, err := pawl.Call(ctx, pawl.Actor[*Stock]("ping"+strconv.Itoa(i)), (*Stock).Take, pawl.None{})
			if errs[i] = err; err == nil && got != n {
				errs[i] = fmt.Errorf("an actor has counted %d of %d calls", got, n)
			}
		})
	}
	calls.Wait()
	return errors.Join(errs[:]...)
}
