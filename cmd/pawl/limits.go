package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
	"github.com/pawl-go/pawl/internal/sys/shell"
)

func (c *commands) limitsCommand() *cobra.Command {
	return cli.Noun("limits", "Show the calls that wait for limits, and change limits",
		c.Watchable(c.limitsLs()), c.limitsSet(),
		c.limitsVerb("pause", "paused", "Pause a limit: start no new work under it", func(o *engine.Override) { o.Paused = true }),
		c.limitsVerb("unpause", "unpaused", "End the pause of a limit", func(o *engine.Override) { o.Paused = false }),
		c.limitsVerb("reset", "reset", "Restore the numbers that the code gives a limit", func(o *engine.Override) { *o = engine.Override{} }))
}

func (c *commands) limitsLs() *cobra.Command {
	cmd := &cobra.Command{Use: "ls [NAME]", Short: "List the limits, the runs that hold their slots, and the calls that have waited longest", Args: cli.Args(0, 1)}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return showReportWith(c, cmd, "/v1/limits", nil, func(cl *client.Client, l *cli.List, all *report.Limits) {
			rows := 5 // of each limit
			l.Empty = "no limit was used since the engine started"
			if len(args) > 0 {
				all.Items = slices.DeleteFunc(all.Items, func(x report.Limit) bool { return x.Name != args[0] })
				rows, l.Empty = 100, unusedLimit(args[0])
			}
			drawLimits(l, all.Items, rows, func(p report.Place) string { return statusOfPlace(cmd.Context(), cl, p) })
		})
	}
	return cmd
}

func unusedLimit(name string) string {
	return "no limit " + name + " was used since the engine started"
}

func drawLimits(l *cli.List, limits []report.Limit, rows int, status func(report.Place) string) {
	l.Head = []string{"LIMIT", "RUNNING", "WAITING", "LONGEST", "ALLOWS"}
	shares := &cli.List{Head: []string{"LIMIT", "SHARE", "RUNNING", "WAITING"}}
	waiters := &cli.List{Head: []string{"LIMIT", "INVOCATION", "METHOD", "PRIORITY", "WAITED", "WHY"}}
	places := &cli.List{Head: []string{"LIMIT", "PLACE TAKEN BY", "SHARE", "FOR", "STATUS"}}
	for _, x := range limits {
		allows, longest := allowance(x.Limit), ""
		if x.OpenRuns {
			allows = "open runs: " + allows
			addPlaces(places, &x, rows, status)
		}
		if x.Shards > 1 {
			allows += ", in each shard"
		}
		if x.Override.Paused {
			allows = "nothing"
		}
		if x.Override != (engine.Override{}) {
			allows += " (set by an operator; in the code: " + allowance(x.Code) + ")"
		}
		if x.Waiting > 0 {
			longest = cli.Short(x.Longest)
		}
		l.Add(x, x.Name, "", x.Name, strconv.Itoa(x.Running), strconv.Itoa(x.Waiting), longest, allows)
		for _, s := range x.Shares[:min(rows, len(x.Shares))] {
			shares.Add(s, "", "", x.Name, x.Share+"="+s.Value, strconv.Itoa(s.Running), strconv.Itoa(s.Waiting))
		}
		for _, w := range x.Waiters[:min(rows, len(x.Waiters))] {
			waiters.Add(w, "", "", x.Name, w.ID, wording.Call(w.Type, w.Actor, w.Method), w.Priority, cli.Short(time.Since(w.Since)), w.Why)
		}
	}
	l.Below = slices.DeleteFunc([]*cli.List{shares, places, waiters}, func(x *cli.List) bool { return len(x.Rows) == 0 })
}

// addPlaces adds up to so many rows for the runs that have the places of a limit.
func addPlaces(l *cli.List, x *report.Limit, rows int, status func(report.Place) string) {
	shown := x.Places[:min(rows, len(x.Places))]
	for _, p := range shown {
		share := ""
		if x.Share != "" {
			share = x.Share + "=" + p.Share
		}
		l.Add(p, "", "", x.Name, p.Type+"/"+p.Actor, share, cli.Short(time.Since(p.Since)), status(p))
	}
	if len(shown) < len(x.Places) {
		l.Say("%d of %d slots; %s shows more", len(shown), max(x.Running, len(x.Places)), shell.Command("pawl limits ls", "", x.Name))
	}
}

