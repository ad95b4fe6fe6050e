package billing

import (
	"context"
	_ "embed"
	"errors"
	"io"
	"log/slog"

	"github.com/pawl-go/pawl/queue/replica/config"
	"github.com/pawl-go/pawl/service"
)

// Hosts is the configuration of all three hosts, with the words DIR and ADDRESS still to be replaced.
//
//go:embed hosts.yaml
var Hosts string

// Serve runs one host of the file until ctx ends. Each service runs on the host that is the source of its queue.
func Serve(ctx context.Context, file *config.File, name string, customers io.Writer, log *slog.Logger) error {
	// snippet: run-file
	host, err := file.Open(name, config.Options{AcceptAppends: true, Logger: log}) // orders come through the control socket
	if err != nil {
		return err
	}
	err = service.RunFile(ctx, file, host, map[string]func(*service.Config) any{
		"stock": func(c *service.Config) any {
			c.Snapshots.Every, c.HoldBack = 500, true
			return NewStock()
		},
		"billing": func(c *service.Config) any {
			c.Snapshots.Every, c.HoldBack = 500, true
			return &Billing{}
		},
		"mail": func(c *service.Config) any {
			c.Stateless, c.HoldBack = true, true
			return Mail{From: name, To: customers}
		},
	})
	// end of snippet
	return errors.Join(err, host.Close())
}
