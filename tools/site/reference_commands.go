package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/sys/spawn"
)

var (
	listedCommand = regexp.MustCompile(`(?m)^  ([a-z][a-z-]*) +[A-Z]`)
	sameInAll     = regexp.MustCompile(`(?s)\n(Global Flags:|Use "pawl).*|  -h, --help +help for [^\n]*\n`)
)

// describeCommands builds the command pawl, and returns a page with the help of all its commands.
func describeCommands(ctx context.Context) ([]byte, error) {
	dir, err := os.MkdirTemp("", "pawl-site")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir) //nolint:errcheck // a temporary directory
	program, err := spawn.Build(ctx, dir, "./cmd/pawl", "-ldflags=-s")
	if err != nil {
		return nil, err
	}
	page := []byte("# All commands\n\nThis page is generated from `pawl help`. The flags of `pawl` itself apply to every command, and " +
		"[the command line](../reference/cli.md) has the formats and the exit codes.\n\n")
	return describeCommand(ctx, page, program, nil)
}

// describeCommand appends the help of a command, and of the commands that it lists.
func describeCommand(ctx context.Context, page []byte, program string, words []string) ([]byte, error) {
	out, err := exec.CommandContext(ctx, program, append([]string{"help"}, words...)...).Output()
	if err != nil {
		return nil, fmt.Errorf("get the help of %s: %w", words, err)
	}
	name := strings.Join(append([]string{"pawl"}, words...), " ")
	help := strings.TrimSuffix(strings.TrimSpace(sameInAll.ReplaceAllString(string(out), "")), "Flags:")
	page = fmt.Appendf(page, "%s `%s`\n\n```text\n%s\n```\n\n", strings.Repeat("#", min(3, max(2, 1+len(words)))), name, strings.TrimSpace(help))
	_, lists, hasCommands := strings.Cut(help, "\n  "+name+" [command]\n")
	for _, m := range listedCommand.FindAllStringSubmatch(lists, -1) {
		if hasCommands && !slices.Contains([]string{"help", "completion", "pawl"}, m[1]) {
			if page, err = describeCommand(ctx, page, program, append(slices.Clip(words), m[1])); err != nil {
				return nil, err
			}
		}
	}
	return page, nil
}
