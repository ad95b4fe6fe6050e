// Package cli is what all commands of pawl share: the common flags, the connection to an
// application, tables and JSON as output, and errors with their exit codes.
package cli

import (
	"fmt"
	"io"
	"strings"
	"sync/atomic"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// CLI holds the input, the outputs and the flags that all commands share.
type CLI struct {
	In        io.Reader
	Out, Errs io.Writer
	Colour    bool
	Getenv    func(string) string

	Engine    string
	App       string
	Guest     string // the worker that this command is, if it has joined the application
	TokenFile string
	Format    string
	watch     bool
	warned    []string // the flags that were reported as having no effect

	missing *atomic.Value // the shards that a view has left out last, as a text; nil before AllowGaps
}

// Root returns the command pawl with the flags that all commands share. Without arguments it
// prints the examples.
func (c *CLI) Root(examples string, commands ...*cobra.Command) *cobra.Command {
	root := &cobra.Command{
		Use:           "pawl",
		Short:         "Run, inspect and repair a Pawl application: its workflows and its actors",
		SilenceErrors: true,
		SilenceUsage:  true,
		Args:          cobra.ArbitraryArgs,
	}
	root.RunE = func(cmd *cobra.Command, args []string) error {
		if len(args) > 0 {
			return unknownCommand(cmd, args[0])
		}
		fmt.Fprint(c.Out, examples)
		fmt.Fprintln(c.Errs, "\nAll commands: pawl help")
		return nil
	}
	root.PersistentPreRunE = func(cmd *cobra.Command, _ []string) error {
		if err := checkEmpty(cmd); err != nil {
			return err
		}
		if data := cmd.Flags().Lookup("data"); data != nil {
			if err := c.checkDirectory(data.Value.String()); err != nil {
				return err
			}
		}
		c.warnDeclared(cmd)
		return c.checkFormat(cmd)
	}
	root.SetIn(c.In)
	root.SetOut(c.Out)
	root.SetErr(c.Errs)
	root.SetFlagErrorFunc(badFlag)
	root.CompletionOptions.HiddenDefaultCmd = false
	flags := root.PersistentFlags()
	flags.StringVar(&c.Engine, "engine", "", "where the application is: a data directory, unix:PATH, http(s)://HOST:PORT or the URL of its engine; default $PAWL_ENGINE")
	flags.StringVar(&c.App, "app", "", "with --engine kafka://...: name of the application; default $PAWL_APP, or main")
	flags.StringVar(&c.TokenFile, "token-file", "", "the file with the token for an --engine that is reached over the network; default $PAWL_TOKEN")
	flags.StringVarP(&c.Format, "output", "o", "", "table for people (the default); json, jsonl or id for programs")
	_ = flags.SetAnnotation("output", MayBeEmpty, []string{"true"}) // it is there
	root.AddCommand(commands...)
	readAsTyped(root)
	return root
}

// checkEmpty refuses a flag that is given without a text, mostly that of a variable that was
// never set: a filter would select more, and another application be asked.
func checkEmpty(cmd *cobra.Command) (err error) {
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if f.Value.Type() == "string" && f.Value.String() == "" && f.Annotations[MayBeEmpty] == nil {
			err = Usagef("--%s is empty: give it a value, or leave it out. Is a shell variable not set?", f.Name)
		}
	})
	return err
}

// MayBeEmpty annotates a flag for which an empty text means something.
const MayBeEmpty = "pawl_may_be_empty"

// Noun makes a command that only has commands below it.
func Noun(use, short string, below ...*cobra.Command) *cobra.Command {
	cmd := &cobra.Command{Use: use, Short: short, Args: cobra.ArbitraryArgs}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if len(args) > 0 {
			return unknownCommand(cmd, args[0])
		}
		var names []string
		for _, sub := range cmd.Commands() {
			names = append(names, sub.Name())
		}
		return Usagef("a subcommand is missing; %q needs one of: %s", cmd.CommandPath(), strings.Join(names, ", "))
	}
	cmd.AddCommand(below...)
	return cmd
}

func unknownCommand(cmd *cobra.Command, word string) error {
	var names []string
	for _, sub := range cmd.Commands() {
		if sub.IsAvailableCommand() {
			names = append(names, sub.Name())
			names = append(names, sub.Aliases...)
		}
	}
	if near := v1.Nearest(word, names); near != "" {
		return Usagef("there is no command %s %s. Did you mean %s?", cmd.CommandPath(), word, near)
	}
	return Usagef("there is no command %s %s; use one of: %s", cmd.CommandPath(), word, strings.Join(names, ", "))
}

// Args makes cobra's complaint about the number of arguments ours.
func Args(least, most int) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) < least || most >= 0 && len(args) > most {
			return Usagef("wrong number of arguments; use it as: %s", cmd.UseLine())
		}
		return nil
	}
}
