package main

import (
	"bytes"
	"os"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// TestNamesOfCommands checks that each released command, alias and flag is still accepted.
func TestNamesOfCommands(t *testing.T) {
	listed, err := os.ReadFile("../../internal/test/api/commands.txt")
	succeeds(t, err)
	var lines []string
	var visit func(path string, cmd *cobra.Command)
	visit = func(path string, cmd *cobra.Command) {
		lines = append(lines, path)
		add := func(f *pflag.Flag) {
			if lines = append(lines, path+" --"+f.Name); f.Shorthand != "" {
				lines = append(lines, path+" -"+f.Shorthand)
			}
		}
		cmd.LocalFlags().VisitAll(add)
		cmd.InheritedFlags().VisitAll(func(f *pflag.Flag) { // a flag may move up to a parent
			if bytes.Contains(listed, []byte(path+" --"+f.Name+"\n")) {
				add(f)
			}
		})
		for _, sub := range cmd.Commands() {
			for _, name := range append([]string{sub.Name()}, sub.Aliases...) {
				visit(path+" "+name, sub)
			}
		}
	}
	visit("pawl", root(&cli.CLI{Getenv: os.Getenv}))
	rig.Keeps(t, "commands.txt", lines, *golden != "")
}
