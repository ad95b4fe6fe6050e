package main

import (
	"cmp"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/sys/shell"
)

func (c *commands) waitsCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "waits", Short: "Show the waiting calls, grouped by the actor that holds them up", Args: cli.Args(0, 0),
	}
	at := new(string)
	cli.MomentFlag(cmd, at, "at", "show the waits at a moment in the last 10 minutes: 5m (ago), or 2026-01-02T15:04:05Z")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		return showReport(c, cmd, "/v1/waits", parameters{"at": *at}, c.drawWaits)
	}
	return c.Watchable(cmd)
}

// marksPerLine is the width of the largest group.
const marksPerLine = 50

func (c *commands) drawWaits(l *cli.List, w *report.Waits) {
	scale, width := 1, 0
	for _, h := range w.Holders {
		for _, g := range h.Groups {
			scale = max(scale, (g.Begun.Count+g.Line.Count+marksPerLine-1)/marksPerLine)
			width = max(width, utf8.RuneCountInString(groupLabel(g)))
		}
	}
	l.Title = waitsTitle(w)
	var b strings.Builder
	for _, h := range w.Holders {
		l.Add(h, holderName(h), "")
		tint := statusColour(engine.Status(h.State))
		fmt.Fprintf(&b, "\n%s  %s\n", holderName(h), c.Paint(tint, cli.Visible(holderState(h, w))))
		for _, g := range h.Groups {
			if n := g.Begun.Count + g.Line.Count; n > 0 {
				marks := strings.Repeat("■", (g.Begun.Count+scale-1)/scale) + strings.Repeat("□", (g.Line.Count+scale-1)/scale)
				fmt.Fprintf(&b, "%s %-*s %6d  %s\n", c.Paint(tint, "┃"), width, groupLabel(g), n, marks)
			}
		}
	}
	if w.More > 0 {
		fmt.Fprintf(&b, "\nand %d more actors\n", w.More)
	}
	if w.Waiting > 0 {
		b.WriteString(c.Paint(cli.Dim, fmt.Sprintf("\n■ waits for a callee   □ queued   calls per mark: %d", scale)))
	}
	l.Note = b.String()
}

func waitsTitle(w *report.Waits) string {
	var sentences []string
	if w.Waiting > 0 {
		sentences = append(sentences, fmt.Sprintf("%s holds up %d of %d waiting calls.", holderName(w.Holders[0]), w.Holders[0].Held, w.Waiting))
	}
	switch {
	case w.Retrying == 1:
		sentences = append(sentences, "1 call keeps failing: see pawl problems.")
	case w.Retrying > 1:
		sentences = append(sentences, fmt.Sprintf("%d calls keep failing: see pawl problems.", w.Retrying))
	}
	if w.Backlog > 0 {
		sentences = append(sentences, fmt.Sprintf("%d more tells are queued on disk.", w.Backlog))
	}
	return cmp.Or(strings.Join(sentences, " "), "No call is held up.")
}

func holderName(h *report.Holder) string {
	if h.Limit != "" {
		return "Limit " + cli.Visible(h.Limit)
	}
	if h.Actor == "" {
		return cli.Visible(cmp.Or(wording.Plain(h.Missing), h.Type))
	}
	return cli.Visible(cmp.Or(wording.Plain(h.Missing), h.Type+"/"+h.Actor))
}

func groupLabel(g *report.Group) string {
	name := cli.Visible(wording.Code(g.Type, g.Method))
	switch {
	case g.Depth == 0:
		return "queued"
	case g.Type == "":
		name = "others"
	}
	return strings.Repeat(" ", g.Depth-1) + "← " + name
}

func holderState(h *report.Holder, w *report.Waits) string {
	text := strings.TrimSpace(wording.Method(h.Method) + " is " + h.State)
	switch {
	case h.State == report.NoHost:
		text = "no worker has it"
	case h.State == report.Limited && h.Paused:
		text = "is paused: " + shell.Command("pawl limits unpause", "", h.Limit)
	case h.State == report.Limited:
		text = cmp.Or(h.Why, "waits for a limit") + ": see pawl limits ls"
	case h.State == report.Overload, h.State == report.Overlap:
		text = h.Why
	case h.State == report.Question:
		text = "waits for an event: see pawl questions"
	case h.State == report.Circle:
		text = "is in a cycle of calls that wait for each other; cancel " + h.ID
	case h.Action != "" && h.NextAttempt.After(w.At):
		text += fmt.Sprintf(", attempt %d of the action in %s", h.ActionAttempts+1, cli.Short(h.NextAttempt.Sub(w.At)))
	case h.Action != "":
		text += fmt.Sprintf(", at attempt %d of the action", h.ActionAttempts+1)
	case h.NextAttempt.After(w.At):
		text += fmt.Sprintf(", attempt %d in %s", h.Attempts+1, cli.Short(h.NextAttempt.Sub(w.At)))
	case !h.Began.IsZero():
		text += " for " + cli.Short(w.At.Sub(h.Began))
	}
	if h.Error != "" {
		text += ": " + wording.Plain(h.Error)
	}
	if h.Held > 0 {
		text += fmt.Sprintf(" (%d held up, for up to %s)", h.Held, cli.Short(h.Longest))
	}
	return text
}
