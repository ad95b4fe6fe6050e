package main

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/engine/report"
	"github.com/pawl-go/pawl/internal/httpapi/v1"
	"github.com/pawl-go/pawl/internal/httpapi/v1/client"
)

func (c *commands) releasesCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "releases", Short: "Show which versions of the application open runs still need, and bar a bad one", Args: cli.Args(0, 0)}
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		err := showReport(c, cmd, "/v1/releases", nil, drawReleases)
		if err == nil && c.HadGaps() { // a script must not retire a release for which it sees no runs
			return &cli.Failure{Exit: v1.ExitNobody, Text: "this list cannot show that a release is no longer needed", Next: "ask again when all shards answer"}
		}
		return err
	}
	cmd.AddCommand(
		c.barCommand("bar", "barred", "Give no more work to a release; the runs in its memory and its busy actors go on there", true),
		c.barCommand("unbar", "unbarred", "Let a barred release get work again", false))
	return c.Watchable(cmd)
}

func drawReleases(l *cli.List, all *report.Releases) {
	l.Head, l.Empty = []string{"RELEASE", "STATE", "COMPONENTS", "OPEN RUNS"}, "no component has stated a version: set PAWL_APP_VERSION"
	needs := &cli.List{Head: []string{"NEEDED", "BY RUNS", "PARKED", "WORKFLOW", "DIFFERS AT", "ON", "EXAMPLE"}}
	var sentences []string
	for _, r := range all.Items {
		name, state := cmp.Or(r.Version, "(none)"), "down"
		if r.Barred {
			state = "barred"
		} else if r.Components > 0 {
			state = "up"
		}
		l.Add(r, r.Version, "", name, state, strconv.Itoa(r.Components), strconv.Itoa(r.Runs))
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
