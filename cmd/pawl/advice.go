package main

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/report"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
	"github.com/pawl-go/pawl/internal/sys/shell"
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

// repairsOf returns the advice for a run that has stopped, or "".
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

// undoRepairs returns a line for each open undo of an advice, which may be nil, with the command that helps.
func undoRepairs(ctx context.Context, cl *client.Client, a *report.Advice) (text string) {
	if a == nil {
		return ""
	}
	verbs := map[engine.Status]string{engine.StatusParked: "resume", engine.StatusRetrying: "retry"}
	for _, id := range a.Undos {
		if u, err := cl.Invocation(ctx, id); err == nil { // else the undo has ended meanwhile
			text += fmt.Sprintf("\n%s is %s:\n  %s", cli.Visible(wording.Code(u.Type, u.Method)), u.Status,
				shell.Command("pawl invocations "+cmp.Or(verbs[u.Status], "show"), "", id))
		}
	}
	return text
}

// repairOfProblem returns the advice for the parked invocations of a problem, with a command that selects exactly these, or "".
func repairOfProblem(p *report.Problem) string {
	a, filter := p.Advice, "--cause "+shell.Word(p.Cause)
	switch {
	case isReportOf(p, engine.CodePartlyDone): // each report needs its own correction, so no command skips them all
		_, details, _ := strings.Cut(p.Error, engine.DetailsOfPartlyDone)
		return cli.Visible("the oldest is about the invocation "+details) + ".\n  pawl invocations ls " + filter + "\n  pawl invocations skip ID"
	case isReport(p), isHeld(p):
		return ""
	case a == nil:
		return "Remove the cause, and resume the parked work.\n  pawl invocations resume " + filter
	case a.Act == report.Review:
		return cli.Visible(a.Cause+" "+a.Text) + "\n  pawl invocations ls " + filter
	case a.Act == report.Settle && p.Count > 1:
		return cli.Visible(a.Cause+" "+a.Text) + "\n  " + settleAll(p, filter)
	case a.Act == report.Settle && p.Method != engine.WorkflowMethod:
		return cli.Visible(a.Cause+" "+a.Text) + "\n  pawl invocations settle " + p.ID
	case a.Act == report.Resume && !hasOnlyRuns(p):
		return cli.Visible(a.Cause+" "+a.Text) + "\n  pawl invocations resume " + filter
	}
	return adviceText(a, filter, p.Type+"/"+p.Actor)
}

// settleAll returns the command that lists the keys of a problem, and says how to continue.
func settleAll(p *report.Problem, filter string) string {
	if hasOnlyRuns(p) {
		return "pawl runs settle " + filter
	}
	return "pawl invocations settle " + filter
}

func hasOnlyRuns(p *report.Problem) bool {
	return p.Method == engine.WorkflowMethod && len(p.Methods) < 2
}

// passedNote returns the part of a resume's plan that names the requests which were passed, or "".
func passedNote(chosen []v1.ActedOn) string {
	var lines []string
	for _, one := range chosen {
		if in := one.Invocation; in != nil && in.Passed != "" && in.Advice != nil {
			lines = append(lines, cli.Visible(fmt.Sprintf("  %s %s: %s", in.ID, stepName(in.Type, in.Actor, in.Method), in.Advice.Cause)))
		}
	}
	if lines == nil {
		return ""
	}
	return fmt.Sprintf("this resumes %d request(s) that may no longer be wanted, because their actor or caller continued without them. The commands in pawl problems leave them out:\n%s", len(lines), strings.Join(lines, "\n"))
}
