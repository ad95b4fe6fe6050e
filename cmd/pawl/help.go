package main

import (
	"embed"
	"io/fs"
	"strings"

	"github.com/spf13/cobra"
)

// helpFiles has the descriptions and the examples of this package's commands. An entry is a line "== COMMAND, COMMAND", the paragraphs
// that follow the command's summary, a line "Examples:", and the examples. In these, the word COMMAND stands for the command's path.
//
//go:embed help/*.txt
var helpFiles embed.FS

// helpEntries returns the entries of helpFiles by the paths of their commands, such as "pawl runs show".
func helpEntries() map[string]string {
	entries := map[string]string{}
	names, _ := fs.Glob(helpFiles, "help/*.txt") // the pattern is valid
	for _, name := range names {
		file, _ := helpFiles.ReadFile(name) // the file is embedded
		for _, entry := range strings.Split("\n"+string(file), "\n== ")[1:] {
			head, text, _ := strings.Cut(entry, "\n")
			for command := range strings.SplitSeq(head, ", ") {
				entries["pawl "+command] = strings.TrimRight(text, "\n")
			}
		}
	}
	return entries
}

// describe gives the commands below parent their descriptions and examples.
func describe(parent *cobra.Command, entries map[string]string) {
	for _, cmd := range parent.Commands() {
		if text, ok := entries[cmd.CommandPath()]; ok {
			description, examples, _ := strings.Cut(text, "\nExamples:\n")
			cmd.Long = cmd.Short + ".\n\n" + description
			cmd.Example = strings.ReplaceAll(examples, "COMMAND", cmd.CommandPath())
		}
		describe(cmd, entries)
	}
}
