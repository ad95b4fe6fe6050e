package benchcmd

import (
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/bench"
	"github.com/pawl-go/pawl/internal/bench/measure"
)

func (c *commands) benchLanguages() *cobra.Command {
	var o bench.LanguagesOptions
	var asJSON bool
	cmd := &cobra.Command{
		Use: "languages", Short: "Measure calls in Node, Python and Java, compared with KAR and Restate; needs a checkout of Pawl", Args: cli.Args(0, 0),
		Example: "  pawl bench languages --language python --alone",
	}
	languages, durabilities := []string{"node", "python", "java"}, []string{measure.Process, measure.Disk}
	f := cmd.Flags()
	f.IntVar(&o.Rounds, "rounds", 5, "rounds of each job, in which all sides take turns; medians are shown")
	f.DurationVar(&o.Duration, "duration", time.Second, "how long a round of one side")
	f.StringSliceVar(&o.Languages, "language", languages, "the languages to measure: node, python, java")
	f.StringSliceVar(&o.Durabilities, "durability", durabilities, "the durabilities to measure: process, disk")
	f.BoolVar(&o.Alone, "alone", false, "leave out KAR's clients, Restate and DBOS, and their download")
	f.BoolVar(&o.Postgres, "postgres", false, "measure instead an order from Python on a private PostgreSQL, beside DBOS for Python")
	benchFlags(cmd, &o.Dir, &asJSON)
	cmd.RunE = func(cmd *cobra.Command, _ []string) (err error) {
		someOf := func(all, given []string) bool {
			return len(given) > 0 && !slices.ContainsFunc(given, func(s string) bool { return !slices.Contains(all, s) })
		}
		if o.Rounds < 1 || o.Duration <= 0 || !someOf(languages, o.Languages) || !someOf(durabilities, o.Durabilities) {
			return cli.Usagef("--rounds and --duration are at least 1, --language is node, python or java, --durability process or disk")
		}
		if o.Pawl, err = os.Executable(); err != nil {
			return err
		}
		bar := c.progress()
		o.Progress = bar.show
		r, err := bench.Languages(cmd.Context(), o)
		bar.end()
		return c.benchResult(r, err, asJSON)
	}
	return cmd
}
