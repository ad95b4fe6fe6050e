package benchcmd

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/devtools/counter"
	"github.com/pawl-go/pawl/internal/devtools/measure"
)

func (c *commands) benchCall() *cobra.Command {
	var o counter.CallOptions
	var asJSON bool
	var profile string
	cmd := &cobra.Command{
		Use: "call", Short: "Measure calls to durable counters, compared with the same job without Pawl", Args: cli.Args(0, 0),
		Example: "  pawl bench call --clients 64 --keys 1000 --durability disk",
	}
	f := cmd.Flags()
	f.StringVar(&o.Job, "job", counter.JobCounter, "counter, or order: a workflow runs three actions")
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
		if o.Job != counter.JobCounter && o.Job != counter.JobOrder {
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
		o.Progress = bar.Show
		r, err := counter.Call(cmd.Context(), o)
		bar.End()
		return c.benchResult(r, err, asJSON)
	}
	return cmd
}

func (c *commands) benchServe() *cobra.Command {
	var o counter.ServeOptions
	var asJSON bool
	cmd := &cobra.Command{
		Use: "serve", Short: "Measure calls to a Go worker through pawl serve, compared with one process", Args: cli.Args(0, 0),
		Example: "  pawl bench serve",
	}
	f := cmd.Flags()
	f.IntVar(&o.Rounds, "rounds", 5, "rounds of each job, in which both sides take turns; medians are shown")
	f.DurationVar(&o.Duration, "duration", time.Second, "how long a round of one side")
	f.IntSliceVar(&o.Clients, "clients", []int{1, 64, 1024}, "clients, each of which waits for one call after the other")
	f.IntSliceVar(&o.Keys, "keys", []int{1, 1000}, "counters")
	benchFlags(cmd, &o.Dir, &asJSON)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if o.Rounds < 1 || o.Duration <= 0 || slices.Min(append(o.Clients, o.Keys...)) < 1 {
			return cli.Usagef("--rounds, --duration, --clients and --keys are at least 1")
		}
		var err error
		if o.Pawl, err = os.Executable(); err != nil {
			return err
		}
		bar := c.progress()
		o.Progress = bar.Show
		r, err := counter.Serve(cmd.Context(), o)
		bar.End()
		return c.benchResult(r, err, asJSON)
	}
	return cmd
}

func (c *commands) progress() *measure.Bar { return measure.NewBar(c.Errs, cli.MovesCursor(c.Errs)) }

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
