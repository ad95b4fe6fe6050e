package benchcmd

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/bench"
	"github.com/pawl-go/pawl/internal/bench/measure"
	"github.com/pawl-go/pawl/internal/bench/rounds"
)

func (c *commands) benchCommand() *cobra.Command {
	return cli.Noun("bench", "Measure Pawl on this machine",
		c.benchOverhead(), c.benchCall(), c.benchSize(), c.benchReopen(), c.benchCheckpoint(), c.benchNeighbours(), c.benchMesh(),
		c.benchQueue(), c.benchReplica(), c.benchHTTP(), c.benchServe(), c.benchRecovery(), c.benchKafka(), c.benchLanguages(), c.benchLive())
}

func (c *commands) benchCall() *cobra.Command {
	var o bench.CallOptions
	var asJSON bool
	var profile string
	cmd := &cobra.Command{
		Use: "call", Short: "Measure calls to durable counters, compared with the same job without Pawl", Args: cli.Args(0, 0),
		Example: "  pawl bench call --clients 64 --keys 1000 --durability disk",
	}
	f := cmd.Flags()
	f.StringVar(&o.Job, "job", bench.JobCounter, "counter, or order: a workflow runs three actions")
	f.BoolVar(&o.ActionsOnly, "actions-only", false, "give the actors the option ActionsOnly, so that a call needs one commit")
	f.IntVar(&o.Clients, "clients", 1, "number of clients, each making one call at a time")
	f.IntVar(&o.Keys, "keys", 1, "counters")
	f.IntVar(&o.Depth, "depth", 1, "calls in one operation, each nested in the one before")
	f.StringVar(&o.Durability, "durability", measure.Process, "process or disk")
	f.DurationVar(&o.Duration, "duration", 5*time.Second, "how long to measure")
	f.IntVar(&o.Ops, "ops", 0, "number of operations to measure, in place of --duration")
	f.BoolVar(&o.Cancellable, "cancellable", false, "call with a context that can end, which costs a hand-over to another goroutine")
	f.StringVar(&profile, "cpuprofile", "", "write a profile of the calls to this file, for go tool pprof")
	f.StringVar(&o.Engine, "on", "", "URL of an engine without data, such as postgres://..., in place of the embedded one")
	f.BoolVar(&o.NoProbe, "no-probe", false, "leave out the bare probe and the bare flushes")
	benchFlags(cmd, &o.Dir, &asJSON)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if o.Clients < 1 || o.Keys < 1 || o.Depth < 1 || o.Ops < 0 || o.Duration <= 0 {
			return cli.Usagef("--clients, --keys, --depth and --duration are at least 1")
		}
		if o.Durability != measure.Process && o.Durability != measure.Disk {
			return cli.Usagef("--durability %s: it is process or disk", o.Durability)
		}
		if o.Job != bench.JobCounter && o.Job != bench.JobOrder {
			return cli.Usagef("--job %s: it is counter or order", o.Job)
		}
		if profile != "" {
			file, err := os.Create(profile)
			if err != nil {
				return cli.Usagef("%s", err)
			}
			defer file.Close()
			o.CPUProfile = file
		}
		bar := c.progress()
		o.Progress = bar.show
		r, err := bench.Call(cmd.Context(), o)
		bar.end()
		return c.benchResult(r, err, asJSON)
	}
	return cmd
}

func (c *commands) benchSize() *cobra.Command {
	var o bench.SizeOptions
	var asJSON bool
	cmd := &cobra.Command{
		Use: "size", Short: "Measure a process's memory after many calls, and with many actors", Args: cli.Args(0, 0),
		Example: "  pawl bench size",
	}
	f := cmd.Flags()
	f.IntVar(&o.Few, "few", 100_000, "calls")
	f.IntVar(&o.Many, "many", 10_000_000, "more calls")
	f.IntVar(&o.Actors, "actors", 1_000_000, "actors")
	f.IntVar(&o.Live, "live", 100_000, "number of actors that are live")
	benchFlags(cmd, &o.Dir, &asJSON)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		bar := c.progress()
		o.Progress = bar.show
		r, err := bench.Size(cmd.Context(), o)
		bar.end()
		return c.benchResult(r, err, asJSON)
	}
	return cmd
}

func (c *commands) benchReopen() *cobra.Command {
	var o bench.ReopenOptions
	var asJSON bool
	cmd := &cobra.Command{
		Use: "reopen", Short: "Measure the time from a restart after kill -9 to the first answer", Args: cli.Args(0, 0),
		Example: "  pawl bench reopen",
	}
	f := cmd.Flags()
	f.StringVar(&o.Durability, "durability", measure.Process, "process or disk")
	f.IntVar(&o.Rounds, "rounds", 5, "kills of each; medians are shown, and the longest of all")
	f.IntVar(&o.Keys, "keys", 100_000, "live actors of the long history")
	f.IntVar(&o.Calls, "calls", 1_000_000, "calls of the long history")
	benchFlags(cmd, &o.Dir, &asJSON)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if o.Rounds < 1 || o.Keys < 1 || o.Calls < 1 {
			return cli.Usagef("--rounds, --keys and --calls are at least 1")
		}
		bar := c.progress()
		o.Progress = bar.show
		r, err := bench.Reopen(cmd.Context(), o)
		bar.end()
		return c.benchResult(r, err, asJSON)
	}
	return cmd
}

