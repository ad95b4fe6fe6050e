package main

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
)

func (c *commands) purgeCommand() *cobra.Command {
	var typ string
	var older time.Duration
	var dryRun, yes bool
	cmd := &cobra.Command{
		Use: "purge TYPE/ID... | --type T --older D", Short: "Delete actors with their state, reminders and pending invocations", Args: cli.Args(0, -1),
		ValidArgsFunction: c.CompleteTarget,
	}
	flags := cmd.Flags()
	flags.StringVar(&typ, "type", "", "actors of this type, with --older")
	flags.DurationVar(&older, "older", 0, "only actors that have been idle for this long")
	flags.BoolVar(&dryRun, "dry-run", false, "list the selected actors, and change nothing")
	flags.BoolVar(&yes, "yes", false, "do not ask")
	_ = cmd.RegisterFlagCompletionFunc("type", c.CompleteType)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		switch {
		case len(args) > 0 && (typ != "" || older != 0):
			return cli.Usagef("%s takes either actors, or --type and --older", cmd.CommandPath())
		case len(args) == 0 && (typ == "" || older <= 0):
			return cli.Usagef("%s needs actors, or --type and --older", cmd.CommandPath())
		}
		return c.With(cmd, func(cl *client.Client) error {
			actors, err := purgeable(cmd, cl, args, typ, older)
			if err == nil && len(args) > 0 { // idle actors have no open invocations
				err = c.sayEffectsOfRemoval(cmd.Context(), cl, actors...)
			}
			if err != nil {
				return err
			}
			l := &cli.List{Head: []string{"ACTOR"}, Empty: "there are no such actors"}
			for _, a := range actors {
				l.Add(v1.Actor{Type: a.Type, ID: a.ID, Path: v1.ActorPath(a)}, a.String(), "", a.String())
			}
			if dryRun || len(actors) == 0 {
				return c.Show(l)
			}
			if !yes {
				c.Table(l)
				if err := c.Confirm(fmt.Sprintf("Delete %d actor(s) with their state?", len(actors))); err != nil {
					return err
				}
			}
			return c.purge(cmd, cl, actors)
		})
	}
	return cmd
}

// purgeable are the actors that were named, or those that are idle for so long.
func purgeable(cmd *cobra.Command, cl *client.Client, args []string, typ string, older time.Duration) (actors []engine.Actor, err error) {
	for _, arg := range args {
		a, err := cli.AnyActorArg(arg)
		if err != nil {
			return nil, err
		}
		if err := cli.KnownType(cmd.Context(), cl, a.Type); err != nil {
			return nil, err
		}
		actors = append(actors, a)
	}
	if typ == "" {
		return actors, nil
	}
	if err := cli.KnownType(cmd.Context(), cl, typ); err != nil {
		return nil, err
	}
	out, err := cl.PurgeMany(cmd.Context(), v1.PurgeMany{Type: typ, Older: older.String(), DryRun: true})
	for _, one := range out.Items {
		actors = append(actors, engine.Actor{Type: typ, ID: one.ID})
	}
	return actors, err
}

// manyAtOnce is how many one request acts on, so that there is progress to tell.
const manyAtOnce = 200

// purge purges actors, in parts. It continues after a refusal; the first one
// decides on the exit code.
func (c *commands) purge(cmd *cobra.Command, cl *client.Client, actors []engine.Actor) error {
	p := progress{c: c, verb: "purged", all: len(actors)}
	for len(actors) > 0 {
		part := v1.PurgeMany{Type: actors[0].Type}
		for len(actors) > 0 && len(part.IDs) < manyAtOnce && actors[0].Type == part.Type {
			part.IDs, actors = append(part.IDs, actors[0].ID), actors[1:]
		}
		out, err := cl.PurgeMany(cmd.Context(), part)
		if err != nil {
			return err
		}
		for _, one := range out.Items {
			a := engine.Actor{Type: part.Type, ID: one.ID}
			if err := p.did(a.String(), "", v1.Actor{Type: a.Type, ID: a.ID, Path: v1.ActorPath(a)}); err != nil {
				return err
			}
		}
		for id, why := range out.Refused {
			p.refused(fmt.Errorf("purge %s/%s: %w", part.Type, id, why))
		}
		p.tell()
	}
	return p.end()
}

// progress reports how far a bulk operation is, and its failures.
type progress struct {
	c         *commands
	verb      string
	all, done int
	failed    int
	first     error
}

// did tells of one that was done: a line for people, an item for programs.
func (p *progress) did(id, detail string, item any) error {
	p.done++
	switch p.c.Format {
	case "":
		fmt.Fprintf(p.c.Out, "%s %s%s\n", cli.Visible(id), p.verb, detail)
	case "id":
		_ = p.c.Verbatim(id) // the purge continues if standard output is closed
	default:
		return p.c.JSON(item, "")
	}
	return nil
}

// refused tells of one that was not done; of the first one at the end.
func (p *progress) refused(err error) {
	p.failed++
	if p.first == nil {
		p.first = err
		return
	}
	fmt.Fprintln(p.c.Errs, cli.VisibleLines(err.Error()))
}

// tell says how far it is, if that is far from the end.
func (p *progress) tell() {
	if n := p.done + p.failed; n < p.all && p.c.Colour {
		fmt.Fprintf(p.c.Errs, "%d of %d\n", n, p.all)
	}
}

func (p *progress) end() error {
	if p.failed > 0 && p.all > 1 {
		fmt.Fprintf(p.c.Errs, "%d of %d failed\n", p.failed, p.all)
	}
	return p.first
}
