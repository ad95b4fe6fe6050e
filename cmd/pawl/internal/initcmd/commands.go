// Package initcmd is the command pawl init, which writes a new project.
//
// The folder generated has the programs of the tutorials; go generate renews it. The folder templates has the rest: the README, the rules,
// the Dockerfile and the next steps for all languages, the commands of one language in LANGUAGE.tmpl, and its further files in the folder LANGUAGE.
// The commands that all languages share are in posix.tmpl, and the folder powershell has the commands that differ on Windows.
//
// Pawl is in no registry, where its name may belong to a stranger. So no manifest resolves Pawl until the user has named a local source.
package initcmd

import (
	"fmt"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/sys/shell"
)

// Commands returns pawl init.
func Commands(c *cli.CLI) []*cobra.Command {
	return []*cobra.Command{{
		Use:   "init " + strings.Join(languages, "|") + " [DIR]",
		Short: "Write a new project with a workflow, a crash test and a page of rules",
		Long: `Write a small order service into DIR, or into the current directory: a workflow, its HTTP
client, a crash test, a job, the check before a deployment, a Dockerfile, and a page of rules (AGENTS.md).

The command downloads nothing and overwrites nothing. It keeps an existing go.mod, package.json,
requirements.txt, .gitignore, Dockerfile or .dockerignore. If any other file of the project
exists, it writes no file.`,
		Example:   "pawl init python shop",
		Args:      cli.Args(1, 2),
		ValidArgs: languages,
		RunE: func(_ *cobra.Command, args []string) error {
			if !slices.Contains(languages, args[0]) {
				return cli.Usagef("unknown language %q: use one of %s", args[0], strings.Join(languages, ", "))
			}
			if len(args) == 1 {
				return initialize(c, args[0], runtime.GOOS, ".")
			}
			if args[1] == "" {
				return cli.Usagef("the name of the directory is empty: leave it out to use the current directory")
			}
			return initialize(c, args[0], runtime.GOOS, args[1])
		},
	}}
}

// initialize writes the project, and prints the next steps.
func initialize(c *cli.CLI, language, goos, dir string) error {
	project, err := projectFiles(language, goos)
	if err != nil {
		return err
	}
	written, kept, err := project.writeTo(dir)
	if err != nil {
		return err
	}
	steps, err := render(language, goos, "next-steps", map[string]any{"Dir": shell.WordOn(goos, dir), "Written": written, "Kept": kept})
	if err != nil {
		return err
	}
	_, err = fmt.Fprint(c.Out, cli.VisibleLines(steps))
	return err
}
