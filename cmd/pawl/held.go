package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/sys/shell"
)

func isHeld(p *report.Problem) bool { return p.Hold != nil }

// describeHeld returns the note about the held methods of a problem: their actors, the requests that wait, and the ways out.
func describeHeld(p *report.Problem) string {
	actors := p.Type + "/" + strings.Join(p.Actors, ", "+p.Type+"/")
	if more := p.Count - len(p.Actors); more > 0 {
		actors += fmt.Sprintf(" and %d more", more)
	}
	verb, them, selection := "is", "it", p.ID
	if p.Count > 1 {
		verb, them, selection = "are", "them", "--cause "+shell.Word(p.Cause)
	}
	text := fmt.Sprintf("%s %s held by %s, and %d request(s) wait for %s. %s %s", actors, verb, methodName(p.Name), p.Held, them, p.Advice.Cause, p.Advice.Text)
	return cli.Visible(text) + "\n  " + strings.Join(waysOut(p.Hold, p.Advice, selection), "\n  ")
}

// waysOut returns the commands for the held methods that some arguments select. Those that decide about the books only show their plan.
func waysOut(h *engine.Hold, a *report.Advice, selection string) (commands []string) {
	resume := "pawl invocations resume " + selection
	switch {
	case h.Lost != nil:
		commands = []string{resume + " --accept loss --dry-run"}
	case h.IsUnreadable:
		commands = []string{resume}
	case a.Act == report.Settle:
		commands = []string{"pawl invocations settle " + cmp.Or(a.Callee, selection)}
	case a.Act == report.Choose:
		commands = []string{resume + " --accept recorded --dry-run", resume + " --accept new --dry-run"}
	default:
		commands = []string{resume, resume + " --accept writes --dry-run"}
	}
	return append(commands, "pawl invocations skip "+selection+" --dry-run")
}

// describeHold prints the lines of pawl invocations show about a held method.
func describeHold(line func(name, value string), in *v1.Invocation) {
	line("effects", cli.Visible(strings.Join(in.Hold.Effects, "; ")))
	line("unrecorded", cli.Visible(strings.Join(in.Hold.Writes, ", ")))
	line("lacks", cli.Visible(strings.Join(in.Hold.Lost, ", ")))
	line("advice", cli.Visible(in.Advice.Cause+" "+in.Advice.Text)+"\n  "+strings.Join(waysOut(in.Hold, in.Advice, in.ID), "\n  "))
}

// mostPlans bounds the held methods whose plans a note shows.
const mostPlans = 20

// heldNote returns the plans of the held methods of a dry run, or "".
func heldNote(chosen []v1.ActedOn) string {
	held := slices.DeleteFunc(slices.Clone(chosen), func(one v1.ActedOn) bool { return one.Plan == nil })
	var lines []string
	for _, one := range held[:min(len(held), mostPlans)] {
		in := one.Invocation
		lines = append(lines, cli.Visible(fmt.Sprintf("%s (%s) holds its actor:", stepName(in.Type, in.Actor, in.Method), in.ID)))
		for _, sentence := range one.Plan {
			lines = append(lines, "  "+cli.Visible(sentence))
		}
	}
	if more := len(held) - mostPlans; more > 0 {
		lines = append(lines, fmt.Sprintf("and %d more held methods: --dry-run -o json has each plan", more))
	}
	return strings.Join(lines, "\n")
}
