package serve

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"net/http"
	"net/url"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/cmd/pawl/internal/databasecmd"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/lines"
	"github.com/pawl-go/pawl/internal/server/lines/explore"
	"github.com/pawl-go/pawl/internal/server/member"
	"github.com/pawl-go/pawl/internal/sys/memory"
	"github.com/pawl-go/pawl/internal/sys/socket"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/queue"
)

// lockPatience is how long pawl embed waits for a data directory whose owner does not answer.
// The owner may be reading its journal, or closing.
const lockPatience = time.Minute

// embedCommand is the engine that the SDKs of other languages start as their child.
func (c *commands) embedCommand() *cobra.Command {
	var o explore.Options
	var exploring, relays bool
	cmd := &cobra.Command{
		Use: "embed", Short: "Run the engine for a TypeScript, Python or Java program (the SDKs start this command)", Args: cli.Args(0, 0),
		Example: "  pawl embed --engine ./data",
		Long: `Run the engine for the parent process, over standard input and output.

You rarely run it yourself: the SDKs for other languages start it.
docs/reference/protocol.md has its messages.
It opens --engine, by default ./data. If another process has that directory open, it passes the
connection on to that process. It ends with its input, and ignores Ctrl-C and SIGTERM, so that
the parent can finish its running methods. With PAWL_EMBED_STAYS=1 it keeps running while other
processes use it: it closes its output, and logs to embed.log in the directory.
With PAWL_EMBED_TEMPORARY=1, which is for tests, it flushes nothing to the disk, and sends the rows
of the outbox that the test announces.
With PAWL_OUTBOX=URL it relays the outbox of that database.`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			signal.Notify(make(chan os.Signal, 1), os.Interrupt, syscall.SIGTERM, syscall.SIGPIPE) // on Windows, Ignore has no effect
			defer c.tuneRuntime(memory.Application)()
			parent := c.parent()
			if exploring && relays {
				var err error
				if o.Outbox, err = c.openOutbox(cmd.Context(), ""); err != nil {
					return refuse(parent, err)
				}
			}
			if exploring {
				o.OpenOutbox = databasecmd.Open
				exploreAndExit(lines.NewConn(parent), o)
			}
			return c.embed(cmd.Context(), parent)
		},
	}
	f := cmd.Flags()
	f.BoolVar(&exploring, "explore", false, "run the parent's test scenario on an engine in memory, with a crash at every point")
	f.IntVar(&o.Failures, "failures", 2, "with --explore: maximum number of crashes in one run")
	f.IntVar(&o.Cancels, "cancels", 0, "with --explore: maximum number of cancellations in one run")
	f.IntVar(&o.LostAnswers, "lost-answers", 0, "with --explore: lost answers of actions in one run, at most")
	f.BoolVar(&o.Rests, "rests", false, "with --explore: a method leaves memory whenever its action waits")
	f.BoolVar(&relays, "relay", false, "with --explore: relay the outbox that PAWL_OUTBOX names")
	f.IntVar(&o.Runs, "runs", 2000, "with --explore: runs, at most")
	f.BoolVar(&o.Unbounded, "unbounded", false, "with --explore: limit neither the steps of a run nor the silences of the parent")
	f.IntSliceVar(&o.Schedule, "schedule", nil, "with --explore: make only the run that a report names")
	return cmd
}

// exploreAndExit runs an exploration as a test, since Go offers virtual time only to tests.
func exploreAndExit(conn lines.Conn, o explore.Options) {
	runtime.GOMAXPROCS(1)
	os.Args = os.Args[:1]
	os.Stdout, _ = os.OpenFile(os.DevNull, os.O_WRONLY, 0) // for the word PASS
	all := func(string, string) (bool, error) { return true, nil }
	testing.Main(all, []testing.InternalTest{{Name: "explore", F: func(t *testing.T) { explore.Run(t, conn, o) }}}, nil, nil)
}

