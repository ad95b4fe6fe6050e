package main

import (
	"fmt"

	"github.com/spf13/cobra"
)

// fiveLines are the examples that pawl prints without arguments.
const fiveLines = `pawl dev -- python3 bank.py                     # an application in ./data, with the console
pawl types                                      # what runs in ./data, and its methods
pawl call Account/alice Deposit '{"amount": 5}' # call a method, wait for its result
pawl state ls Account/alice                     # look into an actor
pawl invocations ls -w                          # what happens now
`

func (c *cli) root() *cobra.Command {
	root := &cobra.Command{
		Use:           "pawl",
		Short:         "Call, inspect and operate a running Pawl application",
		SilenceErrors: true,
		SilenceUsage:  true,
		Args:          cobra.ArbitraryArgs,
	}
	root.RunE = func(cmd *cobra.Command, args []string) error {
		if len(args) > 0 {
			return unknownCommand(cmd, args[0])
		}
		fmt.Fprint(c.out, fiveLines)
		fmt.Fprintln(c.errs, "\nAll commands: pawl help")
		return nil
	}
	root.PersistentPreRunE = func(cmd *cobra.Command, _ []string) error {
		if err := checkEmpty(cmd); err != nil {
			return err
		}
		if data := cmd.Flags().Lookup("data"); data != nil {
			if err := c.checkDirectory(data.Value.String()); err != nil {
				return err
			}
		}
		return c.checkFormat()
	}
	root.SetIn(c.in)
	root.SetOut(c.out)
	root.SetErr(c.errs)
	root.SetFlagErrorFunc(badFlag)
	root.CompletionOptions.HiddenDefaultCmd = false
	flags := root.PersistentFlags()
	flags.StringVar(&c.engine, "engine", "", "where the application is: a data directory, unix:PATH, http(s)://HOST:PORT or the URL of its engine; else PAWL_ENGINE")
	flags.StringVar(&c.app, "app", "", "with --engine kafka://...: name of the application; else PAWL_APP, or main")
	flags.StringVar(&c.tokenFile, "token-file", "", "the file with the token of http(s)://HOST:PORT; else PAWL_TOKEN")
	flags.StringVarP(&c.format, "output", "o", "", "table for people (the default); json, jsonl or id for programs")
	_ = flags.SetAnnotation("output", mayBeEmpty, []string{"true"}) // it is there
	root.AddCommand(
		c.runCommand(), c.serveCommand(), c.callCommand(), c.tellCommand(),
		c.devCommand(), c.embedCommand(), c.readyCommand(),
		c.psCommand(), c.typesCommand(), c.eventsCommand(),
		c.waitsCommand(), c.problemsCommand(), c.statsCommand(), c.schedulesCommand(), c.limitsCommand(),
		c.invocationsCommand(), c.stateCommand(), c.actorsCommand(),
		c.watchable(c.questionsCommand()), c.replyCommand(), c.indexesCommand(), c.historyCommand(),
		c.drainCommand(), c.purgeCommand(), c.backupCommand(), c.restoreCommand(), c.doctorCommand(), c.hostsCommand(),
		c.queueCommand(), c.meshCommand(), c.benchCommand(), c.chaosCommand(), c.versionCommand(), c.manualCommand(),
	)
	readAsTyped(root)
	return root
}
