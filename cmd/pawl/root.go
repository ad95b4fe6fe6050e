package main

import (
	"io"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/pawl-go/pawl/internal/httpapi/v1"
)

// cli holds the input, the outputs and the flags that all commands share.
type cli struct {
	in        io.Reader
	out, errs io.Writer
	colour    bool
	getenv    func(string) string

	engine    string
	app       string
	guest     string // the component that this command is, if it has joined the application
	tokenFile string
	format    string
	watch     bool
}

// checkEmpty refuses a flag that is given without a text, mostly that of a variable that was
// never set: a filter would select more, and another application be asked.
func checkEmpty(cmd *cobra.Command) (err error) {
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if f.Value.Type() == "string" && f.Value.String() == "" && f.Annotations[mayBeEmpty] == nil {
			err = usagef("--%s is empty; leave it out if it is to say nothing", f.Name)
		}
	})
	return err
}

// mayBeEmpty annotates a flag for which an empty text means something.
const mayBeEmpty = "pawl_may_be_empty"

// noun makes a command that only has commands below it.
func noun(use, short string, below ...*cobra.Command) *cobra.Command {
	cmd := &cobra.Command{Use: use, Short: short, Args: cobra.ArbitraryArgs}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if len(args) > 0 {
			return unknownCommand(cmd, args[0])
		}
		var names []string
		for _, sub := range cmd.Commands() {
			names = append(names, sub.Name())
		}
		return usagef("%s needs one of: %s", cmd.CommandPath(), strings.Join(names, ", "))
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
		return usagef("there is no command %s %s. Did you mean %s?", cmd.CommandPath(), word, near)
	}
	return usagef("there is no command %s %s; use one of: %s", cmd.CommandPath(), word, strings.Join(names, ", "))
}

// args makes cobra's complaint about the number of arguments ours.
func args(least, most int) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) < least || most >= 0 && len(args) > most {
			return usagef("use it as: %s", cmd.UseLine())
		}
		return nil
	}
}
