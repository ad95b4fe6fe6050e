package benchcmd

import (
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/bench"
)

func (c *commands) benchKafka() *cobra.Command {
	var o bench.KafkaOptions
	var asJSON bool
	cmd := &cobra.Command{
		Use: "kafka [URL]", Short: "Measure calls and failures on Kafka and Redis, compared with bare Kafka and direct HTTP", Args: cli.Args(0, 1),
		Long: `Measures calls and failures on Kafka and Redis, compared with bare Kafka and direct HTTP.

Without a URL the command starts brokers and a Redis on this machine, which needs Java 25,
Maven and redis-server. With the URL of an engine it uses those servers: it creates topics
and keys whose names begin with pawl.bench., and deletes them at the end.`,
		Example: "  pawl bench kafka --brokers 1\n  pawl bench kafka 'kafka://b1:9092,b2:9092?redis=redis://r1:6379' --json",
	}
	cmd.Flags().IntSliceVar(&o.Brokers, "brokers", []int{1, 3}, "sizes of the clusters to start, one after the other")
	sharedBenchFlags(cmd, &o.SharedOptions)
	benchFlags(cmd, &o.Dir, &asJSON)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if len(args) > 0 {
			o.URL = args[0]
		}
		switch {
		case len(args) > 0 && !strings.HasPrefix(o.URL, "kafka://"):
			return cli.Usagef("the URL has the form kafka://HOST:9092?redis=redis://HOST:6379")
		case len(args) > 0 && cmd.Flags().Changed("brokers"):
			return cli.Usagef("--brokers starts servers on this machine: leave it out, or the URL")
		case slices.Min(o.Brokers) < 1:
			return cli.Usagef("--brokers is at least 1")
		}
		bar := c.progress()
		o.Progress = bar.show
		r, err := bench.Kafka(cmd.Context(), o)
		bar.end()
		return c.benchResult(r, err, asJSON)
	}
	return cmd
}

// sharedBenchFlags adds the flags of a benchmark of an engine that any process can take over, and their check.
func sharedBenchFlags(cmd *cobra.Command, o *bench.SharedOptions) {
	f := cmd.Flags()
	f.IntVar(&o.Rounds, "rounds", 5, "rounds of each job, in which all sides take turns; medians are shown, and the longest of all")
	f.IntVar(&o.Calls, "calls", 10_000, "calls of a single client on each side, in all rounds together")
	f.IntSliceVar(&o.Clients, "clients", []int{64, 1024}, "clients of the jobs with many")
	f.IntVar(&o.Keys, "keys", 1000, "counters of the jobs with many clients")
	f.DurationVar(&o.Duration, "duration", time.Second, "duration of a round with many clients")
	f.IntVar(&o.Live, "live", 100_000, "actors in memory when the leader ends")
	cmd.PreRunE = func(*cobra.Command, []string) (err error) {
		if min(o.Rounds, o.Calls, o.Keys, o.Live, slices.Min(o.Clients)) < 1 || o.Duration <= 0 {
			return cli.Usagef("--rounds, --calls, --clients, --keys, --duration and --live are at least 1")
		}
		o.Pawl, err = os.Executable()
		return err
	}
}
