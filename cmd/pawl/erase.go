package main

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/httpapi/v1/client"
)

func (c *commands) eraseCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "erase TYPE/ID", Short: "Purge an actor, and remove its invocations from lists, history, later backups and the files", Args: cli.Args(1, 1),
		Long: `Purge an actor, and remove its invocations with their inputs, results and errors.

Lists, history, events and later backups lack them at once. The command prints the time by
which the files do. A request with an old idempotency key does not run again, and the run of a
workflow keeps its id. The command first names the undos that it will send.`,
		Example: `  pawl actors erase Customer/ann`, ValidArgsFunction: c.CompleteTarget,
	}
	yes := cmd.Flags().Bool("yes", false, "do not ask")
	dryRun := cmd.Flags().Bool("dry-run", false, "say which invocations would be canceled and which undos sent, and change nothing")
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
			files := "the files of the hosts keep the data as long as their journal and history"
			if !done.FilesBy.IsZero() {
				files = "the files follow by " + done.FilesBy.Local().Format(time.DateTime+" MST") + " if the engine runs"
			}
			_, err = fmt.Fprintf(c.Out, "%s erased, with %d invocation(s); %s\n", cli.Visible(a.String()), done.Invocations, files)
			return err
		})
	}
	return cmd
}
