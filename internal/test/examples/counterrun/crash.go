package counterrun

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strconv"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/examples/counter"
	"github.com/pawl-go/pawl/internal/test/crash"
)

// Variant is a way to increment.
type Variant string

// The variants.
const (
	Tail   Variant = "tail"   // correct
	InOne  Variant = "in one" // wrong
	Nested Variant = "nested" // wrong
)

// method returns the method of a variant.
func (v Variant) method() func(*counter.Counter, context.Context, pawl.None) (int64, error) {
	switch v {
	case InOne:
		return (*counter.Counter).IncrInOne
	case Nested:
		return (*counter.Counter).IncrNested
	default:
		return (*counter.Counter).Incr
	}
}

// counters is the number of counters in a crash run; unit u increments counter u %
// counters.
const counters = 8

func nameOf(unit int) string { return strconv.Itoa(unit % counters) }

// OpenStore returns the store of a job. It is next to the engine's data.
func OpenStore(job crash.Job) *counter.Store { return counter.NewStore(job.Dir + ".store") }

// Child is the counters as a child of a crash run. A unit is an increment.
func Child(ctx context.Context, job crash.Job, report *crash.Reporter) error {
	store := OpenStore(job)
	app, err := counter.Open(ctx, job.Engine(), func() *counter.Counter {
		return &counter.Counter{Store: store, Reached: func(ctx context.Context, point string) {
			report.StopAt(ctx, job, point)
		}}
	})
	if err != nil {
		return err
	}
	report.Ready()
	incr := Variant(job.Variant).method()
	err = job.Dispatch(app.Context(ctx), report, func(ctx context.Context, unit int) error {
		_, err := pawl.Call(ctx, pawl.Actor[*counter.Counter](nameOf(unit)), incr, pawl.None{}, pawl.Key("incr-"+strconv.Itoa(unit)))
		return err
	})
	return errors.Join(err, app.Close())
}

// Run makes increments in a child process that is killed as r defines. It sets the
// job's App, Units, Variant and Window.
func Run(ctx context.Context, r crash.Run, increments int) (*crash.Result, error) {
	r.Job.App, r.Job.Units, r.Job.Window, r.Job.Variant = "counter", increments, 16, string(Tail)
	return r.Do(ctx)
}

// Audit compares the store with the increments that were made, and returns the
// differences.
func Audit(job crash.Job, increments int) ([]string, error) {
	want := map[string]int64{}
	for unit := range increments {
		want[nameOf(unit)]++
	}
	var differences []string
	store := OpenStore(job)
	for unit := range min(counters, increments) {
		name := nameOf(unit)
		e, err := store.Get(name)
		if err != nil {
			return nil, err
		}
		if e.Value != want[name] {
			differences = append(differences, fmt.Sprintf("counter %s is at %d after %d increments", name, e.Value, want[name]))
		}
	}
	return differences, nil
}

// KillAt increments one counter once, in a child that is killed at a point and started
// again to complete the work. It returns the value in the store, which should be 1.
func KillAt(ctx context.Context, dir, durability string, v Variant, point string) (int64, error) {
	job := crash.Job{
		App: "counter", Dir: filepath.Join(dir, "counter"), Durability: durability,
		Units: 1, Window: 1, Variant: string(v), StopAt: point,
	}
	if err := killAt(ctx, job); err != nil {
		return 0, err
	}
	job.StopAt = ""
	if err := finish(ctx, job); err != nil {
		return 0, err
	}
	e, err := OpenStore(job).Get(nameOf(0))
	return e.Value, err
}

// Write is a write to the store that has not arrived.
type Write struct {
	Key string
	counter.Entry
}

// DelayWrite kills a child as it is about to write 2 to a counter, and lets the next
// life increment that counter to 3. It returns the job, and the write of the killed
// child with that child's token, for the caller to deliver late.
func DelayWrite(ctx context.Context, dir string) (crash.Job, Write, error) {
	job := crash.Job{
		App: "counter", Dir: filepath.Join(dir, "counter"), Durability: "process", Window: 1, Variant: string(Tail),
		Units: 1 + counters, StopAt: "before set 2", // the second increment of counter 0
	}
	if err := killAt(ctx, job); err != nil {
		return job, Write{}, err
	}
	last, err := OpenStore(job).Get(nameOf(0)) // the same placement has written it, so it has the child's token
	if err != nil {
		return job, Write{}, err
	}
	job.Units, job.StopAt = 1+2*counters, ""
	return job, Write{nameOf(0), counter.Entry{Value: last.Value + 1, Token: last.Token}}, finish(ctx, job)
}

// killAt runs a child up to its point, and kills it there.
func killAt(ctx context.Context, job crash.Job) error {
	life, err := crash.Start(ctx, job)
	if err != nil {
		return err
	}
	there := false
	for e := range life.Events {
		if e.Kind == "at" {
			there = true
			err = life.Kill()
		}
	}
	ended := life.Wait()
	if !there {
		return fmt.Errorf("child did not reach %q: %w", job.StopAt, ended)
	}
	return err
}

// finish runs a child to its end.
func finish(ctx context.Context, job crash.Job) error {
	life, err := crash.Start(ctx, job)
	if err != nil {
		return err
	}
	for range life.Events {
	}
	return life.Wait()
}
