// Command pawl talks to a running application: it calls its actors, shows
// their state and its invocations, does an operator's work, and measures.
//
// It finds the application by --engine, PAWL_ENGINE, ./data/pawl.sock and 127.0.0.1:7070,
// in this order, and speaks /v1 to it (internal/server/httpapi/v1). The exit codes are those
// of the table there.
//
// The commands for actors are here, one file for each noun. The others have packages in internal:
// initcmd, serve, doctor, databasecmd, queuecmd, meshcmd and benchcmd. All of them share package cli.
package main

import (
	"context"
	"io"
	"log/slog"
	"os"
	"os/signal"
	"slices"
	"syscall"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/engine/kafka"      // for --engine kafka://...
	_ "github.com/pawl-go/pawl/engine/postgres" // for --engine postgres://...
	"github.com/pawl-go/pawl/internal/devtools/counter"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/sys/spawn"
)

func main() {
	spawn.Main(counter.Roles()) // pawl bench serve starts this command again, as its worker
	// The launchers of the SDKs' packages set it to notice that PAWL_BIN leads back to them. One that this process starts is no loop.
	_ = os.Unsetenv("PAWL_LAUNCHED")
	kafka.LogClientsTo(slog.Default())
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop) // a second signal ends the process at once
	code := run(ctx, os.Args[1:], os.Stdin, os.Stdout, os.Stderr)
	stop()
	os.Exit(int(code))
}

// run is the command line as a function.
func run(ctx context.Context, args []string, in io.Reader, out, errs io.Writer) v1.Exit {
	c := &cli.CLI{In: in, Out: out, Errs: errs, Colour: cli.ShowsColour(out), Getenv: os.Getenv}
	pawl := root(c)
	groupCommands(pawl)
	pawl.SetArgs(longJSON(args))
	err := pawl.ExecuteContext(ctx)
	if err == nil {
		return v1.ExitDone
	}
	return c.Explain(err)
}

// longJSON lets -json stand for --json, as bench commands elsewhere have it.
func longJSON(args []string) []string {
	for i, a := range args {
		if a == "-json" {
			args = slices.Clone(args)
			args[i] = "--json"
		}
	}
	return args
}
