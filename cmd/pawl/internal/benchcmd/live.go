package benchcmd

import (
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/bench"
)

func (c *commands) benchLive() *cobra.Command {
	var o bench.LiveOptions
	var asJSON bool
	cmd := &cobra.Command{
		Use: "live", Short: "Measure appends to logs, streams of previews, and many readers", Args: cli.Args(0, 0),
		Example: "  pawl bench live --streams 100 --on pawl:./data",
	}
	f := cmd.Flags()
	f.IntVar(&o.Entries, "entries", 1_000_000, "entries of the long log")
	f.IntVar(&o.Streams, "streams", 1000, "actions that each show 50 tokens a second to a reader")
	f.IntVar(&o.Readers, "readers", 10_000, "readers of one log, of which half never read")
	f.IntVar(&o.Rounds, "rounds", 3, "rounds of each job, in which all sides take turns; medians are shown")
	f.DurationVar(&o.Duration, "duration", 2*time.Second, "how long a round of one side")
	f.StringVar(&o.Engine, "on", "", "URL of an engine without data, in place of the embedded one")
	benchFlags(cmd, &o.Dir, &asJSON)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if min(o.Entries, o.Streams, o.Readers, o.Rounds) < 1 || o.Duration <= 0 {
			return cli.Usagef("--entries, --streams, --readers, --rounds and --duration are at least 1")
		}
		bar := c.progress()
		o.Progress = bar.show
		r, err := bench.Live(cmd.Context(), o)
		bar.end()
		return c.benchResult(r, err, asJSON)
	}
	return cmd
}
