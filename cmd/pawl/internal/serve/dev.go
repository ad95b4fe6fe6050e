package serve

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/cmd/pawl/internal/databasecmd"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/devtools/dev"
	"github.com/pawl-go/pawl/internal/engine/remote"
	"github.com/pawl-go/pawl/internal/server/httpapi/access"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/lines"
	"github.com/pawl-go/pawl/internal/server/member"
	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// devCommand runs an application while its author edits it.
func (c *commands) devCommand() *cobra.Command {
	s := &serveCLI{commands: c, durability: "process", history: standardHistory, historyBytes: standardHistoryBytes, inMemory: standardInMemory}
	loop := dev.Loop{Out: c.Out, Errs: c.Errs}
	cmd := &cobra.Command{
		Use: "dev [flags] -- COMMAND [ARGS]", Short: "Run your application with an engine and the console, and restart it on every save", Args: cli.Args(1, -1),
		Long: `Run your application with an engine and the web console, and restart it on every save.

Before a restart, running methods get time to finish. Actors keep their durable state. After each
start, pawl dev warns about stored fields and pending methods that your code no longer has.`,
		Example: "  npx --no-install pawl dev -- node shop.mjs\n  pawl dev -- python shop.py",
		RunE: func(cmd *cobra.Command, command []string) error {
			if c.Engine != "" {
				return cli.Usagef("pawl dev runs an engine of its own: name its directory with --data")
			}
			s.app, loop.Command, loop.Skip = cmp.Or(c.App, c.Getenv("PAWL_APP"), "main"), command, s.data
			return s.develop(cmd.Context(), &loop, !cmd.Flags().Changed("listen"))
		},
	}
	f := cmd.Flags()
	f.SetInterspersed(false)
	f.StringVar(&s.data, "data", cli.StandardData, "the data directory")
	f.StringVar(&s.listen, "listen", cli.StandardPort, "HOST:PORT of the console, on loopback; a free port if the default one is taken")
	f.StringSliceVar(&loop.Dirs, "watch", []string{"."}, "directories whose files are watched")
	f.StringSliceVar(&loop.Extensions, "ext", []string{"js", "mjs", "cjs", "jsx", "ts", "mts", "cts", "tsx", "py", "java", "kt", "properties", "go", "env"}, "extensions of the watched files")
	f.StringVar(&s.outboxURL, "outbox", "", outboxHelp)
	return cmd
}

// develop serves the engine, and runs the loop until ctx ends.
func (s *serveCLI) develop(ctx context.Context, loop *dev.Loop, anyPort bool) (err error) {
	s.log = slog.New(slog.NewTextHandler(s.Errs, &slog.HandlerOptions{Level: slog.LevelWarn}))
	if s.outbox, err = s.openOutbox(ctx, s.outboxURL); err != nil {
		return err
	}
	tcp, err := v1.ListenTCP(ctx, s.listen, "", nil)
	if anyPort && system.InUse(err) {
		tcp, err = v1.ListenTCP(ctx, net.JoinHostPort("127.0.0.1", "0"), "", nil)
	}
	if err != nil {
		return err
	}
	defer tcp.Close()
	s.door = access.DoorOf(tcp.Addr(), s.TokenOfEnvironment(), s.log)
	eng, err := s.open(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, eng.Close()) }()
	server, err := remote.NewServer(eng, s.serverConfig())
	if err != nil {
		return err
	}
	defer server.Close()
	if err := s.serveSocket(ctx, server); err != nil {
		return err
	}
	defer databasecmd.Relay(ctx, s.outbox, eng, s.app, s.log)()
	var review dev.Review
	m, err := member.New(eng, member.Config{
		Worker: dispatch.Config{Logger: s.log, Linger: time.Second}, API: v1.Config{App: s.app}, // developers see replays first
		Hosted: func(ctx context.Context, session engine.Session, types map[string]*lines.Type) {
			for _, line := range review.Of(ctx, session, types) {
				loop.Say("%s", cli.VisibleLines(line))
			}
		},
	})
	if err != nil {
		return err
	}
	defer cli.Leave(m)
	if err := m.Join(ctx); err != nil {
		return err
	}
	defer s.serveHTTP(tcp, m.API).Close()
	// Not the port: over TCP, a process that stands at a breakpoint would be declared failed.
	data, err := filepath.Abs(s.data)
	if err != nil {
		return err
	}
	self, err := os.Executable()
	if err != nil {
		return fmt.Errorf("find this program: %w", err)
	}
	loop.Env = []string{"PAWL_ENGINE=" + data, "PAWL_BIN=" + self, "PAWL_APP=" + s.app}
	if runtime.GOOS == "windows" {
		loop.Dismiss = func() bool { return dev.DrainJava(context.WithoutCancel(ctx), m.Worker.Session(), v1.QuestionDrain) }
	}
	loop.Say("console at %s", s.door.Link(s.consoleURL(tcp)))
	return loop.Run(ctx)
}
