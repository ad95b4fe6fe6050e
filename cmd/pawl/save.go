package main

import (
	"encoding/json"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
)

func (c *commands) saveCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "save ID FILE", Short: "Save an open or parked run of a workflow, to replay it in a test or a debugger", Args: cli.Args(2, 2),
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return c.With(cmd, func(cl *client.Client) error {
			var saved json.RawMessage
			if err := cl.Report(cmd.Context(), "/v1/invocations/"+v1.Segment(args[0])+"/saved", nil, &saved); err != nil {
				return err
			}
			if err := os.WriteFile(args[1], append(saved, '\n'), 0o600); err != nil {
				return err
			}
			fmt.Fprintf(c.Errs, "saved to %s; keep the file as private as a backup\n", cli.Visible(args[1]))
			return nil
		})
	}
	return cmd
}
