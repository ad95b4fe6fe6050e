package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// All commands accept the flags that name an application. A command that has no use for one says so. It continues, since
// scripts pass the same flags to every command.

const ignoresAnnotation = "pawl_ignores"

// ApplicationFlags are the shared flags that say which application a command is for.
var ApplicationFlags = []string{"engine", "app", "token-file"}

// Ignoring declares shared flags that have no effect on a command and on those below it, and returns the command.
// A declaration further down replaces it.
func Ignoring(cmd *cobra.Command, flags ...string) *cobra.Command {
	if cmd.Annotations == nil {
		cmd.Annotations = map[string]string{}
	}
	cmd.Annotations[ignoresAnnotation] = strings.Join(flags, " ")
	return cmd
}

// Ignores reports whether a command has declared that a flag has no effect on it.
func Ignores(cmd *cobra.Command, flag string) bool {
	for ; cmd != nil; cmd = cmd.Parent() {
		if flags, declared := cmd.Annotations[ignoresAnnotation]; declared {
			return slices.Contains(strings.Fields(flags), flag)
		}
	}
	return false
}

// WarnIgnored warns about each of these flags that was given. The text usage names the command, or the way it is used.
func (c *CLI) WarnIgnored(cmd *cobra.Command, usage string, flags ...string) {
	for _, flag := range flags {
		if cmd.Flags().Changed(flag) {
			c.warnIgnored(flag, usage)
		}
	}
}

func (c *CLI) warnIgnored(flag, what string) {
	if !slices.Contains(c.warned, flag) { // a command may connect many times
		c.warned = append(c.warned, flag)
		fmt.Fprintf(c.Errs, "pawl: --%s has no effect on %s\n", flag, what)
	}
}

func (c *CLI) warnDeclared(cmd *cobra.Command) {
	for _, flag := range ApplicationFlags {
		if Ignores(cmd, flag) {
			c.WarnIgnored(cmd, cmd.CommandPath(), flag)
		}
	}
}
