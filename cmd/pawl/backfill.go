package main

import (
	"context"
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
	c.MomentFlag(cmd, &in.From, "from", "the start of the range: 3d, 2026-01-02, or 2026-01-02T15:04:05Z")
	c.MomentFlag(cmd, &in.Until, "until", "the end, which is not part of the range (default: now)")
	cmd.Flags().BoolVar(&in.DryRun, "dry-run", false, "show which firings would start, and change nothing")
	yes := cmd.Flags().Bool("yes", false, "do not ask")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if in.From == "" {
			return cli.Usagef("give the start of the range, as in --from 3d")
		}
		return c.onActor(cmd, args[0], func(cl *client.Client, a engine.Actor) error {
			if !in.DryRun && !*yes && cli.IsTerminal(c.In) {
				if err := c.confirmBackfill(cmd.Context(), cl, a, args[1], &in); err != nil {
					return err
				}
			}
			done, err := cl.Backfill(cmd.Context(), a, args[1], in)
			if err != nil {
				return err
			}
			return c.showBackfilled(a.Type, &done, in.DryRun)
		})
	}
	return cmd
}

// confirmBackfill shows the plan and asks, if a firing may have run before. The range then begins with the first firing of the plan that starts.
func (c *commands) confirmBackfill(ctx context.Context, cl *client.Client, a engine.Actor, name string, in *v1.Backfill) error {
	plan, err := cl.Backfill(ctx, a, name, v1.Backfill{From: in.From, Until: in.Until, DryRun: true})
	if err != nil || plan.Unknown == nil {
		return err
	}
	in.From = timeOfFiring(plan.Started[0]) // an age would move on while the operator reads
	fmt.Fprint(c.Errs, describeBackfill(a.Type, &plan, true))
	return c.Confirm(fmt.Sprintf("Start %d firing(s), of which %d may have run before?", len(plan.Started), len(plan.Unknown)))
}

func timeOfFiring(run string) string { return run[strings.LastIndexByte(run, '@')+1:] }

func (c *commands) showBackfilled(workflow string, done *v1.Backfilled, isPlan bool) error {
	switch c.Format {
	case "":
		fmt.Fprint(c.Out, describeBackfill(workflow, done, isPlan))
	case "id":
		for _, id := range done.Started {
			fmt.Fprintln(c.Out, workflow+"/"+id)
		}
		fmt.Fprint(c.Errs, adviseOnBackfill(workflow, done, isPlan))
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
	return b.String() + adviseOnBackfill(workflow, done, isPlan)
}

// adviseOnBackfill explains the firings that may run twice, and those that do not run although their runs have not finished their work.
func adviseOnBackfill(workflow string, done *v1.Backfilled, isPlan bool) string {
	var b strings.Builder
	if n := len(done.Unknown); n > 0 {
		times, advice := timeOfFiring(done.Unknown[0]), "Cancel the new runs that you do not want."
		if n > 1 {
			times += " to " + timeOfFiring(done.Unknown[n-1])
		}
		if isPlan {
			advice = "Choose a range without the times that already ran."
		}
		fmt.Fprintf(&b, "Pawl does not know whether %d of these firings have run (%s): it forgets a run after its Keep, or at a purge. %s\n",
			n, cli.Visible(times), advice)
	}
	if n := len(done.Canceled); n > 0 {
		fmt.Fprintf(&b, "%d run(s) were canceled after their code had started, so a part of their work may be done. To repeat such a firing, purge its run and backfill again: %s\n",
			n, shell.Command("pawl purge", "", workflow+"/"+done.Canceled[0]))
	}
	return b.String()
}