func (c *commands) benchCheckpoint() *cobra.Command {
	var o bench.CheckpointOptions
	var asJSON bool
	cmd := &cobra.Command{
		Use: "checkpoint", Short: "Measure how checkpoints affect the latency of calls", Args: cli.Args(0, 0),
		Example: "  pawl bench checkpoint",
	}
	f := cmd.Flags()
	f.IntVar(&o.Clients, "clients", 64, "clients")
	f.IntVar(&o.Keys, "keys", 100_000, "number of counters that a checkpoint writes")
	f.StringVar(&o.Durability, "durability", measure.Process, "process or disk")
	f.StringVar(&o.Every, "every", "8MiB", "journal between two checkpoints")
	f.IntVar(&o.Rounds, "rounds", 5, "rounds, in which loads with and without checkpoints take turns; medians are shown")
	f.DurationVar(&o.Duration, "duration", 3*time.Second, "how long a round of each of the two loads")
	benchFlags(cmd, &o.Dir, &asJSON)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if o.Clients < 1 || o.Keys < 1 || o.Rounds < 1 || o.Duration <= 0 {
			return cli.Usagef("--clients, --keys, --rounds and --duration are at least 1")
		}
		bar := c.progress()
		o.Progress = bar.show
		r, err := bench.Checkpoint(cmd.Context(), o)
		bar.end()
		return c.benchResult(r, err, asJSON)
	}
	return cmd
}

func (c *commands) benchNeighbours() *cobra.Command {
	var o bench.NeighboursOptions
	var asJSON bool
	cmd := &cobra.Command{
		Use: "neighbours", Short: "Measure calls to a quiet actor with and without heavy load on other actors", Args: cli.Args(0, 0),
		Example: "  pawl bench neighbours --load purge --load list-all",
	}
	f := cmd.Flags()
	f.IntVar(&o.Size, "size", 100_000, "invocations that wait, actors, and entries of a map")
	f.StringSliceVar(&o.Loads, "load", nil, "measure these only, of "+strings.Join(bench.NeighbourLoads(), ", "))
	f.StringVar(&o.Durability, "durability", measure.Process, "process or disk")
	f.IntVar(&o.Rounds, "rounds", 1, "rounds, in which busy and idle take turns; medians are shown")
	f.DurationVar(&o.Duration, "duration", 500*time.Millisecond, "how long a round of each of the two")
	benchFlags(cmd, &o.Dir, &asJSON)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if o.Size < 1 || o.Rounds < 1 || o.Duration <= 0 {
			return cli.Usagef("--size, --rounds and --duration are at least 1")
		}
		for _, name := range o.Loads {
			if !slices.Contains(bench.NeighbourLoads(), name) {
				return cli.Usagef("--load %s: it is one of %s", name, strings.Join(bench.NeighbourLoads(), ", "))
			}
		}
		bar := c.progress()
		o.Progress = bar.show
		r, err := bench.Neighbours(cmd.Context(), o)
		bar.end()
		return c.benchResult(r, err, asJSON)
	}
	return cmd
}

func (c *commands) benchMesh() *cobra.Command {
	return c.benchInRounds("mesh", "Measure messages between two processes, compared with bare TCP and a Go channel", bench.Mesh)
}

func (c *commands) benchOverhead() *cobra.Command {
	return c.benchInRounds("overhead", "Measure the mesh, the queue, replication and calls, each against a baseline without Pawl", bench.Overhead)
}

// benchInRounds returns a benchmark whose only options are the number and length of its rounds.
func (c *commands) benchInRounds(name, short string, run func(context.Context, bench.MeshOptions) (*rounds.Report, error)) *cobra.Command {
	var o bench.MeshOptions
	var asJSON bool
	cmd := &cobra.Command{Use: name, Short: short, Args: cli.Args(0, 0), Example: "  pawl bench " + name + " --rounds 9"}
	f := cmd.Flags()
	f.IntVar(&o.Rounds, "rounds", 5, "rounds of each job, in which all sides take turns; medians are shown")
	f.DurationVar(&o.Duration, "duration", 500*time.Millisecond, "how long a round of a job")
	f.BoolVar(&asJSON, "json", false, "print JSON; -o json does as well")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if o.Rounds < 1 || o.Duration <= 0 {
			return cli.Usagef("--rounds and --duration are at least 1")
		}
		bar := c.progress()
		o.Progress = bar.show
		r, err := run(cmd.Context(), o)
		bar.end()
		return c.benchResult(r, err, asJSON)
	}
	return cmd
}

func benchFlags(cmd *cobra.Command, dir *string, asJSON *bool) {
	cmd.Flags().StringVar(dir, "dir", "", "where the data go; default: the system's temporary directory")
	cmd.Flags().BoolVar(asJSON, "json", false, "print JSON; -o json does as well")
}

// benchResult prints a report.
func (c *commands) benchResult(r interface{ Print(io.Writer) }, err error, asJSON bool) error {
	if err != nil {
		return err
	}
	switch {
	case asJSON || c.Format == "json":
		return c.JSON(r, "  ")
	case c.Format == "jsonl":
		b, err := json.Marshal(r)
		if err != nil {
			return fmt.Errorf("encode report: %w", err)
		}
		fmt.Fprintf(c.Out, "%s\n", b)
		return nil
	}
	r.Print(c.Out)
	return nil
}