// statusOfPlace returns the status of the run that has a place.
func statusOfPlace(ctx context.Context, cl *client.Client, p report.Place) string {
	if p.Lent {
		return "lent its slot to a child"
	}
	if p.Ended {
		return "has ended; its undos or children are open"
	}
	in, err := cl.Invocation(ctx, p.ID)
	if err != nil { // it was purged meanwhile, or its shard is away
		return "unknown"
	}
	return string(in.Status)
}

// allowance returns a text such as "10 at once, 3 for each tenant".
func allowance(l engine.Limit) string {
	var parts []string
	if l.AtOnce > 0 {
		parts = append(parts, fmt.Sprintf("%d at once", l.AtOnce))
	}
	if l.RateEach > 0 {
		parts = append(parts, fmt.Sprintf("%d in %s for each %s", l.RateEach, cmp.Or(l.Per, time.Second), l.Share))
	}
	if l.Each > 0 {
		parts = append(parts, fmt.Sprintf("%d for each %s", l.Each, cmp.Or(l.Share, "share")))
	}
	if l.Rate > 0 {
		parts = append(parts, fmt.Sprintf("%d in %v", l.Rate, cmp.Or(l.Per, time.Second)))
	}
	return cmp.Or(strings.Join(parts, ", "), "no bound known")
}

func (c *commands) limitsSet() *cobra.Command {
	var to engine.Override
	cmd := c.limitsVerb("set", "set", "Override the numbers of a limit", func(o *engine.Override) {
		o.AtOnce, o.Each = cmp.Or(to.AtOnce, o.AtOnce), cmp.Or(to.Each, o.Each)
		if to.Rate > 0 {
			o.Rate, o.Per = to.Rate, to.Per
		}
	})
	cmd.Flags().IntVar(&to.AtOnce, "at-once", 0, "maximum number that run at once")
	cmd.Flags().IntVar(&to.Each, "each", 0, "maximum number that run at once for each share, such as each tenant")
	cmd.Flags().IntVar(&to.Rate, "rate", 0, "maximum number that start in the period --per")
	cmd.Flags().DurationVar(&to.Per, "per", 0, "the period of --rate, such as 1s")
	cmd.PreRunE = func(cmd *cobra.Command, args []string) error {
		for flag, n := range map[string]int{"at-once": to.AtOnce, "each": to.Each, "rate": to.Rate} {
			if n <= 0 && cmd.Flags().Changed(flag) {
				return cli.Usagef("--%s must be positive; to let nothing start, use %s", flag, shell.Command("pawl limits pause", "", args[0]))
			}
		}
		if to == (engine.Override{}) || (to.Rate == 0) != (to.Per == 0) {
			return cli.Usagef("give --at-once, --each, or --rate with --per")
		}
		return nil
	}
	return cmd
}

// limitsVerb returns a command that changes the override of a limit.
func (c *commands) limitsVerb(verb, done, short string, change func(*engine.Override)) *cobra.Command {
	cmd := &cobra.Command{Use: verb + " NAME", Short: short, Args: cli.Args(1, 1)}
	anyway := cmd.Flags().Bool("anyway", false, "change the limit even if it was not used since the engine started")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return c.With(cmd, func(cl *client.Client) error {
			var all report.Limits
			if err := cl.Report(cmd.Context(), "/v1/limits", nil, &all); err != nil {
				return err
			}
			var o engine.Override
			if i := slices.IndexFunc(all.Items, func(l report.Limit) bool { return l.Name == args[0] }); i >= 0 {
				o = all.Items[i].Override
			} else if !*anyway {
				return &cli.Failure{Exit: v1.ExitNotFound, Text: unusedLimit(args[0]), Next: "check the name with pawl limits ls; to change a limit before its first use, add --anyway"}
			}
			change(&o)
			if isOnlyOnRuns(all.Items, args[0]) && cmd.Flags().Changed("rate") {
				return cli.Usagef("%s is a limit on open runs, which has no rate: give --at-once or --each", args[0])
			}
			if err := cl.SetLimit(cmd.Context(), args[0], o); err != nil {
				return err
			}
			return c.Did(done, args[0])
		})
	}
	return cmd
}

// isOnlyOnRuns reports whether a limit on open runs has the name, and no limit of methods or actions.
func isOnlyOnRuns(limits []report.Limit, name string) bool {
	has := func(openRuns bool) bool {
		return slices.ContainsFunc(limits, func(l report.Limit) bool { return l.Name == name && l.OpenRuns == openRuns })
	}
	return has(true) && !has(false)
}
