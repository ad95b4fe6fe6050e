package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
	"github.com/pawl-go/pawl/internal/sys/shell"
)

func (c *commands) schedulesCommand() *cobra.Command {
	cmd := cli.Noun("schedules", "List, change, run, backfill and pause scheduled work (reminders)",
		c.Watchable(c.schedulesLs()), c.schedulesInput(), c.schedulesSet(), c.schedulesBackfill(),
		c.schedulesVerb("run", "started", "Fire reminders now, in addition to their schedules"),
		c.schedulesVerb("pause", "paused", "Pause reminders, so that they do not fire"),
		c.schedulesVerb("unpause", "unpaused", "Let paused reminders fire again"),
		c.schedulesVerb("rm", "removed", "Remove reminders"))
	return cmd
}

func (c *commands) schedulesLs() *cobra.Command {
	cmd := &cobra.Command{
		Use: "ls [TYPE[/ID]]", Short: "List the reminders and delayed tells that are due next", Args: cli.Args(0, 1), ValidArgsFunction: c.CompleteTarget,
	}
	most := cmd.Flags().Int("limit", 50, "maximum number of rows, up to 1000")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		of, err := typeOrActorArg(args)
		if err != nil {
			return err
		}
		p := parameters{"type": of.Type, "id": of.ID, "limit": strconv.Itoa(*most)}
		return showReportWith(c, cmd, "/v1/schedules", p, func(cl *client.Client, l *cli.List, all *report.Schedules) {
			drawSchedules(l, all)
			for _, s := range all.Items {
				if maySkip(s.Overlap) && c.Format == "" {
					noteSkipped(cmd.Context(), cl, l, &s)
				}
			}
		})
	}
	return cmd
}

func maySkip(overlap string) bool {
	o, _ := engine.ParseOverlap(overlap) // the engine has written the name
	return o.MaySkip()
}

func drawSchedules(l *cli.List, all *report.Schedules) {
	l.Head, l.Empty = []string{"NEXT", "ACTOR", "NAME", "METHOD", "WHEN", "LAST", "SET BY", "INPUT"}, "nothing is scheduled"
	for _, s := range all.Items {
		next, when, last, by := cli.Ago(s.Due), "once", "", ""
		if s.Paused {
			next = "paused"
		}
		if s.Cron != "" {
			when = s.Cron + " " + cmp.Or(s.Zone, "UTC")
		} else if s.Every != "" {
			when = "every " + s.Every
		}
		if s.Overlap != "" {
			when += ", overlap: " + s.Overlap
		}
		if s.Within != "" {
			when += ", within " + s.Within
		}
		if !s.Last.IsZero() {
			last = cli.Ago(s.Last)
		}
		if s.Edited {
			by = "operator"
		} else if s.Reminder != "" {
			by = "code"
		}
		l.Add(s, s.Reminder+s.ID, "", next, s.Type+"/"+s.Actor, s.Reminder+s.ID, wording.Method(s.Method), when, last, by, brief(s.Input, s.InputLarge, 40))
	}
	if n := all.Reminders + all.Tells; n > len(all.Items) {
		l.Say("the next %d of %d", len(all.Items), n)
	}
}

// noteSkipped names the last firing that a schedule has skipped, and the command that lists all of them.
func noteSkipped(ctx context.Context, cl *client.Client, l *cli.List, s *report.Schedule) {
	f := client.Filter{Only: string(engine.KeptRuns), Type: s.Type, Prefix: s.Actor + "@" + s.Reminder + "@", Status: string(engine.StatusCanceled), Error: "skipped:"}
	for in, err := range cl.Invocations(ctx, f, 1) {
		if err != nil {
			l.Say("the skipped firings of %s are not known: %v", s.Reminder, err)
			return
		}
		l.Say("%s of %s/%s last skipped a firing %s ago: pawl runs ls --workflow %s --prefix %s --with-error %s",
			s.Reminder, s.Type, s.Actor, cli.Ago(in.Ended), shell.Word(f.Type), shell.Word(f.Prefix), f.Error)
	}
}

