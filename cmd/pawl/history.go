package main

import (
	"strconv"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/report"
)

func (c *commands) historyCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "history", Short: "Show how far back ended invocations are kept", Args: cli.Args(0, 0)}
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		return showReport(c, cmd, "/v1/history", nil, func(l *cli.List, r *report.Retention) {
			l.Head = []string{"KEPT IN", "INVOCATIONS", "SINCE"}
			l.Add(r, "journal", "", "journal", strconv.Itoa(r.InJournal), cli.Moment(r.JournalSince))
			if r.Bytes > 0 {
				l.Add(r, "history", "", "history", strconv.Itoa(r.Invocations), cli.Moment(r.Since))
			}
			for _, h := range r.Holes {
				l.Say("the history could not be written, and lacks what ended from %s to %s", cli.Moment(h.From), cli.Moment(h.To))
			}
			l.Say("the history has %.1f of %.0f MiB, for %s at most", float64(r.Bytes)/(1<<20), float64(r.MaxBytes)/(1<<20), cli.Short(r.MaxAge))
			l.Say("search it: pawl invocations ls --since 7d, or --type TYPE --id ID")
		})
	}
	return c.Watchable(cmd)
}
