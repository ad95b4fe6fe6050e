package main

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/report"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
)

// parameters are those of a route of /v1.
type parameters = map[string]string

// showReport prints a report of the engine: whole for programs, and as draw lists it for people.
func showReport[T any](c *commands, cmd *cobra.Command, path string, p parameters, draw func(*cli.List, *T)) error {
	return showReportWith(c, cmd, path, p, func(_ *client.Client, l *cli.List, v *T) { draw(l, v) })
}

// showReportWith is showReport for a draw that makes further requests.
func showReportWith[T any](c *commands, cmd *cobra.Command, path string, p parameters, draw func(*client.Client, *cli.List, *T)) error {
	return c.With(cmd, func(cl *client.Client) error {
		if p["type"] != "" {
			if err := cli.KnownType(cmd.Context(), cl, p["type"]); err != nil {
				return err
			}
		}
		return c.Watched(cmd.Context(), func() (*cli.List, error) {
			var v T
			if err := cl.Report(cmd.Context(), path, p, &v); err != nil {
				return nil, err
			}
			l := &cli.List{All: &v}
			draw(cl, l, &v)
			return l, nil
		})
	})
}

func (c *commands) problemsCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "problems", Short: "Show what is held, failing, parked or blocked, grouped by cause, and what to do", Args: cli.Args(0, 0)}
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		return showReport(c, cmd, "/v1/problems", nil, func(l *cli.List, all *report.Problems) {
			if c.Format == "id" { // scripts give these ids to --cause, which selects none of these
				all.Faults, all.Blocked, all.Behind = nil, nil, nil
			}
			listProblems(l, all)
		})
	}
	return c.Watchable(cmd)
}

func listProblems(l *cli.List, all *report.Problems) {
	l.Head, l.Empty = []string{"CAUSE", "STATUS", "COUNT", "METHOD", "AGE", "ATTEMPTS", "NEXT", "ERROR"}, "nothing is failing or parked"
	add := func(p *report.Problem, status engine.Status, attempts, next string) {
		text := p.Error
		if isReportOf(p, engine.CodePartlyDone) { // the rest of this text is below the table
			text, _, _ = strings.Cut(text, engine.DetailsOfPartlyDone)
		}
		l.Add(p, p.Cause, statusColour(status), p.Cause, string(status), strconv.Itoa(p.Count), methodsOf(p), cli.Ago(p.Since), attempts, next, wording.Plain(text))
	}
	if all.Dying || all.IsMemoryFull || all.OnDisk+all.Overdue+all.HeldStarts > 0 {
		l.Empty = ""
	}
	for _, p := range all.Items {
		if isHeld(p) {
			add(p, "held", "-", "-")
		}
	}
	for _, f := range all.Faults {
		l.Add(f, f.Cause, cli.Red, f.Cause, "engine", strconv.Itoa(max(f.Count, 1)), "-", cli.Ago(f.Since), "-", "-", f.Error)
	}
	for _, p := range all.Suspects {
		add(p, "suspect", fmt.Sprint(p.Deaths), "-")
	}
	for _, p := range all.Blocked {
		add(p, "blocked", "-", "-")
	}
	for _, p := range all.Behind {
		add(p, "behind", "-", "-")
	}
	for _, p := range all.Stalls {
		add(p, "stalled", "-", "-")
	}
	for _, p := range all.Failing {
		next := "now"
		if wait := time.Until(p.Next); wait > 0 {
			next = "in " + cli.Short(wait)
		}
		add(p, engine.StatusRetrying, fmt.Sprint(p.Attempts), next)
	}
	for _, p := range all.Items {
		if isReport(p) {
			add(p, "report", "-", "-")
		} else if !isHeld(p) {
			add(p, engine.StatusParked, "-", "-")
		}
	}
	adviseOnProblems(l, all)
}

