package main

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
)

func (c *commands) releasesCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "releases", Short: "Show which versions of your application open runs still need, and roll back", Args: cli.Args(0, 0)}
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		err := showReport(c, cmd, "/v1/releases", nil, drawReleases)
		if err == nil && c.HadGaps() { // a script must not retire a release for which it sees no runs
			return &cli.Failure{Exit: v1.ExitNobody, Text: "this list cannot show that a release is no longer needed", Next: "ask again when all shards answer"}
		}
		return err
	}
	cmd.AddCommand(
		c.useReleaseCommand(),
		c.barCommand("bar", "barred", "Stop giving work to a release", true),
		c.barCommand("unbar", "unbarred", "Let a barred release get work again", false))
	return c.Watchable(cmd)
}

func drawReleases(l *cli.List, all *report.Releases) {
	l.Head, l.Empty = []string{"RELEASE", "STATE", "WORKERS", "OPEN RUNS"}, "no worker has a version: set PAWL_APP_VERSION"
	needs := &cli.List{Head: []string{"NEEDED", "BY RUNS", "PARKED", "WORKFLOW", "DIFFERS AT", "ON", "EXAMPLE"}}
	var sentences []string
	for _, r := range all.Items {
		name := cmp.Or(r.Version, "(none)")
		l.Add(r, r.Version, "", name, stateOfRelease(r), strconv.Itoa(r.Workers), strconv.Itoa(r.Runs))
		noteRetirement(l, r)
		for _, n := range r.NeededBy {
			needs.Add(n, "", "", name, strconv.Itoa(n.Runs), strconv.Itoa(n.Parked), n.Workflow, n.Step, cmp.Or(n.DiffersOn, "(none)"), n.Workflow+"/"+n.Example)
		}
		if r.Summary != "" {
			sentences = append(sentences, r.Summary)
		}
	}
	if sentences != nil {
		needs.Note, l.Below = strings.Join(sentences, "; "), []*cli.List{needs}
	}
}

func stateOfRelease(r report.Release) string {
	switch {
	case r.Barred:
		return "barred"
	case r.Current:
		return "current"
	case r.Workers == 0:
		return "down"
	case r.Retiring:
		return "retiring"
	}
	return "up"
}

const currentIsDown = "%s is current, and none of its workers is up: start one, since runs may wait for it"

// noteRetirement says how far the change to the current release has come.
func noteRetirement(l *cli.List, r report.Release) {
	switch {
	case r.Current && !r.Barred && r.Workers == 0:
		l.Say(currentIsDown, r.Version)
	case !r.Retiring || r.Workers == 0:
	case r.CanGo:
		l.Say("%s can go: no open run needs it", r.Version)
	case r.Runs > 0:
		l.Say("keep %s: %d open run(s) may need it", r.Version, r.Runs)
	case r.Schedules > 0:
		l.Say("keep %s: it has set the input of %d schedule(s), such as %s; set them again from the current release, or remove them", r.Version, r.Schedules, cli.Visible(r.ExampleSchedule))
	default:
		l.Say("keep %s until its requests and undos have ended, and a release is up that takes its work", r.Version)
	}
}

func (c *commands) useReleaseCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "use VERSION", Short: "Make a release current, as for a roll-back: other releases get only the work that needs them", Args: cli.Args(1, 1),
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return c.With(cmd, func(cl *client.Client) error {
			if err := cl.UseRelease(cmd.Context(), args[0]); err != nil {
				return err
			}
			up, err := cl.Workers(cmd.Context()) // after an error only the warning is missing
			if err == nil && !slices.ContainsFunc(up.Items, func(x v1.Worker) bool { return x.Version == args[0] && len(x.Types) > 0 }) {
				fmt.Fprintf(c.Errs, currentIsDown+"\n", cli.Visible(args[0]))
			}
			return c.Did("using", args[0])
		})
	}
	return cmd
}

func (c *commands) barCommand(verb, done, short string, on bool) *cobra.Command {
	cmd := &cobra.Command{Use: verb + " VERSION", Short: short, Args: cli.Args(1, 1)}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return c.With(cmd, func(cl *client.Client) error {
			if err := cl.Bar(cmd.Context(), args[0], on); err != nil {
				return err
			}
			return c.Did(done, args[0])
		})
	}
	return cmd
}
