package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
)

func (c *commands) actorsCommand() *cobra.Command {
	most, prefix, state := 0, "", ""
	ls := &cobra.Command{Use: "ls TYPE", Short: "List the actors of a type that have state or pending requests", Args: cli.Args(1, 1), ValidArgsFunction: c.CompleteType}
	ls.Flags().IntVar(&most, "limit", 100, "maximum number of rows; 0: all")
	ls.Flags().StringVar(&prefix, "prefix", "", "only actors whose ids start with this text")
	ls.Flags().StringVar(&state, "state", "", "only actors in this state: busy, parked or paused")
	where := ls.Flags().String("where", "", "find by an indexed durable field: FIELD=VALUE, or the range FIELD=FROM..BELOW; a value is JSON, or else a string")
	ls.RunE = func(cmd *cobra.Command, args []string) error {
		return c.With(cmd, func(cl *client.Client) error {
			if err := cli.KnownType(cmd.Context(), cl, args[0]); err != nil {
				return err
			}
			return c.Watched(cmd.Context(), func() (*cli.List, error) {
				l := &cli.List{Head: []string{"ACTOR", "STATUS"}, Empty: "there is no " + args[0]}
				if *where != "" {
					l.Head, l.Empty = append(l.Head, "VALUE"), l.Empty+" with "+*where
				}
				for a, err := range cl.FindActors(cmd.Context(), parameters{"type": args[0], "prefix": prefix, "state": state, "where": *where}, most) {
					if err != nil {
						return nil, err
					}
					status := ""
					if a.Paused {
						status = "paused"
					}
					row := []string{a.Type + "/" + a.ID, status, cli.Brief(a.Value, 60)}
					l.Add(a, row[0], cli.Yellow, row[:len(l.Head)]...)
				}
				return l.First(most), nil
			})
		})
	}
	return cli.Noun("actors", "Find, count, pause and purge actors",
		c.Watchable(ls), c.actorsCount(), c.actorHistory(),
		c.actorAct("pause", "Pause actors: start no method on them until you unpause them", "paused", (*client.Client).Pause),
		c.actorAct("unpause", "Let paused actors continue", "unpaused", (*client.Client).Unpause),
		c.actorAct("deactivate", "Remove actors from memory; their durable state stays", "deactivated", (*client.Client).Deactivate),
		c.convertCommand(), c.purgeCommand(), c.eraseCommand(),
	)
}

// actorAct makes a command that does something to actors.
func (c *commands) actorAct(verb, short, done string, do func(*client.Client, context.Context, engine.Actor) error) *cobra.Command {
	cmd := &cobra.Command{
		Use: verb + " TYPE/ID...", Short: short, Args: cli.Args(1, -1),
		ValidArgsFunction: c.CompleteTarget,
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		var actors []engine.Actor
		for _, arg := range args {
			a, err := cli.ActorArg(arg)
			if err != nil {
				return err
			}
			actors = append(actors, a)
		}
		return c.With(cmd, func(cl *client.Client) error {
			for _, a := range actors {
				if err := cli.KnownType(cmd.Context(), cl, a.Type); err != nil {
					return err
				}
			}
			for _, a := range actors {
				if err := do(cl, cmd.Context(), a); err != nil {
					return fmt.Errorf("%s %s: %w", verb, a, err)
				}
				if err := c.Did(done, a.String()); err != nil {
					return err
				}
			}
			return nil
		})
	}
	return cmd
}