// adviseOnProblems adds the notes below the table of the problems.
func adviseOnProblems(l *cli.List, all *report.Problems) {
	for _, p := range all.Items {
		if isHeld(p) {
			l.Say("%s: %s", p.Cause, describeHeld(p))
		}
	}
	for _, f := range all.Faults {
		l.Say("%s: %s", f.Cause, cli.Visible(f.Text()))
	}
	for _, p := range all.Blocked {
		l.Say("%s: %s\n  %s", p.Cause, cli.Visible(p.Advice.Cause+" "+p.Advice.Text), strings.Join(p.Advice.Commands, "\n  "))
	}
	for _, p := range all.Behind {
		l.Say("%s: %s\n  %s", p.Cause, cli.Visible(describeBehind(p)), strings.Join(p.Advice.Commands, "\n  "))
	}
	for _, p := range all.Stalls[:min(len(all.Stalls), 3)] {
		l.Say("%s/%s (%s): %s", p.Type, p.Actor, p.ID, p.Error)
	}
	if all.Dying {
		l.Say("%s", all.DeathsText())
	}
	if all.OnDisk > 0 {
		l.Say("%d more failed tells are parked on disk, and not grouped here. List all parked work: pawl invocations ls --status parked", all.OnDisk)
	}
	if all.Overdue > 0 {
		l.Say("%d run(s) have not continued although their wait ended over a minute ago: pawl waits shows what holds them up", all.Overdue)
	}
	sayOverload(l, all)
	if i := slices.IndexFunc(all.Failing, func(p *report.Problem) bool { return p.InTrouble > 0 }); i >= 0 {
		l.Say("retrying actions continue by themselves when their cause is gone. If a healthy action always times out, deploy a larger timeout for it.\n"+
			"if a provider keeps returning a stored error for an idempotency key, settle the actions: %s", settleAll(all.Failing[i], "--status retrying --cause "+all.Failing[i].Cause))
	}
	if all.Retrying > 0 {
		l.Say("to retry them now: pawl invocations retry --cause CAUSE")
	}
	for _, p := range all.Items {
		if text := repairOfProblem(p); text != "" {
			l.Say("%s: %s", p.Cause, text)
		}
	}
	if slices.ContainsFunc(all.Items, func(p *report.Problem) bool { return !isReport(p) && !isHeld(p) && !hasOnlyRuns(p) }) {
		l.Say("if the provider has forgotten the key of an action in doubt, or repeats an error for it: pawl invocations settle --cause CAUSE")
	}
	if slices.ContainsFunc(all.Items, func(p *report.Problem) bool { return isReport(p) && repairOfProblem(p) == "" }) {
		l.Say("a report is an item for your review: an effect or an event that no run used. List the reports: pawl invocations ls --cause CAUSE\n" +
			"to undo an effect, if its report has an undo: pawl invocations resume ID\n" +
			"to keep the effect, or when you have dealt with a report: pawl invocations skip ID")
	}
}

// isReport reports whether a cause is that of reports.
// sayOverload tells of the work that waits for its workers, or for the leader's memory.
func sayOverload(l *cli.List, all *report.Problems) {
	const cure = "Further workers do not help. If that lasts, raise the memory limit of the processes that may become the leader"
	switch {
	case all.HeldForMemory > 0:
		l.Say("%d run(s) wait to start, the oldest for %s: %d of them wait for memory, since the executing runs fill the leader's share for runs. %s",
			all.HeldStarts, cli.Short(all.HeldFor), all.HeldForMemory, cure)
	case all.HeldStarts > 0:
		l.Say("%d run(s) wait to start, the oldest for %s: their workers or the engine do not keep up. If that lasts, see pawl waits, and add workers", all.HeldStarts, cli.Short(all.HeldFor))
	}
	if all.IsMemoryFull {
		l.Say("unfinished requests fill the leader's memory, so due reminders and delayed tells wait, and new requests may be refused. " +
			"See pawl waits for what holds them up, or raise the memory limit of the processes that may become the leader")
	}
}

func isReport(p *report.Problem) bool { return p.Report != nil }