func (c *commands) schedulesSet() *cobra.Command {
	var in v1.SetReminder
	anyway := false
	cmd := &cobra.Command{
		Use: "set TYPE/ID NAME [METHOD [JSON|@file|-]]", Short: "Create or change a reminder", Args: cli.Args(2, 4),
		ValidArgsFunction: c.CompleteTarget,
	}
	cmd.Flags().StringVar(&in.Cron, "cron", "", "minute, hour, day, month and weekday, or a shorthand such as @daily")
	cmd.Flags().StringVar(&in.Zone, "zone", "", "the time zone of --cron, such as Europe/Vienna; UTC by default")
	cmd.Flags().StringVar(&in.Delay, "delay", "", "time until the reminder first fires, such as 10m")
	cmd.Flags().StringVar(&in.At, "at", "", "when it first fires, such as 2026-01-02T15:04:05Z")
	cmd.Flags().StringVar(&in.Every, "every", "", "the period, if it repeats")
	cmd.Flags().StringVar(&in.Misfire, "misfire", "", "how many missed firings run after an outage: once (the default), all or none")
	cmd.Flags().StringVar(&in.Overlap, "overlap", "", "what a firing of a workflow does while an earlier run is open: in_order, allow, skip or wait")
	cmd.Flags().StringVar(&in.Within, "within", "", "deadline: cancel each firing after this time; 0 for none")
	cli.AnywayFlag(cmd, &anyway)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if len(args) > 2 {
			in.Method = args[2]
		}
		if len(args) == 4 {
			b, err := c.inputArg(args[3])
			if err != nil {
				return err
			}
			in.Input = json.RawMessage(b)
		}
		a, err := cli.ActorArg(args[0])
		if err != nil {
			return err
		}
		return c.With(cmd, func(cl *client.Client) error {
			if err := c.Sendable(cmd.Context(), cl, a.Type, anyway); err != nil {
				return err
			}
			if err := cl.Remind(cmd.Context(), a, args[1], in); err != nil {
				return err
			}
			return c.Did("set", args[1]+" of "+a.String())
		})
	}
	return cmd
}

func (c *commands) schedulesVerb(verb, done, short string) *cobra.Command {
	cmd := &cobra.Command{
		Use: verb + " TYPE/ID NAME...", Short: short, Args: cli.Args(2, -1), ValidArgsFunction: c.CompleteTarget,
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return c.onActor(cmd, args[0], func(cl *client.Client, a engine.Actor) error {
			there, err := cl.Reminders(cmd.Context(), a)
			if err != nil {
				return err
			}
			named := map[string]*v1.Reminder{}
			for i := range there {
				named[there[i].Name] = &there[i]
			}
			for _, name := range args[1:] {
				if named[name] == nil {
					return &cli.Failure{Exit: v1.ExitNotFound, Text: a.String() + " has no reminder " + name, Next: shell.Command("pawl schedules ls", "", a.String())}
				}
			}
			for _, name := range args[1:] {
				if verb == "rm" {
					err = cl.Unremind(cmd.Context(), a, name)
				} else {
					err = cl.OnReminder(cmd.Context(), a, name, verb)
				}
				if err != nil {
					return err
				}
				if err := c.didToReminder(verb, done, a, named[name]); err != nil {
					return err
				}
			}
			return nil
		})
	}
	return cmd
}

// didToReminder reports a command's success. A firing that obeys the option overlap need not start anything.
func (c *commands) didToReminder(verb, done string, a engine.Actor, r *v1.Reminder) error {
	if verb == "run" && maySkip(r.Overlap) {
		done = "fired"
		fmt.Fprintf(c.Errs, "the schedule has overlap: %s, so this firing may be skipped. Check with: pawl runs ls --workflow %s --prefix %s\n",
			r.Overlap, shell.Word(a.Type), shell.Word(a.ID+"@"+r.Name+"@"))
	}
	return c.Did(done, r.Name+" of "+a.String())
}

// onActor does something to an actor of a type that is known.
func (c *commands) onActor(cmd *cobra.Command, target string, do func(*client.Client, engine.Actor) error) error {
	a, err := cli.ActorArg(target)
	if err != nil {
		return err
	}
	return c.With(cmd, func(cl *client.Client) error {
		if err := cli.KnownType(cmd.Context(), cl, a.Type); err != nil {
			return err
		}
		return do(cl, a)
	})
}
