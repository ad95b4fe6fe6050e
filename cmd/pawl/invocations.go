package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/view"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/rules/replay"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
)

func (c *commands) invocationsCommand() *cobra.Command {
	cmd := cli.Noun("invocations", "List, inspect and repair calls, tells and runs",
		c.invocationsLs(), c.invocationsShow(), c.invocationsWait(), c.invocationsCount(), c.invocationHistory(), c.stepsCommand(), c.valueCommand(), c.saveCommand(),
		c.cancelCommand(), c.resumeCommand(), c.redoCommand(), c.retryCommand(), c.settleCommand(), c.answerCommand(), c.skipCommand(),
	)
	cmd.Aliases = []string{"inv"}
	for _, sub := range cmd.Commands() {
		if sub.Name() != "ls" && sub.Name() != "count" {
			sub.ValidArgsFunction = c.completeInvocation
		}
	}
	return cmd
}

// filterFlags are the flags that select invocations.
func (c *commands) filterFlags(cmd *cobra.Command, f *client.Filter) {
	if c.ofRuns {
		cmd.Flags().StringVar(&f.Type, "workflow", "", "only runs of this workflow")
		cmd.Flags().StringVar(&f.Prefix, "prefix", "", "only runs whose ids start with this text")
		cli.MomentFlag(cmd, &f.Until, "until", "only those created before this time; see --by")
		_ = cmd.RegisterFlagCompletionFunc("workflow", c.CompleteType)
	} else {
		c.actorFilterFlags(cmd, f)
	}
	cli.WordsFlag(cmd, &f.Status, "status", "only these statuses, separated by commas: "+strings.Join(statusWords(), ", "))
	cmd.Flags().StringVar(&f.Error, "with-error", "", "only those whose last error contains this text")
	cmd.Flags().StringVar(&f.Cause, "cause", "", "only those with this cause, an id from pawl problems")
	cli.MomentFlag(cmd, &f.Since, "since", "only those created, ended or parked since this time: 10m, 7d, 2026-01-02, or 2026-01-02T15:04:05Z; see --by")
	cmd.Flags().StringVar(&f.By, "by", "", "the time that --since and --until refer to: created or ended; with it, adjacent ranges do not overlap")
	_ = cmd.RegisterFlagCompletionFunc("by", cobra.FixedCompletions([]string{"created", "ended"}, cobra.ShellCompDirectiveNoFileComp))
	cmd.Flags().Func("label", "only runs with this label, as `KEY=VALUE`; may be repeated", func(label string) error {
		f.Label = strings.TrimPrefix(f.Label+","+cmp.Or(label, "="), ",")
		_, err := engine.ParseLabelFilter(f.Label)
		return err
	})
	cmd.Flags().StringVar(&f.At, "at", "", "only runs that are running, waiting or stopped at the step with this name; * stands for any text")
	cmd.Flags().StringVar(&f.Release, "release", "", "only runs started by this version of the application; none: runs without a version")
	_ = cmd.RegisterFlagCompletionFunc("status", cobra.FixedCompletions(statusWords(), cobra.ShellCompDirectiveNoFileComp))
	cli.RefuseRepeats(cmd)
}

// actorFilterFlags are the flags of filterFlags that the commands for runs lack.
func (c *commands) actorFilterFlags(cmd *cobra.Command, f *client.Filter) {
	cmd.Flags().StringVar(&f.Type, "type", "", "only invocations of actors of this type")
	cmd.Flags().StringVar(&f.ID, "id", "", "only invocations of the actor with this id")
	cmd.Flags().StringVar(&f.Method, "method", "", "only invocations of this method")
	cmd.Flags().StringVar(&f.Only, "only", "", "only runs (of workflows, for as long as they keep their ids), or only reports (items for review)")
	cmd.Flags().StringVar(&f.Prefix, "prefix", "", "only invocations of actors whose ids start with this text")
	cli.WordsFlag(cmd, &f.Form, "form", "only these forms of request: call, tell, nested")
	cmd.Flags().StringVar(&f.Root, "root", "", "only invocations nested in this one, at any depth")
	cmd.Flags().StringVar(&f.Key, "key", "", "only the invocation with this idempotency key")
	cli.MomentFlag(cmd, &f.Until, "until", "only those created before this time; see --by. With --since, --until or --id, the history is searched too")
	_ = cmd.RegisterFlagCompletionFunc("type", c.CompleteType)
}

func statusWords() []string {
	var words []string
	for _, s := range engine.Statuses {
		words = append(words, string(s))
	}
	return words
}

// completeInvocation completes the ids of the newest invocations.
func (c *commands) completeInvocation(cmd *cobra.Command, _ []string, _ string) ([]string, cobra.ShellCompDirective) {
	const most = 100
	cl, err := c.Connect(cmd.Context())
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	defer cl.Close()
	var words []string
	for in, err := range cl.Invocations(cmd.Context(), client.Filter{}, most) {
		if err != nil {
			break
		}
		words = append(words, cobra.CompletionWithDesc(in.ID, in.Type+" "+wording.Method(in.Method)+", "+string(in.Status)))
	}
	return words, cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveKeepOrder
}