func isReportOf(p *report.Problem, code string) bool {
	return p.Report != nil && p.Report.Code == code
}

// describeBehind returns the finding and the advice for the actors of a type that fall behind.
func describeBehind(p *report.Problem) string {
	text := p.Error + ". "
	if others := slices.DeleteFunc(slices.Clone(p.Actors), func(id string) bool { return id == p.Actor }); len(others) > 0 {
		text += "Also behind: " + p.Type + "/" + strings.Join(others, ", "+p.Type+"/") + ". "
	}
	return text + p.Advice.Cause + " " + p.Advice.Text
}

// methodsOf returns the method of a problem, or its first methods with their counts.
func methodsOf(p *report.Problem) string {
	const most = 4
	if len(p.Methods) < 2 {
		return methodName(p.Name)
	}
	var parts []string
	for _, m := range p.Methods[:min(len(p.Methods), most)] {
		parts = append(parts, fmt.Sprintf("%d %s", m.Count, wording.Code(m.Type, m.Method)))
	}
	if len(p.Methods) > most {
		parts = append(parts, "...")
	}
	return strings.Join(parts, ", ")
}

func methodName(n report.Name) string { return wording.Code(n.Type, n.Method) }

func (c *commands) statsCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "stats", Short: "Show rates, errors and times by method", Args: cli.Args(0, 0)}
	window := cmd.Flags().String("window", "10m", "count the steps that ended within this time, up to 24h")
	typ := cmd.Flags().String("type", "", "only actors of this type")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		return showReport(c, cmd, "/v1/stats", parameters{"window": *window, "type": *typ}, func(l *cli.List, s *report.Stats) {
			l.Head, l.Empty = []string{"METHOD", "STEPS", "PER SECOND", "ERRORS", "FAILED ATTEMPTS", "P50", "P99", "TOTAL QUEUED", "TOTAL RUNNING"}, "no step has ended in this time"
			for _, m := range s.Methods {
				l.Add(m, m.Type+"."+m.Method, "", wording.Code(m.Type, m.Method), fmt.Sprint(m.Count), fmt.Sprintf("%.1f", m.Rate), fmt.Sprint(m.Errors), fmt.Sprint(m.FailedAttempts),
					ranText(m.Whole.P50), ranText(m.Whole.P99), ranText(time.Duration(m.Line.Sum*1e9)), ranText(time.Duration(m.Work.Sum*1e9)))
			}
		})
	}
	return c.Watchable(cmd)
}

func (c *commands) invocationsCount() *cobra.Command {
	var f client.Filter
	cmd := &cobra.Command{Use: "count", Short: "Count invocations by status", Args: cli.Args(0, 0)}
	c.filterFlags(cmd, &f)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		return showReport(c, cmd, "/v1/invocations:count", f.Fields(), func(l *cli.List, n *report.Counts) {
			l.Head, l.Empty = []string{"STATUS", "COUNT"}, "there are no such invocations"
			for _, s := range engine.Statuses {
				if count := n.ByStatus[s]; count > 0 {
					item, text := map[string]any{"status": s, "count": count}, strconv.Itoa(count)
					if s.Over() && n.More || !s.Over() && n.MoreWaiting {
						item["at_least"], text = true, "at least "+text
					}
					l.Add(item, string(s), statusColour(s), string(s), text)
				}
			}
			if n.MoreWaiting {
				l.Say("of those that wait on disk, only 100,000 were examined")
			}
			if !n.EndedSince.IsZero() {
				l.Say("those that have ended are counted since %s", cli.Moment(n.EndedSince))
			}
		})
	}
	return c.Watchable(cmd)
}

func (c *commands) invocationHistory() *cobra.Command {
	cmd := &cobra.Command{Use: "history ID", Short: "Show all steps of an invocation, its callers and its callees over time", Args: cli.Args(1, 1)}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return showReportWith(c, cmd, "/v1/invocations/"+v1.Segment(args[0])+"/history", nil, func(cl *client.Client, l *cli.List, h *report.History) {
			if drawHistory(l, h); len(h.Steps) > 0 && c.Format == "" {
				l.Below = stepsBelow(cmd.Context(), cl, h.Steps[0].ID, h.Steps[0].Method)
			}
		})
	}
	return c.Watchable(cmd)
}

