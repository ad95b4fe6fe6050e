// Command airline is the demonstration of Pawl: it runs real flights in a program that
// it kills with -9 repeatedly, and then compares the counts of the actors with the
// file.
//
//	go run ./examples/flights/cmd/airline --kills 20 --durability disk
//	go run ./examples/flights/cmd/airline --durability replicated
//
// The last command uses three hosts, and kills the active one. The exit code is 0 if
// nothing was lost or doubled, 1 if something was or the run failed, and 2 for invalid
// flags.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/test/crash"
	"github.com/pawl-go/pawl/internal/test/examples/flightsrun"
)

func main() {
	crash.Main(map[string]crash.App{"airline": flightsrun.Child})
	slog.SetLogLoggerLevel(slog.LevelError) // of the audit; the report contains the errors of a run
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	os.Exit(run(ctx, os.Args[1:]))
}

func run(ctx context.Context, args []string) int {
	o, err := parseFlags(args)
	if errors.Is(err, flag.ErrHelp) {
		return 0
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "airline:", err)
		return 2
	}
	report, err := fly(ctx, o)
	if err != nil {
		fmt.Fprintln(os.Stderr, "airline:", err)
		fmt.Fprintf(os.Stderr, "The data are kept in %s; to repeat the same kill times: --seed %d\n", o.dir, o.seed)
		return 1
	}
	if o.output == "json" {
		out := json.NewEncoder(os.Stdout)
		out.SetIndent("", "  ")
		err = out.Encode(report)
	} else {
		err = report.print(os.Stdout, newStyle(os.Stdout))
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "airline: print report:", err)
		return 1
	}
	if !report.OK {
		fmt.Fprintf(os.Stderr, "The data are kept in %s; to repeat the same kill times: --seed %d\n", o.dir, o.seed)
		return 1
	}
	if o.stay {
		if err := stay(ctx, o); err != nil {
			fmt.Fprintln(os.Stderr, "airline:", err)
			return 1
		}
	}
	if o.keep {
		fmt.Fprintln(os.Stderr, "The data are kept in", o.dir)
		return 0
	}
	if err := os.RemoveAll(o.dir); err != nil {
		fmt.Fprintln(os.Stderr, "airline: remove data:", err)
		return 1
	}
	return 0
}

// options are the flags.
type options struct {
	flights, kills, rate    int
	seed                    uint64
	durability, dir, output string
	console                 string
	keep, trace, stay       bool
}

func parseFlags(args []string) (options, error) {
	var o options
	f := flag.NewFlagSet("airline", flag.ContinueOnError)
	f.IntVar(&o.flights, "flights", 20_000, "number of flights from the file, 1 to 20000")
	f.IntVar(&o.kills, "kills", 20, "number of times to kill the program (with durability replicated the default is 5)")
	f.IntVar(&o.rate, "rate", 800, "departures per second")
	f.Uint64Var(&o.seed, "seed", 0, "seed for the times of the kills; 0 selects a random one")
	f.StringVar(&o.durability, "durability", "process", "process: survives kill -9; disk: a power cut too; replicated: the loss of one of three hosts")
	f.StringVar(&o.dir, "dir", "", "directory for the data, new or empty (default a temporary one)")
	f.BoolVar(&o.keep, "keep", false, "keep the data")
	f.BoolVar(&o.stay, "stay", false, "after the verdict, fly on until interrupted, for a look at the console")
	f.BoolVar(&o.trace, "trace", true, "record a trace, and check it against the semantics at the end")
	f.StringVar(&o.output, "o", "text", "text or json")
	if err := f.Parse(args); err != nil {
		return o, err
	}
	given := map[string]bool{}
	f.Visit(func(g *flag.Flag) { given[g.Name] = true })
	if o.durability == "replicated" && !given["kills"] {
		o.kills = 5
	}
	switch {
	case f.NArg() > 0:
		return o, fmt.Errorf("unexpected argument %q", f.Arg(0))
	case o.flights < 1 || o.flights > 20_000:
		return o, fmt.Errorf("--flights %d: want 1 to 20000", o.flights)
	case o.kills < 0 || o.rate < 0:
		return o, errors.New("--kills and --rate cannot be negative")
	case !slices.Contains([]string{"process", "disk", "replicated"}, o.durability):
		return o, fmt.Errorf("--durability %q: want process, disk or replicated", o.durability)
	case o.output != "text" && o.output != "json":
		return o, fmt.Errorf("-o %q: want text or json", o.output)
	}
	if o.seed == 0 {
		o.seed = rand.Uint64()
	}
	addrs, err := ports.Addresses(1)
	if err != nil {
		return o, err
	}
	o.console = addrs[0]
	return o, o.makeDir()
}

// makeDir creates the directory for the data. It must be new or empty, since flights of
// an earlier run would be counted too.
func (o *options) makeDir() (err error) {
	if o.dir == "" {
		o.dir, err = os.MkdirTemp("", "airline-")
		return err
	}
	o.keep = true
	if o.dir, err = filepath.Abs(o.dir); err != nil {
		return err
	}
	if err := os.MkdirAll(o.dir, 0o700); err != nil {
		return err
	}
	entries, err := os.ReadDir(o.dir)
	if err == nil && len(entries) > 0 {
		return fmt.Errorf("--dir %s: not empty", o.dir)
	}
	return err
}
