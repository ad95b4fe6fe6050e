// Command jobs runs a benchmark of package bench, and prints its report:
//
//	go run ./internal/bench/jobs mesh --rounds 9 --json
//
// Without arguments it lists the jobs. The flag -h after a job shows its flags.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"

	"github.com/pawl-go/pawl/engine/kafka"
	_ "github.com/pawl-go/pawl/engine/postgres" // for --on postgres://...
	"github.com/pawl-go/pawl/internal/bench"
	"github.com/pawl-go/pawl/internal/devtools/measure"
	"github.com/pawl-go/pawl/internal/sys/spawn"
)

func main() {
	spawn.Main(bench.Roles())
	kafka.LogClientsTo(slog.Default())
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop) // a second signal ends the process at once
	err := run(ctx, os.Args[1:], os.Stdout, os.Stderr)
	stop()
	if err != nil && !errors.Is(err, flag.ErrHelp) {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string, out, errs io.Writer) error {
	i := slices.IndexFunc(jobs, func(j job) bool { return len(args) > 0 && j.name == args[0] })
	if i < 0 {
		return errors.New(usage())
	}
	bar := measure.NewBar(errs, isTerminal(errs))
	f := &flags{FlagSet: flag.NewFlagSet(args[0], flag.ContinueOnError), progress: bar.Show}
	f.SetOutput(errs)
	asJSON := f.Bool("json", false, "print JSON")
	measureJob := jobs[i].declare(f)
	if err := f.parse(args[1:]); err != nil {
		return err
	}
	if f.pawl != nil && *f.pawl == "" {
		dir, err := os.MkdirTemp("", "pawl-bench")
		if err != nil {
			return err
		}
		defer func() { _ = os.RemoveAll(dir) }() // a temporary directory
		if *f.pawl, err = spawn.Pawl(ctx, dir); err != nil {
			return fmt.Errorf("build the command pawl: %w", err)
		}
	}
	r, err := measureJob(ctx)
	bar.End()
	if err != nil {
		return err
	}
	if !*asJSON {
		r.Print(out)
		return nil
	}
	e := json.NewEncoder(out)
	e.SetIndent("", "  ")
	return e.Encode(r)
}

func usage() string {
	lines := []string{"usage: go run ./internal/bench/jobs JOB [FLAGS]", ""}
	for _, j := range jobs {
		lines = append(lines, fmt.Sprintf("  %-11s %s", j.name, j.measures))
	}
	return strings.Join(lines, "\n")
}

func isTerminal(w io.Writer) bool {
	file, ok := w.(*os.File)
	if !ok || os.Getenv("TERM") == "dumb" {
		return false
	}
	info, err := file.Stat()
	return err == nil && info.Mode()&os.ModeCharDevice != 0
}
