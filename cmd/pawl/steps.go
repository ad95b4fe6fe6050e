package main

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
	"github.com/pawl-go/pawl/internal/sys/shell"
)

func stepsPath(id string) string { return "/v1/invocations/" + v1.Segment(id) + "/steps" }

func (c *commands) stepsCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "steps ID", Short: "Show the steps of a workflow's run, with their inputs, results, attempts and times", Args: cli.Args(1, 1),
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return showReport(c, cmd, stepsPath(args[0]), nil, drawSteps)
	}
	return c.Watchable(cmd)
}

func drawSteps(l *cli.List, t *report.Timeline) {
	l.Head, l.Empty = []string{"STEP", "KIND", "STATUS", "ATTEMPTS", "BEGAN", "TOOK", "INPUT", "RESULT"}, "the run has recorded no step"
	if t.Partial {
		l.Empty = "the history no longer has the steps of the run"
	}
	undos := map[int]*report.StepUndo{}
	for i := range t.Undos {
		undos[t.Undos[i].Step] = &t.Undos[i]
	}
	for i, s := range t.Steps {
		attempts, took, input := "-", "-", s.Input
		if s.Tries > 0 {
			attempts = strconv.Itoa(s.Tries)
		}
		if !s.Ended.IsZero() {
			took = cmp.Or(ranText(s.Ended.Sub(s.Began).Round(time.Millisecond)), "0s")
		}
		if input == nil {
			input = []byte(s.Excerpt)
		}
		l.Add(s, s.Name, statusColour(s.Status), s.Name, s.Form, string(s.Status), attempts, s.Began.Local().Format(time.DateTime), took, cmp.Or(cli.Brief(input, 30), "-"), resultOfStep(&s)+undoneText(undos[i]))
	}
	if i := slices.IndexFunc(t.Steps, func(s report.RunStep) bool { return s.Size > 0 }); i >= 0 {
		l.Say("to print a long result: %s --step %s", shell.Command("pawl runs value", "", t.Type+"/"+t.Actor), shell.Word(t.Steps[i].Name))
	}
}

// undoneText describes an undo that was sent. It is empty for any other, and for nil.
func undoneText(u *report.StepUndo) string {
	switch {
	case u == nil || u.Status == "":
		return ""
	case u.Status == engine.StatusDone:
		return "; undone by " + methodName(u.Name)
	}
	return strings.TrimSuffix(fmt.Sprintf("; its undo %s is %s: %s", methodName(u.Name), u.Status, u.Error), ": ")
}

func resultOfStep(s *report.RunStep) string {
	if s.Progress == nil {
		return endOfStep(s)
	}
	return strings.TrimSuffix("progress "+cli.Brief(s.Progress, 60)+"; "+endOfStep(s), "; -")
}

func endOfStep(s *report.RunStep) string {
	if s.Settled != "" {
		return outcomeOfStep(s) + " (" + s.Settled + ")"
	}
	return outcomeOfStep(s)
}

func outcomeOfStep(s *report.RunStep) string {
	switch {
	case s.Status == engine.StatusRetrying:
		return s.Error + "; next attempt " + cli.Moment(s.Until)
	case !s.Until.IsZero():
		return "until " + cli.Moment(s.Until)
	case s.Doubt:
		return strings.TrimSpace(s.Error + " (it may have happened)")
	case s.Size > 0:
		return brief(nil, largeResult(s.Size, s.Head), 60)
	}
	return cmp.Or(wording.Plain(s.Error), cli.Brief(s.Value, 60), "-")
}

// timelineOf returns the steps of a run, as an addition to other output. It has none for another invocation.
func timelineOf(ctx context.Context, cl *client.Client, id string) *report.Timeline {
	var t report.Timeline
	_ = cl.Report(ctx, stepsPath(id), nil, &t) // the command steps reports the error
	return &t
}

// stepsBelow returns the table of a run's steps for cli.List.Below, if the invocation is a run and has steps.
func stepsBelow(ctx context.Context, cl *client.Client, id, method string) []*cli.List {
	l := &cli.List{}
	if method == engine.WorkflowMethod {
		drawSteps(l, timelineOf(ctx, cl, id))
	}
	if len(l.Rows) == 0 {
		return nil
	}
	return []*cli.List{l}
}

func (c *commands) showSteps(ctx context.Context, cl *client.Client, id, method string) {
	for _, l := range stepsBelow(ctx, cl, id, method) {
		fmt.Fprintln(c.Out)
		c.Table(l)
	}
}

func labelsText(labels map[string]string) string {
	var parts []string
	for _, key := range slices.Sorted(maps.Keys(labels)) {
		parts = append(parts, cli.Visible(key+"="+labels[key]))
	}
	return strings.Join(parts, ", ")
}
