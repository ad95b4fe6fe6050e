package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/devtools/chaos"
	"github.com/pawl-go/pawl/internal/devtools/chaos/report"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// chaosCLI holds the flags of pawl chaos.
type chaosCLI struct {
	*commands
	seed      uint64
	results   string
	dry, keep bool
}

func (c *commands) chaosCommand() *cobra.Command {
	s := &chaosCLI{commands: c}
	cmd := &cobra.Command{
		Use: "chaos FILE", Short: "Kill and stop your application's processes at random, and measure the outages", Args: cli.Args(1, 1),
		Long: `Starts the processes that FILE names, kills or stops them at random, and reports the outages.

  nodes:                     # groups of processes that fail together
    - name: engine
      spared: true
      processes: [{name: server, run: [pawl, serve, --data, "${DIR}"], ready: serving}]
    - name: a
      processes: [{name: shop-1, run: [./shop, "pawl:${DIR}"]}]
    - name: b
      processes: [{name: shop-2, run: [./shop, "pawl:${DIR}"]}]
  works: [pawl, call, --engine, "${DIR}", Cart/1, Total]   # a command or a URL
  check: [./audit]           # the invariants, after each failure
  failures:                  # of the kinds one, pair, all, restart and stop
    - {kind: one, count: 20}

${DIR} is a new directory. The result is kept by its seed, and report.html, report.md and
report.json cover all results in that directory. docs/operate/chaos.md describes all fields.`,
		Example: "  pawl chaos chaos.yaml\n  pawl chaos chaos.yaml --seed 7 --dry-run",
		RunE: func(cmd *cobra.Command, args []string) error {
			if !cmd.Flags().Changed("seed") {
				s.seed = rand.Uint64N(1e9)
			}
			return s.run(cmd.Context(), args[0])
		},
	}
	f := cmd.Flags()
	f.Uint64Var(&s.seed, "seed", 0, "random seed for the order of the failures, their processes and the pauses (default: random)")
	f.StringVar(&s.results, "results", "chaos-results", "the directory of results and reports")
	f.BoolVar(&s.dry, "dry-run", false, "check the file, list the failures, and start nothing")
	f.BoolVar(&s.keep, "keep", false, "keep ${DIR} with the output of all processes, as after a run that fails")
	return cmd
}

func (s *chaosCLI) run(ctx context.Context, file string) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return cli.Usagef("%v; pawl help chaos shows such a file", err)
	}
	dir, err := os.MkdirTemp("", "pawl-chaos-")
	if err != nil {
		return err
	}
	defer func() {
		if s.keep {
			fmt.Fprintf(s.Errs, "The data and processes.log are in %s\n", dir)
			return
		}
		_ = os.RemoveAll(dir) // it is temporary
	}()
	plan, err := chaos.Parse(text, func(name string) (string, bool) {
		if v, ok := map[string]string{"DIR": dir, "SEED": fmt.Sprint(s.seed)}[name]; ok {
			return v, true
		}
		return os.LookupEnv(name)
	})
	if err != nil {
		return cli.Usagef("%s: %v", file, err)
	}
	if !s.dry {
		return s.strike(ctx, plan, dir)
	}
	for i, b := range plan.Blows(s.seed) {
		fmt.Fprintf(s.Out, "%4d  %-7s  %s\n", i+1, b.Kind, strings.Join(b.Nodes, "+"))
	}
	return nil
}

// strike runs the plan, and writes its result and the reports.
func (s *chaosCLI) strike(ctx context.Context, plan *chaos.Plan, dir string) error {
	if err := os.MkdirAll(s.results, 0o755); err != nil {
		return err
	}
	kept, err := chaos.Read(os.DirFS(s.results), chaos.Files)
	if err != nil {
		return err
	}
	if len(kept) > 0 && kept[0].Name != plan.Name {
		return cli.Usagef("%s has results of the plan %q: name another directory with --results", s.results, kept[0].Name)
	}
	log, err := os.Create(filepath.Join(dir, "processes.log"))
	if err != nil {
		return err
	}
	defer log.Close()
	total, bar := len(plan.Blows(s.seed)), s.Bar()
	fmt.Fprintf(s.Errs, "%s: %d failures, seed %d\n", plan.Name, total, s.seed)
	result := plan.Run(ctx, chaos.Options{Seed: s.seed, Log: log, Show: s.display(bar, total)})
	bar.End()
	s.keep = s.keep || result.Error != ""
	if err := result.Write(filepath.Join(s.results, chaos.FileName(s.seed))); err != nil {
		return err
	}
	if err := s.report(); err != nil {
		return err
	}
	switch {
	case result.Error != "":
		return &cli.Failure{Exit: v1.ExitFound, Text: result.Error, Next: fmt.Sprintf("--seed %d repeats these failures", s.seed)}
	case result.Interrupted:
		return context.Cause(ctx)
	}
	return nil
}

// report writes the reports of all results, and prints their summary.
func (s *chaosCLI) report() error {
	runs, err := chaos.Read(os.DirFS(s.results), chaos.Files)
	if err != nil {
		return err
	}
	r := report.Of(runs...)
	if err := r.Write(s.results); err != nil {
		return fmt.Errorf("write the reports: %w", err)
	}
	if strings.HasPrefix(s.Format, "json") {
		return s.JSON(r, "")
	}
	fmt.Fprintln(s.Out, r.Setting(), r.Verdict())
	for _, g := range r.Groups {
		fmt.Fprintf(s.Out, "%s: median outage %s (%s)\n", g.Title(), report.Time(g.All.Outage.Median), g.All.Outage.Range())
	}
	fmt.Fprintln(s.Out, "Report:", filepath.Join(s.results, "report.html"))
	return nil
}

// display prints a line for each failure, and on a terminal the phase of the present one.
func (s *chaosCLI) display(bar *cli.Bar, total int) func(chaos.Event) {
	n := 1
	return func(e chaos.Event) {
		bar.End()
		head := fmt.Sprintf("%4d/%d  %-7s  %-20s", n, total, e.Kind, strings.Join(e.Nodes, "+"))
		f := e.Failure
		if f == nil {
			if bar.Out != nil {
				fmt.Fprint(bar.Out, head, "  ", e.Phase)
			}
			return
		}
		n++
		fmt.Fprintf(s.Errs, "%s  outage %5d ms = detection %4d + agreement %4d + recovery %4d", head, f.Outage(), f.Detection, f.Agreement, f.Recovery)
		if f.Leader {
			fmt.Fprint(s.Errs, "  keeper")
		}
		fmt.Fprintln(s.Errs)
	}
}
