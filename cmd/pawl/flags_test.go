package main

import (
	"bytes"
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
)

// someArguments has arguments that each command accepts, so that it gets as far as to look for the application.
var someArguments = [][]string{
	{"--wait", "0"},
	{"1-1", "--value", "1"},
	{},
	{"A/b"},
	{"A/b", "m"},
	{"A/b", "m", "1"},
	{"A"},
	{"A", "b"},
	{"1-1"},
	{"1-1", "m"},
	{"1-1", "m", "1"},
	{"1-1", "1"},
	{"1-1", "--from", "m"},
	{"A/b", "--yes"},
	{"A/b", "n", "--from", "3d"},
	{"A", "--at-once", "1"},
	{"A/b", "n", "m", "--every", "1h"},
	{"postgres://127.0.0.1:1/db"},
}

// TestNoCommandIgnoresAFlag gives each command the flags that name an application. The command has to try to use the value,
// which shows in its error, or has to say that the flag has no effect.
func TestNoCommandIgnoresAFlag(t *testing.T) {
	if testing.Short() {
		t.Skip("runs each command with each of its flags")
	}
	t.Chdir(t.TempDir())
	// These start something that their own tests look at.
	starts := []string{"pawl serve", "pawl dev", "pawl embed", "pawl run", "pawl restore", "pawl hosts replace", "pawl accept-loss", "pawl hosts accept-loss", "pawl queue replication repair"}
	var visit func(cmd *cobra.Command)
	visit = func(cmd *cobra.Command) {
		for _, below := range cmd.Commands() {
			visit(below)
		}
		if cmd.HasSubCommands() || slices.Contains(starts, cmd.CommandPath()) {
			return
		}
		for _, flag := range cli.ApplicationFlags {
			if !cli.Ignores(cmd, flag) && !mentions(t, cmd, flag) {
				t.Errorf("%s ignores --%s in silence: use it, or declare that with cli.Ignoring", cmd.CommandPath(), flag)
			}
		}
	}
	visit(root(&cli.CLI{}))
	for _, args := range [][]string{{"version"}, {"database", "schema"}, {"queue", "stats", "none"}, {"backup", "none", "--verify"}} {
		if out := output(t, append(args, "--engine", "marked")...); !strings.Contains(out, "--engine has no effect on pawl "+args[0]) {
			t.Errorf("%v: %s", args, out)
		}
	}
}

// mentions reports whether the output of a command shows that it has looked at a flag.
func mentions(t *testing.T, cmd *cobra.Command, flag string) bool {
	t.Helper()
	for _, args := range someArguments {
		out := output(t, slices.Concat(strings.Fields(cmd.CommandPath())[1:], args, []string{"--engine", "nowhere", "--" + flag, "marked"})...)
		if strings.Contains(out, "marked") || strings.Contains(out, "--"+flag+" has no effect") {
			return true
		}
	}
	return false
}

func output(t *testing.T, args ...string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	var out bytes.Buffer
	run(ctx, args, strings.NewReader(""), &out, &out)
	return out.String()
}
