// Command lint checks the Python and TypeScript of this checkout, and installs the tools for it.
//
// ruff and oxlint check each file that was added since a commit, tests too. mypy and tsc check the
// source of the two packages, and mypy the other new programs in Python.
package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/sys/spawn"
)

// exempt is the commit whose files the linters leave alone.
const exempt = "7d67aab"

func main() {
	if err := lint(context.Background()); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func lint(ctx context.Context) error {
	root, err := spawn.Root()
	if err == nil {
		err = os.Chdir(root)
	}
	if err != nil {
		return err
	}
	python, pythonErr := added(ctx, "*.py")
	scripts, scriptsErr := added(ctx, "*.ts", "*.tsx", "*.js", "*.mjs", "*.cjs")
	ruff, ruffErr := spawn.PIP(ctx, "sdk/lint")
	mypy, mypyErr := spawn.PIP(ctx, "sdk/python")
	frameworks, frameworksErr := spawn.PIP(ctx, "sdk/testdata/agents") // the adapters import them
	if err := errors.Join(pythonErr, scriptsErr, ruffErr, mypyErr, frameworksErr, spawn.NPM(ctx, "sdk/lint"), spawn.NPM(ctx, "sdk/typescript")); err != nil {
		return err
	}
	var programs, namesakes []string // one run of mypy takes no two modules with one name
	for _, file := range python {
		switch name := path.Base(file); {
		case strings.HasPrefix(file, "sdk/python/") || strings.Contains(file, "/testdata/") || strings.HasPrefix(name, "test_"):
		case slices.ContainsFunc(programs, func(other string) bool { return path.Base(other) == name }):
			namesakes = append(namesakes, file)
		default:
			programs = append(programs, file)
		}
	}
	if err := errors.Join(os.Setenv("PYTHONPATH", mypy+string(filepath.ListSeparator)+frameworks), os.Setenv("MYPYPATH", "sdk/python")); err != nil {
		return err
	}
	ruff = filepath.Join(ruff, "bin", "ruff")
	return errors.Join(
		check(ctx, python, ruff, "check", "--no-cache", "--config", "sdk/lint/ruff.toml"),
		check(ctx, python, ruff, "format", "--check", "--no-cache", "--config", "sdk/lint/ruff.toml"),
		check(ctx, scripts, "sdk/lint/node_modules/.bin/oxlint", "--deny-warnings"),
		check(ctx, append(programs, "sdk/python/pawl"), "python3", "-m", "mypy", "--strict"),
		check(ctx, namesakes, "python3", "-m", "mypy", "--strict"),
		check(ctx, []string{"sdk/typescript"}, "sdk/typescript/node_modules/.bin/tsc", "--noEmit", "--project"),
	)
}

// added returns the files that match the patterns, and were added since the exempt commit or are not committed yet.
// It follows each move, so an exempt file stays exempt however much it changes afterwards.
func added(ctx context.Context, patterns ...string) ([]string, error) {
	files := map[string]bool{}
	for _, list := range [][]string{
		{"log", "--reverse", "--format=", "--name-status", "--find-renames", exempt + "..HEAD"},
		{"diff", "--name-status", "--find-renames", "HEAD"},
		{"ls-files", "-t", "--others", "--exclude-standard"},
	} {
		out, err := exec.CommandContext(ctx, "git", slices.Concat(list, []string{"--"}, patterns)...).Output()
		if err != nil {
			return nil, fmt.Errorf("list the new files, which needs git and the history back to %s: %w", exempt, err)
		}
		for line := range strings.Lines(string(out)) {
			switch change := strings.Fields(line); line[0] {
			case 'A', '?':
				files[change[1]] = true
			case 'D':
				delete(files, change[1])
			case 'R':
				if files[change[1]] {
					delete(files, change[1])
					files[change[2]] = true
				}
			}
		}
	}
	return slices.Sorted(maps.Keys(files)), nil
}

// check runs a tool on files, if there are any.
func check(ctx context.Context, files []string, tool ...string) error {
	if len(files) == 0 {
		return nil
	}
	cmd := exec.CommandContext(ctx, tool[0], slices.Concat(tool[1:], files)...)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("%s: %w", strings.Join(tool, " "), err)
	}
	return nil
}
