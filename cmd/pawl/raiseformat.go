package main

import (
	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/httpapi/v1/client"
)

func (c *commands) raiseFormatCommand() *cobra.Command {
	var yes bool
	cmd := &cobra.Command{
		Use: "raise-format", Short: "Finish an upgrade of Pawl: switch the data to the new format", Args: cli.Args(0, 0),
	}
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		return c.With(cmd, func(cl *client.Client) error {
			if !yes {
				all, err := cl.Components(cmd.Context())
				if err != nil {
					return err
				}
				if err := c.Confirm("Raise the format of " + all.App + ", so that a release with an older format cannot open its data?"); err != nil {
					return err
				}
			}
			if err := cl.RaiseFormat(cmd.Context()); err != nil {
				return err
			}
			return c.Did("raised", "format")
		})
	}
	return cmd
}
