package benchcmd

import (
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/bench"
)

func (c *commands) benchHTTP() *cobra.Command {
	var o bench.HTTPOptions
	var asJSON bool
	cmd := &cobra.Command{
		Use: "http", Short: "Measure HTTP calls through pawl run, compared with direct HTTP", Args: cli.Args(0, 0),
		Example: "  pawl bench http --dir /var/lib/pawl --rounds 9",
	}
	f := cmd.Flags()
	f.IntVar(&o.Rounds, "rounds", 5, "rounds of each job, in which all sides take turns; medians are shown")
	f.DurationVar(&o.Duration, "duration", time.Second, "how long a round of one side")
	f.IntVar(&o.Clients, "clients", 64, "clients of the jobs with many")
	f.IntVar(&o.Keys, "keys", 1000, "counters of the jobs with many clients")
	benchFlags(cmd, &o.Dir, &asJSON)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if o.Rounds < 1 || o.Duration <= 0 || o.Clients < 2 || o.Keys < 1 {
			return cli.Usagef("--rounds, --duration and --keys are at least 1, --clients at least 2")
		}
		var err error
		if o.Pawl, err = os.Executable(); err != nil {
			return err
		}
		bar := c.progress()
		o.Progress = bar.show
		r, err := bench.HTTP(cmd.Context(), o)
		bar.end()
		return c.benchResult(r, err, asJSON)
	}
	return cmd
}

func (c *commands) benchServe() *cobra.Command {
	var o bench.ServeOptions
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
		o.Progress = bar.show
		r, err := bench.Serve(cmd.Context(), o)
		bar.end()
		return c.benchResult(r, err, asJSON)
	}
	return cmd
}

func (c *commands) benchRecovery() *cobra.Command {
	var o bench.RecoveryOptions
	var asJSON bool
	cmd := &cobra.Command{
		Use: "recovery", Short: "Measure the outage when a worker or the server is killed or stopped, or workers join", Args: cli.Args(0, 0),
		Example: "  pawl bench recovery",
	}
	f := cmd.Flags()
	f.IntVar(&o.Rounds, "rounds", 5, "rounds of each job; medians are shown, and the longest of all")
	f.IntVar(&o.Failures, "failures", 3, "failures of each kind in a round")
	f.DurationVar(&o.Duration, "duration", 2*time.Second, "how long a round of calls while others join and leave")
	f.DurationVar(&o.Heartbeat, "heartbeat-timeout", 3*time.Second, "the server's heartbeat timeout")
	benchFlags(cmd, &o.Dir, &asJSON)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if o.Rounds < 1 || o.Failures < 1 || o.Duration <= 0 || o.Heartbeat <= 0 {
			return cli.Usagef("--rounds, --failures, --duration and --heartbeat-timeout are at least 1")
		}
		var err error
		if o.Pawl, err = os.Executable(); err != nil {
			return err
		}
		bar := c.progress()
		o.Progress = bar.show
		r, err := bench.Recovery(cmd.Context(), o)
		bar.end()
		return c.benchResult(r, err, asJSON)
	}
	return cmd
}
