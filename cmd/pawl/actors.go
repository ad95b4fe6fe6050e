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
	return cli.Noun("actors", "Find, count, pause and purge actors",
		c.actorsList(), c.actorsCount(), c.actorHistory(),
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
