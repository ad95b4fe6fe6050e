package main

import (
	"fmt"
	"strings"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/report"
	v1 "github.com/pawl-go/pawl/internal/httpapi/v1"
	"github.com/pawl-go/pawl/internal/shell"
)

// adviceText returns the cause for which some runs have stopped, and the recommended act with its command. First names one of the runs.
// The flags in filter select all of them, and are empty for a single run.
func adviceText(a *report.Advice, filter, first string) string {
	text := cli.Visible(a.Cause + " " + a.Text)
	onAll := func(name, flags string) string {
		if filter == "" {
			return text + "\n  " + shell.Command(name, flags, first)
		}
		return text + "\n  " + shell.Command(name+" "+filter, flags)
	}
	switch a.Act {
	case report.Resume:
		return onAll("pawl runs resume", "")
	case report.Settle:
		if a.Callee != "" {
			return text + "\n  " + shell.Command("pawl invocations settle", "", a.Callee)
		}
		return text + "\n  " + shell.Command("pawl runs settle", "", first)
	case report.Redo:
		return onAll("pawl runs redo", "")
	case report.Choose:
		var flags strings.Builder
		for _, name := range a.Steps {
			fmt.Fprintf(&flags, "(--keep|--repeat) %s ", shell.Word(name))
		}
		return onAll("pawl runs resume", flags.String()+"--dry-run")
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
	return adviceText(advice, "", runName(in))
}