func checkFilter(f client.Filter) error {
	if view.CheckBy(engine.TimeOf(f.By)) != nil {
		return cli.Usagef("--by %s is not valid: use created or ended", f.By)
	}
	names := statusWords()
	for status := range strings.SplitSeq(f.Status, ",") {
		if f.Status == "" || slices.Contains(names, status) {
			continue
		}
		if near := v1.Nearest(status, names); near != "" {
			return cli.Usagef("there is no status %s. Did you mean %s?", status, near)
		}
		return cli.Usagef("there is no status %s; use one of %s", status, strings.Join(names, ", "))
	}
	return nil
}

func (c *commands) invocationsLs() *cobra.Command {
	var f client.Filter
	most := 0
	cmd := &cobra.Command{
		Use: "ls", Short: "List invocations, the newest first", Args: cli.Args(0, 0),
	}
	c.filterFlags(cmd, &f)
	cmd.Flags().StringVar(&f.Order, "order", "", "list the oldest or the longest first (oldest, longest); shows at most 10,000 rows")
	cmd.Flags().IntVar(&most, "limit", 50, "maximum number of rows; 0: all")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if err := checkFilter(f); err != nil {
			return err
		}
		return c.With(cmd, func(cl *client.Client) error {
			if f.Type != "" {
				if err := cli.KnownType(cmd.Context(), cl, f.Type); err != nil {
					return err
				}
			}
			return c.Watched(cmd.Context(), func() (*cli.List, error) {
				l := &cli.List{Empty: "there are no such invocations"}
				for in, err := range cl.Invocations(cmd.Context(), f, most) {
					if err != nil {
						return nil, err
					}
					addInvocation(l, &in)
				}
				if most > 0 && len(l.Rows) == most && f.Order == "" {
					l.Note = fmt.Sprintf("the newest %d; --limit 0 shows all", most)
				}
				return l, nil
			})
		})
	}
	return c.Watchable(cmd)
}

func addInvocation(l *cli.List, in *v1.Invocation) {
	l.Head = []string{"ID", "STATUS", "ACTOR", "METHOD", "ATTEMPTS", "AGE", "WHY, OR ITS VALUE"}
	why := in.Why
	if why == "" {
		why = brief(in.Value, in.ValueLarge, 40)
	} else if in.Hold != nil {
		why = "(held) " + why
	} else if in.Passed != "" {
		why = "(" + strings.ReplaceAll(string(in.Passed), "_", " ") + ") " + why
	}
	l.Add(*in, in.ID, colourOf(in), in.ID, string(in.Status), in.Type+"/"+in.Actor, wording.Method(in.Method),
		strconv.Itoa(in.Attempts), cli.Ago(in.Created), why)
}

// colourOf is statusColour, except that a run which needs no repair is not red.
func colourOf(in *v1.Invocation) cli.Colour {
	if in.Advice != nil && in.Advice.Act == report.None {
		return cli.Dim
	}
	return statusColour(in.Status)
}

func statusColour(s engine.Status) cli.Colour {
	switch s {
	case engine.StatusParked, engine.StatusFailed, "held":
		return cli.Red
	case engine.StatusDone:
		return cli.Green
	case engine.StatusCanceled:
		return cli.Dim
	}
	return cli.Yellow
}

func (c *commands) invocationsShow() *cobra.Command {
	tree := false
	cmd := &cobra.Command{Use: "show ID...", Short: "Show the details of invocations, and why they are not done", Args: cli.Args(1, -1)}
	cmd.Flags().BoolVar(&tree, "tree", false, "show callers and callees, from the outermost caller")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return c.With(cmd, func(cl *client.Client) error {
			l := &cli.List{}
			for _, id := range args {
				if tree {
					t, err := cl.Tree(cmd.Context(), id)
					if err != nil {
						return err
					}
					if c.Format == "" {
						c.tree(&t, 0)
					} else {
						l.Add(t, t.ID, "")
					}
					continue
				}
				in, err := cl.Invocation(cmd.Context(), id)
				if err != nil {
					return err
				}
				if c.Format == "" {
					c.describe(&in)
					c.showSteps(cmd.Context(), cl, in.ID, in.Method)
					continue
				}
				addInvocation(l, &in)
			}
			if c.Format == "" {
				return nil
			}
			if len(args) == 1 {
				l.All = l.Items[0]
			}
			return c.Show(l)
		})
	}
	return cmd
}

// factPrinter returns the function that prints a line about an invocation with a status, unless the value is empty.
func (c *commands) factPrinter(status engine.Status) func(name, value string) {
	tints := map[string]cli.Colour{"status": statusColour(status), "error": cli.Red}
	return func(name, value string) {
		if value != "" {
			fmt.Fprintf(c.Out, "%s %s\n", c.Paint(cli.Dim, fmt.Sprintf("%-12s", name)), c.Paint(tints[name], cli.VisibleLines(value)))
		}
	}
}

