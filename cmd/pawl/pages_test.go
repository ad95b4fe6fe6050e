package main

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
)

var (
	fencedBlock = regexp.MustCompile("(?s)```(\\w*)\n(.*?)```")
	// inlineCommand is a command in code marks, which may be wrapped over lines.
	inlineCommand = regexp.MustCompile("`(?:npx --no-install |python -m |bin/)?pawl\\s+([^`]*)`")
	// shellCommand is a command at the start of a line of a script, behind a prompt, or in a pipe or a substitution.
	shellCommand = regexp.MustCompile(`(?m)(?:^\s*(?:\$ )?|[|;&(] ?|--no-install |-m |\./(?:cmd/|bin/)?)(?:\w+=\S* )*pawl +(.*)$`)
	// advisedCommand is a command in a message. Prose may follow it, so only its leading words and its flags are checked.
	advisedCommand = regexp.MustCompile(`(?m)(?:: +|^\s+|[Rr]un |with |[Ss]ee )pawl +(.*?)(?:[.,:;]\s|\.?$)`)

	quoted       = regexp.MustCompile(`'[^']*'|"[^"]*"`)
	endOfCommand = regexp.MustCompile(`(?s)(?:\s(?:[|&>#]|2>|--\s)|[;)]).*`)
	commandWord  = regexp.MustCompile(`^[a-z][a-z-]*$`)
)

// removedCommands are in the changelog, with their successors.
var removedCommands = []string{"raise-format", "reminders", "queue --json", "queue serve --allow-host"}

// Each command and flag that a page or a golden message names exists.
func TestPagesNameRealCommands(t *testing.T) {
	checkout, named := os.DirFS("../.."), 0
	pawl := root(&cli.CLI{Getenv: func(string) string { return "" }})
	pawl.InitDefaultHelpCmd()
	pawl.InitDefaultCompletionCmd()
	succeeds(t, fs.WalkDir(checkout, ".", func(file string, d fs.DirEntry, err error) error {
		isFetchedOrBuilt := err == nil && file != "." && (d.Name()[0] == '.' || slices.Contains([]string{"node_modules", "dist", "target"}, d.Name()))
		if isFetchedOrBuilt && d.IsDir() {
			return fs.SkipDir
		}
		isPage, hasMessages := slices.Contains([]string{".md", ".tmpl"}, path.Ext(file)), path.Dir(file) == "internal/test/messages"
		if err != nil || !isPage && !hasMessages {
			return err
		}
		text, err := fs.ReadFile(checkout, file)
		for _, line := range commandsIn(string(text), isPage) {
			named++
			isListedAsRemoved := file == "CHANGELOG.md" && slices.Contains(removedCommands, line)
			if err := checkCommand(pawl, line); err != nil && !isListedAsRemoved {
				t.Errorf("%s names `pawl %s`, but %v", file, line, err)
			}
		}
		return err
	}))
	if named < 500 {
		t.Errorf("found %d commands in the pages: has their form changed?", named)
	}
}

func TestAWrongCommandInAPageIsFound(t *testing.T) {
	pawl := root(&cli.CLI{Getenv: func(string) string { return "" }})
	page := "Use `pawl runs\ndelete order/1` or `pawl unknown`.\n```sh\npawl -o json runs ls \\\n  --no-such-flag | jq .\n```\n"
	lines := commandsIn(page, true)
	if len(lines) != 3 {
		t.Fatalf("found the commands %q", lines)
	}
	for _, line := range lines {
		if checkCommand(pawl, line) == nil {
			t.Errorf("pawl %s is accepted", line)
		}
	}
}

// commandsIn returns the arguments of each command in a page or in a file of messages.
func commandsIn(text string, isPage bool) (lines []string) {
	add := func(pattern *regexp.Regexp, text string) {
		for _, m := range pattern.FindAllStringSubmatch(text, -1) {
			lines = append(lines, endOfCommand.ReplaceAllString(quoted.ReplaceAllString(m[1], "TEXT"), ""))
		}
	}
	if !isPage {
		add(advisedCommand, text)
		return lines
	}
	for _, block := range fencedBlock.FindAllStringSubmatch(text, -1) {
		if slices.Contains([]string{"", "sh", "console", "text"}, block[1]) {
			add(shellCommand, strings.ReplaceAll(block[2], "\\\n", " "))
		}
	}
	add(inlineCommand, fencedBlock.ReplaceAllString(text, ""))
	return lines
}

// checkCommand follows the words of a line through the subcommands, and looks its flags up.
func checkCommand(cmd *cobra.Command, line string) error {
	hasArguments := false
	for words := strings.Fields(line); len(words) > 0; words = words[1:] {
		if words[0] == "[flags]" || words[0] == "[command]" { // the placeholders of a help screen
			return nil
		}
		word := strings.Trim(words[0], "[]")
		if name, isFlag := strings.CutPrefix(word, "-"); isFlag && commandWord.MatchString(flagName(name)) {
			takesValue, err := checkFlag(cmd, word)
			if err != nil {
				return err
			} else if takesValue && len(words) > 1 {
				words = words[1:]
			}
			continue
		}
		isNamed := func(sub *cobra.Command) bool { return sub.Name() == word || sub.HasAlias(word) }
		i := slices.IndexFunc(cmd.Commands(), isNamed)
		switch mustBeSubcommand := !hasArguments && cmd.HasSubCommands() && commandWord.MatchString(word); {
		case mustBeSubcommand && i < 0:
			return fmt.Errorf("%s has no subcommand %s", cmd.CommandPath(), word)
		case mustBeSubcommand:
			cmd = cmd.Commands()[i]
		case cmd.HasSubCommands(): // a placeholder, such as COMMAND
			return nil
		default:
			hasArguments = true
		}
	}
	return nil
}

func flagName(word string) string {
	name, _, _ := strings.Cut(strings.TrimLeft(word, "-"), "=")
	return name
}

func checkFlag(cmd *cobra.Command, word string) (takesValue bool, err error) {
	cmd.InitDefaultHelpFlag()
	cmd.InitDefaultVersionFlag()
	name := flagName(word)
	flag := cmd.Flags().Lookup(name) // InitDefaultHelpFlag has merged the inherited flags
	if !strings.HasPrefix(word, "--") {
		flag = cmd.Flags().ShorthandLookup(name[:1])
	}
	if flag == nil {
		return false, fmt.Errorf("%s has no flag %s", cmd.CommandPath(), word)
	}
	return flag.NoOptDefVal == "" && !strings.Contains(word, "="), nil
}
