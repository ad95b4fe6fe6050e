package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
)

// manualCommand prints the page of the manual, for the packages of a release.
func (c *commands) manualCommand() *cobra.Command {
	return &cobra.Command{
		Use: "manual", Short: "Print the manual in the form of man", Args: cli.Args(0, 0), Hidden: true,
		RunE: func(cmd *cobra.Command, _ []string) error {
			root := cmd.Root()
			fmt.Fprintf(c.Out, ".TH PAWL 1 \"\" \"%s\"\n.SH NAME\npawl \\- %s\n", roff(cli.Version()), roff(root.Short))
			fmt.Fprint(c.Out, ".SH SYNOPSIS\n.B pawl\nCOMMAND [ARGUMENTS] [FLAGS]\n.SH EXAMPLES\n.nf\n", roff(fiveLines), "\n.fi\n.SH FLAGS OF ALL COMMANDS\n")
			c.manualFlags(root.PersistentFlags())
			fmt.Fprintln(c.Out, ".SH COMMANDS")
			c.manualOf(root)
			return nil
		},
	}
}

// manualOf prints the commands below a command.
func (c *commands) manualOf(parent *cobra.Command) {
	for _, cmd := range parent.Commands() {
		if cmd.Hidden {
			continue
		}
		if cmd.HasSubCommands() {
			c.manualOf(cmd)
			continue
		}
		text := cmd.Long
		if text == "" {
			text = cmd.Short + "."
		}
		fmt.Fprintf(c.Out, ".SS %s\n%s\n", roff(cmd.UseLine()), roff(text))
		if cmd.Example != "" {
			fmt.Fprintf(c.Out, ".PP\n.nf\n%s\n.fi\n", roff(cmd.Example))
		}
		c.manualFlags(cmd.LocalNonPersistentFlags())
	}
}

func (c *commands) manualFlags(flags *pflag.FlagSet) {
	flags.VisitAll(func(f *pflag.Flag) {
		value, usage := pflag.UnquoteUsage(f)
		if f.Hidden || f.Name == "help" {
			return
		}
		fmt.Fprintf(c.Out, ".TP\n.B \\-\\-%s %s\n%s\n", roff(f.Name), roff(value), roff(usage))
	})
}

// roff escapes text for man: backslashes, hyphens that are typed, and dots that begin a line.
func roff(text string) string {
	text = strings.NewReplacer(`\`, `\e`, `-`, `\-`, "\n\n", "\n.PP\n", "\n.", "\n\\&.", "\n'", "\n\\&'").Replace(strings.TrimRight(text, "\n"))
	if strings.HasPrefix(text, ".") {
		return `\&` + text
	}
	return text
}
