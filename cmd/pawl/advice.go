package main

import (
	"fmt"
	"strings"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/report"
	v1 "github.com/pawl-go/pawl/internal/httpapi/v1"
)

// adviceText returns the cause for which some runs have stopped, and the recommended act with its command. Target selects these runs,
// and first names one of them.
func adviceText(a *report.Advice, target, first string) string {
	text := cli.Visible(a.Cause + " " + a.Text)
	switch a.Act {
	case report.Resume:
		return text + "\n  pawl runs resume " + target
	case report.Settle:
		if a.Callee != "" {
			return text + "\n  pawl invocations settle " + shellWord(a.Callee)
		}
		return text + "\n  pawl runs settle " + shellWord(first)
	case report.Redo:
		return text + "\n  pawl runs redo " + target
	case report.Choose:
		var flags []string
		for _, name := range a.Steps {
			flags = append(flags, cli.Visible(fmt.Sprintf("(--keep|--repeat) %q", name)))
		}
		return fmt.Sprintf("%s\n  pawl runs resume %s %s --dry-run", text, target, strings.Join(flags, " "))
	}
	return text
}

// repairsOf returns the advice for a run that has stopped, or "". A server of release 0.6 gives none.
func repairsOf(in *v1.Invocation) string {
	advice := in.Advice
	if advice == nil && (in.Status == engine.StatusParked || in.Status == engine.StatusFailed) {
		advice = &report.Advice{Cause: "The run has stopped.", Text: "Its error says what to do."}
	}
	if advice == nil {
		return ""
	}
	return adviceText(advice, cli.Visible(runName(in)), runName(in))
}