// embed serves the parent until its connection ends.
func (c *commands) embed(ctx context.Context, parent io.ReadWriteCloser) error {
	name := cmp.Or(c.Engine, c.Getenv("PAWL_ENGINE"), cli.StandardData)
	if err := cmp.Or(c.CheckAddress(name), c.checkWebhook()); err != nil {
		return refuse(parent, err)
	}
	outbox, err := c.openOutbox(ctx, "")
	if err != nil {
		return refuse(parent, err)
	}
	engineURL, dir := embedded(name)
	o := engine.Options{
		App: cmp.Or(c.App, c.Getenv("PAWL_APP"), "main"), NoWait: true, Temporary: c.Getenv("PAWL_EMBED_TEMPORARY") == "1",
		Logger: lines.EmbeddedLog(slog.NewTextHandler(c.Errs, &slog.HandlerOptions{Level: slog.LevelWarn})),
	}
	for began := time.Now(); ; time.Sleep(20 * time.Millisecond) {
		if dir != "" && outbox != nil {
			if err := checkOwnerRelays(ctx, dir); err != nil {
				return refuse(parent, err)
			}
		}
		if dir != "" && passOn(ctx, parent, dir) {
			return nil
		}
		eng, err := engine.Open(ctx, engineURL, o)
		_, locked := errors.AsType[*queue.LockedError](err)
		switch {
		case err == nil:
			stopRelay := databasecmd.Relay(context.WithoutCancel(ctx), outbox, eng, o.App, o.Logger)
			err = c.linkParent(ctx, parent, eng, dir, o)
			stopRelay()
			return errors.Join(err, eng.Close())
		case dir == "" && errors.Is(err, engine.ErrUnavailable):
			return err // the parent tries again
		case dir != "" && (errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EROFS)):
			return refuse(parent, fmt.Errorf("%w; this engine needs a writable directory: set PAWL_ENGINE to another directory, or to a database, as in postgres://USER@HOST/DATABASE", err))
		case !locked || time.Since(began) > lockPatience:
			return refuse(parent, err)
		}
	}
}

// refuse tells the parent that another attempt is useless, and returns the error.
func refuse(parent io.Writer, err error) error {
	bye := lines.Message{Op: "bye", Body: lines.Body{Error: lines.Refusal(err)}}
	_, _ = parent.Write(bye.Append(nil)) // the parent may have ended
	return err
}

func (c *commands) linkParent(ctx context.Context, parent io.ReadWriteCloser, eng engine.Engine, dir string, o engine.Options) error {
	cfg := member.Config{Worker: dispatch.Config{Logger: o.Logger}, API: v1.Config{App: o.App}}
	if o.Temporary {
		cfg.OpenOutbox = databasecmd.Open
	}
	m, err := member.New(eng, cfg)
	if err == nil {
		err = m.Join(ctx)
	}
	if err != nil {
		return err
	}
	defer cli.Leave(m)
	defer c.startWebhook(eng, o.App, o.Logger)()
	err = m.Link(context.WithoutCancel(ctx), lines.NewConn(parent)) // ctx ends with a signal, which a terminal and systemd send to both processes
	if dir != "" && c.Getenv("PAWL_EMBED_STAYS") != "" {
		m.Outlast(func() { detach(parent, filepath.Join(dir, "embed.log"), o.Logger) })
	}
	return err
}

// embedded returns the URL of an engine that is named by URL or directory, and its directory
// if it is embedded.
func embedded(name string) (engineURL, dir string) {
	scheme, rest, ok := strings.Cut(name, ":")
	if !ok || !engine.Registered(scheme) && !strings.HasPrefix(rest, "//") {
		return "local:" + url.PathEscape(name), name
	}
	if scheme == "local" {
		path, _, _ := strings.Cut(rest, "?")
		dir, _ = url.PathUnescape(path) // the engine reports a malformed one
	}
	return name, dir
}

// passOn connects the parent with the process that has dir open, until either ends. It returns
// false if no process answers there.
func passOn(ctx context.Context, parent io.ReadWriter, dir string) bool {
	conn, err := socket.Dial(ctx, filepath.Join(dir, v1.SocketName))
	if err != nil {
		return false
	}
	defer conn.Close()
	fmt.Fprintf(conn, "GET /v1/lines HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: %s\r\n\r\n", v1.LinesProtocol)
	in := bufio.NewReader(conn)
	if answer, err := http.ReadResponse(in, nil); err != nil || answer.StatusCode != http.StatusSwitchingProtocols {
		return false
	}
	go func() { // it ends with the process
		defer conn.Close()
		_, _ = io.Copy(conn, parent)
	}()
	_, _ = io.Copy(parent, in)
	return true
}
