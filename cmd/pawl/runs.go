package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
)

// runsCommand has the commands for the runs of workflows. Those that act are the commands for invocations, with other filters.
func (c *commands) runsCommand() *cobra.Command {
	c = &commands{CLI: c.CLI, ofRuns: true}
	show, value, settle := c.runsShow(), c.valueCommand(), c.settleCommand()
	acts := []*cobra.Command{c.resumeCommand(), c.redoCommand(), c.cancelCommand(), c.skipCommand()}
	for i, short := range []string{
		"Continue parked runs from where they stopped",
		"Rewind runs to a step, and run them again from there",
		"Cancel runs: end them with the error canceled, and run their undos",
		"Give up parked runs: end them without running their code, and run their undos",
	} {
		cmd := acts[i]
		cmd.Use, cmd.Short = cmd.Name()+" WORKFLOW/ID... | --workflow W --status S ...", short
		cmd.ValidArgsFunction = c.completeRun
	}
	show.ValidArgsFunction, value.ValidArgsFunction, settle.ValidArgsFunction = c.completeRun, c.completeRun, c.completeRun
	return cli.Noun("runs", "List, inspect and repair the runs of workflows", append([]*cobra.Command{c.runsLs(), show, value, settle}, acts...)...)
}

func (c *commands) noun() string {
	if c.ofRuns {
		return "run"
	}
	return "invocation"
}

func (c *commands) typeFlag() string {
	if c.ofRuns {
		return "--workflow"
	}
	return "--type"
}

// narrowed restricts the filter of a command for runs. An empty filter stays empty, since it stands for none.
func (c *commands) narrowed(f client.Filter) client.Filter {
	if c.ofRuns && !f.Empty() {
		f.Only = string(engine.KeptRuns)
	}
	return f
}

func runName(in *v1.Invocation) string { return in.Type + "/" + in.Actor }

// completeRun completes the names of the newest runs.
func (c *commands) completeRun(cmd *cobra.Command, _ []string, begun string) ([]string, cobra.ShellCompDirective) {
	const most = 100
	cl, err := c.Connect(cmd.Context())
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	defer cl.Close()
	f := client.Filter{Only: string(engine.KeptRuns)}
	if workflow, prefix, named := strings.Cut(begun, "/"); named {
		f.Type, f.Prefix = workflow, prefix
	}
	var words []string
	for in, err := range cl.Invocations(cmd.Context(), f, most) {
		if err != nil {
			break
		}
		words = append(words, cobra.CompletionWithDesc(runName(&in), string(in.Status)))
	}
	return words, cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveKeepOrder
}

func (c *commands) runsLs() *cobra.Command {
	f, most, withValues := client.Filter{Only: string(engine.KeptRuns)}, 0, false
	cmd := &cobra.Command{
		Use: "ls", Short: "List open and recently ended runs, most recently changed first", Args: cli.Args(0, 0),
		Annotations: map[string]string{cli.WritesCSV: "true"},
	}
	c.filterFlags(cmd, &f)
	cmd.Flags().IntVar(&most, "limit", 50, "maximum number of rows; 0: all, which is the default with -o csv")
	cmd.Flags().BoolVar(&withValues, "values", false, "with -o csv: add the inputs and results")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if err := checkFilter(f); err != nil {
			return err
		}
		if c.Format == "csv" {
			if !cmd.Flags().Changed("limit") {
				most = 0
			}
			return c.With(cmd, func(cl *client.Client) error { return c.exportRuns(cmd.Context(), cl, f, most, withValues) })
		}
		if withValues {
			return cli.Usagef("--values needs -o csv")
		}
		return c.With(cmd, func(cl *client.Client) error {
			return c.Watched(cmd.Context(), func() (*cli.List, error) { return listRuns(cmd.Context(), cl, f, most) })
		})
	}
	return c.Watchable(cmd)
}

