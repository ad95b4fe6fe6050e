package main

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
)

func (c *commands) eraseCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "erase TYPE/ID", Short: "Delete an actor and every record of its invocations", Args: cli.Args(1, 1),
		ValidArgsFunction: c.CompleteTarget,
	}
	yes := cmd.Flags().Bool("yes", false, "do not ask")
	dryRun := cmd.Flags().Bool("dry-run", false, "say which invocations would be canceled and which undos would run, and change nothing")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		a, err := cli.ActorArg(args[0])
		if err != nil {
			return err
		}
		return c.With(cmd, func(cl *client.Client) error {
			if err := cli.KnownType(cmd.Context(), cl, a.Type); err != nil {
				return err
			}
			if err := c.sayEffectsOfRemoval(cmd.Context(), cl, a); err != nil || *dryRun {
				return err
			}
			if !*yes {
				if err := c.Confirm(fmt.Sprintf("Erase %s with all its invocations?", cli.Visible(a.String()))); err != nil {
					return err
				}
			}
			done, err := cl.Erase(cmd.Context(), a)
			if err != nil {
				return err
			}
			if c.Format != "" {
				return c.JSON(done, "")
			}
			files := "the hosts' files keep the data until their journal and history expire"
			if !done.FilesBy.IsZero() {
				files = "the data leaves the engine's files by " + done.FilesBy.Local().Format(time.DateTime+" MST") + " if the engine runs"
			}
			_, err = fmt.Fprintf(c.Out, "%s erased, with %d invocation(s); %s\n", cli.Visible(a.String()), done.Invocations, files)
			return err
		})
	}
	return cmd
}
