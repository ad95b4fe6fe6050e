package serve

import (
	"log/slog"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/webhook"
)

// The URL of the webhook has no flag, since it is usually a secret, and other users can read the arguments of a process.

func (c *commands) checkWebhook() error {
	if err := webhook.Check(c.Getenv(webhook.Variable)); err != nil {
		return cli.Usagef("%v", err)
	}
	return nil
}

func (c *commands) startWebhook(eng engine.Engine, app string, log *slog.Logger) (stop func()) {
	return webhook.Start(eng, webhook.Config{URL: c.Getenv(webhook.Variable), App: app, Logger: log})
}
