package main

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/pawl-go/pawl/internal/httpapi/v1"
)

// cli holds the input, the outputs and the flags that all commands share.
type cli struct {
	in        io.Reader
	out, errs io.Writer
	colour    bool
	getenv    func(string) string

	engine    string
	app       string
	guest     string // the component that this command is, if it has joined the application
	tokenFile string
	format    string
	watch     bool
}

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

// checkEmpty refuses a flag that is given without a text, mostly that of a variable that was
// never set: a filter would select more, and another application be asked.
func checkEmpty(cmd *cobra.Command) (err error) {
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if f.Value.Type() == "string" && f.Value.String() == "" && f.Annotations[mayBeEmpty] == nil {
			err = usagef("--%s is empty; leave it out if it is to say nothing", f.Name)
		}
	})
	return err
}

// mayBeEmpty annotates a flag for which an empty text means something.
const mayBeEmpty = "pawl_may_be_empty"

// noun makes a command that only has commands below it.
func noun(use, short string, below ...*cobra.Command) *cobra.Command {
	cmd := &cobra.Command{Use: use, Short: short, Args: cobra.ArbitraryArgs}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if len(args) > 0 {
			return unknownCommand(cmd, args[0])
		}
		var names []string
		for _, sub := range cmd.Commands() {
			names = append(names, sub.Name())
		}
		return usagef("%s needs one of: %s", cmd.CommandPath(), strings.Join(names, ", "))
	}
	cmd.AddCommand(below...)
	return cmd
}

func unknownCommand(cmd *cobra.Command, word string) error {
	var names []string
	for _, sub := range cmd.Commands() {
		if sub.IsAvailableCommand() {
			names = append(names, sub.Name())
			names = append(names, sub.Aliases...)
		}
	}
	if near := v1.Nearest(word, names); near != "" {
		return usagef("there is no command %s %s. Did you mean %s?", cmd.CommandPath(), word, near)
	}
	return usagef("there is no command %s %s; use one of: %s", cmd.CommandPath(), word, strings.Join(names, ", "))
}

// args makes cobra's complaint about the number of arguments ours.
func args(least, most int) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) < least || most >= 0 && len(args) > most {
			return usagef("use it as: %s", cmd.UseLine())
		}
		return nil
	}
}
