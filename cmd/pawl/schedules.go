package main

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/report"
	"github.com/pawl-go/pawl/internal/httpapi/v1"
	"github.com/pawl-go/pawl/internal/httpapi/v1/client"
)

func (c *cli) schedulesCommand() *cobra.Command {
	cmd := noun("schedules", "List, change, run and pause the reminders of actors",
		c.watchable(c.schedulesLs()), c.schedulesSet(),
		c.schedulesVerb("run", "started", "Tell the methods of reminders now, besides their schedules"),
		c.schedulesVerb("pause", "paused", "Stop the firings of reminders"),
		c.schedulesVerb("unpause", "unpaused", "Let paused reminders go on with their next times"),
		c.schedulesVerb("rm", "removed", "Remove reminders"))
	cmd.Aliases = []string{"reminders"}
	return cmd
}

func (c *cli) schedulesLs() *cobra.Command {
	cmd := &cobra.Command{
		Use: "ls [TYPE[/ID]]", Short: "List the reminders and delayed tells that are due next", Args: args(0, 1), ValidArgsFunction: c.completeTarget,
	}
	most := cmd.Flags().Int("limit", 50, "maximum number of rows, up to 1000")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		of, err := typeOrActorArg(args)
		if err != nil {
			return err
		}
		return showReport(c, cmd, "/v1/schedules", parameters{"type": of.Type, "id": of.ID, "limit": strconv.Itoa(*most)}, drawSchedules)
	}
	return cmd
}

func drawSchedules(l *list, all *report.Schedules) {
	l.head, l.empty = []string{"NEXT", "ACTOR", "NAME", "METHOD", "WHEN", "LAST", "SET BY", "INPUT"}, "nothing is scheduled"
	for _, s := range all.Items {
		next, when, last, by := ago(s.Due), "once", "", ""
		if s.Paused {
			next = "paused"
		}
		if s.Cron != "" {
			when = s.Cron + " " + cmp.Or(s.Zone, "UTC")
		} else if s.Every != "" {
			when = "every " + s.Every
		}
		if !s.Last.IsZero() {
			last = ago(s.Last)
		}
		if s.Edited {
			by = "operator"
		} else if s.Reminder != "" {
			by = "code"
		}
		l.add(s, s.Reminder+s.ID, "", next, s.Type+"/"+s.Actor, s.Reminder+s.ID, s.Method, when, last, by, brief(s.Input, 40))
	}
	if n := all.Reminders + all.Tells; n > len(all.Items) {
		l.say("the next %d of %d", len(all.Items), n)
	}
}

func (c *cli) schedulesSet() *cobra.Command {
	var in v1.SetReminder
	anyway := false
	cmd := &cobra.Command{
		Use: "set TYPE/ID NAME [METHOD [JSON|@file|-]]", Short: "Set a reminder; without a method, change only the given parts", Args: args(2, 4),
		Example: `  pawl schedules set Depot/main count Count --cron '0 2 * * *' --zone Europe/Vienna
  pawl schedules set Depot/main count --cron '0 4 * * *'`,
		ValidArgsFunction: c.completeTarget,
	}
	cmd.Flags().StringVar(&in.Cron, "cron", "", "minute, hour, day, month and weekday, or a shorthand such as @daily")
	cmd.Flags().StringVar(&in.Zone, "zone", "", "the time zone of --cron, such as Europe/Vienna; UTC by default")
	cmd.Flags().StringVar(&in.Delay, "delay", "", "until it first fires, such as 10m")
	cmd.Flags().StringVar(&in.At, "at", "", "when it first fires, such as 2026-01-02T15:04:05Z")
	cmd.Flags().StringVar(&in.Every, "every", "", "the period, if it repeats")
	cmd.Flags().StringVar(&in.Misfire, "misfire", "", "how many missed firings run after an outage: once (the default), all or none")
	anywayFlag(cmd, &anyway)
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
		a, err := actorArg(args[0])
		if err != nil {
			return err
		}
		return c.with(cmd, func(cl *client.Client) error {
			if err := c.sendable(cmd.Context(), cl, a.Type, anyway); err != nil {
				return err
			}
			if err := cl.Remind(cmd.Context(), a, args[1], in); err != nil {
				return err
			}
			return c.did("set", args[1]+" of "+a.String())
		})
	}
	return cmd
}

func (c *cli) schedulesVerb(verb, done, short string) *cobra.Command {
	cmd := &cobra.Command{
		Use: verb + " TYPE/ID NAME...", Short: short, Args: args(2, -1), ValidArgsFunction: c.completeTarget,
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return c.onActor(cmd, args[0], func(cl *client.Client, a engine.Actor) error {
			there, err := cl.Reminders(cmd.Context(), a)
			if err != nil {
				return err
			}
			for _, name := range args[1:] {
				if !slices.ContainsFunc(there, func(r v1.Reminder) bool { return r.Name == name }) {
					return &failure{exit: v1.ExitNotFound, text: a.String() + " has no reminder " + name, next: "pawl schedules ls " + a.String()}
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
				if err := c.did(done, name+" of "+a.String()); err != nil {
					return err
				}
			}
			return nil
		})
	}
	return cmd
}

// onActor does something to an actor of a type that is known.
func (c *cli) onActor(cmd *cobra.Command, target string, do func(*client.Client, engine.Actor) error) error {
	a, err := actorArg(target)
	if err != nil {
		return err
	}
	return c.with(cmd, func(cl *client.Client) error {
		if err := knownType(cmd.Context(), cl, a.Type); err != nil {
			return err
		}
		return do(cl, a)
	})
}
