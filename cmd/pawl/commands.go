package main

import (
	"slices"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/benchcmd"
	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/cmd/pawl/internal/databasecmd"
	"github.com/pawl-go/pawl/cmd/pawl/internal/doctor"
	"github.com/pawl-go/pawl/cmd/pawl/internal/initcmd"
	"github.com/pawl-go/pawl/cmd/pawl/internal/meshcmd"
	"github.com/pawl-go/pawl/cmd/pawl/internal/queuecmd"
	"github.com/pawl-go/pawl/cmd/pawl/internal/serve"
)

// fiveLines are the examples that pawl prints without arguments.
const fiveLines = `pawl dev -- python3 bank.py                     # an application in ./data, with the console
pawl types                                      # what runs in ./data, and its methods
pawl call Account/alice Deposit '{"amount": 5}' # call a method, wait for its result
pawl state ls Account/alice                     # show an actor's state
pawl invocations ls -w                          # watch what is running
`

// commands has a method for each command that calls, inspects or changes actors.
type commands struct {
	*cli.CLI
	ofRuns bool // the commands are those below pawl runs
}

// root returns the command pawl with all commands below it.
func root(shared *cli.CLI) *cobra.Command {
	c := &commands{CLI: shared}
	own := []*cobra.Command{
		c.callCommand(), c.tellCommand(), c.startCommand(), c.followCommand(), c.watchCommand(),
		c.psCommand(), c.typesCommand(), c.eventsCommand(),
		c.waitsCommand(), c.problemsCommand(), c.statsCommand(), c.schedulesCommand(), c.limitsCommand(), c.releasesCommand(),
		c.runsCommand(), c.invocationsCommand(), c.stateCommand(), c.actorsCommand(),
		c.Watchable(c.questionsCommand()), c.replyCommand(), c.offerCommand(), c.Watchable(c.offersCommand()), c.indexesCommand(), c.historyCommand(), c.auditCommand(),
		c.drainCommand(), c.purgeCommand(), c.backupCommand(), cli.Ignoring(c.restoreCommand(), "token-file"),
	}
	withoutApplication := slices.Concat([]*cobra.Command{c.chaosCommand(), c.versionCommand(), c.manualCommand()},
		initcmd.Commands(shared), queuecmd.Commands(shared), meshcmd.Commands(shared), benchcmd.Commands(shared))
	for _, cmd := range withoutApplication {
		cli.Ignoring(cmd, cli.ApplicationFlags...)
	}
	top := c.Root(fiveLines, slices.Concat(own, serve.Commands(shared), doctor.Commands(shared), databasecmd.Commands(shared), withoutApplication)...)
	describe(top, helpEntries())
	return top
}
