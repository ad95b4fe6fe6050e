package main

import (
	"strings"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// remedyWidth is the width at which the prose of a remedy is wrapped. Commands stay whole, so that they can be pasted.
const remedyWidth = 110

// remediesOf returns the advice that the worker added when it parked an invocation: the likeliest fixes, and then the rarer remedies.
// A fix is left out if the text above already has its command.
func remediesOf(in *v1.Invocation, above string) string {
	if in.Status != engine.StatusParked || in.Error == nil {
		return ""
	}
	var fixes, others string
	for _, cause := range in.Error.Causes {
		switch {
		case cause.Kind == v1.KindApplication: // an application may have an error with the same code
		case cause.Code == wording.CodeHint:
			_, lines := wording.Explain(cause.Detail, "")
			for line := range strings.Lines(lines) {
				line = strings.TrimSpace(line)
				if _, command, found := strings.Cut(line, ": pawl "); !found || !strings.Contains(above, command) {
					fixes += "\n  " + line
				}
			}
		case cause.Code == wording.CodeRemedy:
			text, commands, _ := strings.Cut(cause.Detail, "\n")
			others += "\n  - " + wrapped(text, "\n    ")
			for line := range strings.Lines(commands) {
				others += "\n      " + strings.TrimSpace(line)
			}
		}
	}
	if strings.Contains(others, " --dry-run") {
		others += "\n\nWith --dry-run, a command only prints its plan. Read the plan, and then run the command without that flag."
	}
	return cli.VisibleLines(section("Likeliest fix:", fixes) + section("Other options:", others))
}

func section(title, lines string) string {
	if lines == "" {
		return ""
	}
	return "\n\n" + title + lines
}

// wrapped puts a separator between the words of a text wherever a line would exceed remedyWidth.
func wrapped(text, separator string) string {
	var out strings.Builder
	width := 0
	for word := range strings.FieldsSeq(text) {
		if width > 0 && width+len(word) >= remedyWidth {
			out.WriteString(separator)
			width = 0
		} else if width > 0 {
			out.WriteByte(' ')
		}
		out.WriteString(word)
		width += len(word) + 1
	}
	return out.String()
}