// describe prints an invocation for people, beginning with the reason why it is not done.
func (c *commands) describe(in *v1.Invocation) {
	line := c.factPrinter(in.Status)
	line("id", in.ID)
	line("status", string(in.Status))
	line("why", cli.Visible(in.Why))
	if in.Hold != nil {
		describeHold(line, in)
	} else if in.Passed != "" && in.Advice != nil {
		line("advice", in.Advice.Cause+" "+in.Advice.Text)
	}
	if wording.IsReserved(in.Method) {
		line(wording.Method(in.Method), cli.Visible(in.Type+"/"+in.Actor))
	} else {
		line("actor", cli.Visible(in.Type+"/"+in.Actor))
		line("method", fmt.Sprintf("%s (%s, step %d)", in.Method, in.Form, in.Step))
	}
	line("at", cli.Visible(strings.Join(in.At, ", ")))
	line("labels", labelsText(in.Labels))
	line("release", cli.Visible(in.Release))
	line("attempts", strconv.Itoa(in.Attempts)+lostText(in.Lost))
	if in.Action != "" {
		line("action", cli.Visible(fmt.Sprintf("%s (attempt %d failed)", in.Action, in.Tries)))
	}
	line("last error", cli.Visible(wording.Plain(in.LastError)))
	line("next attempt", cli.Moment(in.NextAttempt))
	line("created", cli.Moment(in.Created))
	line("due", cli.Moment(in.Due))
	line("deadline", cli.Moment(in.Deadline))
	line("began", cli.Moment(in.Began))
	line("ran", ranText(in.Ran))
	line(endWord(in.Status), cli.Moment(in.Ended))
	if by := &in.HeldBy; by.ID != "" {
		line("held by", cli.Visible(fmt.Sprintf("%s %s (%s)", by.ID, wording.Call(by.Type, by.Actor, by.Method), by.Status)))
	}
	line("waits for", strings.Join(in.WaitsFor, " "))
	line("callees", strings.Join(in.Callees, " "))
	line("unanswered", partsText(in.Progress.Open))
	line("failed answers", partsText(in.Progress.Failures))
	if in.DelegateOf != "" {
		line("child of", in.DelegateOf+", as "+cli.Visible(in.DelegateName))
	}
	line("caller", in.Caller)
	if in.Root != in.Caller {
		line("root", in.Root)
	}
	line("component", in.Component)
	describeValues(line, in, "value")
	if in.Error != nil {
		describeError(line, in.Error)
	}
}

func describeError(line func(name, value string), p *v1.Problem) {
	line("error", wording.Plain(p.Error()))
	line("values", cli.Visible(replay.ValuesIn(p.Data)))
	line("stack", strings.TrimRight(p.Stack, "\n"))
}

func lostText(n int) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprintf(", of which %d ended because their process died", n)
}

func ranText(d time.Duration) string {
	switch {
	case d == 0:
		return ""
	case d < time.Second:
		return d.Round(time.Microsecond).String()
	}
	return cli.Short(d)
}

func pretty(b json.RawMessage) string {
	var out bytes.Buffer
	if len(b) == 0 || json.Indent(&out, b, strings.Repeat(" ", 13), "  ") != nil {
		return string(b)
	}
	return out.String()
}

func (c *commands) invocationsWait() *cobra.Command {
	wait := time.Duration(0)
	cmd := &cobra.Command{
		Use: "wait ID...", Short: "Wait for the outcomes of invocations and print their results", Args: cli.Args(1, -1),
	}
	waitFlag(cmd, &wait, "how long to wait")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return c.With(cmd, func(cl *client.Client) error {
			for _, id := range args[1:] { // before it waits for the first
				if _, err := cl.Invocation(cmd.Context(), id); err != nil {
					return err
				}
			}
			for _, id := range args {
				r, err := cl.Wait(cmd.Context(), id, wait)
				if err != nil {
					return cli.Interrupted(id, err)
				}
				if err := c.result(r); err != nil {
					return err
				}
			}
			return nil
		})
	}
	return cmd
}

// stepName returns "Order/17 Ship", or only the name of a run or of an undo function.
func stepName(typ, id, method string) string {
	if wording.IsReserved(method) {
		return wording.Call(typ, id, method)
	}
	return typ + "/" + id + " " + method
}

// tree prints an invocation with its callees; the invocation that was asked for is marked.
func (c *commands) tree(t *v1.Tree, depth int) {
	mark := "  "
	if t.Asked {
		mark = "> "
	}
	fmt.Fprintf(c.Out, "%s%s%s %s %s\n", mark, strings.Repeat("  ", depth), t.ID, cli.Visible(stepName(t.Type, t.Actor, t.Method)),
		c.Paint(statusColour(t.Status), string(t.Status)))
	for i := range t.Children {
		c.tree(&t.Children[i], depth+1)
	}
}

// endWord names the time at which an invocation has stopped.
func endWord(s engine.Status) string {
	if s == engine.StatusParked {
		return "parked"
	}
	return "ended"
}