// listRuns returns up to most runs. If there are more, its note counts them all.
func listRuns(ctx context.Context, cl *client.Client, f client.Filter, most int) (*cli.List, error) {
	l := &cli.List{Empty: "there are no such runs"}
	for in, err := range cl.Invocations(ctx, f, most) {
		if err != nil {
			return nil, err
		}
		addRun(l, &in)
	}
	if len(l.Rows) == 0 && f.Type != "" {
		return l, cli.KnownType(ctx, cl, f.Type)
	}
	if most == 0 || len(l.Rows) < most {
		return l, nil
	}
	var n report.Counts
	if err := cl.Report(ctx, "/v1/invocations:count", f.Fields(), &n); err != nil || n.Total <= most {
		return l, err
	}
	var parts []string
	for _, s := range engine.Statuses {
		if n.ByStatus[s] > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n.ByStatus[s], s))
		}
	}
	l.Note = fmt.Sprintf("%d of %d runs (%s); --limit 0 shows all", most, n.Total, strings.Join(parts, ", "))
	return l, nil
}

func addRun(l *cli.List, in *v1.Invocation) {
	l.Head = []string{"RUN", "STATUS", "AT", "RELEASE", "AGE", "WHY, OR ITS RESULT"}
	l.Add(*in, runName(in), colourOf(in), runName(in), string(in.Status), cmp.Or(strings.Join(in.At, ", "), "-"), cmp.Or(in.Release, "-"),
		cli.Ago(in.Created), cmp.Or(in.Why, brief(in.Value, in.ValueLarge, 40))) // the command show has the remedies
}

// shownRun is a run with its timeline, for the JSON of pawl runs show.
type shownRun struct {
	v1.Invocation
	Timeline report.Timeline `json:"timeline"`
}

func (c *commands) runsShow() *cobra.Command {
	cmd := &cobra.Command{
		Use: "show WORKFLOW/ID", Short: "Show a run with its steps, and why it stopped", Args: cli.Args(1, 1),
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return c.With(cmd, func(cl *client.Client) (err error) {
			var run shownRun
			if run.Invocation, err = cl.Invocation(cmd.Context(), args[0]); err != nil {
				return err
			}
			if err := cl.Report(cmd.Context(), stepsPath(run.ID), nil, &run.Timeline); err != nil {
				return err
			}
			l := &cli.List{All: run}
			if c.Format != "" {
				addRun(l, &run.Invocation)
				return c.Show(l)
			}
			c.describeRun(&run.Invocation, &run.Timeline)
			fmt.Fprintln(c.Out)
			drawSteps(l, &run.Timeline)
			repairs := repairsOf(&run.Invocation)
			if advice := repairs + remediesOf(&run.Invocation, repairs) + undoRepairs(cmd.Context(), cl, run.Advice); advice != "" {
				l.Note = strings.TrimPrefix(l.Note+"\n", "\n") + advice
			}
			return c.Show(l)
		})
	}
	return cmd
}

// openWaits names the steps for which a run with the status running waits, or returns "". A run gets the status waiting only after
// a second without a step, since most waits are shorter and the change is a record.
func openWaits(in *v1.Invocation, t *report.Timeline) string {
	works := slices.ContainsFunc(t.Steps, func(s report.RunStep) bool { return !s.Status.Over() && s.Status != engine.StatusWaiting })
	if in.Status != engine.StatusRunning || len(in.At) == 0 || works || !strings.HasPrefix(in.Why, "since ") {
		return ""
	}
	return "waits for " + strings.Join(in.At, ", ")
}

func (c *commands) describeRun(in *v1.Invocation, t *report.Timeline) {
	line := c.factPrinter(in.Status)
	line("run", cli.Visible(runName(in)))
	line("status", string(in.Status))
	line("at", cli.Visible(strings.Join(in.At, ", ")))
	if in.Error == nil {
		line("why", cli.Visible(cmp.Or(openWaits(in, t), in.Why)))
	}
	line("labels", labelsText(in.Labels))
	line("release", cli.Visible(in.Release))
	line("started", cli.Moment(in.Created))
	line("deadline", cli.Moment(in.Deadline))
	line(endWord(in.Status), cli.Moment(in.Ended))
	line("child of", in.DelegateOf)
	line("id", in.ID)
	describeValues(line, in, "result")
	if in.Error != nil {
		describeError(line, in.Error)
	}
}
