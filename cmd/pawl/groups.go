package main

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// groups are the sections of pawl --help, with the names of their commands.
var groups = []struct{ title, commands string }{
	{"Run an application:", "init dev serve run embed"},
	{"Start workflows, send events and call actors:", "start offer offers questions answer call tell follow watch"},
	{"See what happens:", "ps types stats waits problems events history audit indexes"},
	{"Inspect and change:", "runs invocations actors state schedules limits purge"},
	{"Operate:", "doctor ready releases drain hosts accept-loss backup restore database"},
	{"Test and measure:", "chaos bench"},
	{"Use the queue or the mesh alone:", "queue mesh"},
	{"About pawl:", "version help completion"},
}

// groupCommands puts the commands of root into their sections.
func groupCommands(root *cobra.Command) {
	for _, g := range groups {
		root.AddGroup(&cobra.Group{ID: g.title, Title: g.title})
		for _, cmd := range root.Commands() {
			if slices.Contains(strings.Fields(g.commands), cmd.Name()) {
				cmd.GroupID = g.title
			}
		}
	}
	last := groups[len(groups)-1].title // cobra adds these two commands later
	root.SetHelpCommandGroupID(last)
	root.SetCompletionCommandGroupID(last)
}
