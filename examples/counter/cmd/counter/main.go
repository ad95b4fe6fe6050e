// Command counter increments a number in an external store, in three ways, and kills
// the program at the critical moment of each. Then it makes many increments in the
// correct way, and kills the program at random times.
//
//	go run ./examples/counter/cmd/counter [--kills 10] [--durability disk]
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/signal"
	"path/filepath"

	"github.com/pawl-go/pawl/internal/test/crash"
	"github.com/pawl-go/pawl/internal/test/examples/counterrun"
)

// moments are the points at which the program is killed, and the value after one
// increment of 0.
var moments = []struct {
	variant counterrun.Variant
	point   string
	want    int64
}{
	{counterrun.Tail, "got 0", 1},
	{counterrun.Tail, "after set 1", 1},
	{counterrun.InOne, "after set 1", 2},
	{counterrun.Nested, "called for 1", 2},
}

func main() {
	crash.Main(map[string]crash.App{"counter": counterrun.Child})
	kills := flag.Int("kills", 10, "number of times to kill the program at random")
	durability := flag.String("durability", "process", "process or disk")
	seed := flag.Uint64("seed", rand.Uint64(), "seed for the random times")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	dir, err := os.MkdirTemp("", "counter-")
	if err == nil {
		err = errors.Join(show(ctx, dir, *durability), hurt(ctx, dir, *durability, *kills, *seed))
	}
	if err != nil {
		fmt.Fprintf(os.Stderr, "counter: %v\nthe data are kept in %s\n", err, dir)
		os.Exit(1)
	}
	if err := os.RemoveAll(dir); err != nil {
		fmt.Fprintln(os.Stderr, "counter: remove data:", err)
	}
}

// show kills each variant at its critical moments.
func show(ctx context.Context, dir, durability string) error {
	fmt.Println("variant   killed at      value after one increment of 0")
	var wrong []error
	for i, m := range moments {
		sub := filepath.Join(dir, fmt.Sprint(i))
		if err := os.Mkdir(sub, 0o700); err != nil {
			return err
		}
		got, err := counterrun.KillAt(ctx, sub, durability, m.variant, m.point)
		if err != nil {
			return err
		}
		verdict := "correct"
		if got != 1 {
			verdict = "wrong, as expected"
		}
		if got != m.want {
			wrong = append(wrong, fmt.Errorf("variant %s killed at %q: %d, want %d", m.variant, m.point, got, m.want))
			verdict = "unexpected"
		}
		fmt.Printf("%-9s %-14s %d  %s\n", m.variant, m.point, got, verdict)
	}
	return errors.Join(wrong...)
}

// hurt makes correct increments in a child that is killed at random times.
func hurt(ctx context.Context, dir, durability string, kills int, seed uint64) error {
	increments := 200 * kills
	run := crash.Run{
		Job:   crash.Job{Dir: filepath.Join(dir, "random"), Durability: durability, Rate: 2000},
		Kills: kills, Seed: seed,
	}
	result, err := counterrun.Run(ctx, run, increments)
	if err != nil {
		return err
	}
	differences, err := counterrun.Audit(run.Job, increments)
	if err != nil {
		return err
	}
	for _, d := range differences {
		fmt.Println("differs:", d)
	}
	if len(differences) > 0 {
		return fmt.Errorf("%d counters are wrong (seed %d)", len(differences), seed)
	}
	fmt.Printf("\n%d increments by tail call, after %d kills: every counter is correct\n", increments, len(result.Kills))
	return nil
}
