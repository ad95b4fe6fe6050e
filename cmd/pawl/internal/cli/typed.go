package cli

import (
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/human"
)

// readAsTyped lets all durations of a command and its subcommands, and all flags that count bytes,
// take the forms of package human.
func readAsTyped(cmd *cobra.Command) {
	wrap := func(f *pflag.Flag) {
		switch kind := f.Value.Type(); {
		case kind == "duration":
			f.Value = typedFlag{f.Value, kind, func(text string) (any, error) { return human.Duration(text) }}
			if f.DefValue == "0s" {
				f.DefValue = "0" // the help leaves this one out
			}
		case strings.HasPrefix(kind, "int") && strings.HasSuffix(f.Name, "bytes"):
			f.Value = typedFlag{f.Value, "size", func(text string) (any, error) { return human.Size(text) }}
		}
	}
	cmd.Flags().VisitAll(wrap)
	cmd.PersistentFlags().VisitAll(wrap)
	for _, sub := range cmd.Commands() {
		readAsTyped(sub)
	}
}

// typedFlag parses a text, and gives the result to the flag's own value.
type typedFlag struct {
	pflag.Value
	kind  string
	parse func(string) (any, error)
}

func (f typedFlag) Type() string { return f.kind }

func (f typedFlag) Set(text string) error {
	v, err := f.parse(text)
	if err != nil {
		return err
	}
	return f.Value.Set(fmt.Sprint(v))
}

// CheckAddress returns an error if the name of an engine is a mistyped address. If a directory has
// that name, it may hold an application's data: then it is used, with a warning.
func (c *CLI) CheckAddress(name string) error {
	err := engine.Mistyped(name)
	if err == nil {
		return nil
	}
	if fi, missing := os.Stat(name); missing != nil || !fi.IsDir() {
		return Usagef("%s", err)
	}
	fmt.Fprintf(c.Errs, "pawl: the data is in a directory on this machine, since one of that name exists; %v\n", err)
	return nil
}

// checkDirectory is checkAddress for --data, which takes no URL either.
func (c *CLI) checkDirectory(name string) error {
	if _, missing := os.Stat(name); missing != nil && strings.Contains(name, "://") {
		return Usagef("--data takes a directory: give a URL to --engine")
	}
	return c.CheckAddress(name)
}

// Visible quotes text that would disturb a terminal or break a line.
func Visible(s string) string { return human.Visible(s, "") }

// VisibleLines is visible for text that may have several lines.
func VisibleLines(s string) string { return human.Visible(strings.ReplaceAll(s, "\r\n", "\n"), "\n\t") }

// Verbatim prints a line that programs get unchanged, and a terminal as visibleLines returns it.
func (c *CLI) Verbatim(s string) error {
	if IsTerminal(c.Out) {
		s = VisibleLines(s)
	}
	_, err := fmt.Fprintln(c.Out, s)
	return err
}
