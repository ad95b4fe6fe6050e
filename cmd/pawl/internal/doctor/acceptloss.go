package doctor

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/leader"
)

// acceptWait bounds pawl accept-loss, which waits for the servers, and for the lease of the last leader.
const acceptWait = 5 * time.Minute

func (c *commands) acceptLossCommand() *cobra.Command {
	return &cobra.Command{
		Use: "accept-loss", Short: "Continue after PostgreSQL or Kafka has lost acknowledged records", Args: cli.Args(0, 0),
		Long: `Continue after PostgreSQL or Kafka has lost acknowledged records.

The engine stops at such a loss, because the lost steps may run again, or never. If a server still has
the records, do not use this command: make that server the primary, and restart the application.
Otherwise the command records the loss, and the running processes continue from the older data.
A later loss stops the engine again.`,
		Example: "  pawl accept-loss --engine postgres://db.example.org/shop",
		RunE:    func(cmd *cobra.Command, _ []string) error { return c.acceptLoss(cmd.Context()) },
	}
}

func (c *commands) acceptLoss(ctx context.Context) error {
	named := c.engineName()
	if !cli.Shared(named) {
		return cli.Usagef("name the engine's postgres: or kafka: URL with --engine, not %q. For a host of pawl serve --hosts, use pawl hosts accept-loss", engine.Redact(named))
	}
	u, err := engine.ParseURL(named)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, acceptWait)
	defer cancel()
	loss, err := leader.AcceptLoss(ctx, u, c.GuestOptions())
	if err != nil {
		return fmt.Errorf("accept the loss: %w", err)
	}
	fmt.Fprintf(c.Out, "The loss is recorded, and the engine continues: %s.\nCompare the newest work with your outside records.\n", loss.Cause)
	return nil
}
