package cli

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// WordsFlag defines a flag for one or more words with commas between them. Each further use of the flag adds its words.
func WordsFlag(cmd *cobra.Command, words *string, name, usage string) {
	cmd.Flags().StringVar(words, name, "", usage)
	f := cmd.Flags().Lookup(name)
	f.Value = wordsFlag{f.Value}
}

type wordsFlag struct{ pflag.Value }

func (f wordsFlag) Set(words string) error {
	if words == "" { // for checkEmpty
		return f.Value.Set("")
	}
	return f.Value.Set(strings.TrimPrefix(f.String()+","+words, ","))
}

// warnOfRepeats makes the filters and other optional texts of a command and its subcommands warn when one value replaces
// another. The command continues, since scripts override a flag by repeating it.
func (c *CLI) warnOfRepeats(cmd *cobra.Command) {
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if _, adds := f.Value.(wordsFlag); !adds && f.Value.Type() == "string" && f.DefValue == "" {
			f.Value = singleFlag{f.Value, func() {
				fmt.Fprintf(c.Errs, "pawl: --%s takes one value, and only the last counts\n", f.Name)
			}}
		}
	})
	for _, sub := range cmd.Commands() {
		c.warnOfRepeats(sub)
	}
}

type singleFlag struct {
	pflag.Value
	warn func()
}

func (f singleFlag) Set(text string) error {
	before := f.String()
	err := f.Value.Set(text)
	if err == nil && before != "" && before != f.String() {
		f.warn()
	}
	return err
}