func drawHistory(l *cli.List, h *report.History) {
	l.Head = []string{"STEP", "STATUS", "ATTEMPTS", "TOOK", "TIME (- QUEUED, # BEGUN)", "ERROR"}
	const width = 32
	whole := time.Duration(1)
	for _, s := range h.Steps {
		whole = max(whole, cmp.Or(s.Ended, h.At).Sub(h.Steps[0].Sent))
	}
	column := func(t time.Time) int {
		return min(width, max(0, int(width*t.Sub(h.Steps[0].Sent).Seconds()/whole.Seconds())))
	}
	for _, s := range h.Steps {
		end := cmp.Or(s.Ended, h.At)
		sent, began := column(s.Sent), column(cmp.Or(s.Began, end))
		bar := strings.Repeat(" ", sent) + strings.Repeat("-", max(0, began-sent))
		if !s.Began.IsZero() {
			bar += strings.Repeat("#", max(1, column(end)-began))
		}
		l.Add(s, s.ID, statusColour(s.Status), strings.Repeat("  ", s.Depth)+stepName(s.Type, s.Actor, s.Method),
			string(s.Status), fmt.Sprint(s.Attempts), ranText(end.Sub(s.Sent)), bar, wording.Plain(s.Error))
		sayWaits(l, &s)
	}
	if h.Partial {
		l.Say("steps may be missing: there are too many, or the journal no longer has them")
	}
}

// sayWaits lists the answers and the sleeps of a step in the order of their times.
func sayWaits(l *cli.List, s *report.Step) {
	who := s.Method
	if who == engine.WorkflowMethod {
		who = s.Type + "/" + s.Actor
	}
	answers := s.Answers
	answeredBy := func(t time.Time) {
		for ; len(answers) > 0 && (t.IsZero() || !answers[0].Time.After(t)); answers = answers[1:] {
			l.Say("%s received the event %q: %s", who, answers[0].Name, cmp.Or(answers[0].Error, cli.Brief(answers[0].Value, 80)))
		}
	}
	for _, x := range s.Sleeps {
		if answeredBy(x.Began); x.Ended.IsZero() {
			l.Say("%s started the sleep %q, until %s", who, x.Name, cli.Moment(x.Until))
		} else {
			l.Say("%s has slept for %s (%s)", who, ranText(max(x.Ended.Sub(x.Began), time.Microsecond)), x.Name)
		}
	}
	answeredBy(time.Time{})
}

func (c *commands) actorHistory() *cobra.Command {
	cmd := &cobra.Command{Use: "history TYPE/ID", Short: "Show the last steps of an actor, and the fields that each wrote", Args: cli.Args(1, 1), ValidArgsFunction: c.CompleteTarget}
	all := cmd.Flags().Bool("all", false, "read the whole journal, not only its newest 50,000 records")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		a, err := cli.ActorArg(args[0])
		if err != nil {
			return err
		}
		return showReport(c, cmd, v1.ActorPath(a)+"/history", parameters{"all": fmt.Sprint(*all)}, func(l *cli.List, h *report.ActorHistory) {
			l.Head, l.Empty = []string{"ID", "STATUS", "METHOD", "AGE", "RAN", "WROTE"}, "no step of "+args[0]+" was found"
			for _, s := range h.Steps {
				l.Add(s, s.ID, statusColour(s.Status), s.ID, string(s.Status), wording.Method(s.Method), cli.Ago(s.Ended), ranText(s.Ended.Sub(cmp.Or(s.Began, s.Ended))), strings.Join(s.Wrote, ", "))
			}
			if h.Partial {
				l.Say("--all looks further back")
			}
		})
	}
	return c.Watchable(cmd)
}
