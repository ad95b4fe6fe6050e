package main

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/report"
	"github.com/pawl-go/pawl/internal/httpapi/v1"
	"github.com/pawl-go/pawl/internal/httpapi/v1/client"
)

// parameters are those of a route of /v1.
type parameters = map[string]string

// showReport prints a report of the engine: whole for programs, and as draw lists it for people.
func showReport[T any](c *cli, cmd *cobra.Command, path string, p parameters, draw func(*list, *T)) error {
	return c.with(cmd, func(cl *client.Client) error {
		if p["type"] != "" {
			if err := knownType(cmd.Context(), cl, p["type"]); err != nil {
				return err
			}
		}
		return c.watched(cmd.Context(), func() (*list, error) {
			var v T
			if err := cl.Report(cmd.Context(), path, p, &v); err != nil {
				return nil, err
			}
			l := &list{all: &v}
			draw(l, &v)
			return l, nil
		})
	})
}

func (c *cli) problemsCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "problems", Short: "Show the parked invocations by their cause", Args: args(0, 0)}
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		return showReport(c, cmd, "/v1/problems", nil, func(l *list, all *report.Problems) {
			l.head, l.empty = []string{"CAUSE", "PARKED", "METHOD", "AGE", "ERROR"}, "nothing needs a person"
			for _, p := range all.Items {
				l.add(p, p.Cause, "", p.Cause, strconv.Itoa(p.Count), p.Type+"."+p.Method, ago(p.Since), p.Error)
				l.note = "run them again: pawl invocations resume --cause CAUSE"
			}
		})
	}
	return c.watchable(cmd)
}

func (c *cli) statsCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "stats", Short: "Show rates, errors and times by method", Args: args(0, 0)}
	window := cmd.Flags().String("window", "10m", "of the steps that have ended in this time, up to 24h")
	typ := cmd.Flags().String("type", "", "of actors of this type")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		return showReport(c, cmd, "/v1/stats", parameters{"window": *window, "type": *typ}, func(l *list, s *report.Stats) {
			l.head, l.empty = []string{"METHOD", "STEPS", "A SECOND", "ERRORS", "MEDIAN", "P99", "ALL IN LINE", "ALL AT WORK"}, "no step has ended in this time"
			for _, m := range s.Methods {
				name := m.Type + "." + m.Method
				l.add(m, name, "", name, fmt.Sprint(m.Count), fmt.Sprintf("%.1f", m.Rate), fmt.Sprint(m.Errors),
					ranText(m.Whole.P50), ranText(m.Whole.P99), ranText(time.Duration(m.Line.Sum*1e9)), ranText(time.Duration(m.Work.Sum*1e9)))
			}
		})
	}
	return c.watchable(cmd)
}

func (c *cli) invocationsCount() *cobra.Command {
	var f client.Filter
	cmd := &cobra.Command{Use: "count", Short: "Count invocations by status", Args: args(0, 0)}
	c.filterFlags(cmd, &f)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		return showReport(c, cmd, "/v1/invocations:count", f.Fields(), func(l *list, n *report.Counts) {
			l.head, l.empty = []string{"STATUS", "COUNT"}, "there are no such invocations"
			for _, s := range engine.Statuses {
				if count := n.ByStatus[s]; count > 0 {
					l.add(map[string]any{"status": s, "count": count}, string(s), statusColour(s), string(s), strconv.Itoa(count))
				}
			}
			if n.MoreWaiting {
				l.say("of those that wait for the answer to a question, only the newest 1,000 were examined")
			}
			if n.More {
				l.say("of those that have ended, only the newest 2,000 of the journal were examined")
			}
		})
	}
	return c.watchable(cmd)
}

func (c *cli) invocationHistory() *cobra.Command {
	cmd := &cobra.Command{Use: "history ID", Short: "Show all steps of an invocation, its callers and its callees over time", Args: args(1, 1)}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return showReport(c, cmd, "/v1/invocations/"+v1.Segment(args[0])+"/history", nil, drawHistory)
	}
	return c.watchable(cmd)
}

func drawHistory(l *list, h *report.History) {
	l.head = []string{"STEP", "STATUS", "TRIES", "TOOK", "TIME (- IN LINE, # BEGUN)", "ERROR"}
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
		l.add(s, s.ID, statusColour(s.Status), strings.Repeat("  ", s.Depth)+s.Type+"/"+s.Actor+" "+s.Method,
			string(s.Status), fmt.Sprint(s.Attempts), ranText(end.Sub(s.Sent)), bar, s.Error)
	}
	if h.Partial {
		l.say("steps may be missing: there are too many, or the journal no longer has them")
	}
}

func (c *cli) actorHistory() *cobra.Command {
	cmd := &cobra.Command{Use: "history TYPE/ID", Short: "Show the last steps of an actor, and the cells that each wrote", Args: args(1, 1), ValidArgsFunction: c.completeTarget}
	all := cmd.Flags().Bool("all", false, "read the whole journal, not only its newest 50,000 records")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		a, err := actorArg(args[0])
		if err != nil {
			return err
		}
		return showReport(c, cmd, v1.ActorPath(a)+"/history", parameters{"all": fmt.Sprint(*all)}, func(l *list, h *report.ActorHistory) {
			l.head, l.empty = []string{"ID", "STATUS", "METHOD", "AGE", "RAN", "WROTE"}, "no step of "+args[0]+" was found"
			for _, s := range h.Steps {
				l.add(s, s.ID, statusColour(s.Status), s.ID, string(s.Status), s.Method, ago(s.Ended), ranText(s.Ended.Sub(cmp.Or(s.Began, s.Ended))), strings.Join(s.Wrote, ", "))
			}
			if h.Partial {
				l.say("--all looks further back")
			}
		})
	}
	return c.watchable(cmd)
}
