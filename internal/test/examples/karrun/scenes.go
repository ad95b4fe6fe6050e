// Package karrun runs the actors of examples/kar and examples/counter in child
// processes, kills them at a chosen line, and prints what happens before and after.
package karrun

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/pawl-go/pawl/examples/counter"
	"github.com/pawl-go/pawl/internal/test/crash"
	"github.com/pawl-go/pawl/internal/test/examples/counterrun"
)

// Scene shows one idea. It keeps its data in the empty directory dir.
type Scene func(ctx context.Context, dir string, out io.Writer) error

// Scenes are the scenes by name. Their program must pass [Children] to crash.Main.
var Scenes = map[string]Scene{
	"latch":         killedAt("latch", "Swap replaces 7 by 42"),
	"callback":      killedAt("callback", "Task runs for attempt 1"),
	"cancellation":  killedAt("cancellation", taskWaits),
	"accumulator":   accumulator,
	"disconnection": disconnection,
}

// killedAt returns a scene with two lives of a child. The first is killed when it has printed line.
func killedAt(child, line string) Scene {
	return func(ctx context.Context, dir string, out io.Writer) error {
		job := crash.Job{App: child, Dir: filepath.Join(dir, child), Durability: "process", StopAt: line}
		answered, err := live(ctx, job, out)
		if err != nil {
			return err
		}
		fmt.Fprintln(out, "-- kill -9, and a new process --")
		job.From, job.StopAt = answered, ""
		_, err = live(ctx, job, out)
		return err
	}
}

// live runs a child to its end, or kills it at job.StopAt. It returns the number of answered calls.
func live(ctx context.Context, job crash.Job, out io.Writer) (answered int, err error) {
	life, err := crash.Start(ctx, job)
	if err != nil {
		return 0, err
	}
	killed := false
	for e := range life.Events {
		switch e.Kind {
		case kindNote:
			fmt.Fprintln(out, e.Point)
		case "answered":
			answered++
		case "at":
			killed, err = true, life.Kill()
		}
	}
	ended := life.Wait()
	switch {
	case killed:
		return answered, err
	case job.StopAt != "":
		return 0, errors.Join(fmt.Errorf("child did not reach %q", job.StopAt), ended)
	}
	return answered, ended
}

// accumulator increments 0 once with each variant of the counter, and kills it after its write.
func accumulator(ctx context.Context, dir string, out io.Writer) error {
	for _, v := range []struct {
		method  string
		variant counterrun.Variant
	}{{"Incr", counterrun.Tail}, {"IncrInOne", counterrun.InOne}, {"IncrNested", counterrun.Nested}} {
		data := filepath.Join(dir, v.method)
		if err := os.Mkdir(data, 0o700); err != nil {
			return err
		}
		value, err := counterrun.KillAt(ctx, data, "process", v.variant, "after set 1")
		if err != nil {
			return err
		}
		fmt.Fprintf(out, "%-10s  killed after the write: 0 + 1 = %d\n", v.method, value)
	}
	return nil
}

// disconnection lets the write of a killed counter reach the store after later increments.
func disconnection(ctx context.Context, dir string, out io.Writer) error {
	job, late, err := counterrun.DelayWrite(ctx, dir)
	if err != nil {
		return err
	}
	store := counterrun.OpenStore(job)
	before, err := store.Get(late.Key)
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "the write of %d is delayed\n-- kill -9, and a new process --\n", late.Value)
	fmt.Fprintf(out, "after the retry and one more increment, the store has %d\n", before.Value)
	switch err := store.Set(late.Key, late.Value, late.Token); {
	case errors.Is(err, counter.ErrStale):
		fmt.Fprintln(out, "the delayed write arrives, and is rejected:", counter.ErrStale)
	case err != nil:
		return err
	default:
		fmt.Fprintln(out, "the delayed write arrives, and is accepted")
	}
	after, err := store.Get(late.Key)
	if err == nil {
		fmt.Fprintln(out, "the store has", after.Value)
	}
	return err
}
