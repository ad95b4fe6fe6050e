package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
	"github.com/pawl-go/pawl/internal/sys/shell"
)

func (c *commands) schedulesBackfill() *cobra.Command {
	var in v1.Backfill
	cmd := &cobra.Command{
		Use: "backfill WORKFLOW/ID NAME --from TIME", Short: "Start the runs that a schedule missed in a range of time", Args: cli.Args(2, 2),
		ValidArgsFunction: c.CompleteTarget,
	}
	cli.MomentFlag(cmd, &in.From, "from", "the start of the range: 3d, 2026-01-02, or 2026-01-02T15:04:05Z")
	cli.MomentFlag(cmd, &in.Until, "until", "the end, which is not part of the range (default: now)")
	cmd.Flags().BoolVar(&in.DryRun, "dry-run", false, "show which firings would start, and change nothing")
	cmd.Flags().BoolVar(&in.Repeat, "repeat", false, "also start the firings that may have run before")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if in.From == "" {
			return cli.Usagef("give the start of the range, as in --from 3d")
		}
		return c.onActor(cmd, args[0], func(cl *client.Client, a engine.Actor) error {
			done, err := cl.Backfill(cmd.Context(), a, args[1], in)
			if err != nil {
				return err
			}
			return c.showBackfilled(a.Type, &done, in.DryRun)
		})
	}
	return cmd
}

func (c *commands) showBackfilled(workflow string, done *v1.Backfilled, isPlan bool) error {
	switch c.Format {
	case "":
		fmt.Fprint(c.Out, describeBackfill(workflow, done, isPlan))
	case "id":
		for _, id := range done.Started {
			fmt.Fprintln(c.Out, workflow+"/"+id)
		}
		fmt.Fprint(c.Errs, adviseOnBackfill(workflow, done))
	default:
		return c.JSON(done, "")
	}
	return nil
}

func describeBackfill(workflow string, done *v1.Backfilled, isPlan bool) string {
	found, started, sum := "found  ", "started", "%d started, %d had a run already\n"
	if isPlan {
		found, started, sum = "found      ", "would start", "%d would start, %d have a run already\n"
	}
	var b strings.Builder
	list := func(verb string, ids, marked []string, mark string) {
		for _, id := range ids {
			if b.WriteString(verb + " " + cli.Visible(workflow+"/"+id)); slices.Contains(marked, id) {
				b.WriteString(mark)
			}
			b.WriteByte('\n')
		}
	}
	list(found, done.Found, done.Canceled, " (canceled)")
	list(started, done.Started, done.Unknown, " (may have run before)")
	fmt.Fprintf(&b, sum, len(done.Started), len(done.Found))
	return b.String() + adviseOnBackfill(workflow, done)
}

// adviseOnBackfill explains the firings that do not run, although their runs have not finished their work.
func adviseOnBackfill(workflow string, done *v1.Backfilled) string {
	if done.Canceled == nil {
		return ""
	}
	return fmt.Sprintf("%d run(s) were canceled after their code had started, so a part of their work may be done. To repeat such a firing, purge its run and backfill with --repeat: %s\n",
		len(done.Canceled), shell.Command("pawl purge", "", workflow+"/"+done.Canceled[0]))
}
