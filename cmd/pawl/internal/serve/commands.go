// Package serve has the commands that run an engine or an application: pawl serve, run, dev and
// embed.
package serve

import (
	"io"
	"log/slog"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/server/sidecar"
	"github.com/pawl-go/pawl/internal/server/sidecar/pair"
	"github.com/pawl-go/pawl/internal/sys/memory"
)

type commands struct{ *cli.CLI }

// Commands returns the commands of this package.
func Commands(shared *cli.CLI) []*cobra.Command {
	c := &commands{shared}
	return []*cobra.Command{c.runCommand(), c.serveCommand(), c.devCommand(), c.embedCommand()}
}

// runCommand runs an application process with its runtime. The flag --watch
// makes it the watcher of such a pair instead.
func (c *commands) runCommand() *cobra.Command {
	cfg := sidecar.Config{}
	watch, durable := false, ""
	cmd := &cobra.Command{
		Use:     "run --app NAME [flags] -- COMMAND [ARGS]",
		Short:   "Run your application process, in any language, behind Pawl's HTTP runtime",
		Example: "  pawl run --app shop --actors Cart --engine pawl:./data -- node cart.js",
		Args:    cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if watch {
				return pair.Watch(c.In)
			}
			if cfg.App == "" {
				return cli.Usagef("say which application it is (--app NAME): %s", cmd.UseLine())
			}
			if len(args) == 0 {
				return cli.Usagef("say what to run, behind two dashes: %s", cmd.UseLine())
			}
			if durable != "" {
				cfg.Engine += separator(cfg.Engine) + "durability=" + durable
			}
			self, err := os.Executable()
			if err != nil {
				return err
			}
			cfg.Command, cfg.Watcher = args, []string{self, "run", "--watch"}
			cfg.Token = c.TokenOfEnvironment()
			cfg.Stdin, cfg.Stdout, cfg.Stderr = c.childInput(), c.Out, c.Errs
			cfg.Logger = slog.New(slog.NewTextHandler(c.Errs, nil))
			defer c.tuneRuntime(memory.Application)()
			code, err := sidecar.Run(cmd.Context(), cfg)
			if err != nil {
				return err
			}
			if code != 0 {
				os.Exit(code)
			}
			return nil
		},
	}
	f := cmd.Flags()
	f.StringVar(&cfg.App, "app", "", "name of the application (required)")
	f.StringSliceVar(&cfg.Actors, "actors", nil, "actor types that the command hosts")
	f.StringSliceVar(&cfg.Methods, "methods", nil, "their methods, as TYPE.METHOD: requests for other methods go to other workers (default: not known)")
	f.StringVar(&cfg.Service, "service", "", "name of the service that the command provides")
	f.StringVar(&cfg.Engine, "engine", "local:./data", "URL of the engine")
	f.StringVar(&durable, "durability", "", "of the engine: process, disk; default the engine's own")
	f.DurationVar(&cfg.Grace, "grace", 0, "time for running methods to finish at the end (default 7s)")
	f.DurationVar(&cfg.MissingTimeout, "missing-timeout", 0, "how long to wait for a worker that hosts a type (default 2m); with pawl serve, the server's setting applies")
	f.DurationVar(&cfg.BusyTimeout, "busy-timeout", 0, "how long a call waits for its turn on an actor; negative: forever (default 2m)")
	f.DurationVar(&cfg.IdleAfter, "idle-after", 0, "how long an actor may be idle before the command removes it from memory (default 10s)")
	f.DurationVar(&cfg.RequestTimeout, "request-timeout", 0, "value of KAR_REQUEST_TIMEOUT for clients (default none)")
	f.BoolVar(&cfg.H2C, "h2c", false, "speak HTTP/2 without TLS to the command")
	f.IntVar(&cfg.AppPort, "app-port", 0, "port at which the command listens (default a free one)")
	f.IntVar(&cfg.RuntimePort, "runtime-port", 0, "port of the runtime (default a free one)")
	f.Var(&cfg.Hosts, "allow-host", allowHostHelp)
	f.BoolVar(&watch, "watch", false, "be the watcher of a pair")
	_ = f.MarkHidden("watch") // it is there
	return cmd
}

// separator stands before the next parameter of a URL.
func separator(engineURL string) string {
	if strings.Contains(engineURL, "?") {
		return "&"
	}
	return "?"
}

// childInput returns the command's standard input: that of this process, unless it is a
// terminal, which belongs to another process group than the command's.
func (c *commands) childInput() io.Reader {
	if cli.IsTerminal(c.In) {
		return nil
	}
	return c.In
}
