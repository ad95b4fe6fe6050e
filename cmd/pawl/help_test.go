package main

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
)

func freshRoot() *cobra.Command { return root(&cli.CLI{Getenv: func(string) string { return "" }}) }

func TestEachCommandHasHelpWithAnExample(t *testing.T) {
	unused := helpEntries()
	var check func(cmd *cobra.Command)
	check = func(cmd *cobra.Command) {
		delete(unused, cmd.CommandPath())
		if cmd.Example == "" && !cmd.HasSubCommands() && !cmd.Hidden {
			t.Errorf("%s has no example", cmd.CommandPath())
		}
		for _, sub := range cmd.Commands() {
			check(sub)
		}
	}
	check(freshRoot())
	for path := range unused {
		t.Errorf("help/*.txt describes %s, which is no command", path)
	}
}

func TestExamplesHaveValidFlagsAndArguments(t *testing.T) {
	for path, entry := range helpEntries() {
		_, examples, _ := strings.Cut(strings.ReplaceAll(entry, "COMMAND", path), "\nExamples:\n")
		for line := range strings.Lines(examples) {
			if err := parseExample(line); err != nil {
				t.Errorf("%s: %v", strings.TrimSpace(line), err)
			}
		}
	}
}

// parseExample checks the first command of a line of the shell, and does not run it.
func parseExample(line string) error {
	var words []string
	for i, part := range strings.Split(line, "'") {
		if i%2 == 1 { // within quotes
			words = append(words, part)
			continue
		}
		part, _, _ = strings.Cut(strings.ReplaceAll(part, "||", ">"), ">")
		words = append(words, strings.Fields(part)...)
	}
	cmd, rest, err := freshRoot().Find(words[1:])
	if err != nil {
		return err
	}
	if err := cmd.ParseFlags(rest); err != nil {
		return err
	}
	if cmd.HasSubCommands() && cmd.Flags().NArg() > 0 {
		return cli.Usagef("there is no such command")
	}
	return cmd.ValidateArgs(cmd.Flags().Args())
}
