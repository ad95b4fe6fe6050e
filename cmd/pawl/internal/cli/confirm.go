package cli

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// Confirm asks a question on a terminal. Without one it refuses: a program
// says --yes.
func (c *CLI) Confirm(question string) error {
	nobody := Usagef("%s Nothing was changed, because there is no terminal to ask on. To confirm, add --yes", question)
	if !IsTerminal(c.In) {
		return nobody
	}
	fmt.Fprint(c.Errs, VisibleLines(question)+" [y/N] ")
	line, err := bufio.NewReader(c.In).ReadString('\n')
	switch {
	case errors.Is(err, io.EOF):
		return nobody
	case err != nil:
		return fmt.Errorf("read answer: %w", err)
	}
	switch strings.ToLower(strings.TrimSpace(line)) {
	case "y", "yes":
		return nil
	}
	return &Failure{Exit: v1.ExitRefused, Text: "not confirmed, so nothing was changed"}
}

// Caution is Confirm for a risk that the command cannot rule out, and has no evidence of. Without a
// terminal it prints the facts, and lets the command continue.
func (c *CLI) Caution(facts, question string) error {
	if IsTerminal(c.In) {
		return c.Confirm(facts + " " + question)
	}
	fmt.Fprintln(c.Errs, VisibleLines(strings.TrimSpace(facts)))
	return nil
}
