package cli

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
	"github.com/pawl-go/pawl/internal/sys/shell"
	"github.com/pawl-go/pawl/queue"
)

// Failure is an error of the command line itself, with its exit code and advice.
type Failure struct {
	Exit v1.Exit
	Text string
	Next string
}

func (f *Failure) Error() string { return f.Text }

// Usagef returns the error for a command that was used wrongly.
func Usagef(format string, args ...any) error {
	return &Failure{Exit: v1.ExitUsage, Text: fmt.Sprintf(format, args...)}
}

// badFlag guesses at mistyped flags.
func badFlag(cmd *cobra.Command, err error) error {
	f := &Failure{Exit: v1.ExitUsage, Text: err.Error(), Next: cmd.CommandPath() + " --help"}
	if word, ok := strings.CutPrefix(err.Error(), "unknown flag: --"); ok {
		var names []string
		cmd.Flags().VisitAll(func(fl *pflag.Flag) { names = append(names, fl.Name) })
		if near := v1.Nearest(word, names); near != "" {
			f.Text += ". Did you mean --" + near + "?"
		}
	}
	return f
}

// Unknown is the outcome of something that continues without us.
type Unknown struct {
	ID    string
	Cause error
}

func (u *Unknown) Error() string { return u.Cause.Error() }
func (u *Unknown) Unwrap() error { return u.Cause }

// Explain prints an error with advice, and returns its exit code.
func (c *CLI) Explain(err error) v1.Exit {
	exit, next := c.Meaning(err)
	if locked, ok := errors.AsType[*queue.LockedError](err); ok {
		err = locked // it names the directory and the process; the layers above only repeat them
	}
	fmt.Fprintln(c.Errs, c.Paint(Red, "pawl: ")+VisibleLines(wording.Plain(wording.Unprefixed(err.Error()))))
	if p, ok := errors.AsType[*v1.Problem](err); ok && p.Stack != "" {
		fmt.Fprintln(c.Errs, VisibleLines(strings.TrimRight(p.Stack, "\n")))
	}
	if next != "" {
		fmt.Fprintln(c.Errs, "next: "+VisibleLines(next))
	}
	if u, ok := errors.AsType[*Unknown](err); ok && u.ID != "" {
		fmt.Fprintln(c.Out, u.ID)
	}
	return exit
}

// Meaning returns the exit code of an error, and the advice that goes with it.
func (c *CLI) Meaning(err error) (exit v1.Exit, next string) {
	if f, ok := errors.AsType[*Failure](err); ok {
		return f.Exit, f.Next
	}
	if u, ok := errors.AsType[*Unknown](err); ok {
		if u.ID == "" {
			return v1.ExitOutcomeUnknown, "the request may or may not have arrived. Check with pawl invocations ls. If you gave --key, repeating the command is safe"
		}
		return v1.ExitOutcomeUnknown, "the invocation continues. To get its result: " + shell.Command("pawl invocations wait", "", u.ID)
	}
	if _, ok := errors.AsType[*client.Unreachable](err); ok {
		return v1.ExitNobody, "start the application, or say where it is: " + engineForms
	}
	if p, ok := errors.AsType[*v1.Problem](err); ok {
		return p.Exit(), nextOf(p)
	}
	if _, ok := errors.AsType[*queue.LockedError](err); ok {
		return v1.ExitFailed, "stop that process. To share a data directory, run pawl serve --data DIR, and start the others with --engine pawl:DIR"
	}
	if code := engine.CodeOf(err); code != "" {
		return v1.Lookup(code).Exit, ""
	}
	return v1.ExitFailed, ""
}

// nextOf returns the advice for a problem.
func nextOf(p *v1.Problem) string {
	if p.Kind != v1.KindPawl {
		if p.Invocation == "" {
			return ""
		}
		return shell.Command("pawl invocations show", "", p.Invocation)
	}
	switch p.Code {
	case engine.ErrNotFound:
		if p.Status == http.StatusGone && p.Invocation == "" { // events
			return "pawl events --after 0 starts with the oldest event that is kept"
		}
	case engine.ErrParked:
		return fmt.Sprintf("pawl invocations show %[1]s says why it is parked. Then run pawl invocations resume, answer, skip or cancel %[1]s", shell.Word(p.Invocation))
	case engine.ErrOutcomeUnknown:
		return shell.Command("pawl invocations wait", "", p.Invocation)
	case engine.ErrNoHost:
		return "start a process that hosts the type; pawl ps lists the hosted types"
	case engine.ErrOverloaded:
		return "try again later; pawl invocations ls lists the waiting requests"
	case engine.ErrDeadlock:
		return "pawl invocations ls --status waiting lists the waiting callers"
	case engine.ErrNoMethod:
		return "pawl types lists the methods of actors written in Go; for other languages, read the actor's source"
	case engine.ErrUnavailable:
		return "read the application's log, or run pawl doctor"
	}
	return ""
}

// Interrupted makes an unknown outcome of a wait that the user broke off, or
// whose connection was lost.
func Interrupted(id string, err error) error {
	if errors.Is(err, context.Canceled) {
		return &Unknown{id, errors.New("interrupted")}
	}
	if errors.Is(err, engine.ErrOutcomeUnknown) {
		return &Unknown{id, err}
	}
	return err
}
